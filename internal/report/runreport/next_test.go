package runreport

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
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
		in := figure.Input{Info: harness.RunInfo{Schema: record.RunSchema, OpTimeout: time.Second}}
		in.History.Pairs = []history.Pair{c.op}
		in.Results.Ops = c.ops

		steps := nextSteps(in)
		if len(steps) != 1 || !strings.Contains(steps[0].Text, c.want) || c.want == stub && strings.Contains(steps[0].Text, "--op-timeout") {
			t.Errorf("%s: got %v, want %q", name, steps, c.want)
		}
	}
}

func TestTooLittlePowerGetsNoGeneralAdvice(t *testing.T) {
	for rule, want := range map[string]int{"a lost write would have been detected": 0, "every type of operation succeeded often enough": 1} {
		in := figure.Input{Info: harness.RunInfo{Schema: record.RunSchema}}
		in.Results.Noticed = map[string]float64{consistency.LostWrite: 0.2}
		in.Results.Coverage = []record.CoverageRule{{Rule: rule}}
		if steps := nextSteps(in); len(steps) != want {
			t.Errorf("%s: got %v, want %d steps", rule, steps, want)
		}
	}
}

func TestConvergenceOfOneNodeGetsItsOwnAdvice(t *testing.T) {
	for nodes, want := range map[string]string{"n1": "--nodes", "n1 n2": "--time-limit"} {
		in := figure.Input{Info: harness.RunInfo{Schema: record.RunSchema, Nodes: strings.Fields(nodes)}}
		in.Results.Checks = []record.Check{{Guarantee: harness.Linearizable, Verdict: harness.Valid}, {Guarantee: harness.Converges}}
		if steps := nextSteps(in); len(steps) != 2 || !strings.Contains(steps[0].Text, want) || !strings.HasSuffix(steps[1].Text, "held: linearizable") {
			t.Errorf("%s: got %v, want %s and the guarantee that held", nodes, steps, want)
		}
	}
}

func TestExplainQuotesTheErrorOfOperationsThatNeverSucceed(t *testing.T) {
	in := figure.Input{Info: harness.RunInfo{Schema: record.RunSchema}}
	in.History.Pairs = []history.Pair{{F: "cas", Outcome: history.Info, Error: "READONLY"}}
	var b strings.Builder
	if err := Explain(&b, in, func(string) string { return "" }, layout.TextOptions{}); err != nil || !strings.Contains(b.String(), `"READONLY"`) {
		t.Errorf("%v:\n%s", err, &b)
	}
}

func TestAdviceFitsTheCause(t *testing.T) {
	for want, r := range map[string]harness.Results{
		"empty_if":   {Coverage: []record.CoverageRule{{Rule: harness.ReadsSawWrites}}},
		"--failover": {Coverage: []record.CoverageRule{{Rule: harness.StateSettled}}},
		"the host":   {Verdict: harness.Error, Error: "no node named a leader"},
	} {
		if steps := nextSteps(figure.Input{Results: r}); len(steps) != 1 || !strings.Contains(steps[0].Text, want) {
			t.Errorf("got %v, want %q", steps, want)
		}
	}

	advised := harness.Results{Verdict: harness.Error, Error: "no node named a leader\n  do     check --leader"}
	if steps := nextSteps(figure.Input{Results: advised}); len(steps) > 0 {
		t.Errorf("an error with its own remedy got %v", steps)
	}
}
