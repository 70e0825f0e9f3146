package report

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// Cost is what else a target of a comparison costs, besides answers during the cut. Times are in milliseconds.
type Cost struct {
	WriteP99 float64 `json:"write_p99_ms"` // before the cut; the median of the runs
	ReadP99  float64 `json:"read_p99_ms"`
	// OthersWriteMS is the median of harness.FaultResult's; nil if in most runs they did not write again during the cut.
	OthersWriteMS    *float64 `json:"others_write_ms"`
	harness.Recovery          // after the heal; the median of the runs that measured it
	LostOverMS       float64  `json:"lost_over_ms,omitempty"` // the longest time from the first lost write of a run to its last
	Aborted          float64  `json:"aborted,omitempty"`      // share of all calls
	// The rest is measured only for a use, in one more run each.
	Rate       float64 `json:"highest_rate,omitempty"` // calls a second that were answered and not aborted, without pauses and faults
	PowerCut   string  `json:"power_cut,omitempty"`    // what unplug:all did
	WrongClock string  `json:"wrong_clock,omitempty"`  // what a clock that is ahead did
	Restart    string  `json:"restart,omitempty"`      // what a short restart of the leader did
}

// measureCost sums up the conclusive runs.
func (c *Compared) measureCost() {
	var writes, reads, gaps []float64
	var recoveries []harness.Recovery
	aborted, calls := 0, 0
	for _, in := range c.runs {
		c.LostOverMS = max(c.LostOverMS, lostOver(in))
	}
	for _, in := range c.measured {
		cut := struckFaults(in.Results.Faults)[0]
		writes, reads = append(writes, latency(in, 1, 0.99)), append(reads, latency(in, 0, 0.99))
		gaps = append(gaps, *cmp.Or(cut.OthersWriteMS, new(math.Inf(1))))
		if cut.Recovery != (harness.Recovery{}) {
			recoveries = append(recoveries, cut.Recovery)
		}
		aborted, calls = aborted+in.Results.Ops.Aborted, calls+in.Results.Ops.Total
	}
	c.WriteP99, c.ReadP99, c.Aborted = median(writes), median(reads), float64(aborted)/float64(max(calls, 1))
	if gap := median(gaps); len(gaps) > 0 && !math.IsInf(gap, 1) {
		c.OthersWriteMS = &gap
	}
	slices.SortFunc(recoveries, func(a, b harness.Recovery) int {
		return cmp.Compare(value(a.RecoveryMS)+a.UnrecoveredMS, value(b.RecoveryMS)+b.UnrecoveredMS)
	})
	if len(recoveries) > 0 {
		c.Recovery = recoveries[len(recoveries)/2]
	}
}

// latency returns a quantile of how long the reads (0) or the writes (1) took before the first fault. The first call of
// each client is left out, because it connects.
func latency(in Input, kind int, quantile float64) float64 {
	first := duration(struckFaults(in.Results.Faults)[0].StartMS)
	var took []float64
	connected := map[int]bool{}
	for i := range in.History.Pairs {
		p := &in.History.Pairs[i]
		if connected[p.Process] && kindOf(p) == kind && p.Outcome == history.OK && p.Return < first {
			took = append(took, milliseconds(p.Latency()))
		}
		connected[p.Process] = true
	}
	if len(took) == 0 {
		return 0
	}
	slices.Sort(took)
	return took[int(quantile*float64(len(took)))]
}

// lostOver returns the time from the first lost write of a run to the last.
func lostOver(in Input) float64 {
	var times []time.Duration
	for _, f := range in.Results.Findings {
		for _, index := range f.Wrong {
			if p := in.History.Find(index); p != nil && f.Guarantee == harness.Durable && !p.Final {
				times = append(times, p.Call)
			}
		}
	}
	if len(times) == 0 {
		return 0
	}
	return milliseconds(slices.Max(times) - slices.Min(times))
}

// figure is a number of a row, with a smaller line below it.
type figure struct{ Label, Value, More string }

func (f figure) String() string { return strings.TrimSuffix(f.Value+" ("+f.More+")", " ()") }

// figures returns the columns of a row.
func (c *Compared) figures() []figure {
	all := []figure{
		{"writes lost", "none", "of " + harness.Number(c.Acknowledged)},
		{"majority write outage", "until healed", ""},
		{"recovery time", "–", ""},
		{"write latency", span(c.WriteP50), "p99 " + span(c.WriteP99)},
	}
	soon := func(ms float64) string {
		if ms < 300 { // which the next call may take to come
			return "<300 ms"
		}
		return span(ms)
	}
	if c.Lost > 0 {
		all[0].Value = c.lostText()
	}
	if checks := c.shown.Results.Checks; len(checks) > 0 && checks[0].Guarantee == harness.Leases {
		all[0] = figure{all[0].Label, "–", ""} // locks show it in other ways
	}
	if c.OthersWriteMS != nil {
		all[1].Value = soon(*c.OthersWriteMS)
	}
	if c.RecoveryMS != nil {
		all[2].Value = soon(*c.RecoveryMS)
	} else if c.UnrecoveredMS > 0 {
		all[2].Value = ">" + span(c.UnrecoveredMS)
	}
	for i := range all {
		provenLoss := i == 0 && c.Lost > 0
		if len(c.measured) == 0 && !provenLoss {
			all[i] = figure{all[i].Label, "–", ""}
		}
	}
	return all
}
