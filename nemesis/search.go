package nemesis

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
)

// searchTime is how long the load of a run lasts in a search. Many short runs reach more places than a few long ones. An ambush is over
// sooner, and takes two runs.
const (
	searchTime = 10 * time.Second
	huntTime   = 14 * time.Second
	ambushTime = 5 * time.Second
)

// searchRates are calls per second. More would cost more time than they find.
var searchRates = []float64{60, 100, 200, 300}

// Search draws from the seed of a test what the test leaves open: the faults, the number of nodes and
// clients, the rate of the calls, the number of keys, and the tuning, which includes the shape of the load. Nemesis and
// Tuning leave it open if they are nil, so an empty one means none.
//
// For a real server, whose target is a [harness.Builder], each seed has a few of the faults that the server can have in the test's
// runtime, timed by About.Failover. For a service inside capsize's process, half of the seeds have the lanes of [Swarm]. The others look
// for what goes wrong when leaders follow each other fast: some make each of them fail, some the next one just before it is elected.
// Such a service in real time gets only the lanes of [Swarm]. A test without a runtime counts as one in virtual time.
func Search(test harness.Test) harness.Test {
	test.Nodes = cmp.Or(test.Nodes, test.Regions.Nodes())
	rng := rand.New(rand.NewPCG(test.Seed, 0))
	var drawn harness.Test
	var clientsPerNode int
	switch _, isServer := test.Target.(harness.Builder); {
	case isServer:
		drawn, clientsPerNode = drawForServer(rng, test)
	case isSimulated(test):
		drawn, clientsPerNode = drawForService(rng, test.Target)
	default:
		drawn.Nemesis = Swarm()
	}

	roles := harness.AboutOf(test.Target).Roles
	test.Nodes = cmp.Or(len(roles.Nodes()), test.Nodes, drawn.Nodes)
	if test.Nemesis == nil && test.Schedule == nil {
		test.Nemesis = drawn.Nemesis
		test.Plan = SwarmName
		test.Concurrency = cmp.Or(test.Concurrency, max(clientsPerNode, test.Workload.DefaultClients)*roles.CountServing(test.Nodes))
	}
	test.Rate = cmp.Or(test.Rate, drawn.Rate)
	test.TimeLimit = cmp.Or(test.TimeLimit, drawn.TimeLimit)
	if test.Tuning == nil && drawn.Tuning != nil {
		test.Tuning = drawn.Tuning
		drawData(&test)
	}
	if drawn.OpTimeout > 0 {
		test.OpTimeout = cmp.Or(test.OpTimeout, drawn.OpTimeout+test.Regions.Allowance())
	}
	return test
}

// drawLoad gives half of the runs a load with bursts.
func drawLoad(rng *rand.Rand, tuning harness.Tuning) {
	if rng.IntN(2) == 0 {
		tuning[plankey.Load] = plankey.Bursts
	}
}

func isSimulated(test harness.Test) bool {
	return test.Runtime == "" || test.Runtime == harness.VirtualRuntime
}

// drawForService draws the settings of one run of a service inside capsize's process.
func drawForService(rng *rand.Rand, target harness.Target) (drawn harness.Test, clientsPerNode int) {
	style := rng.IntN(6)
	hunts := style < 2
	lurks := style == 2

	settings := harness.SettingsOf(target)
	if lurks { // slow links and disks would blur what is aimed to a millisecond
		settings = harness.AboutOf(target).Settings
	}
	drawn = harness.Test{
		Nemesis: Swarm(), Nodes: 3 + 2*rng.IntN(2), Rate: draw(rng, searchRates), TimeLimit: searchTime,
		Tuning: harness.DrawTuning(rng, settings, hunts || lurks),
	}

	if !hunts && !lurks {
		drawLoad(rng, drawn.Tuning)
	}

	switch {
	case hunts: // the fewer nodes, the sooner two of them agree on something else
		drawn.Nemesis = []harness.Nemesis{hunt{}}
		drawn.Nodes = 3
		drawn.Rate = 300
		drawn.TimeLimit = huntTime
		return drawn, 5
	case lurks:
		drawn.Nemesis = []harness.Nemesis{downfall{}, ambush{}}
		drawn.Nodes = 3
		drawn.TimeLimit = ambushTime
	}
	return drawn, 2
}
