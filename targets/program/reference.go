package program

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/lockstep"
	"github.com/capsize-dev/capsize/internal/text/reference"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
)

// Reference describes the datastores that a plan can name, and the system calls of a simulated server. It is exported only for the
// command line, and the types of its results are not part of the API.
func Reference(workloads []harness.Workload) (datastores, systemCalls []reference.Page) {
	for _, d := range builtin.Datastores() {
		datastores = append(datastores, d.Reference(workloads))
	}
	return datastores, lockstep.Reference()
}
