package nemesis

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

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
			EIO(One, ""), EIO(LeaderOrOne, ""),
		),
		kinds: 3, durations: []float64{0.1, 0.4, 1, 1.5}, gaps: []float64{0.3, 0.6, 1},
	}

	// reconfigurations never runs beside a lane that takes nodes away. A change of membership waits for a healthy cluster, and no
	// other fault can be healed meanwhile.
	reconfigurations = serverStyle{
		faults: []harness.Fault{Leave(One), Leave(One), Leave(LeaderOrOne), Kill(One), Unplug(One)},
		kinds:  3, durations: []float64{0.1, 0.5}, gaps: []float64{2},
	}

	// restarts is for a single node, which has no peer to repair what it loses.
	restarts = serverStyle{
		faults: []harness.Fault{Kill(One), Kill(One), AtSite(Kill(One)), Unplug(One), AtSite(Unplug(One)), Stop(One), Pause(One), Hang(One)},
		kinds:  2, durations: []float64{0.01, 0.05, 0.2}, gaps: []float64{0.4, 1},
	}

	// disconnections runs beside the other lanes. A client that gets no response cannot tell whether its request took effect.
	disconnections = serverStyle{
		faults: []harness.Fault{Clients(One), ClientsOneWay(One), ClientsOneWay(LeaderOrOne)},
		kinds:  2, durations: []float64{0.1, 0.5}, gaps: []float64{0.3, 1},
	}

	// stalls runs beside the other lanes. Each strike selects other call sites.
	stalls = serverStyle{faults: []harness.Fault{Stall(AllNodes, 0)}, kinds: 1, durations: []float64{0, 2}, gaps: []float64{0.05}}

	skews = serverStyle{
		faults: []harness.Fault{Clock(One, harness.ClockShift{}), Clock(LeaderOrOne, harness.ClockShift{}), Clock(AllNodes, harness.ClockShift{})},
		kinds:  2, durations: []float64{0.5, 2}, gaps: []float64{0.2, 1},
	}
)

// interruptWindows span commands from one fsync to a rewrite of all data.
var interruptWindows = []time.Duration{100 * time.Millisecond, time.Second}

// operations runs an operator's commands, and kills nodes during them. A run uses few commands, so that each is repeated often.
func operations(commands []string) serverStyle {
	style := serverStyle{kinds: 2, durations: []float64{0.01, 0.05}, gaps: []float64{0.15, 0.3, 0.6}}
	for _, command := range commands {
		style.faults = append(style.faults, Admin(One, command), Admin(LeaderOrOne, command), AtSite(Interrupt(One, command, 0)))
		for _, within := range interruptWindows {
			style.faults = append(style.faults, Interrupt(One, command, within))
		}
	}
	return style
}

// serverLane is a lane of the search for real servers. Its style has at least one fault.
type serverLane struct {
	style    serverStyle
	failover time.Duration
}

// Plan leaves the start of the load without faults so that every node serves, and the end so that reads show what the faults did.
func (l serverLane) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	faults := make([]harness.Fault, 1+rng.IntN(l.style.kinds))
	for i := range faults {
		faults[i] = draw(rng, l.style.faults)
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

		// A command may find the state that its own previous run has left, or that run still in progress.
		if _, isCommand := fault.(admin); isCommand && at+2*lasts < end && rng.IntN(4) == 0 {
			at += lasts
			strikes = append(strikes, harness.Strike{At: at, For: lasts, Fault: fault, Optional: true})
		}

		rest := max(jittered(rng, gap), time.Millisecond)
		if needsElection(fault) {
			rest = max(rest, failover-lasts)
		}
		at += lasts + rest
	}
	return strikes
}

// onceLane has a single strike. Its times are fractions of the load.
type onceLane struct {
	fault     harness.Fault
	at, lasts float64
}

func (l onceLane) Plan(_ *rand.Rand, span time.Duration) []harness.Strike {
	scale := func(fraction float64) time.Duration { return time.Duration(fraction * float64(span)) }
	return []harness.Strike{{At: scale(l.at), For: max(scale(l.lasts), time.Millisecond), Fault: l.fault, Optional: true}}
}

// damageLane alternates between damage and faults that make a server depend on its files: restarts, snapshots and elections. It runs
// alone, and waits a failover time after each fault. A node that lagged while another lost data could leave a write with no copy.
type damageLane struct {
	damage, between []harness.Fault
	failover        time.Duration
}

func (l damageLane) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	const lasts = 100 * time.Millisecond
	damage := draw(rng, l.damage)

	var strikes []harness.Strike
	for at := jittered(rng, span/6); at < span*4/5; at += lasts + l.failover {
		fault := damage
		if len(strikes)%2 == 0 {
			fault = draw(rng, l.between)
		}
		strikes = append(strikes, harness.Strike{At: at, For: lasts, Fault: fault, Optional: true})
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
