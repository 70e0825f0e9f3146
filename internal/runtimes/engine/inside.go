package engine

import (
	"context"
	"os"
	"regexp"

	"github.com/moby/moby/client"
)

// ownMount matches a file that Docker mounts into a container, in the table of mounts that the container sees.
var ownMount = regexp.MustCompile(`/containers/([0-9a-f]{64})/\S+ /etc/(?:hostname|hosts|resolv\.conf) `)

// inside returns the id of the container in which this process runs, if the engine has that container and the engine's
// ports on 127.0.0.1 cannot be reached from there.
func (e *Engine) inside(ctx context.Context, mounts string) string {
	table, err := os.ReadFile(mounts)
	if err != nil {
		return "" // no Linux, so no container
	}
	found := ownMount.FindSubmatch(table)
	if found == nil {
		return ""
	}
	seen, err := e.ContainerInspect(ctx, string(found[1]), client.ContainerInspectOptions{})
	if err != nil || seen.Container.HostConfig == nil {
		return "" // it belongs to another engine
	}
	switch mode := seen.Container.HostConfig.NetworkMode; {
	case mode.IsHost():
		return ""
	case mode.IsContainer():
		return mode.ConnectedContainer()
	}
	return seen.Container.ID
}
