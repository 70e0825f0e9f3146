package harness

// Invariant is a rule of the system's own, which is evaluated after the load.
type Invariant struct{}

// InvariantResult is what the evaluation of an [Invariant] showed.
type InvariantResult struct{}
