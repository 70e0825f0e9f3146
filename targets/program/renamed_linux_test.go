package program

import (
	"errors"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestARenamedFencedLockGetsItsTokens(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server")
	results := harnesstest.RunPlan(t, redisTemplates+"workload: "+renamed("fenced-lock"), partsWithCopies())
	if results.Verdict != harness.Valid {
		t.Errorf("the verdict is %s: %s", results.Verdict, results.Reason)
	}
}

// The node implements only a set, so its refusal shows whether it was sent a topology.
func TestARenamedBroadcastSendsATopology(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	for workload, wantsTopology := range map[string]bool{"broadcast": true, "unique-ids": false} {
		p := plans.Plan{Run: plans.Command{"go", "run", "./examples/maelstrom", "g-set"}, Speaks: "maelstrom", Workload: renamed(workload)}
		test, _, _, err := partsWithCopies().Resolve(p)
		if err != nil {
			t.Fatal(err)
		}
		test.Out = t.TempDir()

		_, err = harness.Run(t.Context(), test)
		if !errors.Is(err, harness.ErrRefused) || strings.Contains(err.Error(), "topology") != wantsTopology {
			t.Errorf("%s: got %v; want a refusal, about the topology: %v", workload, err, wantsTopology)
		}
	}
}
