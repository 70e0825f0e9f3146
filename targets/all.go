package targets

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/lww"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/targets/raft/raftcontainers"
	"github.com/capsize-dev/capsize/targets/redis"
)

// All returns every target, in the order in which they are listed.
func All() []harness.Target {
	return slices.Concat(raftcontainers.Targets(), lww.Targets(), builtin.Targets())
}

// ByName returns the target of that name, or an error that says which is nearest.
func ByName(name string) (harness.Target, error) {
	return prose.Find("target", name, All(), harness.Target.Name)
}

// Services returns the services that this program can run instead of its command line, for local.Main: the servers of
// targets that are part of this program, and helpers of the container runtime.
func Services() map[string]local.Service {
	services := containers.Services()
	services[raft.Service] = raft.Serve
	services[lww.Service] = lww.Serve
	services[redis.Router] = redis.Route
	return services
}
