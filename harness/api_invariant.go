package harness

import "context"

// Invariant is a rule of the system's own, which must hold once its work has settled after the load. Plans and reports call it a check.
type Invariant struct {
	Name string
	Text string // the query or the command, for reports
	// Evaluate returns nil if the rule holds now, and an error if it cannot tell. It is called before the load and repeatedly after it,
	// so it must not change the system.
	Evaluate func(context.Context, Cluster) (*InvariantFailure, error)
}
