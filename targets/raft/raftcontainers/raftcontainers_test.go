package raftcontainers

import (
	"context"
	"os"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/raft"
)

func TestMain(m *testing.M) {
	services := containers.Services()
	services[raft.Service] = raft.Serve
	local.Main(services)
	os.Exit(m.Run())
}

// inContainers is a target that runs in containers by default.
type inContainers struct{ target }

func (t inContainers) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	env.Runtime = harness.ContainerRuntime
	return t.target.Start(ctx, env)
}

// In containers the target has every power that this runtime gives, and keeps every contract.
func TestTargetKit(t *testing.T) {
	containerstest.Need(testtier.System(t))
	harnesstest.TestTarget(t, inContainers{Targets()[0].(target)})
}
