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
	node *Node

	phase      atomic.Int32
	wasStopped atomic.Bool              // by its stop signal, after which no restart policy applies
	comeback   atomic.Pointer[comeback] // the latest
	// replicasTurn is used in the first replica of a service, so that "pre_start" runs once for all that restart together.
	replicasTurn actionLock
	hasListened  atomic.Bool // see settle
}

// comeback is a restart with dependencies or hooks. It has a goroutine of its own, because it may take longer than the heal of a fault may.
type comeback struct {
	cancel context.CancelFunc
	done   chan struct{}
}

func (l *lifecycle) isInPhase(p phase) bool { return phase(l.phase.Load()) == p }

func (l *lifecycle) setPhase(p phase) { l.phase.Store(int32(p)) }

// checkSettled returns an error while a start is under way.
func (l *lifecycle) checkSettled() error {
	switch {
	case l.isInPhase(beforeStart):
		return errors.New("its start is waiting for depends_on or pre_start")
	case l.isInPhase(afterStart):
		return errors.New("its post_start hook is still running")
	}
	return nil
}

func (n *Node) isServer(id string) bool {
	processes := n.made()
	return len(processes) > 0 && processes[0].id == id
}

// startFirst starts a container whose dependencies are met, and waits for its hooks.
func (l *lifecycle) startFirst(ctx context.Context) error {
	n := l.node
	if len(n.container().PostStart) > 0 {
		l.setPhase(afterStart)
		defer l.setPhase(settled)
	}
	if err := n.startNow(ctx); err != nil {
		return err
	}
	return l.runHooks(ctx, "post_start", n.container().PostStart)
}

// longestComeback is how long a heal waits for a restart. After the end of the load, a run gives up on a heal sooner than its deadline says.
const longestComeback = 10 * time.Second

