package correctness

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
)

// passing returns a run that was required to be durable, and was.
func passing(kind Kind) Run {
	durable := []harness.Guarantee{harness.Durable}
	return Run{Kind: kind, Results: harness.Results{
		Verdict: harness.Valid, Promises: durable, Require: harness.Needs{Guarantees: durable},
		Checks: []record.Check{{Guarantee: harness.Durable, Verdict: harness.Valid}},
	}}
}

func breaking(kind Kind, g harness.Guarantee) Run {
	run := passing(kind)
	run.Results.Verdict = harness.Allowed
	run.Results.Findings = []harness.Finding{{Guarantee: g}}
	return run
}

func TestTheVerdictDependsOnTheRunsAndNotOnTheirOrder(t *testing.T) {
	own := passing(OwnFaults)
	unpromised := passing(OwnFaults)
	unpromised.Results.Promises = []harness.Guarantee{harness.Nothing}
	partial := passing(OwnFaults)
	partial.IsPartial = true
	failed := passing(PowerLoss)
	failed.Results.Error = "n1 did not start"
	crashed := breaking(Restart, harness.StaysUp)
	crashed.Results.Findings[0].Promised = true

	random := rand.New(rand.NewPCG(1, 1))
	for name, c := range map[string]struct {
		runs  []Run
		known harness.Guarantee
		want  Verdict
	}{
		"no runs":                      {nil, "", DidNotRun},
		"all pass":                     {[]Run{own, partial, passing(PowerLoss)}, "", Correct},
		"not promised":                 {[]Run{unpromised, passing(PowerLoss)}, "", KeptUnpromised},
		"only a partial run":           {[]Run{partial}, "", NoVerdict},
		"an untested fault":            {[]Run{own, failed}, "", NoVerdict},
		"a repeat tests the fault":     {[]Run{own, failed, passing(PowerLoss)}, "", Correct},
		"one loss among passes":        {[]Run{own, passing(PowerLoss), breaking(PowerLoss, harness.Durable)}, "", LostData},
		"a broken promise":             {[]Run{own, crashed}, "", Incorrect},
		"an anomaly that is tolerated": {[]Run{own, breaking(FlatOut, harness.StaysUp)}, "", Correct},
		"a known violation":            {[]Run{own}, harness.Durable, KnownIncorrect},
		"another known violation":      {[]Run{own}, harness.StaysUp, Correct},
	} {
		e := Evidence{Runs: c.runs}
		if c.known != "" {
			e.Known = map[harness.Guarantee]string{c.known: "has a bug"}
		}
		for range 20 {
			random.Shuffle(len(e.Runs), reflect.Swapper(e.Runs))
			if got := Assess(e).Verdict; got != c.want {
				t.Errorf("%s: got verdict %d, want %d", name, got, c.want)
				break
			}
		}
	}
}
