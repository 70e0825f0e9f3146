package plans

import (
	"cmp"
	"math"
	"strconv"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// maxApplicationClients keeps the default concurrency for a high rate within the usual limits on open files.
const maxApplicationClients = 5000

func isApplication(target harness.Target) bool { return harness.AboutOf(target).Application != nil }

// withApplicationDefaults returns the usual plan of an application. Its load is the same in a swarm, because a rate that the application
// cannot sustain tests nothing.
func (c Parts) withApplicationDefaults(given, usual Plan) Plan {
	usual.Rate = pacing.ApplicationRate
	usual.OpTimeout = harness.DefaultOpTimeout
	if given.Runtime == harness.VirtualRuntime && given.IsCompose() { // whether a dependency syncs its directories is not the user's question
		usual.Tuning = cmp.Or(usual.Tuning, replay.OrderedJournal)
	}

	p := given.Under(usual)
	workload, err := c.Workload(p.workloadToRun())
	if err != nil || !workload.HasInterchangeableClients() || !(p.Rate > 0) || p.OpTimeout < 0 || p.Nodes < 1 {
		return usual // an invalid value is reported when the plan is converted
	}

	// A client is then free for each request, even if all earlier requests hang.
	waiting := min(p.Rate*(p.OpTimeout+harness.Grace).Seconds(), maxApplicationClients)
	usual.Concurrency = strconv.Itoa(int(math.Ceil(waiting/float64(p.Nodes)))+1) + "n"
	return usual
}
