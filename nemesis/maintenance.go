package nemesis

import (
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// maintenances is what operators do to a healthy cluster. The gaps let a node rejoin before the next one leaves.
var maintenances = serverStyle{
	faults: []harness.Fault{Roll(One), Move(One)},
	kinds:  2, durations: []float64{0.01, 0.2}, gaps: []float64{0.6, 1},
}

// maintenanceOdds says that one swarm in so many has maintenance.
const maintenanceOdds = 5

// maintenanceLane is the lane of [Swarm] that restarts nodes in turn, or gives them new addresses. For most seeds it has no strike.
type maintenanceLane struct{}

func (maintenanceLane) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	if rng.IntN(maintenanceOdds) > 0 {
		return nil
	}
	return serverLane{maintenances, DefaultFailover}.Plan(rng, span*4/5)
}

// hasMaintenance reports whether maintenance replaces the scenario of a run. It has its own random numbers, so that the other seeds keep
// their scenarios whatever faults the cluster supports.
func (r *serverRun) hasMaintenance() bool {
	const stream = 1 << 20
	isChosen := rand.New(rand.NewPCG(r.given.Seed, stream)).IntN(maintenanceOdds) == 0
	return isChosen && r.drawn.Nodes > 1 && len(r.about.Upgrades) == 0 && len(r.usable(maintenances.faults)) > 0
}

// maintain makes the load long enough for every node to have its turn.
func (r *serverRun) maintain() {
	r.combine(maintenances)
	r.drawn.TimeLimit = max(r.drawn.TimeLimit, time.Duration(r.drawn.Nodes+2)*r.failover*3/2)
}
