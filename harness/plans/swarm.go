package plans

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/nemesis"
)

// IsSwarm reports whether the plan leaves it to the seed what it does not say. A plan without a runtime may become one when it is resolved.
func (p Plan) IsSwarm() bool {
	return strings.TrimSpace(p.Nemesis) == nemesis.SwarmName && p.Runtime != "" && p.Runtime != harness.LocalRuntime
}

// drawn returns what a run of a swarm does where the plan, which must have a runtime, leaves it open.
func (c Parts) drawn(given Plan, target harness.Target, seed uint64) Plan {
	_, isServer := target.(harness.Builder)
	if !isServer && given.Runtime != harness.VirtualRuntime {
		return Plan{}
	}

	need, _ := record.ParseNeeds(given.Require) // the error is reported when the plan becomes a test
	test := harness.Test{Target: target, Seed: seed, Runtime: given.Runtime, Require: need}
	if isServer { // whose faults depend on the size of the cluster
		test.Nodes = max(given.Nodes, 0)
	}
	test = nemesis.Search(test)
	if len(given.Tests) > 0 { // which decide the rest themselves
		return Plan{Rate: test.Rate, Tuning: test.Tuning.String()}
	}
	serving := harness.AboutOf(target).Roles.CountServing(test.Nodes) // which is what a plan counts as its nodes
	p := Plan{
		Nodes: serving, Concurrency: strconv.Itoa(test.Concurrency/serving) + "n", Rate: test.Rate, TimeLimit: test.TimeLimit,
		Tuning: test.Tuning.String(), OpTimeout: test.OpTimeout,
	}

	rng := rand.New(rand.NewPCG(seed, 1))
	if isServer && !given.IsProgram() {
		p.Workload = c.drawWorkload(rng, target, need, Plan{Concurrency: given.Concurrency, Nodes: cmp.Or(given.Nodes, p.Nodes)})
		return p
	}
	// The client of a user's server can make calls that the server may not know, and the HTTP client can make any.
	list := c.listWorkload(target)
	if given.Speaking().Speaks != "http" && list != "" && rng.IntN(2) == 0 && c.decides(list, target, need) {
		p.Workload = list
	}
	return p
}

// decides reports whether a workload checks all requirements, and one of the target's promises if it makes any.
func (c Parts) decides(workload string, target harness.Target, need harness.Needs) bool {
	w, err := c.Workload(workload)
	if err != nil || w.Checker == nil || slices.ContainsFunc(need.Guarantees, func(g harness.Guarantee) bool { return !w.Checks(g) }) {
		return false
	}
	claims := slices.Concat(harness.AboutOf(target).Promises, need.Guarantees)
	// A server that claims nothing can still crash or fail to recover, under any workload.
	return len(claims) == 0 || slices.Equal(claims, []harness.Guarantee{harness.Nothing}) || canRefute(w, claims)
}

// withinReach raises the rate and the timeout that a seed has chosen, if a run could not reach a verdict with them. p is the plan with
// all other values.
func (c Parts) withinReach(chosen, p Plan) Plan {
	workload, err := c.Workload(p.workloadToRun())
	tuning, tuningErr := record.ParseTuning(cmp.Or(p.Tuning, "none"))
	if err != nil || tuningErr != nil { // they are reported when the plan becomes a test
		return chosen
	}
	if chosen.Rate > 0 {
		chosen.Rate = max(chosen.Rate, workload.MinRate*float64(p.Clients()))
	}

	// A request crosses up to six links, which have half of their maximum on average: to its node, the leader and a follower, and back.
	links, _ := tuning.Time(harness.SlowLinks)
	disks, _ := tuning.Time(harness.SlowDisks)
	latency := time.Duration(requestsOf(workload)) * (3*links + disks)
	for chosen.OpTimeout > 0 && chosen.OpTimeout < 2*latency {
		chosen.OpTimeout *= 2
	}
	return chosen
}

