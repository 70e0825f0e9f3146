package report

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/correctness"
	"github.com/capsize-dev/capsize/harness/internal/latency"
)

// The page of a run and a comparison both take their numbers from metricsOf, so a number in a comparison is always on the page
// that it links to.

// Reading is the value of a metric in one run.
type Reading struct {
	Text   string `json:"text"`
	Detail string `json:"detail,omitempty"` // such as the 99th percentile beside a median
	Folder string `json:"folder"`           // the run's directory

	value        float64 // a fraction, a count or milliseconds; it orders the runs
	neededRepair bool    // for the time until the replicas agreed
}

// String returns the text, followed by the detail in parentheses.
func (r Reading) String() string {
	if r.Detail == "" {
		return r.Text
	}
	return r.Text + " (" + r.Detail + ")"
}

// valueOf returns the number by which readings of one metric are ordered: a fraction, a count or milliseconds. It is not a method,
// because the methods of Reading are public.
func valueOf(r Reading) float64 { return r.value }

// neededRepair reports whether the replicas agreed only after a repair, given the reading of the time until they agreed.
func neededRepair(r Reading) bool { return r.neededRepair }

// The names of the metrics, besides servedMetrics, timelyMetrics and trialOutages. They are the keys of [Compared].Metrics.
const (
	// These are about the time of the clients, which a blocked client distorts. Reports show servedMetrics instead.
	metricAvailability   = "availability"
	metricMinority       = "minority_availability"
	metricMinorityReads  = "minority_read_availability"
	metricMinorityWrites = "minority_write_availability"
	metricMajority       = "majority_availability"
	metricMajorityReads  = "majority_read_availability"
	metricMajorityWrites = "majority_write_availability"

	metricLost         = "writes_lost"
	metricOutage       = "majority_write_outage"
	metricVendorOutage = "vendor_write_outage"
	metricStopped      = "time_without_writes"
	metricRecovery     = "recovery_time"
	metricStaleness    = "staleness"
	metricAgreement    = "time_to_agree"
	metricReadLatency  = "read_latency"
	metricWriteLatency = "write_latency"
	metricAborted      = "aborted"
	metricThroughput   = "throughput"
)

// instantMS is the shortest outage that is reported as a number. A client may take this long to send its next request.
const instantMS = 300

// measurement has the numbers of a run from which both its metrics and the [Cost] of its target are derived.
type measurement struct {
	in Input
	service
	reads     harness.Latency
	writes    harness.Latency
	outageMS  float64 // see writeOutage
	hasOutage bool
	recovery  harness.Recovery
}

func measure(in Input) measurement {
	reads, writes := latency.BeforeFaults(in.History)
	m := measurement{in: in, service: serviceOf(in), reads: harness.Latency(reads), writes: harness.Latency(writes)}
	m.outageMS, m.hasOutage = longestOutage(m.faults, writeOutage)
	m.recovery = longestRecovery(m.faults)
	return m
}

// metricsOf returns the metrics of a run. It omits those that the run could not measure.
func metricsOf(in Input) map[string]Reading { return measure(in).metrics() }

func (m measurement) metrics() map[string]Reading {
	in := m.in
	all := map[string]Reading{}
	addAvailability(all, during(in, m.faults))
	m.addServed(all)
	addLatency(all, metricReadLatency, m.reads)
	addLatency(all, metricWriteLatency, m.writes)

	if lost, known := lostReading(in); known {
		all[metricLost] = lost
	}
	if staleness, known := stalenessReading(in); known {
		all[metricStaleness] = staleness
	}
	if agreement, known := m.agreementReading(); known {
		all[metricAgreement] = agreement
	}
	if m.hasOutage {
		all[metricOutage] = m.outageReading()
	}
	switch recovery := m.recovery; {
	case recovery.RecoveryMS != nil:
		all[metricRecovery] = delayReading(*recovery.RecoveryMS)
	case recovery.UnrecoveredMS > 0:
		all[metricRecovery] = Reading{Text: ">" + span(recovery.UnrecoveredMS), value: recovery.UnrecoveredMS}
	}
	if ops := in.Results.Ops; ops.Total > 0 {
		aborted := float64(ops.Aborted) / float64(ops.Total)
		all[metricAborted] = Reading{Text: harness.Percent(aborted), value: aborted}
	}
	if in.Info.Rate == 0 {
		if rate := throughput(in); rate > 0 {
			all[metricThroughput] = Reading{Text: harness.Number(int(rate)) + " ops/s", value: rate}
		}
	}

	for name, reading := range all {
		reading.Folder = in.Folder
		all[name] = reading
	}
	return all
}

