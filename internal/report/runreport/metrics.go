package runreport

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The page of a run and a comparison both take their numbers from MetricsOf, so a number in a comparison is always on the page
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

// ValueOf returns the number by which readings of one metric are ordered: a fraction, a count or milliseconds. It is not a method,
// because the methods of Reading are public.
func ValueOf(r Reading) float64 { return r.value }

// NeededRepair reports whether the replicas agreed only after a repair, given the reading of the time until they agreed.
func NeededRepair(r Reading) bool { return r.neededRepair }

// The names of the metrics, besides ServedMetrics, timelyMetrics and the outages of a comparison's further runs.
// They are the keys of Compared.Metrics in package compare.
const (
	// These are about the time of the clients, which a blocked client distorts. Reports show ServedMetrics instead.
	MetricAvailability   = "availability"
	metricMinority       = "minority_availability"
	metricMinorityReads  = "minority_read_availability"
	metricMinorityWrites = "minority_write_availability"
	metricMajority       = "majority_availability"
	metricMajorityReads  = "majority_read_availability"
	metricMajorityWrites = "majority_write_availability"

	MetricLost         = "writes_lost"
	MetricOutage       = "majority_write_outage"
	MetricVendorOutage = "vendor_write_outage"
	MetricStopped      = "time_without_writes"
	MetricRecovery     = "recovery_time"
	MetricStaleness    = "staleness"
	MetricAgreement    = "time_to_agree"
	MetricReadLatency  = "read_latency"
	MetricWriteLatency = "write_latency"
	MetricAborted      = "aborted"
	MetricThroughput   = "throughput"
)

// InstantMS is the shortest outage that is reported as a number. A client may take this long to send its next request.
const InstantMS = 300

// Measurement has the numbers of a run from which both its metrics and its target's cost in a comparison are derived.
type Measurement struct {
	In figure.Input
	Service
	Reads    harness.Latency
	Writes   harness.Latency
	outage   *record.WriteOutage // see longestWriteOutage
	Recovery record.Recovery
}

// Measure measures a run.
func Measure(in figure.Input) Measurement {
	reads, writes := latency.BeforeFaults(in.History)
	m := Measurement{In: in, Service: ServiceOf(in), Reads: harness.Latency(reads), Writes: harness.Latency(writes)}
	m.outage = m.longestWriteOutage()
	m.Recovery = longestRecovery(m.Faults)
	return m
}

// MetricsOf returns the metrics of a run. It omits those that the run could not measure.
func MetricsOf(in figure.Input) map[string]Reading { return Measure(in).Metrics() }

// Metrics returns the readings by the names of their metrics. It omits those that the run could not measure.
func (m Measurement) Metrics() map[string]Reading {
	in := m.In
	all := map[string]Reading{}
	addAvailability(all, ClientTimeDuring(in, m.Faults))
	m.addServed(all)
	addLatency(all, MetricReadLatency, m.Reads)
	addLatency(all, MetricWriteLatency, m.Writes)

	if lost, known := LostReading(in); known {
		all[MetricLost] = lost
	}
	if staleness, known := stalenessReading(in); known {
		all[MetricStaleness] = staleness
	}
	if agreement, known := m.agreementReading(); known {
		all[MetricAgreement] = agreement
	}
	if m.outage != nil {
		all[MetricOutage] = m.outageReading()
	}
	switch recovery := m.Recovery; {
	case recovery.RecoveryMS != nil:
		all[MetricRecovery] = delayReading(*recovery.RecoveryMS)
	case recovery.UnrecoveredMS > 0:
		all[MetricRecovery] = Reading{Text: ">" + layout.Span(recovery.UnrecoveredMS), value: recovery.UnrecoveredMS}
	}
	if ops := in.Results.Ops; ops.Total > 0 {
		aborted := float64(ops.Aborted) / float64(ops.Total)
		all[MetricAborted] = Reading{Text: prose.Percent(aborted), value: aborted}
	}
	if in.Info.Rate == 0 {
		if rate := Throughput(in); rate > 0 {
			all[MetricThroughput] = Reading{Text: prose.Number(int(rate)) + " ops/s", value: rate}
		}
	}

	for name, reading := range all {
		reading.Folder = in.Folder
		all[name] = reading
	}
	return all
}

