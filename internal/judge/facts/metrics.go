package facts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Metrics describe how available a system was.
type Metrics struct {
	Faults    []record.FaultResult
	Available *float64        // the fraction of the clients' time with a response, from the first fault on
	Recovery  record.Recovery // the longest after a fault
	// UnreliableTiming says why timeouts and latencies are inconclusive, or is "".
	UnreliableTiming string
	LongOutage       *record.LongOutage
	OtherLongOutages []record.LongOutage
	Failover         Failover
}

// Measure returns the metrics of a run. wrong has the operations whose responses were wrong: see [WrongOps].
func (f *Facts) Measure(wrong map[int]bool) Metrics {
	m := Metrics{Faults: f.faultResults()}
	baseline := m.measureClientTime(WithoutDamagedClients(f.History), f.Info, wrong)
	m.Faults = WithServed(m.Faults, f.History, f.Info, wrong)
	m.UnreliableTiming = cmp.Or(WaitsByClock(f.Events), tooBusy(f.Record, baseline))
	if outages := m.longOutages(f.Record); len(outages) > 0 {
		m.LongOutage = &outages[0]
		m.OtherLongOutages = outages[1:]
	}
	m.Failover = m.failoverIn(f.Record)
	return m
}

// faultWithID returns nil if there is no such fault.
func faultWithID(faults []record.FaultResult, id int) *record.FaultResult {
	if at := slices.IndexFunc(faults, func(f record.FaultResult) bool { return f.ID == id }); at >= 0 {
		return &faults[at]
	}
	return nil
}

// Miss is a required metric that a run did not reach.
type Miss struct {
	Requirement string // as the user wrote it, such as recovery=5s
	Measured    string // a clause
}

// Missed returns the required metrics that the run did not reach. There are none if its timing is unreliable.
func (m Metrics) Missed(need record.Needs, measured record.Latency) []Miss {
	if m.UnreliableTiming != "" {
		return nil
	}
	var missed []Miss
	if need.Available > 0 && m.Available != nil && *m.Available < need.Available {
		missed = append(missed, Miss{record.Needs{Available: need.Available}.String(), "the availability was " + prose.Percent(*m.Available)})
	}
	slowest := 0.0
	for _, f := range m.Faults {
		slowest = max(slowest, leastRecovery(f.Recovery))
	}
	if need.Recovery > 0 && slowest > latency.Millis(need.Recovery) {
		missed = append(missed, Miss{record.Needs{Recovery: need.Recovery}.String(), "a recovery took at least " + prose.HowLong(latency.FromMillis(slowest))})
	}
	if need.P99 > 0 && measured.P99 > latency.Millis(need.P99) {
		missed = append(missed, Miss{record.Needs{P99: need.P99}.String(), "the 99th percentile was " + prose.HowLong(latency.FromMillis(measured.P99))})
	}
	return missed
}

// Unmeasured says which required metric the run could not measure, or returns "". The advice may be nil.
func (m Metrics) Unmeasured(need record.Needs) (why string, advice remedy.Text) {
	isKnown := func(f record.FaultResult) bool {
		return f.RecoveryMS != nil || leastRecovery(f.Recovery) > latency.Millis(need.Recovery)
	}
	recovery := record.Needs{Recovery: need.Recovery}
	switch {
	case need.HasMetrics() && m.UnreliableTiming != "":
		why = fmt.Sprintf("the requirement %s could not be checked: %s", need, m.UnreliableTiming)
	case need.Available > 0 && m.Available == nil:
		why = fmt.Sprintf("the requirement %s could not be checked, because availability was not measured", record.Needs{Available: need.Available})
	case need.Recovery > 0 && len(m.Faults) == 0:
		why = fmt.Sprintf("the requirement %s could not be checked, because no fault was injected", recovery)
	case need.Recovery > 0 && !slices.ContainsFunc(m.Faults, isKnown):
		why = fmt.Sprintf("the requirement %s could not be checked, because no fault was followed by enough time to measure recovery", recovery)
		advice = remedy.Textf("use a longer %s or %s", remedy.Set("interval"), remedy.Set("time-limit"))
	}
	return why, advice
}
