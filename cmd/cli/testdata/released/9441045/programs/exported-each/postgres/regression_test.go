package regression

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/postgres"
	"github.com/capsize-dev/capsize/workloads"
)

// The nodes' helper processes are this test binary, started again.
func init() {
	services := containers.Services()
	local.Main(services)
}

// TestStaleRead repeats a run in which 3 of 9 reads were `stale`.
func TestStaleRead(t *testing.T) {
	parts := plans.Parts{Targets: postgres.Targets(), Workloads: workloads.All(), Faults: nemesis.All()}
	harnesstest.RunPlan(t, `
target: postgres
rate: 0
keys: 0
fail_fast: false
`, parts)
}
