package harness

import (
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// newGenerators returns the generators of the load and of the final reads.
func (r *run) newGenerators() (calls, final Generator) {
	load := Load{
		Keys: r.test.Keys, Nodes: r.info.ServingNodes(), Workers: r.finalWorkers(),
		EveryNode: facts.MustConverge(r.info, r.test.Workload.Checker), Without: leftOutOperations(r.info.LeftOut),
		OpsPerKey: r.test.dataParameter(plankey.OpsPerKey), IsOver: func() bool { return r.lastRound != nil },
	}
	if r.info.Application != nil {
		load.EveryNode = true // each node may have a cache of its own
		load.Application = &ApplicationLoad{MaxElements: maxElements(r.info.LongestRead), Heals: func() int { return r.lanes.heals() }}
	}
	calls, final = r.test.Workload.New(load)
	return withRequests(calls, &r.info), r.withKeysOfSteps(final)
}
