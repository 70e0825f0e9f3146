package nodes

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/internal/deploy/project"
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
func (n *Node) Exec(ctx context.Context, command ...string) (output string, code int, err error) {
	if n.hasExited(ctx) {
		return "", 0, errors.New("the service is not running")
	}
	return n.runHook(ctx, project.Hook{Command: command})
}
