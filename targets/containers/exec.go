package containers

import "context"

// Exec runs a command in the container of a process, and returns its standard output. It serves nodes.Node.Shell.
func (d *docker) Exec(ctx context.Context, id string, command []string) (string, error) {
	return d.execute(ctx, id, command...)
}
