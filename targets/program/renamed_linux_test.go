package program

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testtier"
	"github.com/capsize-dev/capsize/targets/native/nativetest"
)

// The fenced lock needs tokens from its template, and the Maelstrom node cannot broadcast until it has been sent a topology.
func TestRenamedWorkloadsRunLikeTheOriginals(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server", "go")
	const broadcaster = "run: go run ./examples/maelstrom broadcast\nspeaks: maelstrom\nnemesis: none\ntime_limit: 500ms\n"
	for workload, plan := range map[string]string{"fenced-lock": redisTemplates, "broadcast": broadcaster} {
		t.Run(workload, func(t *testing.T) {
			results := harnesstest.RunPlan(t, plan+"workload: "+renamed(workload), partsWithCopies())
			if results.Verdict != harness.Valid {
				t.Errorf("the verdict is %s: %s", results.Verdict, results.Reason)
			}
		})
	}
}
