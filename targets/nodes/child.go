package nodes

import (
	"context"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// child is a node of which faults hit only the processes of one name, which another process starts and restarts.
type child struct {
	part  // the parent
	child string
}

// signal returns the state that the oldest of the processes had.
func (c child) signal(ctx context.Context, signal string) (harness.ProcessState, error) {
	now, err := c.part.ProcessState(ctx)
	if err != nil || now.State != harness.Running {
		return now, err
	}
	err = c.act(func(h Host, parent process) error {
		oldest, err := h.SignalChildren(ctx, parent.id, c.child, signal)
		if now.PID = oldest.PID; !oldest.Running {
			now.State = harness.Dead
		} else if oldest.Paused {
			now.State = harness.Paused
		}
		return err
	})
	return now, err
}

func (c child) send(ctx context.Context, signal string) error {
	_, err := c.signal(ctx, signal)
	return err
}

func (c child) Kill(ctx context.Context) error   { return c.send(ctx, "KILL") }
func (c child) Pause(ctx context.Context) error  { return c.send(ctx, "STOP") }
func (c child) Resume(ctx context.Context) error { return c.send(ctx, "CONT") }

// exitPollInterval is long because each look at a child runs a command in a container.
const exitPollInterval = 250 * time.Millisecond

// Terminate sends SIGTERM to all the processes and waits until the oldest has exited, or kills them after the stop timeout.
//
// The signal is not configurable, because it reaches the server's workers too. For PostgreSQL, SIGTERM then amounts to a fast
// shutdown, whereas SIGINT would make a worker acknowledge a commit that no standby has.
func (c child) Terminate(ctx context.Context) error {
	c.node.forced.Delete(c.child)
	before, err := c.signal(ctx, "TERM")
	if err != nil || before.State == harness.Dead {
		return err
	}

	exited := func(ctx context.Context) bool { return c.awaitExit(ctx, before.PID) }
	return c.node.stopOrKill(ctx, c.child, exited, c.Kill)
}

// awaitExit reports whether the process with this PID exits before ctx ends.
func (c child) awaitExit(ctx context.Context, pid int) bool {
	for harness.Wait(ctx, exitPollInterval) {
		// The parent may have started a replacement already.
		if now, err := c.ProcessState(ctx); err == nil && (now.State == harness.Dead || now.PID != pid) {
			return true
		}
	}
	return false
}

// Restart leaves it to the parent.
func (c child) Restart(context.Context) error { return nil }

func (c child) ProcessState(ctx context.Context) (harness.ProcessState, error) {
	now, err := c.signal(ctx, "0")
	_, now.Forced = c.node.forced.Load(c.child)
	return now, err
}
