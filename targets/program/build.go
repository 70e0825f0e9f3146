package program

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
)

// buildRoles builds the server of each role that needs one. names and targets describe the roles, in the same order.
//
// The builds run one after another: each uses all cores, and finds the packages that they share in Go's cache.
func buildRoles(ctx context.Context, runtime string, progress func(string), names []string, targets []harness.Target) (harness.Servers, error) {
	servers := harness.Servers{}
	for i, role := range names {
		builder, builds := targets[i].(harness.Builder)
		if !builds {
			continue
		}

		built, err := builder.Build(ctx, runtime, func(detail string) { progress(role + ": " + detail) })
		if err != nil {
			return nil, fmt.Errorf("role %s: %w", role, err)
		}
		for own, inCluster := range keysOf(role) {
			if server, found := built[own]; found {
				servers[inCluster] = server
			}
		}
	}
	return servers, nil
}

// keysOf maps the keys that a role's own target has in harness.Servers to those that they have in the whole cluster.
func keysOf(role string) map[string]string {
	return map[string]string{"": role, record.UpgradedServer(""): record.UpgradedServer(role), record.BuiltClient(""): record.BuiltClient(role)}
}

// withImage is a built-in target whose role names another image.
type withImage struct {
	builtInServer
	image string
}

func (w withImage) Build(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	if runtime == harness.ContainerRuntime {
		return nil, nil
	}
	return w.BuildImage(ctx, w.image, runtime, progress)
}
