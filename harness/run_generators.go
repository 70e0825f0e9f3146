package harness

// newGenerators returns the generators of the load and of the final reads.
func (r *run) newGenerators() (calls, final Generator) {
	calls, final = r.test.Workload.New(Load{
		Keys: r.test.Keys, Nodes: r.info.ServingNodes(), Workers: r.finalWorkers(),
		EveryNode: mustConverge(r.info, r.test.Workload.Checker), Without: r.info.LeftOut.operations(),
		IsOver: func() bool { return r.lastRound != nil },
	})
	return withRequests(calls, &r.info), final
}
