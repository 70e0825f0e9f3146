package harness

import "context"

// Invariant is a rule of the system's own, which must hold once its work has settled. Plans and reports call it a check.
type Invariant struct {
	Name string
	Text string // the query or the command, for reports
	// Evaluate returns nil if the rule holds now, and an error if it cannot tell. It is called before the load, between the faults
	// and after the load, so it must not change the system. Clients may be active meanwhile, and ctx may end early because a fault is due.
	Evaluate func(context.Context, Cluster) (*InvariantFailure, error)
}
