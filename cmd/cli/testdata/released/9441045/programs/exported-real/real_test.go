package regression

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/workloads"
)

// The nodes' helper processes are this test binary, started again.
func init() {
	services := map[string]local.Service{}
	services[raft.Service] = raft.Serve
	local.Main(services)
}

// TestStaleRead repeats a run in which 20 of 339 reads were stale, by up to 19 ms.
func TestStaleRead(t *testing.T) {
	parts := plans.Parts{Targets: raft.Targets(), Workloads: workloads.All(), Faults: nemesis.All()}
	harnesstest.RunPlan(t, `
target: raft/local-reads
workload: register
nodes: 3
concurrency: 2n
rate: 300
keys: 0
time_limit: 4s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: local
schedule:
- at: 1.111353942s
  for: 1.052728992s
  fault: partition:leader
  seed: 8301082307532097718
- at: 2.525066223s
  when: 359ms after partition:leader ends
  for: 877.246829ms
  fault: partition:leader
  seed: 1133448004688129539
`, parts)
}
