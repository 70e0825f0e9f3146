package nemesis

import (
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
)

// This file has the lanes of the search for real servers that aim at events inside nodes. Outside simulation, their strikes come at the
// planned times instead.

// extras are the faults of those lanes. One selects the node that had the event.
var extras = []harness.Fault{Kill(One), Kill(One), Unplug(One), Unplug(One), Pause(One), Partition(One), Partition(One), Stop(One), Hang(One)}

// interruptions are the faults for a node that is catching up. A leader repairs much of what an interrupted transfer
// has left behind, so several of them also replace the leader.
var interruptions = []harness.Fault{
	Kill(One), Unplug(One), Kill(AllNodes), Kill(AllNodes), Unplug(AllNodes), Kill(LeaderOrOne), Stop(LeaderOrOne),
	Pause(One), Partition(One),
}

var (
	atRareSite = harness.Trigger{Who: nodeevent.AnyNode, What: nodeevent.Reaches + " " + nodeevent.RareSite}
	atRareLine = harness.Trigger{Who: nodeevent.AnyNode, What: nodeevent.Logs + " " + nodeevent.RareLine}
	atRename   = harness.Trigger{Who: nodeevent.AnyNode, What: nodeevent.Renames}

	atRareRename = harness.Trigger{Who: nodeevent.AnyNode, What: nodeevent.Renames + " " + nodeevent.RareFile}
	atRareSync   = harness.Trigger{Who: nodeevent.AnyNode, What: nodeevent.Syncs + " " + nodeevent.RareFile}

	// inRecovery has the events that show a recovery or a change of role: a node learns what it does otherwise.
	inRecovery = []harness.Trigger{atRareSite, atRareLine, atRareLine, atRareRename, atRareSync, atRename}
)

// drawDuration returns the duration of a fault that is over before the others notice, or after they have replaced the node.
func drawDuration(rng *rand.Rand, failover time.Duration) time.Duration {
	return max(time.Duration(draw(rng, []float64{0.01, 0.2, 1})*float64(failover)), time.Millisecond)
}

// extraLane has two or three faults, each at a random time or at an event. It has at least one fault to draw from.
type extraLane struct {
	faults   []harness.Fault
	failover time.Duration
}

// Plan ends the faults as early as [serverLane.Plan] does, even if they wait for their events in vain.
func (l extraLane) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	failover := min(l.failover, span/5)
	strikes := make([]harness.Strike, 2+rng.IntN(2))
	slot := max(span-failover-nodeevent.MaxLateness, span/2) / time.Duration(len(strikes))

	for i := range strikes {
		lasts := max(min(drawDuration(rng, failover), slot/2), 1)
		strikes[i] = harness.Strike{
			At:    time.Duration(i)*slot + time.Duration(rng.Float64()*float64(max(slot-lasts, 0))),
			When:  draw(rng, append([]harness.Trigger{{}, {}, atRareSite}, inRecovery...)),
			For:   lasts,
			Fault: draw(rng, l.faults), Optional: true,
		}
	}
	return strikes
}

// absenceLane takes a node away once. If it has interruptions, up to three of them follow, each as soon as the
// recovery does something new. Each thus comes later in the recovery than the one before.
type absenceLane struct {
	absence       onceLane
	interruptions []harness.Fault
	watched       string // the node whose events they wait for, or nodeevent.AnyNode
	failover      time.Duration
}

func (l absenceLane) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	strikes := l.absence.Plan(rng, span)
	if len(l.interruptions) == 0 {
		return strikes
	}

	failover := min(l.failover, span/5)
	at := strikes[0].At + strikes[0].For
	for range 1 + rng.IntN(3) {
		lasts := drawDuration(rng, failover/2)
		at += failover / 4
		if len(strikes) > 1 && at+lasts > span-failover { // reads must still show what the faults did
			break
		}
		fault := draw(rng, l.interruptions)
		strike := harness.Strike{At: at, When: draw(rng, inRecovery), For: lasts, Fault: fault, Optional: true}
		strike.When.Who = l.watched
		strikes = append(strikes, strike)
		if needsElection(fault) { // the recovery cannot continue in time for another one
			break
		}
		at += lasts
	}
	return strikes
}
