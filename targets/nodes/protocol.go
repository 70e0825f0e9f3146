package nodes

import "github.com/capsize-dev/capsize/harness"

// Protocol is how to talk to a server of which nothing else is known.
type Protocol struct {
	Name   string
	Port   int            // the usual one
	Client harness.Client // as in harness.About
	// Spec returns the parts of a Spec that follow from the protocol: its functions, and what is routed.
	Spec func(Access) Spec
}

// Access is where a server listens, and as whom clients log in. A text that is empty means what is usual.
type Access struct {
	Port                     int
	User, Password, Database string
}
