package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

// This file does what Compose does around the start and the stop of a container.
//
// After a crash or a power loss, the engine restarts a container that has a restart policy, and it knows nothing of dependencies and hooks.
// Every other container comes back with "docker compose up", which follows both.

// phase is how far the start of a container has come.
type phase int32

const (
	settled     phase = iota // no start is under way
	beforeStart              // the server does not run yet
	afterStart               // the hooks of "post_start" are running
)

// lifecycle is the state of a container's starts and stops.
type lifecycle struct {
	phase      atomic.Int32
	wasStopped atomic.Bool              // by its stop signal, after which no restart policy applies
	comeback   atomic.Pointer[comeback] // the latest
	// replicasTurn is used in the first replica of a service, so that "pre_start" runs once for all that restart together.
	replicasTurn actionLock
}

// comeback is a restart with dependencies or hooks. It has a goroutine of its own, because it may take longer than the heal of a fault may.
type comeback struct {
	cancel context.CancelFunc
	done   chan struct{}
}

func (n *Node) isInPhase(p phase) bool { return phase(n.lifecycle.phase.Load()) == p }

func (n *Node) setPhase(p phase) { n.lifecycle.phase.Store(int32(p)) }

// checkSettled returns an error while a start is under way.
func (n *Node) checkSettled() error {
	switch {
	case n.isInPhase(beforeStart):
		return errors.New("its start is waiting for depends_on or pre_start")
	case n.isInPhase(afterStart):
		return errors.New("its post_start hook is still running")
	}
	return nil
}

func (n *Node) isServer(id string) bool {
	processes := n.made()
	return len(processes) > 0 && processes[0].id == id
}

// startFirst starts a container whose dependencies are met, and waits for its hooks.
func (n *Node) startFirst(ctx context.Context) error {
	if len(n.container().PostStart) > 0 {
		n.setPhase(afterStart)
		defer n.setPhase(settled)
	}
	if err := n.startNow(ctx); err != nil {
		return err
	}
	return n.runHooks(ctx, "post_start", n.container().PostStart)
}

// longestComeback is how long a heal waits for a restart. After the end of the load, a run gives up on a heal sooner than its deadline says.
const longestComeback = 10 * time.Second

