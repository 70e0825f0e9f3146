package regression

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/workloads"
)

// TestStaleRead repeats a run in which 1 of 61 reads was stale, by up to 235 µs.
func TestStaleRead(t *testing.T) {
	parts := plans.Parts{Targets: raft.Targets(), Workloads: workloads.All(), Faults: nemesis.All()}
	harnesstest.RunPlanSeeds(t, 10, `
target: raft/local-reads
workload: register
nodes: 3
concurrency: '3'
rate: 20
keys: 1
time_limit: 6s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 1.667030913s
  for: 1.908511578s
  fault: partition:leader
  seed: 8301082307532097718
- at: 3.787599334s
  for: 1.612400666s
  fault: partition:leader
  seed: 1133448004688129539
`, parts)
}
