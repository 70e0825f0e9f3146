package report

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

func TestALongerTimeoutIsAdvisedOnlyAfterTimeouts(t *testing.T) {
	const stub = "go-sqlite3 requires cgo to work"
	for name, c := range map[string]struct {
		op   history.Pair
		ops  harness.OpCounts
		want string
	}{
		"timeout":             {history.Pair{Outcome: history.Info, Return: time.Second}, harness.OpCounts{Total: 1, Info: 1}, "--op-timeout"},
		"indeterminate error": {history.Pair{Outcome: history.Info, Error: stub}, harness.OpCounts{Total: 1, Info: 1}, stub},
		"definite error":      {history.Pair{Outcome: history.Fail, Error: stub}, harness.OpCounts{Total: 1, Fail: 1}, stub},
	} {
		in := Input{Info: harness.RunInfo{Schema: harness.RunSchema, OpTimeout: time.Second}}
		in.History.Pairs = []history.Pair{c.op}
		in.Results.Ops = c.ops

		steps := nextSteps(in)
		if len(steps) != 1 || !strings.Contains(steps[0].Text, c.want) || c.want == stub && strings.Contains(steps[0].Text, "--op-timeout") {
			t.Errorf("%s: got %v, want %q", name, steps, c.want)
		}
	}
}