// restartContainer is Restart for the container of a project.
func (n *Node) restartContainer(ctx context.Context) error {
	if n.isInPhase(beforeStart) {
		return nil
	}
	if len(n.made()) == 0 || !n.hasExited(ctx) { // only a helper can be down
		return n.startNow(ctx)
	}

	n.abortComeback()
	n.setPhase(beforeStart)
	if !n.needsComeback(ctx) {
		defer n.setPhase(settled)
		return n.startNow(ctx)
	}

	var late <-chan time.Time
	if deadline, isLimited := ctx.Deadline(); isLimited {
		late = time.After(min(time.Until(deadline)*2/3, longestComeback)) // the caller may have more to do
	}
	select {
	case err := <-n.beginComeback():
		return err
	case <-late:
		n.note("%s started later than its fault ended, because it waited for depends_on or pre_start", n.name)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// needsComeback reports whether Compose would restart the container, and would do more than start it.
func (n *Node) needsComeback(ctx context.Context) bool {
	c := n.container()
	if len(c.DependsOn)+len(c.PostStart) == 0 {
		return false
	}
	now, err := n.cluster.host.State(ctx, n.made()[0].id)
	isRecreated := err == nil && now.Started.IsZero()
	return !c.Restart.AfterFailure || n.lifecycle.wasStopped.Load() || isRecreated
}

// beginComeback returns a channel for the result of starting the server. The hooks of "post_start" run after that.
func (n *Node) beginComeback() <-chan error {
	ctx, cancel := context.WithCancel(n.cluster.running)
	current := &comeback{cancel: cancel, done: make(chan struct{})}
	n.lifecycle.comeback.Store(current)

	started := make(chan error, 1)
	go func() {
		defer close(current.done)
		defer cancel()
		defer n.setPhase(settled)

		n.awaitRestartingMembers(ctx)
		err := n.startAfterPreStart(ctx)
		started <- err
		if err == nil {
			err = n.runHooks(ctx, "post_start", n.container().PostStart)
		}
		if err != nil && ctx.Err() == nil {
			n.note("after a fault, %v", err)
		}
	}()
	return started
}

// abortComeback returns when no restart of the container is waiting, and none of its hooks is running.
func (n *Node) abortComeback() {
	if current := n.lifecycle.comeback.Load(); current != nil {
		current.cancel()
		<-current.done
	}
}

// togetherWindow is how far apart the restarts of one heal may begin.
const togetherWindow = time.Second

// awaitRestartingMembers waits for the members on which the container depends. It does not wait for one that another fault keeps down,
// because that would prolong this fault. Where Compose would give up, the container starts too: the other may need it for a quorum.
func (n *Node) awaitRestartingMembers(ctx context.Context) {
	began := time.Now()
	for _, dependency := range n.container().DependsOn {
		for _, needed := range n.cluster.membersOf(dependency.Service) {
			if needed.staysUnderFault(ctx, began) {
				n.noteOnce("%s was restarted although it depends on %s, which is down or paused", n.name, needed.name)
				continue
			}
			err := needed.await(ctx, dependency.Condition)
			if err != nil && ctx.Err() == nil && !dependency.IsOptional {
				n.noteOnce("%s was restarted although it depends on %v", n.name, errors.Unwrap(err)) // without the log
			}
		}
	}
}

// staysUnderFault reports whether the node is down or paused, and is not restarted by the heal that began at a time.
func (n *Node) staysUnderFault(ctx context.Context, began time.Time) bool {
	for n.isInPhase(settled) && n.down.Load() && harness.Wait(ctx, commandPollInterval) {
		if time.Since(began) > togetherWindow {
			return n.isInPhase(settled) && n.down.Load()
		}
	}
	now, err := n.ProcessState(ctx)
	return err == nil && now.State == harness.Paused
}

// membersOf returns the members among the replicas of a service.
func (d *deployment) membersOf(service string) []*Node {
	return slices.DeleteFunc(slices.Clone(d.allNodes), func(n *Node) bool { return n.container().Service != service })
}

// startAfterPreStart starts the server. As in Compose, the hooks of "pre_start" run only if no replica of the service is running.
func (n *Node) startAfterPreStart(ctx context.Context) error {
	if c := n.container(); len(c.PreStart) > 0 {
		replicas := n.cluster.membersOf(c.Service)
		turn := &replicas[0].lifecycle.replicasTurn
		if err := turn.LockContext(ctx); err != nil {
			return err
		}
		defer turn.Unlock()
		if !slices.ContainsFunc(replicas, func(replica *Node) bool { return !replica.hasExited(ctx) }) {
			n.repeatPreStart(ctx)
		}
	}

	if err := n.acting.LockContext(ctx); err != nil {
		return err
	}
	defer n.acting.Unlock()
	if err := inOrder(ctx, context.Cause, n.start); err != nil {
		return err
	}
	n.lifecycle.wasStopped.Store(false)
	n.setPhase(afterStart)
	return nil
}

func (n *Node) repeatPreStart(ctx context.Context) {
	for _, name := range n.container().PreStart {
		job := named(n.cluster.everyNode(), name)
		err := job.startAnew(ctx)
		if err == nil {
			err = job.await(ctx, project.Completed)
		}
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			n.note("%s was restarted despite its hook %v", n.name, err)
			return
		}
	}
}

// startAnew runs a job in a new container, unless it is still running. Its error begins with the node's name.
func (n *Node) startAnew(ctx context.Context) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	if ctx.Err() != nil || !n.hasExited(ctx) {
		return nil
	}

	// If this were abandoned halfway, the node would have no container.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), startLimit)
	defer cancel()
	n.keepLogs(ctx)
	remove := func(ctx context.Context) error { return n.cluster.host.RemoveProcess(ctx, n.made()[0].id) }
	create := func(ctx context.Context) error { return n.makeProcesses(ctx, false) }
	if err := inOrder(ctx, remove, create, n.start); err != nil {
		return fmt.Errorf("%s, which did not start: %w", n.name, err)
	}
	return nil
}

// prepareStop runs the hooks of "pre_stop". A fault must end, so their time is limited.
func (n *Node) prepareStop(ctx context.Context) {
	n.abortComeback()
	n.lifecycle.wasStopped.Store(true)
	hooks := n.container().PreStop
	if len(hooks) == 0 {
		return
	}
	if now, err := n.ProcessState(ctx); err != nil || now.State != harness.Running {
		return
	}

	limited, cancel := context.WithTimeout(ctx, max(n.gracePeriod(), stopTimeout))
	defer cancel()
	if err := n.runHooks(limited, "pre_stop", hooks); err != nil && !n.hasExited(ctx) { // a hook may stop the server itself
		n.note("%v", err)
	}
}
