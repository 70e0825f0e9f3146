package investigate

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/shape"
	"github.com/capsize-dev/capsize/internal/debug/why"
	crashes "github.com/capsize-dev/capsize/internal/judge/crash"
)

func TestWhatCountsAsTheSameViolation(t *testing.T) {
	crash := func(log string) harness.Finding {
		return harness.Finding{Name: "crash", Promised: true, Crash: crashes.Describe(log, "")}
	}
	anomaly := func(name string) harness.Finding { return harness.Finding{Name: name, Check: "set", Promised: true} }
	invalid := func(f harness.Finding) harness.Results {
		return harness.Results{Verdict: harness.Invalid, Findings: []harness.Finding{f}}
	}
	panicked := why.Violation{Finding: crash("panic: tocommit(104) is out of range [lastIndex(55)]\ngoroutine 7")}
	panicked.Shapes = map[string]shape.Shape{"crash": {Crash: panicked.Finding.Crash}}
	stale := why.Violation{Finding: anomaly("stale read"), Aliases: []string{"lost write"}}
	undecided := harness.Results{Checks: []record.Check{{Name: "set", Verdict: harness.Unknown}}}

	for name, c := range map[string]struct {
		res        harness.Results
		violation  why.Violation
		finalReads bool
		want       outcome
	}{
		"other numbers":       {invalid(crash("panic: tocommit(9) is out of range [lastIndex(3)]\ngoroutine 12")), panicked, false, outcome{failed: true}},
		"another panic":       {invalid(crash("panic: nil")), panicked, false, outcome{other: "crash (panic: nil)"}},
		"an alias":            {invalid(anomaly("lost write")), stale, false, outcome{failed: true}},
		"another anomaly":     {invalid(anomaly("duplicate")), stale, false, outcome{other: "duplicate"}},
		"undecided":           {undecided, stale, true, outcome{noVerdict: true}},
		"without final reads": {undecided, stale, false, outcome{}},
	} {
		if got := outcomeOf(c.res, c.violation, c.finalReads); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestFuturesProveAFixOnlyIfTheyFailedBefore(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*FuturesResult)
		want   harness.Validity
	}{
		"fixed":                   {func(*FuturesResult) {}, harness.Valid},
		"one fails":               {func(r *FuturesResult) { r.Rate.Hits = 1 }, harness.Invalid},
		"another violation":       {func(r *FuturesResult) { r.Others = map[string]int{"crash": 1} }, harness.Invalid},
		"only postponed":          {func(r *FuturesResult) { r.ReplayViolation = "stale read" }, harness.Invalid},
		"nothing is served":       {func(r *FuturesResult) { r.ReplayDoubt = "no operation succeeded" }, harness.Unknown},
		"most have no verdict":    {func(r *FuturesResult) { r.Rate.Runs = 5 }, harness.Unknown},
		"few failed before":       {func(r *FuturesResult) { r.Before.Hits = 1 }, harness.Unknown},
		"nothing to compare with": {func(r *FuturesResult) { r.Before = stats.Rate{} }, harness.Unknown},
	} {
		r := FuturesResult{Rate: stats.Rate{Runs: 20}, Started: 20, Before: stats.Rate{Hits: 10, Runs: 10}}
		c.change(&r)
		if got := r.Verdict(); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestANodeIsSilencedIfItServesNoSuchOperation(t *testing.T) {
	v := why.Violation{Node: "n3", Finding: harness.Finding{Impossible: 7, Ops: []record.OpResult{{Index: 7, F: "read"}}}}
	for _, c := range []struct {
		op   history.Pair
		want bool
	}{
		{history.Pair{Node: "n3", F: "read", Outcome: history.OK, Call: 2 * ms}, false},
		{history.Pair{Node: "n3", F: "read", Outcome: history.Fail, Call: 2 * ms}, true},
		{history.Pair{Node: "n3", F: "write", Outcome: history.OK, Call: 2 * ms}, true},
		{history.Pair{Node: "n1", F: "read", Outcome: history.OK, Call: 2 * ms}, true},
		{history.Pair{Node: "n3", F: "read", Outcome: history.OK}, true},
	} {
		if got := isSilenced(history.History{Pairs: []history.Pair{c.op}}, v, ms); got != c.want {
			t.Errorf("with %+v, got %t", c.op, got)
		}
	}
}
