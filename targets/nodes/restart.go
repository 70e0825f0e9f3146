package nodes

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// This file applies the restart policy of a Compose project's container. The engine cannot, because it would undo faults.

// The delay before a restart doubles while the server does not become ready.
const (
	firstRestartDelay   = 100 * time.Millisecond
	longestRestartDelay = 2 * time.Second
	// maxFailedStarts is how often in a row a server may exit before the cluster's start is given up. That takes about a minute.
	maxFailedStarts = 30
)

// restarts is what the restart policy of a node has done.
type restarts struct {
	node *Node

	mu           sync.Mutex
	count        int
	failedStarts int  // in a row
	hasServed    bool // the server has been ready since it last started
	isNoted      bool
	lastFailure  string // the last line of the log when the server last exited before it was ready

	failure serviceFailure // the latest, if the container is left alone
}

// follows reports whether the node's server starts again after this exit, by its policy or because a restart is waiting.
func (r *restarts) follows(exit State) bool {
	return r.node.lifecycle.isInPhase(beforeStart) || r.applies(exit)
}

func (r *restarts) applies(exit State) bool {
	c := r.node.container()
	if c == nil {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	isHopeless := !r.node.cluster.hasStarted.Load() && r.failedStarts >= maxFailedStarts
	return c.Restart.Applies(exit.ExitCode, r.count) && !isHopeless
}

// reportExit reports the end of a container's server, and applies its restart policy.
//
// Many projects rely on the policy to retry a server until what it needs is there. So an orderly exit before the server has been ready is
// no crash. If it never becomes ready, the cluster has not recovered.
func (r *restarts) reportExit(ctx context.Context, e Exit, end harness.Event) {
	n := r.node
	if end.Kind != harness.NodeStopped && n.lifecycle.isInPhase(afterStart) {
		n.lifecycle.abortComeback() // outside a container, a hook would outlive the server
	}

	if n.hasExited(ctx) { // otherwise the commands belong to its next start
		n.commands.kill(ctx)
	}

	isMember := n.container().IsMember
	willRestart := end.Kind != harness.NodeStopped && r.applies(State{ExitCode: e.Code})
	const firstSignalCode = 128
	isOrderly := e.Code < firstSignalCode && !isFailure(end.Log)

	switch {
	case !isMember && e.Code != 0:
		r.noteOnce("%s, which is left alone, has exited with %s", n.name, end.Text)
		r.recordFailure(end, willRestart)
	case !isMember:
	case !willRestart:
		end.IsClean = end.Kind == harness.NodeCrashed && e.Code == 0
		n.supervisor.reportExit(ctx, e, end)
	case isOrderly && !r.isServing(), isOrderly && r.gaveUpJoining(ctx, e, end):
		r.setLastFailure(lastLine(end.Log))
		r.noteOnce("%s exited with code %d before it was ready, and was started again by its restart policy", n.name, e.Code)
	default:
		end.WillRestart = true
		end.IsClean = e.Code == 0
		n.cluster.env.Event(end)
	}
	if willRestart {
		n.cluster.watching.Go(func() { r.perform(ctx) })
	}
}

// gaveUpJoining reports whether the server has exited in order to join its cluster again, which Spec.GaveUpJoining recognizes.
func (r *restarts) gaveUpJoining(ctx context.Context, e Exit, end harness.Event) bool {
	c := r.node.cluster
	if c.spec.GaveUpJoining == nil {
		return false
	}
	state, _ := c.host.State(ctx, e.ID) // it fails only if the cluster is lost
	return c.couldNotJoin(ctx, e.ID, state.Started, end.Log)
}

func (r *restarts) setLastFailure(line string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastFailure = line
}

// explain replaces the error of a readiness check if the server is in a loop of restarts, which the client's error does not show.
func (r *restarts) explain(err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	const loop = 3 // failed starts in a row
	if err == nil || r.failedStarts < loop || r.lastFailure == "" {
		return err
	}
	return fmt.Errorf("it has exited %d times in a row, after logging: %s", r.failedStarts, r.lastFailure)
}

func lastLine(log string) string {
	log = strings.TrimSpace(log)
	return printable(log[strings.LastIndexByte(log, '\n')+1:])
}

func (r *restarts) performed() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.count
}

func (r *restarts) isServing() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hasServed
}

func (r *restarts) noteOnce(format string, args ...any) {
	r.mu.Lock()
	isNoted := r.isNoted
	r.isNoted = true
	r.mu.Unlock()
	if !isNoted {
		r.node.note(format, args...)
	}
}

func (r *restarts) perform(ctx context.Context) {
	n := r.node
	r.mu.Lock()
	delay := min(firstRestartDelay<<min(r.failedStarts, maxFailedStarts), longestRestartDelay)
	r.mu.Unlock()
	if !harness.Wait(ctx, delay) {
		return
	}

	n.acting.Lock()
	defer n.acting.Unlock()
	if n.down.Load() || n.wasEnded(n.made()[0].name) {
		return // a fault has taken over, and will restart the node
	}
	if err := n.start(ctx); err != nil && ctx.Err() == nil {
		n.note("%v", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.count++
	r.failedStarts++
}

// watchForService finds out when a member that has a restart policy is ready. It is called whenever its server has started.
func (r *restarts) watchForService() {
	n := r.node
	if c := n.container(); c == nil || !c.IsMember || !c.Restart.AfterFailure {
		return
	}
	r.setServed(false)

	ctx := n.cluster.running
	go func() {
		for harness.Wait(ctx, containerPollInterval) && !n.hasExited(ctx) {
			if n.cluster.hasStarted.Load() && r.isReady(ctx) {
				r.setServed(true)
				return
			}
		}
	}()
}

func (r *restarts) isReady(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	return r.node.cluster.checkReady(ctx, r.node) == nil
}

func (r *restarts) setServed(hasServed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hasServed = hasServed
	if hasServed {
		r.failedStarts = 0
	}
}
