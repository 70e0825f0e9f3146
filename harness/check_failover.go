package harness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// The values of [Results].Failover.
const (
	failoverObserved = "observed"
	failoverMissing  = "none"
)

// enoughWrites is how many writes the other nodes must have acknowledged just before a fault, for their silence to mean an outage.
const enoughWrites = 5

// judgeFailover notes if the faults stopped the cluster's writes and none lasted until they resumed. The verdict stays, because a system
// need not have a failover at all.
func (res *Results) judgeFailover(rec facts.Record) {
	stalls := 0
	var longest time.Duration
	for _, s := range rec.History.Strikes {
		if !s.Effects.Partitions && !s.Effects.Restarts && !s.Effects.Pauses || s.State != history.Healed || !s.TookEffect {
			continue
		}
		switch {
		case res.failedOver(s, rec):
			res.Failover = failoverObserved
			return
		case !facts.IsPartial(s, rec.Info) && facts.SparesMajority(s, rec) && stopsWrites(s, rec.History):
			stalls++
			longest = max(longest, s.Heal-s.Start)
		}
	}
	if stalls == 0 {
		return
	}

	res.Failover = failoverMissing
	if len(res.Findings) == 0 && res.UnreliableTiming == "" && res.LongOutage == nil {
		res.Notes = append(res.Notes, fmt.Sprintf("no failover was tested: during %s of up to %s, the other nodes' writes did not resume; %s",
			Counted(stalls, "fault"), HowLong(longest), res.advise("if the system can fail over, use a longer %s", remedy.Set("fault-duration"))))
	}
}

// failedOver reports whether another node became the leader during a fault, or the other nodes' writes resumed after an outage.
func (res *Results) failedOver(s history.Strike, rec facts.Record) bool {
	tookOver := func(e Event) bool {
		return e.Kind == NodeLeads && e.At > s.Began && e.At <= s.Heal && !slices.Contains(s.Nodes, e.Node)
	}
	if slices.ContainsFunc(rec.Events, tookOver) {
		return true
	}

	unavailable := res.fault(s.ID).NoAnswerWrites.Others
	hadOutage := unavailable != nil && *unavailable*float64(s.Heal-s.Start) >= float64(facts.Patience)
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