// measuredFaults returns the faults during which availability is measured. Faults of different lanes overlap and have different
// sides, so only one lane counts: that of the first partition, or else that of the first fault.
func measuredFaults(in Input) []harness.FaultResult {
	faults := struckFaults(in.Results.Faults)
	if len(faults) == 0 {
		return nil
	}
	lane := faults[max(slices.IndexFunc(faults, isolatesMinority), 0)].Lane
	return slices.DeleteFunc(faults, func(f harness.FaultResult) bool { return f.Lane != lane })
}

func isolatesMinority(f harness.FaultResult) bool {
	return len(f.Sides) == 2 && 2*len(f.Nodes) < len(f.Sides[0])+len(f.Sides[1])
}

func addAvailability(all map[string]Reading, kinds [2][2]tally) {
	reads, writes := kinds[0], kinds[1]
	for name, t := range map[string]tally{
		metricAvailability:   sum(reads[0], reads[1], writes[0], writes[1]),
		metricMinority:       sum(reads[0], writes[0]),
		metricMinorityReads:  reads[0],
		metricMinorityWrites: writes[0],
		metricMajority:       sum(reads[1], writes[1]),
		metricMajorityReads:  reads[1],
		metricMajorityWrites: writes[1],
	} {
		if available := t.answered(); available != nil {
			all[name] = Reading{Text: percent(available), value: *available}
		}
	}
}

func (s service) addServed(all map[string]Reading) {
	for _, of := range bothSides {
		for _, kind := range availability.Kinds {
			if reading, wasTried := s.reading(of, kind); wasTried {
				all[servedMetrics[of][kind]] = reading
				timely := s.tally(of, kind, 0).Available()
				all[timelyMetrics[of][kind]] = Reading{Text: percent(timely), value: value(timely)}
			}
		}
	}

	for _, f := range s.faults {
		if stopped := f.Served.StoppedMS; stopped != nil && *stopped >= all[metricStopped].value {
			reading := delayReading(*stopped)
			if f.Served.UntilHeal {
				reading.Text = ">" + reading.Text
				reading.Detail = untilHealed
			}
			all[metricStopped] = reading
		}
	}
}

func addLatency(all map[string]Reading, name string, l harness.Latency) {
	if l.P50 > 0 {
		all[name] = Reading{Text: span(l.P50), Detail: "p99 " + span(l.P99), value: l.P50}
	}
}

// lostReading counts the lost writes. Without a proven loss, the count is known only if the run checked durability.
func lostReading(in Input) (r Reading, known bool) {
	lost, atLeast := lostWrites(in)
	r = Reading{Text: countText(lost, atLeast), Detail: "of " + harness.Number(acknowledgedWrites(in)), value: float64(lost)}
	if lost > 0 {
		return r, true
	}

	r.Text = "none"
	isDurable := func(c harness.Check) bool {
		return c.Verdict == harness.Valid && c.Guarantee.Includes(harness.Durable) || c.Weaker[harness.Durable] == harness.Valid
	}
	return r, correctness.IsConclusive(in.Results) && slices.ContainsFunc(in.Results.Checks, isDurable)
}

func countText(n int, atLeast bool) string {
	if atLeast {
		return "≥" + harness.Number(n)
	}
	return harness.Number(n)
}

func delayReading(ms float64) Reading {
	if ms < instantMS {
		return Reading{Text: "<" + span(instantMS), value: ms}
	}
	return Reading{Text: span(ms), value: ms}
}

