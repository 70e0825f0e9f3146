package harness

import (
	"maps"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
)

func TestMet(t *testing.T) {
	need := Needs{Guarantees: []Guarantee{Durable, Linearizable, StaysUp}, Recovery: time.Second}
	recovered := record.Recovery{RecoveryMS: new(10.0)}
	of := func(r Results) Results {
		r.Require, r.Faults = need, []record.FaultResult{{Recovery: recovered}}
		return r
	}
	stale := Results{
		Verdict: Invalid, Findings: []Finding{{Guarantee: Linearizable}},
		Checks: []record.Check{{Verdict: Invalid, Guarantee: Linearizable, Weaker: map[Guarantee]Validity{Durable: Valid}}},
	}
	hollow := stale
	hollow.Coverage = []record.CoverageRule{{}}
	sound := Results{Verdict: Valid, Checks: []record.Check{{Verdict: Valid, Guarantee: Linearizable}}}
	slow := sound
	slow.Missed = []string{"recovery=1s"}
	for name, c := range map[string]struct {
		run                                 Results
		durable, linearizable, up, recovery Validity
	}{
		"everything is right":                      {of(sound), Valid, Valid, Valid, Valid},
		"reads are stale":                          {of(stale), Valid, Invalid, Valid, Valid},
		"reads are stale, and little was observed": {of(hollow), Unknown, Invalid, Unknown, Unknown},
		"it recovers too late":                     {of(slow), Valid, Valid, Valid, Invalid},
		"nothing is known":                         {of(Results{}), Unknown, Unknown, Unknown, Unknown},
	} {
		want := map[string]Validity{"durable": c.durable, "linearizable": c.linearizable, "stays-up": c.up, "recovery=1s": c.recovery}
		if got := c.run.Met(); !maps.Equal(got, want) {
			t.Errorf("%s: %v; want %v", name, got, want)
		}
	}
}
