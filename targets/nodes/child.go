package nodes

import (
	"context"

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

func (c child) Kill(ctx context.Context) error      { return c.send(ctx, "KILL") }
func (c child) Terminate(ctx context.Context) error { return c.send(ctx, "TERM") }
func (c child) Pause(ctx context.Context) error     { return c.send(ctx, "STOP") }
func (c child) Resume(ctx context.Context) error    { return c.send(ctx, "CONT") }

// Restart leaves it to the parent.
func (c child) Restart(context.Context) error { return nil }

func (c child) ProcessState(ctx context.Context) (harness.ProcessState, error) {
	return c.signal(ctx, "0")
}
