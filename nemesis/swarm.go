package nemesis

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// SwarmName is the name of [Swarm] for [ParsePlan].
const SwarmName = faultname.Swarm

// Swarm returns lanes that draw a character for each seed: a few kinds of faults, how fast they follow each other, how long
// they last, and what they wait for. So one run differs from the next in kind, not only in its times, and many of them reach
// places that no single nemesis does. A fault that the cluster cannot have is skipped.
func Swarm() []harness.Nemesis {
	return []harness.Nemesis{swarm{}, swarm{mayRest: true}, swarm{mayRest: true}, maintenanceLane{}}
}

// swarm is a lane of [Swarm].
type swarm struct {
	mayRest bool // for some seeds it has no strike
}

// outages are the faults that make nodes unreachable or unresponsive. The more useful ones appear more often.
var outages = []harness.Fault{
	Partition(LeaderOrOne), Partition(LeaderOrOne), Partition(One), Partition(One), Partition(Bridge), Partition(OneWay),
	Partition(Mixed), Refuse(One), Swizzle(), Reset(AllNodes),
	Kill(LeaderOrOne), Kill(LeaderOrOne), Kill(One), Kill(Majority), Kill(AllNodes), Pause(LeaderOrOne), Pause(One),
	Hang(LeaderOrOne), Hang(One),
}

// swarmed are the faults that a lane of [Swarm] draws from.
var swarmed = append(slices.Clone(outages), Leave(One))

// hunting are the faults of a lane that strikes every new leader.
var hunting = []harness.Fault{Partition(LeaderOrOne), Kill(LeaderOrOne), Pause(LeaderOrOne), Hang(LeaderOrOne)}

// Plan leaves the last fifth of the load without faults, so that reads show what they have done.
func (s swarm) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	if s.mayRest && rng.IntN(4) == 0 {
		return nil
	}
	faults := make([]harness.Fault, 1+rng.IntN(3))
	for i := range faults {
		faults[i] = draw(rng, swarmed)
	}
	gap := min(draw(rng, []time.Duration{100, 300, 700, 1500, 3000})*time.Millisecond, span/4)
	on := gap * draw(rng, []time.Duration{1, 3, 6, 9}) / 10
	within := draw(rng, []time.Duration{2, 10, 40, 300}) * time.Millisecond
	event := draw(rng, []harness.Trigger{{}, {}, {Who: "leader", What: "changes"}, {Who: "fault", What: "ends"}})
	if event.Who == "leader" && rng.IntN(2) == 0 {
		faults = hunting
	}
	var strikes []harness.Strike
	for at := gap; at < span*8/10; {
		next := jittered(rng, gap)
		strike := harness.Strike{At: at, For: max(min(jittered(rng, on), next*9/10), 1), Fault: draw(rng, faults), Optional: true}
		if event.Who != "" {
			strike.When = event
			strike.When.After = time.Duration(rng.Int64N(int64(within)))
		}
		strikes = append(strikes, strike)
		at += max(next, 1)
	}
	return strikes
}

func draw[T any](rng *rand.Rand, from []T) T { return from[rng.IntN(len(from))] }
