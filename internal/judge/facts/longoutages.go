package facts

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/availability"
)

// longOutage returns the length beyond which no failover explains an outage. The expected time is already an upper bound.
func longOutage(failover time.Duration) time.Duration {
	return failover + max(failover/2, UsualFailover)
}

// longOutages returns the longest outage of all writes, and then that of each kind of operation, the longest first. It leaves out those
// that a failover explains. Earlier releases did not record how long a failover should take.
func (m Metrics) longOutages(rec Record) []record.LongOutage {
	failover := rec.Info.ExpectedFailover
	if failover == 0 || m.UnreliableTiming != "" || rec.Info.Application != nil { // the grid shows the outages of an application
		return nil
	}
	run := sampledRun(rec.History, rec.Info, nil)
	strikes := slices.DeleteFunc(slices.Clone(rec.History.Strikes), func(s history.Strike) bool {
		isLong := availability.HealOf(s, run.End)-s.Start > longOutage(failover)
		return !s.Struck() || !s.TookEffect || !isLong || !sparesMajority(s, rec)
	})
	if len(strikes) == 0 {
		return nil
	}

	var ofWrites []record.LongOutage
	for _, s := range strikes {
		if served := faultWithID(m.Faults, s.ID).Served; served.StoppedMS != nil {
			ofWrites = append(ofWrites, record.LongOutage{Fault: s.ID, LengthMS: *served.StoppedMS, UntilHeal: served.UntilHeal})
		}
	}
	ofWrites = onlyLong(ofWrites, failover)

	var ofKinds []record.LongOutage
	kinds := servedKinds(run.History)
	for _, f := range slices.Sorted(maps.Keys(kinds)) {
		outages := onlyLong(outagesOfKind(f, kinds[f], strikes, run, rec.Info), failover)
		if kinds[f].stores {
			outages = slices.DeleteFunc(outages, func(o record.LongOutage) bool { return isPartOf(o, ofWrites) })
		}
		ofKinds = append(ofKinds, firstOf(outages)...)
	}
	return slices.Concat(firstOf(ofWrites), onlyLong(ofKinds, failover))
}

// onlyLong returns the outages that no failover explains, the longest first.
func onlyLong(outages []record.LongOutage, failover time.Duration) (long []record.LongOutage) {
	for _, o := range outages {
		if o.LengthMS > latency.Millis(longOutage(failover)) {
			o.FailoverMS = latency.Millis(failover)
			long = append(long, o)
		}
	}
	slices.SortStableFunc(long, func(a, b record.LongOutage) int { return cmp.Compare(b.LengthMS, a.LengthMS) })
	return long
}

func firstOf(outages []record.LongOutage) []record.LongOutage { return outages[:min(len(outages), 1)] }

// isPartOf reports whether the outage of one kind of write adds nothing to an outage of all writes, because it is at most a failover longer.
func isPartOf(o record.LongOutage, ofWrites []record.LongOutage) bool {
	return slices.ContainsFunc(ofWrites, func(all record.LongOutage) bool {
		return all.Fault == o.Fault && o.LengthMS <= all.LengthMS+all.FailoverMS
	})
}

// servedKind describes the successful operations with one function.
type servedKind struct {
	firstSuccess time.Duration
	stores       bool // some of them were writes
}

func servedKinds(h history.History) map[string]servedKind {
	kinds := map[string]servedKind{}
	for i := range h.Pairs {
		op := &h.Pairs[i]
		if !op.InLoad() || op.Outcome != history.OK {
			continue
		}
		kind, isKnown := kinds[op.F]
		if !isKnown {
			kind = servedKind{firstSuccess: op.Return}
		}
		kind.firstSuccess = min(kind.firstSuccess, op.Return)
		kind.stores = kind.stores || op.Stores()
		kinds[op.F] = kind
	}
	return kinds
}

// outagesOfKind measures how long the healthy nodes served no operation of a kind, during each fault before which it had worked. Short
// outages do not add up, because a healthy system aborts some operations all the time.
func outagesOfKind(f string, kind servedKind, strikes []history.Strike, run availability.Run, info record.RunInfo) (all []record.LongOutage) {
	for _, s := range strikes {
		if kind.firstSuccess > s.Began {
			continue
		}
		outage := writeOutageOf(availability.OutagesOf(f, run, healthyDuring(s, info), s.Start, availability.HealOf(s, run.End)))
		all = append(all, record.LongOutage{Fault: s.ID, F: f, LengthMS: outage.LengthMS, UntilHeal: outage.UntilHeal})
	}
	return all
}