// restart is Restart for the container of a project.
func (l *lifecycle) restart(ctx context.Context) error {
	n := l.node
	if l.isInPhase(beforeStart) {
		return nil
	}
	if len(n.made()) == 0 || !n.hasExited(ctx) { // only a helper can be down
		return n.startNow(ctx)
	}

	l.abortComeback()
	l.setPhase(beforeStart)
	if !l.needsComeback(ctx) {
		defer l.setPhase(settled)
		return n.startNow(ctx)
	}

	var late <-chan time.Time
	if deadline, isLimited := ctx.Deadline(); isLimited {
		late = time.After(min(time.Until(deadline)*2/3, longestComeback)) // the caller may have more to do
	}
	select {
	case err := <-l.beginComeback():
		return err
	case <-late:
		n.note("%s started later than its fault ended, because it waited for depends_on or pre_start", n.name)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// needsComeback reports whether Compose would restart the container, and would do more than start it.
func (l *lifecycle) needsComeback(ctx context.Context) bool {
	n := l.node
	c := n.container()
	if len(c.DependsOn)+len(c.PostStart) == 0 {
		return false
	}
	now, err := n.cluster.host.State(ctx, n.made()[0].id)
	isRecreated := err == nil && now.Started.IsZero()
	return !c.Restart.AfterFailure || l.wasStopped.Load() || isRecreated
}

// beginComeback returns a channel for the result of starting the server. The hooks of "post_start" run after that.
func (l *lifecycle) beginComeback() <-chan error {
	n := l.node
	ctx, cancel := context.WithCancel(n.cluster.running)
	current := &comeback{cancel: cancel, done: make(chan struct{})}
	l.comeback.Store(current)

	started := make(chan error, 1)
	go func() {
		defer close(current.done)
		defer cancel()
		defer l.setPhase(settled)

		l.awaitRestartingMembers(ctx)
		err := l.startAfterPreStart(ctx)
		started <- err
		if err == nil {
			err = l.runHooks(ctx, "post_start", n.container().PostStart)
		}
		if err != nil && ctx.Err() == nil {
			n.note("after a fault, %v", err)
		}
	}()
	return started
}

// abortComeback returns when no restart of the container is waiting, and none of its hooks is running.
func (l *lifecycle) abortComeback() {
	if current := l.comeback.Load(); current != nil {
		current.cancel()
		<-current.done
	}
}

// togetherWindow is how far apart the restarts of one heal may begin.
const togetherWindow = time.Second

// awaitRestartingMembers waits for the members on which the container depends. It does not wait for one that another fault keeps down,
// because that would prolong this fault. Where Compose would give up, the container starts too: the other may need it for a quorum.
func (l *lifecycle) awaitRestartingMembers(ctx context.Context) {
	n := l.node
	began := time.Now()
	for _, dependency := range n.container().DependsOn {
		for _, needed := range n.cluster.membersOf(dependency.Service) {
			if needed.lifecycle.staysUnderFault(ctx, began) {
				n.restarts.noteOnce("%s was restarted although it depends on %s, which is down or paused", n.name, needed.name)
				continue
			}
			err := needed.lifecycle.await(ctx, dependency.Condition)
			if err != nil && ctx.Err() == nil && !dependency.IsOptional {
				n.restarts.noteOnce("%s was restarted although it depends on %v", n.name, errors.Unwrap(err)) // without the log
			}
		}
	}
}

// staysUnderFault reports whether the node is down or paused, and is not restarted by the heal that began at a time.
func (l *lifecycle) staysUnderFault(ctx context.Context, began time.Time) bool {
	n := l.node
	for l.isInPhase(settled) && n.down.Load() && harness.Wait(ctx, commandPollInterval) {
		if time.Since(began) > togetherWindow {
			return l.isInPhase(settled) && n.down.Load()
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
func (l *lifecycle) startAfterPreStart(ctx context.Context) error {
	n := l.node
	if c := n.container(); len(c.PreStart) > 0 {
		replicas := n.cluster.membersOf(c.Service)
		turn := &replicas[0].lifecycle.replicasTurn
		if err := turn.LockContext(ctx); err != nil {
			return err
		}
		defer turn.Unlock()
		if !slices.ContainsFunc(replicas, func(replica *Node) bool { return !replica.hasExited(ctx) }) {
			l.repeatPreStart(ctx)
		}
	}

	if err := n.acting.LockContext(ctx); err != nil {
		return err
	}
	defer n.acting.Unlock()
	if err := inOrder(ctx, context.Cause, n.start); err != nil {
		return err
	}
	l.wasStopped.Store(false)
	l.setPhase(afterStart)
	return nil
}

func (l *lifecycle) repeatPreStart(ctx context.Context) {
	n := l.node
	for _, name := range n.container().PreStart {
		job := named(n.cluster.everyNode(), name)
		err := job.lifecycle.startAnew(ctx)
		if err == nil {
			err = job.lifecycle.await(ctx, project.Completed)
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
func (l *lifecycle) startAnew(ctx context.Context) error {
	n := l.node
	n.acting.Lock()
	defer n.acting.Unlock()
	if ctx.Err() != nil || !n.hasExited(ctx) {
		return nil
	}

	// If this were abandoned halfway, the node would have no container.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), startLimit)
	defer cancel()
	n.logs.keep(ctx)
	remove := func(ctx context.Context) error { return n.cluster.host.RemoveProcess(ctx, n.made()[0].id) }
	create := func(ctx context.Context) error { return n.makeProcesses(ctx, false) }
	if err := inOrder(ctx, remove, create, n.start); err != nil {
		return fmt.Errorf("%s, which did not start: %w", n.name, err)
	}
	return nil
}

// prepareStop runs the hooks of "pre_stop". A fault must end, so their time is limited.
func (l *lifecycle) prepareStop(ctx context.Context) {
	n := l.node
	l.abortComeback()
	l.wasStopped.Store(true)
	hooks := n.container().PreStop
	if len(hooks) == 0 {
		return
	}
	if now, err := n.ProcessState(ctx); err != nil || now.State != harness.Running {
		return
	}

	limited, cancel := context.WithTimeout(ctx, max(n.gracePeriod(), stopTimeout))
	defer cancel()
	if err := l.runHooks(limited, "pre_stop", hooks); err != nil && !n.hasExited(ctx) { // a hook may stop the server itself
		n.note("%v", err)
	}
}
