package containers

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/moby/moby/api/types/events"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Watch follows the engine's events. The cluster is lost when the engine or a sandbox ends.
func (d *docker) Watch(ctx context.Context, ended func(nodes.Exit)) error {
	defer d.childCrashes.deliverTo(ended)()
	for ctx.Err() == nil {
		gone := d.followEvents(ctx, ended)
		if ctx.Err() == nil && gone == nil {
			gone = d.awaitEngine(ctx)
		}
		if gone != nil {
			return gone
		}
	}
	return nil
}

// followEvents handles events until the connection breaks, when it returns nil, or until the cluster is lost.
func (d *docker) followEvents(ctx context.Context, ended func(nodes.Exit)) (gone error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream := d.conn.docker.Events(ctx, client.EventsListOptions{
		Filters: ofCluster(d.ID).Add("type", string(events.ContainerEventType)).
			Add("event", string(events.ActionDie), string(events.ActionOOM)),
	})
	for {
		select {
		case event := <-stream.Messages:
			if gone := d.handleEvent(event, ended); gone != nil {
				return gone
			}
		case <-stream.Err:
			return nil
		}
	}
}

const (
	returnLimit = 10 * time.Second // for the engine to come back
	returnPace  = 200 * time.Millisecond
)

// handleEvent reports the end of a process. A node loses its address when its sandbox ends, so then the cluster is
// lost.
func (d *docker) handleEvent(event events.Message, ended func(nodes.Exit)) (gone error) {
	of := event.Actor.Attributes
	node, role := of[labelNode], of[labelRole]
	switch {
	case role == roleEraser, role == roleSurveyor, role == roleDisk && d.cannotForget != nil:
	case role == roleSandbox:
		return partGone("sandbox", node)
	case role == roleDisk:
		return partGone("disk", node)
	case event.Action == events.ActionOOM:
		d.Env.Event(harness.Event{Kind: harness.Noticed, Node: node,
			Text: fmt.Sprintf("the %s container of %s ran out of memory, and the kernel killed one of its processes", role, node)})
	default:
		code, _ := strconv.Atoi(of["exitCode"])
		ended(nodes.Exit{Node: node, Process: role, ID: event.Actor.ID, Code: code})
	}
	return nil
}

func partGone(part, node string) error {
	return advice.Error{Err: fmt.Errorf("the %s container of %s exited during the run", part, node),
		Why: "Docker was restarted, or the container was stopped from outside capsize"}.
		Tryf("run the test again; only the operations recorded before the exit were checked. "+
			"If Docker was restarted, remove leftover containers with %s",
			cmdline.New("clean"))
}

// awaitEngine waits until the engine answers again. It returns nil if all sandboxes still run, as they do if the
// engine is set up to keep containers alive over its restart.
func (d *docker) awaitEngine(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, returnLimit, errors.New("timed out waiting for Docker"))
	defer cancel()
	for {
		_, err := d.conn.docker.Ping(ctx, client.PingOptions{})
		if err == nil {
			break
		}
		if !harness.Wait(ctx, returnPace) {
			gone := fmt.Errorf("the Docker engine at %s became unreachable during the run and did not recover within %s", d.conn.engine.Host,
				prose.HowLong(returnLimit))
			return advice.Error{Err: gone}.Because(err).
				Tryf("check that Docker is running, then remove leftover containers with %s", cmdline.New("clean"))
		}
	}
	for _, node := range d.Names {
		if now, err := d.State(ctx, d.name(node)); err != nil || !now.Running {
			return partGone("sandbox", node)
		}
	}
	d.Env.Event(harness.Event{Kind: harness.Noticed, Text: "the connection to Docker was lost and then restored"})
	harness.Wait(ctx, returnPace) // keeps a connection that breaks at once from causing a busy loop
	return nil
}
