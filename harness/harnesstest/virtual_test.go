package harnesstest_test

import (
	"context"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
)

// flaky is a target that does not start with seed 1, and that has a bug from seed 5 on.
type flaky struct{ harness.Target }

func (f flaky) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	switch {
	case env.Seed == 1:
		return unstartable{}.Start(ctx, env)
	case env.Seed >= 5:
		return virtualRaft("raft/local-reads").Start(ctx, env)
	}
	return f.Target.Start(ctx, env)
}

func TestAFailedStartDoesNotEndASearch(t *testing.T) {
	if testing.Short() {
		t.Skip("this test makes simulated runs; run it without -short")
	}
	test := partitioned(flaky{virtualRaft("raft")})
	test.Seed = 1
	test.Rate = 50
	if res := harnesstest.Search(t, 20, test); res.Verdict != harness.Invalid {
		t.Errorf("the verdict is %s: %s", res.Verdict, res.Reason)
	}
}
