package nemesis

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// This file is the search for real servers in simulation. They elect a leader in seconds rather than in a fraction of one, and an
// operation costs ten times as much, so all times are multiples of the target's failover time and a run has a budget of operations.

// defaultFailover is assumed for a target that does not state its failover time.
const defaultFailover = 2 * time.Second

// operationBudgets are the numbers of operations in a run.
var operationBudgets = []float64{400, 800, 1200}

// drawForServer draws the settings of one run of a [harness.Builder].
func drawForServer(rng *rand.Rand, target harness.Target) (drawn harness.Test, clientsPerNode int) {
	about := harness.AboutOf(target)
	failover := cmp.Or(about.Failover, defaultFailover)

	drawn.Nodes = draw(rng, []int{3, 3, 3, 5})
	drawn.TimeLimit = 8*time.Second + 4*failover
	drawn.Rate = max(1, float64(int(draw(rng, operationBudgets)/drawn.TimeLimit.Seconds())))
	// Clients that give up early keep sending new requests to a node that does not respond.
	drawn.OpTimeout = draw(rng, []time.Duration{250 * time.Millisecond, 500 * time.Millisecond, time.Second, 2 * time.Second})
	drawn.Tuning = harness.DrawTuning(rng, harness.SettingsOf(target), false)

	lane := func(style serverStyle) harness.Nemesis { return serverLane{style, failover, about.Exclusions} }
	switch style := rng.IntN(12); {
	case style < 2:
		drawn.Nemesis = []harness.Nemesis{lane(crashLoop)}
	case style < 6:
		// Slow links keep messages in flight when the leader fails, and with three nodes a single late one completes a majority.
		drawn.Nemesis = []harness.Nemesis{lane(failovers)}
		drawn.Tuning[harness.SlowLinks] = "20ms"
		drawn.Nodes = 3
	case style < 7 && canChangeMembers(about):
		drawn.Nemesis = []harness.Nemesis{lane(reconfigurations)}
	case style < 9:
		drawn.Nemesis = []harness.Nemesis{lane(mixed)}
	default:
		drawn.Nemesis = []harness.Nemesis{lane(mixed), lane(draw(rng, []serverStyle{mixed, crashLoop, failovers}))}
	}
	if about.Recommended.Nodes == 1 { // more would be unrelated servers
		drawn.Nodes = 1
	}
	if rng.IntN(4) > 0 {
		drawn.Nemesis = append(drawn.Nemesis, lane(stalls))
	}
	if rng.IntN(4) == 0 {
		drawn.Nemesis = append(drawn.Nemesis, lane(skews))
	}
	return drawn, draw(rng, []int{2, 2, 4})
}

// canChangeMembers reports whether a target's simulated cluster is known to support membership changes.
func canChangeMembers(about harness.About) bool {
	if about.Prototype == nil {
		return false
	}
	_, can := about.Prototype(harness.VirtualRuntime).Cluster.(harness.Members)
	return can
}

// serverStyle is a kind of lane: which faults it draws from, and how it times them. Times are in failovers.
type serverStyle struct {
	faults []harness.Fault // the more useful ones appear more often
	kinds  int             // the most faults that one run uses
	// A run draws one duration for its faults and one for the gap after each. The duration 0 lasts to the end of the lane.
	durations, gaps []float64
}