// MeasuredFaults returns the faults during which availability is measured. Faults of different lanes overlap and have different
// sides, so only one lane counts: that of the first partition, or else that of the first fault.
func MeasuredFaults(in figure.Input) []record.FaultResult {
	faults := figure.InjectedFaults(in.Results.Faults)
	if len(faults) == 0 {
		return nil
	}
	lane := faults[max(slices.IndexFunc(faults, isolatesMinority), 0)].Lane
	return slices.DeleteFunc(faults, func(f record.FaultResult) bool { return f.Lane != lane })
}

func isolatesMinority(f record.FaultResult) bool {
	return len(f.Sides) == 2 && 2*len(f.Nodes) < len(f.Sides[0])+len(f.Sides[1])
}

func addAvailability(all map[string]Reading, kinds [2][2]ClientTime) {
	reads, writes := kinds[0], kinds[1]
	for name, t := range map[string]ClientTime{
		MetricAvailability:   SumClientTime(reads[0], reads[1], writes[0], writes[1]),
		metricMinority:       SumClientTime(reads[0], writes[0]),
		metricMinorityReads:  reads[0],
		metricMinorityWrites: writes[0],
		metricMajority:       SumClientTime(reads[1], writes[1]),
		metricMajorityReads:  reads[1],
		metricMajorityWrites: writes[1],
	} {
		if available := t.answered(); available != nil {
			all[name] = Reading{Text: layout.Percent(available), value: *available}
		}
	}
}

func (s Service) addServed(all map[string]Reading) {
	for _, of := range BothSides {
		for _, kind := range availability.Kinds {
			if reading, wasTried := s.Reading(of, kind); wasTried {
				all[ServedMetrics[of][kind]] = reading
				timely := s.Tally(of, kind, 0).Available()
				all[timelyMetrics[of][kind]] = Reading{Text: layout.Percent(timely), value: layout.OrZero(timely)}
			}
		}
	}

	for _, f := range s.Faults {
		if stopped := f.Served.StoppedMS; stopped != nil && *stopped >= all[MetricStopped].value {
			reading := delayReading(*stopped)
			if f.Served.UntilHeal {
				reading.Text = ">" + reading.Text
				reading.Detail = UntilHealed
			}
			all[MetricStopped] = reading
		}
	}
}

func addLatency(all map[string]Reading, name string, l harness.Latency) {
	if l.P50 > 0 {
		all[name] = Reading{Text: layout.Span(l.P50), Detail: "p99 " + layout.Span(l.P99), value: l.P50}
	}
}

// LostReading counts the lost writes. Without a proven loss, the count is known only if the run checked durability.
func LostReading(in figure.Input) (r Reading, known bool) {
	lost, atLeast := LostWrites(in)
	r = Reading{Text: CountText(lost, atLeast), Detail: "of " + prose.Number(AcknowledgedWrites(in)), value: float64(lost)}
	if lost > 0 {
		return r, true
	}

	r.Text = "none"
	isDurable := func(c record.Check) bool {
		return c.Verdict == harness.Valid && c.Guarantee.Includes(harness.Durable) || c.Weaker[harness.Durable] == harness.Valid
	}
	return r, in.Results.IsConclusive() && slices.ContainsFunc(in.Results.Checks, isDurable)
}

// CountText formats a count that may be a lower bound.
func CountText(n int, atLeast bool) string {
	if atLeast {
		return "≥" + prose.Number(n)
	}
	return prose.Number(n)
}

func delayReading(ms float64) Reading {
	if ms < InstantMS {
		return Reading{Text: "<" + layout.Span(InstantMS), value: ms}
	}
	return Reading{Text: layout.Span(ms), value: ms}
}

// partialSlackMS is how much longer than the write outage the clients may be without a response. They can still be waiting for
// a request to time out when the first write succeeds.
const partialSlackMS = 2000

// MinAvailability is the fraction of time in which clients need responses if the write outage does not describe a target.
const MinAvailability = 0.5

// UntilHealed describes an outage that only the end of the fault has ended.
const UntilHealed = "until healed"

