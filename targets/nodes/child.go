package nodes

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

// Executor is a [Host] that can run a command among the children of a process, as the same user.
type Executor interface {
	Execute(ctx context.Context, id string, command ...string) (output string, err error)
}

// child is a node of which faults hit only the processes of one name, which another process starts and restarts.
type child struct {
	part  // the parent
	child string
}

// signalChildren sends a signal to each living process of a name, and prints its number and its state.
const signalChildren = `for stat in /proc/[0-9]*/stat; do
	read -r pid name state rest <"$stat" && [ "$name" = "($0)" ] && [ "$state" != Z ] && kill -"$1" "$pid" && echo "$pid $state"
done 2>/dev/null | sort -n`

// signal returns the state that the oldest of the processes had.
func (c child) signal(ctx context.Context, signal string) (harness.ProcessState, error) {
	now, err := c.part.ProcessState(ctx)
	if err != nil || now.State != harness.Running {
		return now, err
	}
	err = c.act(func(h Host, parent process) error {
		listed, err := h.(Executor).Execute(ctx, parent.id, "sh", "-c", signalChildren, c.child, signal)
		var state string
		if _, none := fmt.Sscan(listed, &now.PID, &state); none != nil {
			now = harness.ProcessState{State: harness.Dead}
		} else if state == "T" {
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