var (
	// crashLoop tests recovery: nodes restart many times, mostly before the others notice.
	crashLoop = serverStyle{
		faults: []harness.Fault{
			Kill(One), Kill(One), Kill(LeaderOrOne), AtSite(Kill(One)), Kill(Majority), Kill(AllNodes),
			Unplug(One), AtSite(Unplug(One)), Unplug(Majority), Unplug(AllNodes),
		},
		kinds: 2, durations: []float64{0.01, 0.05, 0.2}, gaps: []float64{0.2, 0.4, 1},
	}

	// failovers replaces each leader, and brings it back while it still believes that it leads.
	failovers = serverStyle{
		faults: []harness.Fault{
			Pause(LeaderOrOne), Pause(LeaderOrOne), Pause(LeaderOrOne), Partition(LeaderOrOne), Partition(LeaderOrOne),
			Pause(LeaderOrOne), Hang(LeaderOrOne), Kill(LeaderOrOne),
		},
		kinds: 1, durations: []float64{1, 1.3}, gaps: []float64{0.1, 0.2},
	}

	mixed = serverStyle{
		faults: append(slices.Clone(outages),
			Stop(One), Stop(LeaderOrOne), AtSite(Kill(LeaderOrOne)), AtSite(Pause(LeaderOrOne)), AtSite(Unplug(One)),
			Unplug(LeaderOrOne), Unplug(Majority), Unplug(AllNodes), Flap(One, 0), Loss(One, 0),
		),
		kinds: 3, durations: []float64{0.1, 0.4, 1, 1.5}, gaps: []float64{0.3, 0.6, 1},
	}

	// reconfigurations never runs beside a lane that takes nodes away. A change of membership waits for a healthy cluster, and no
	// other fault can be healed meanwhile.
	reconfigurations = serverStyle{
		faults: []harness.Fault{Leave(One), Leave(One), Leave(LeaderOrOne), Kill(One), Unplug(One)},
		kinds:  3, durations: []float64{0.1, 0.5}, gaps: []float64{2},
	}

	// stalls runs beside the other lanes. Each strike selects other call sites.
	stalls = serverStyle{faults: []harness.Fault{Stall(AllNodes, 0)}, kinds: 1, durations: []float64{0, 2}, gaps: []float64{0.05}}

	skews = serverStyle{
		faults: []harness.Fault{Clock(One, harness.ClockShift{}), Clock(LeaderOrOne, harness.ClockShift{}), Clock(AllNodes, harness.ClockShift{})},
		kinds:  2, durations: []float64{0.5, 2}, gaps: []float64{0.2, 1},
	}
)

// serverLane is a lane of the search for real servers.
type serverLane struct {
	style    serverStyle
	failover time.Duration
	excluded []harness.Exclusion
}

// Plan leaves the start of the load without faults so that every node serves, and the end so that reads show what the faults did.
func (l serverLane) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	// A fault that the target's promises exclude would only hide the findings that count.
	candidates := slices.DeleteFunc(slices.Clone(l.style.faults), func(f harness.Fault) bool {
		return slices.ContainsFunc(l.excluded, func(e harness.Exclusion) bool { return e.Covers(f.Name()) })
	})
	if len(candidates) == 0 {
		return nil
	}
	faults := make([]harness.Fault, 1+rng.IntN(l.style.kinds))
	for i := range faults {
		faults[i] = draw(rng, candidates)
	}

	failover := min(l.failover, span/5) // the user may have chosen a short load
	scale := func(failovers float64) time.Duration { return time.Duration(failovers * float64(failover)) }
	end := span - failover
	duration := cmp.Or(scale(draw(rng, l.style.durations)), 2*span)
	gap := scale(draw(rng, l.style.gaps))

	var strikes []harness.Strike
	for at := jittered(rng, span/12); at < end; {
		lasts := max(min(jittered(rng, duration), end-at), time.Millisecond)
		fault := draw(rng, faults)
		strikes = append(strikes, harness.Strike{At: at, For: lasts, Fault: fault, Optional: true})

		rest := max(jittered(rng, gap), time.Millisecond)
		if needsElection(fault) {
			rest = max(rest, failover-lasts)
		}
		at += lasts + rest
	}
	return strikes
}

// needsElection reports whether a fault crashes the leader or a majority. The next fault waits until there can be a new leader: until
// then it would only cost restarts, which are the most expensive part of a run.
func needsElection(fault harness.Fault) bool {
	switch f := fault.(type) {
	case kill:
		return f.targets != One
	case unplug:
		return f.targets != One
	case atSite:
		return needsElection(f.fault)
	}
	return false
}
