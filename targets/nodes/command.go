package nodes

import (
	"cmp"
	"context"
	"errors"

	"github.com/capsize-dev/capsize/harness"
)

// commandName is the name of the process of [Node.Run], whose end is no event.
const commandName = "command"

// Run runs a command beside the processes of a native node, one at a time, and waits for its end. If its exit code is
// not 0, the error has the last lines that it wrote.
func (n *Node) Run(ctx context.Context, p Process) error {
	p.Name = commandName
	host := n.cluster.host
	id, err := host.MakeProcess(ctx, n.name, p)
	if err == nil {
		err = host.Start(ctx, id)
	}
	now := State{Running: true}
	for err == nil && now.Running {
		harness.Wait(ctx, readyPace) // if ctx ends, the next call says so
		now, err = host.State(ctx, id)
	}
	if err == nil && now.ExitCode == 0 {
		return nil
	}
	return withLog{cmp.Or(err, errors.New(now.exitReason(true))), n.cluster.logTail(ctx, id)}
}
