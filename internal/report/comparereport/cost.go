package comparereport

import (
	"cmp"
	"math"
	"slices"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// Cost is what else a target of a comparison costs, besides answers during the cut. Times are in milliseconds.
type Cost struct {
	WriteP99 float64 `json:"write_p99_ms"` // before the cut; the median of the runs
	ReadP99  float64 `json:"read_p99_ms"`
	// OthersWriteMS is the median of harness.FaultResult's; nil if in most runs they did not write again during the cut.
	OthersWriteMS   *float64 `json:"others_write_ms"`
	record.Recovery          // after the heal; the median of the runs that measured it
	LostOverMS      float64  `json:"lost_over_ms,omitempty"` // the longest time from the first lost write of a run to its last
	Aborted         float64  `json:"aborted,omitempty"`      // share of all calls
	// The rest is measured only for a use, in one more run each.
	Rate       float64 `json:"highest_rate,omitempty"` // calls a second that were answered and not aborted, without pauses and faults
	PowerCut   string  `json:"power_cut,omitempty"`    // what unplug:all did
	WrongClock string  `json:"wrong_clock,omitempty"`  // what a clock that is ahead did
	Restart    string  `json:"restart,omitempty"`      // what crashes of the leader did
}

// summarize measures each conclusive run once, and derives the metrics and the cost from those measurements.
func (c *Compared) summarize() {
	runs := make([]runreport.Measurement, len(c.measured))
	for i, in := range c.measured {
		runs[i] = runreport.Measure(in)
	}
	c.chooseReadings(runs)
	c.chooseEventualReadings()
	c.measureServiceAtEnd(runs)
	c.sumUpCost(runs)
}

// sumUpCost sets the JSON keys of [Cost]. They cannot be read from the chosen readings, which rank the runs by other numbers: a latency
// by its median instead of its 99th percentile, and a partial outage by the clients' downtime.
func (c *Compared) sumUpCost(runs []runreport.Measurement) {
	var writes, reads, gaps []float64
	var recoveries []record.Recovery
	aborted, calls := 0, 0
	for _, in := range c.runs {
		c.LostOverMS = max(c.LostOverMS, lostOver(in))
	}
	for _, m := range runs {
		writes = append(writes, m.Writes.P99)
		reads = append(reads, m.Reads.P99)
		if gap, isKnown := runreport.LongestWriteGap(m.Faults); isKnown {
			gaps = append(gaps, gap)
		}
		if m.Recovery != (record.Recovery{}) {
			recoveries = append(recoveries, m.Recovery)
		}
		aborted += m.In.Results.Ops.Aborted
		calls += m.In.Results.Ops.Total
	}

	c.WriteP99, c.ReadP99, c.Aborted = median(writes), median(reads), float64(aborted)/float64(max(calls, 1))
	if gap := median(gaps); len(gaps) > 0 && !math.IsInf(gap, 1) {
		c.OthersWriteMS = &gap
	}
	slices.SortFunc(recoveries, runreport.CompareRecoveries)
	if len(recoveries) > 0 {
		c.Recovery = recoveries[len(recoveries)/2]
	}
}

// chooseReadings takes each metric from the conclusive run with the median value, and the lost writes from the worst run.
func (c *Compared) chooseReadings(runs []runreport.Measurement) {
	readings := map[string][]runreport.Reading{}
	for _, m := range runs {
		for name, reading := range m.Metrics() {
			readings[name] = append(readings[name], reading)
		}
	}
	c.Metrics = map[string]runreport.Reading{}
	for name, all := range readings {
		slices.SortStableFunc(all, func(a, b runreport.Reading) int { return cmp.Compare(runreport.ValueOf(a), runreport.ValueOf(b)) })
		c.Metrics[name] = all[len(all)/2]
		if name == runreport.MetricOutage {
			c.worstOutage = all[len(all)-1]
		}
	}

	for kind, metric := range trialOutages {
		if outage := c.trialOf(kind).outage; outage.Text != "" {
			c.Metrics[metric.ofTarget] = outage
		}
	}

	if c.Simulated {
		delete(c.Metrics, runreport.MetricReadLatency)
		delete(c.Metrics, runreport.MetricWriteLatency)
		delete(c.Metrics, runreport.MetricThroughput)
	}

	for _, in := range c.runs {
		if lost, _ := runreport.LostReading(in); runreport.ValueOf(lost) > runreport.ValueOf(c.Metrics[runreport.MetricLost]) {
			lost.Folder = in.Folder
			c.Metrics[runreport.MetricLost] = lost
		}
	}

	// The leader may be in a different region in each run, so the latencies of several runs cannot be combined.
	for _, in := range c.measured {
		if latency, isShown := c.Metrics[runreport.MetricWriteLatency]; isShown && in.Folder == latency.Folder {
			c.Regions = in.Results.Regions
		}
	}
}