// withDrawnData adds the number of keys and the parameters of the data to what a seed has chosen. They are chosen last,
// because they depend on the workload and the load. p is the plan with all other values.
func (c Parts) withDrawnData(chosen, p Plan, target harness.Target) Plan {
	workload, err := c.Workload(p.workloadToRun())
	if err != nil || chosen.Tuning == "" || len(p.Tests) > 0 { // the error is reported when the plan becomes a test
		return chosen
	}
	drawn := nemesis.Search(harness.Test{
		Target: target, Workload: workload, Seed: *p.Seed, Runtime: p.Runtime, Rate: p.Rate, TimeLimit: p.TimeLimit,
	})

	tuning, _ := record.ParseTuning(chosen.Tuning) // it was formatted from a tuning
	for _, name := range []string{plankey.OpsPerKey, plankey.ValueSize} {
		if value, isDrawn := drawn.Tuning[name]; isDrawn {
			tuning[name] = value
		}
	}
	if p.Rate == 0 { // nothing would limit the bytes that the run stores, and there is no pause between bursts
		delete(tuning, plankey.ValueSize)
		delete(tuning, plankey.Load)
	}
	chosen.Tuning = tuning.String()
	chosen.Keys = cmp.Or(chosen.Keys, drawn.Keys)
	return chosen
}

// requestsOf estimates how many requests in a row an operation of a workload takes.
func requestsOf(w harness.Workload) int {
	switch {
	case w.Checks(harness.ReadCommitted): // the statements of a transaction
		return 8
	case w.Datatype == "" && w.Checks(harness.OrderedLog): // the records of a transaction, or the steps of joining a group
		return 8
	case w.Datatype == "queue": // a delivery is acknowledged, and a queue may have to be declared first
		return 4
	}
	return 2
}

// swarmQueues is the number of queues that a simulated swarm uses at a time. An indeterminate dequeue can hide a loss in its queue, and
// a swarm has so many that they must be spread widely. With the usual five, a third of the runs of NATS lack the power to show a loss.
const swarmQueues = 20

// swarmKeys returns the default number of keys of a complete plan, or 0 to leave it to the workload.
func (c Parts) swarmKeys(p Plan) int {
	workload, err := c.Workload(p.workloadToRun())
	if err == nil && workload.Datatype == "queue" && p.IsSwarm() && p.Runtime == harness.VirtualRuntime {
		return swarmQueues
	}
	return 0
}

// listWorkload returns the first workload of lists that a target serves, or "". A read of a list shows every write, and so also one
// that was lost or applied twice before the last one.
func (c Parts) listWorkload(target harness.Target) string {
	served := c.ServedBy(target)
	for _, w := range c.Workloads {
		if w.Datatype == "list" && slices.Contains(served, w.Name) {
			return w.Name
		}
	}
	return ""
}

// drawWorkload returns a workload that a built-in server serves and promises something about, or "" for the recommended one. It first
// draws what is checked, so that the many datatypes of one checker do not crowd out logs and transactions. given has the cluster's size,
// and the concurrency if the user chose it.
func (c Parts) drawWorkload(rng *rand.Rand, target harness.Target, need harness.Needs, given Plan) string {
	served := c.ServedBy(target)
	var checked []harness.Guarantee
	names := map[harness.Guarantee][]string{}
	for _, w := range c.Workloads {
		if !slices.Contains(served, w.Name) || !c.decides(w.Name, target, need) {
			continue
		}
		if given.Concurrency != "" && w.CheckClients(given.Clients(), given.Nodes) != nil {
			continue
		}
		g := w.Checker.Guarantee()
		if names[g] == nil {
			checked = append(checked, g)
		}
		names[g] = append(names[g], w.Name)
	}

	// A checker that decides only part of what another decides is worth less of the time.
	var weighted []harness.Guarantee
	for _, g := range checked {
		weighted = append(weighted, g)
		if g.Includes(harness.Durable) && !slices.ContainsFunc(checked, func(h harness.Guarantee) bool { return h != g && h.Includes(g) }) {
			weighted = append(weighted, g, g, g)
		}
	}
	if len(weighted) == 0 || len(need.Guarantees) == 0 && rng.IntN(recommendedEvery) == 0 {
		return ""
	}
	choices := names[weighted[rng.IntN(len(weighted))]]
	return choices[rng.IntN(len(choices))]
}

// recommendedEvery is how many runs of a swarm there are for each one that keeps the recommended workload.
const recommendedEvery = 6

// canRefute reports whether a workload's checker decides one of the guarantees, or a part of one.
func canRefute(w harness.Workload, guarantees []harness.Guarantee) bool {
	checked := w.Checker.Guarantee()
	return slices.ContainsFunc(guarantees, func(g harness.Guarantee) bool { return checked.Includes(g) || g.Includes(checked) })
}
