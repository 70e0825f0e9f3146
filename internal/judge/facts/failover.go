package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// Failover says whether other nodes took over during the faults.
type Failover struct {
	Observed bool
	// Stalls counts the faults on a minority that stopped the other nodes' writes until the heal. It is 0 if a failover was observed.
	Stalls  int
	Longest time.Duration // of those faults
}

// String returns the value in results.json.
func (f Failover) String() string {
	switch {
	case f.Observed:
		return "observed"
	case f.Stalls > 0:
		return "none"
	}
	return ""
}

// enoughWrites is how many writes the other nodes must have acknowledged just before a fault, for their silence to mean an outage.
const enoughWrites = 5

func (m Metrics) failoverIn(rec Record) Failover {
	var failover Failover
	for _, s := range rec.History.Strikes {
		if !s.Effects.Partitions && !s.Effects.Restarts && !s.Effects.Pauses || s.State != history.Healed || !s.TookEffect {
			continue
		}
		switch {
		case m.failedOver(s, rec):
			return Failover{Observed: true}
		case !isPartial(s, rec.Info) && sparesMajority(s, rec) && stopsWrites(s, rec.History):
			failover.Stalls++
			failover.Longest = max(failover.Longest, s.Heal-s.Start)
		}
	}
	return failover
}

// failedOver reports whether another node became the leader during a fault, or the other nodes' writes resumed after an outage.
func (m Metrics) failedOver(s history.Strike, rec Record) bool {
	tookOver := func(e record.Event) bool {
		return e.Kind == record.NodeLeads && e.At > s.Began && e.At <= s.Heal && !slices.Contains(s.Nodes, e.Node)
	}
	if slices.ContainsFunc(rec.Events, tookOver) {
		return true
	}

	unavailable := faultWithID(m.Faults, s.ID).NoAnswerWrites.Others
	hadOutage := unavailable != nil && *unavailable*float64(s.Heal-s.Start) >= float64(Patience)
	return hadOutage && writesBeside(s, rec.History, secondHalf(s), s.Heal) > 0
}

// secondHalf returns when the second half of a fault began. The writes before it say little, because an isolated leader may serve until
// its lease ends.
func secondHalf(s history.Strike) time.Duration { return s.Start + (s.Heal-s.Start)/2 }

// stopsWrites reports whether the other nodes acknowledged no write in the second half of a fault, although they did in the same time before
// the fault.
func stopsWrites(s history.Strike, h history.History) bool {
	half := secondHalf(s)
	return writesBeside(s, h, half, s.Heal) == 0 && writesBeside(s, h, s.Began-(s.Heal-half), s.Began) >= enoughWrites
}

// writesBeside counts the writes that began and succeeded between two times, on the nodes that a fault spared.
func writesBeside(s history.Strike, h history.History, from, to time.Duration) int {
	first, _ := slices.BinarySearchFunc(h.Pairs, from, func(p history.Pair, at time.Duration) int { return cmp.Compare(p.Call, at) })
	count := 0
	for i := first; i < len(h.Pairs) && h.Pairs[i].Call < to; i++ {
		p := &h.Pairs[i]
		if p.Outcome == history.OK && p.Return < to && p.Input != nil && p.Stores() && !slices.Contains(s.Nodes, p.Node) {
			count++
		}
	}
	return count
}
