package nodes

import (
	"cmp"
	"context"
	"errors"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// Project returns the cluster's Compose project, or nil. Its type is not part of the API.
func (c *Cluster) Project() *project.Project { return c.spec.Project }

// Service returns the nodes of a service or of a group of services in the cluster's Compose project, even if they are left alone.
func (c *Cluster) Service(name string) (all []*Node) {
	for _, container := range c.spec.Project.Named(name) {
		all = append(all, named(c.everyNode(), container.Node))
	}
	return all
}

// Exec runs a program of the server's image, with the server's environment, user and working directory. It needs no shell. The output has
// both streams, and may contain secrets. As in a shell, the code is 126 or 127 if the program cannot be started.
//
// Several programs can run at once. As in a container, they are paused and killed together with the server.
func (n *Node) Exec(ctx context.Context, command ...string) (output string, code int, err error) {
	before, err := n.cluster.host.State(ctx, n.made()[0].id)
	if err != nil || !before.Running {
		return "", 0, cmp.Or(err, errNotRunning)
	}
	hook := project.Hook{Command: command}
	if _, inContainer := n.cluster.host.(executor); inContainer {
		hook.Env = map[string]string{server.CommandVariable: "1"}
	}

	output, code, err = n.lifecycle.runHook(ctx, hook)
	if (err != nil || code != 0) && ctx.Err() == nil && n.hasStoppedSince(ctx, before) {
		return output, 0, testcommand.ErrInterrupted
	}
	return output, code, err
}

var errNotRunning = errors.New("the service is not running")

func (n *Node) hasStoppedSince(ctx context.Context, before State) bool {
	if n.down.Load() {
		return true
	}
	now, err := n.cluster.host.State(ctx, n.made()[0].id)
	return err == nil && (!now.Running || !now.Started.Equal(before.Started))
}
