package plans

import (
	"strconv"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// usualConcurrency returns the concurrency of a plan that names none: the usual one, or more if the workload needs that.
func (c Parts) usualConcurrency(given, usual Plan) string {
	p := given.Under(usual)
	workload, err := c.Workload(p.workloadToRun())
	if err != nil { // it is reported when the plan is converted
		return usual.Concurrency
	}
	perNode := max(workload.MinClients, workload.DefaultClients)
	if clients, _ := parseConcurrency(usual.Concurrency, p.Nodes); clients < perNode*p.Nodes {
		return strconv.Itoa(perNode) + "n"
	}
	return usual.Concurrency
}

// checkClients refuses a complete plan that has too few clients for its workload.
func (c Parts) checkClients(p Plan, workload harness.Workload) error {
	if err := workload.CheckClients(p.Clients(), p.Nodes); err != nil {
		return advice.Refuse("%v", err).Tryf("%s", c.set("concurrency", strconv.Itoa(max(workload.MinClients, workload.DefaultClients))+"n"))
	}
	return nil
}