// partialSlackMS is how much longer than the write outage the clients may be without a response. They can still be waiting for
// a request to time out when the first write succeeds.
const partialSlackMS = 2000

// minAvailability is the fraction of time in which clients need responses if the write outage does not describe a target.
const minAvailability = 0.5

// untilHealed describes an outage that only the end of the fault has ended.
const untilHealed = "until healed"

// outageReading reports the time without any write. If some writes succeeded while most clients had no response, as when one shard is
// down, it reports the clients' average time without a response. The value is infinite if the outage lasted until the heal.
func (m measurement) outageReading() Reading {
	lengthMS := meanFaultLength(m.in)
	endless := Reading{Text: ">" + span(lengthMS), Detail: untilHealed, value: math.Inf(1)}
	if math.IsInf(m.outageMS, 1) {
		return endless
	}

	outage := delayReading(m.outageMS)
	downtimeMS := m.othersDowntime(0) * lengthMS
	switch {
	case downtimeMS <= m.outageMS+partialSlackMS:
		return outage
	case m.othersDowntime(failoverPart) > minAvailability:
		endless.Detail += ", for most clients"
		return endless
	}
	return Reading{Text: span(downtimeMS), Detail: "on average; some writes after " + outage.Text, value: downtimeMS}
}

// othersDowntime returns the fraction of the faults, without a fraction at their beginning, in which an average node of the majority side
// is known not to have served, not even slowly. That is the worse of reads and writes, because a dequeue counts as a read.
func (s service) othersDowntime(skipped float64) float64 {
	var all, down time.Duration
	for _, f := range s.faults {
		all += s.windowOf(f).length() * time.Duration(s.timeline.Count(otherSide.nodes(f.Nodes)))
	}
	for _, kind := range availability.Kinds {
		var failing time.Duration
		for _, f := range s.faults {
			w := s.windowOf(f).without(skipped)
			failing += s.timeline.Failing(otherSide.nodes(f.Nodes), kind, w.from, w.to)
		}
		down = max(down, failing)
	}
	return float64(down) / max((1-skipped)*float64(all), 1)
}

func meanFaultLength(in Input) float64 {
	var lengths []float64
	for _, f := range measuredFaults(in) {
		lengths = append(lengths, healed(f, milliseconds(loadLength(in)))-f.StartMS)
	}
	return mean(lengths)
}

// writeOutage returns the length of a fault's write outage, which is infinite if it lasted until the heal.
func writeOutage(f harness.FaultResult) float64 {
	switch outage := f.Served.Outage; {
	case outage == nil: // an earlier release has stored the results
		return writeGap(f)
	case outage.UntilHeal:
		return math.Inf(1)
	default:
		return outage.LengthMS
	}
}

// writeGap is like writeOutage, but includes the time in which the clients sent nothing.
func writeGap(f harness.FaultResult) float64 { return *cmp.Or(f.OthersWriteMS, new(math.Inf(1))) }

// longestOutage returns the greatest length among some faults. It is unknown if no fault spared a node with clients.
func longestOutage(faults []harness.FaultResult, length func(harness.FaultResult) float64) (ms float64, known bool) {
	for _, f := range faults {
		if f.NoAnswer.Others != nil {
			ms = max(ms, length(f))
			known = true
		}
	}
	return ms, known
}

func longestRecovery(faults []harness.FaultResult) (longest harness.Recovery) {
	for _, f := range faults {
		if f.Recovery != (harness.Recovery{}) && compareRecoveries(f.Recovery, longest) >= 0 {
			longest = f.Recovery
		}
	}
	return longest
}

func compareRecoveries(a, b harness.Recovery) int {
	return cmp.Compare(value(a.RecoveryMS)+a.UnrecoveredMS, value(b.RecoveryMS)+b.UnrecoveredMS)
}

// throughput returns the calls per second that were answered and not aborted.
func throughput(in Input) float64 {
	calls := 0
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.WasServed() && p.InLoad() {
			calls++
		}
	}
	return math.Round(float64(calls) / loadLength(in).Seconds())
}
