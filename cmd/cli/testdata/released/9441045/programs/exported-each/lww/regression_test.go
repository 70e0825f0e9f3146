package regression

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/lww"
	"github.com/capsize-dev/capsize/workloads"
)

// TestStaleRead repeats a run in which 3 of 9 reads were `stale`.
func TestStaleRead(t *testing.T) {
	parts := plans.Parts{Targets: lww.Targets(), Workloads: workloads.All(), Faults: nemesis.All()}
	harnesstest.RunPlan(t, `
target: lww
rate: 0
keys: 0
fail_fast: false
runtime: virtual
`, parts)
}