// outageReading reports the time without any write. If some writes succeeded while most clients had no response, as when one shard is
// down, it reports the clients' average time without a response. The value is infinite if the outage lasted until the heal.
func (m Measurement) outageReading() Reading {
	if m.outage.UntilHeal {
		return Reading{Text: ">" + layout.Span(m.outage.LengthMS), Detail: UntilHealed, value: math.Inf(1)}
	}

	outage := delayReading(m.outage.LengthMS)
	downtimeMS := m.othersDowntime(0) * m.meanFaultLength()
	switch {
	case downtimeMS <= m.outage.LengthMS+partialSlackMS:
		return outage
	case m.othersDowntime(FailoverPart) > MinAvailability:
		const detail = UntilHealed + ", for most clients"
		return Reading{Text: ">" + layout.Span(downtimeMS), Detail: detail, value: math.Inf(1)}
	}
	return Reading{Text: layout.Span(downtimeMS), Detail: "on average; some writes after " + outage.Text, value: downtimeMS}
}

// othersDowntime returns the fraction of the faults, without a fraction at their beginning, in which an average node of the majority side
// is known not to have served, not even slowly. That is the worse of reads and writes, because a dequeue counts as a read.
func (s Service) othersDowntime(skipped float64) float64 {
	var all, down time.Duration
	for _, f := range s.Faults {
		all += s.WindowOf(f).Length() * time.Duration(s.Timeline.Count(OtherSide.Nodes(f.Nodes)))
	}
	for _, kind := range availability.Kinds {
		var failing time.Duration
		for _, f := range s.Faults {
			w := s.WindowOf(f).without(skipped)
			failing += s.Timeline.Failing(OtherSide.Nodes(f.Nodes), kind, w.From, w.To)
		}
		down = max(down, failing)
	}
	return float64(down) / max((1-skipped)*float64(all), 1)
}

// lengthMS returns for how long a fault was active during the load.
func (s Service) lengthMS(f record.FaultResult) float64 {
	return figure.HealTime(f, layout.Milliseconds(s.LoadEnd)) - f.StartMS
}

func (s Service) meanFaultLength() float64 {
	var lengths []float64
	for _, f := range s.Faults {
		lengths = append(lengths, s.lengthMS(f))
	}
	return Mean(lengths)
}

// longestWriteOutage returns the longest outage that results.json has for the faults, or nil if no fault spared a node
// with clients. A brief fault whose outage lasted until its heal does not outweigh a longer outage that has ended.
func (s Service) longestWriteOutage() (longest *record.WriteOutage) {
	for _, f := range s.Faults {
		outage := f.Served.Outage
		if outage == nil { // the nodes that the fault spared had no clients
			outage = &record.WriteOutage{LengthMS: layout.OrZero(f.OthersWriteMS), UntilHeal: f.OthersWriteMS == nil}
		}
		if outage.UntilHeal && outage.LengthMS == 0 { // the first releases measured no length for it
			outage = &record.WriteOutage{LengthMS: s.lengthMS(f), UntilHeal: true}
		}
		if f.NoAnswer.Others != nil && (longest == nil || outage.LengthMS > longest.LengthMS) {
			longest = outage
		}
	}
	return longest
}

// WriteGap returns the longest time of a fault without a write, including the time in which the clients sent nothing.
// It is infinite if that lasted until the heal.
func WriteGap(f record.FaultResult) float64 { return *cmp.Or(f.OthersWriteMS, new(math.Inf(1))) }

// LongestWriteGap returns the greatest [WriteGap] among some faults. It is unknown if no fault spared a node
// with clients.
func LongestWriteGap(faults []record.FaultResult) (ms float64, known bool) {
	for _, f := range faults {
		if f.NoAnswer.Others != nil {
			ms = max(ms, WriteGap(f))
			known = true
		}
	}
	return ms, known
}

func longestRecovery(faults []record.FaultResult) (longest record.Recovery) {
	for _, f := range faults {
		if f.Recovery != (record.Recovery{}) && CompareRecoveries(f.Recovery, longest) >= 0 {
			longest = f.Recovery
		}
	}
	return longest
}

// CompareRecoveries orders recoveries by their length, the shortest first.
func CompareRecoveries(a, b record.Recovery) int {
	return cmp.Compare(layout.OrZero(a.RecoveryMS)+a.UnrecoveredMS, layout.OrZero(b.RecoveryMS)+b.UnrecoveredMS)
}

// Throughput returns the calls per second that were answered and not aborted.
func Throughput(in figure.Input) float64 {
	calls := 0
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.WasServed() && p.InLoad() {
			calls++
		}
	}
	return math.Round(float64(calls) / figure.LoadLength(in).Seconds())
}

// Mean returns the arithmetic mean, or 0 if there are no values.
func Mean(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum / float64(max(len(values), 1))
}
