package replay

import "context"

// SupervisorName is the first argument of a supervisor's command line.
const SupervisorName = "capsize-supervisor"

// CacheFD is the descriptor of a file that all simulations inherit. Their supervisors keep results in it.
const CacheFD = 6

// The files that a simulation writes into the directory of a supervised node. Its parent reads and removes them.
const (
	// CallsFile has a line for each system call: the time in nanoseconds since 1970, a space, a description, and " #" with a hash.
	CallsFile = "calls.log"
	// UsedFile has the paths of the host's files that the node has opened. Each ends with a zero byte.
	UsedFile = "used.log"
)

type repeatKey struct{}

// AlwaysRepeat returns a context in which a supervised run is repeated even if it has no violation.
func AlwaysRepeat(ctx context.Context) context.Context {
	return context.WithValue(ctx, repeatKey{}, true)
}

// RepeatsAlways reports whether the context comes from [AlwaysRepeat].
func RepeatsAlways(ctx context.Context) bool { return ctx.Value(repeatKey{}) != nil }
