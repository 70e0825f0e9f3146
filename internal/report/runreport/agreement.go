package runreport

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// stalenessReading is the longest time by which a read followed a write that it missed.
func stalenessReading(in figure.Input) (r Reading, known bool) {
	for _, f := range in.Results.Findings {
		r.value = max(r.value, f.StaleMS)
	}
	r.Text = layout.Span(r.value)
	return r, r.value > 0
}

// agreementReading is how long after the last heal the replicas had the same data. They differ while clients write, so it is known only if
// the load ended with the fault.
func (m Measurement) agreementReading() (r Reading, known bool) {
	if len(m.Faults) == 0 {
		return r, false
	}
	healMS := figure.HealTime(m.Faults[len(m.Faults)-1], math.Inf(1))
	if math.IsInf(healMS, 1) || healMS+InstantMS < layout.Milliseconds(m.LoadEnd) {
		return r, false
	}
	if slices.ContainsFunc(m.In.Results.Findings, func(f harness.Finding) bool { return f.Name == consistency.Divergence }) {
		return Reading{Text: "never", value: math.Inf(1)}, true
	}

	agreedAt := cmp.Or(m.In.Info.CaughtUp, agreedInFinalReads(m.In))
	r = delayReading(layout.Milliseconds(agreedAt) - healMS)
	r.Detail = "without a repair"
	for _, e := range m.In.Events {
		if e.Kind != harness.ReplicasRepaired || e.At < layout.Duration(healMS) || e.At > agreedAt {
			continue
		}
		if e.For == 0 { // the replicas had no chance to agree by themselves
			return Reading{}, false
		}
		r.Detail = "after a repair"
		r.neededRepair = true
	}
	return r, agreedAt > 0
}

// agreedInFinalReads returns when the final reads, which are repeated until the nodes agree, ended. It is 0 unless they were compared.
func agreedInFinalReads(in figure.Input) (at time.Duration) {
	converged := func(c record.Check) bool { return c.Guarantee == harness.Converges && c.Verdict == harness.Valid }
	if !slices.ContainsFunc(in.Results.Checks, converged) {
		return 0
	}
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.Final && p.Outcome == history.OK {
			at = max(at, p.Return)
		}
	}
	return at
}
