package plans

import (
	"cmp"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// workloadAliases has the workloads that Maelstrom knows by another name.
var workloadAliases = map[string]string{"lin-kv": "register", "txn-list-append": "list-append", "txn-rw-register": "rw-register", "kafka": "log"}

// unkeyedWorkloads replace the workloads with many sets or counters for a Maelstrom node, which has only one.
var unkeyedWorkloads = map[string]string{"set": "g-set", "counter": "g-counter"}

// workloadToRun returns the name of the workload that the plan means.
func (p Plan) workloadToRun() string {
	if p.Speaks == "maelstrom" {
		return cmp.Or(unkeyedWorkloads[p.Workload], p.Workload)
	}
	return p.Workload
}

// WorkloadName returns capsize's own name for the built-in workload that the plan means, or "" if the plan names none.
func (p Plan) WorkloadName() string { return cmp.Or(workloadAliases[p.Workload], p.workloadToRun()) }

// checkMaelstromRoles refuses a Maelstrom node as a role, because such a node can exchange messages only with nodes like itself.
func (p Plan) checkMaelstromRoles() error {
	for _, role := range p.Roles {
		if role.Plan.Speaks == "maelstrom" {
			return advice.Refuse("the role %s speaks maelstrom, but a Maelstrom node cannot be a role", role.Name).
				Try("move its run and speaks keys to the top of the plan, and remove the roles")
		}
	}
	return nil
}
