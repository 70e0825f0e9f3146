package product

import (
	"time"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// DeadEnd is the error of a starting cluster whose configuration keeps it from ever forming. nodes.Node.Until returns the refusal once it
// has got nothing else for a while, instead of waiting for the start timeout.
type DeadEnd struct {
	Refusal advice.Error
	// After is how long a cluster that does form may be in the same state.
	After time.Duration
}

func (d DeadEnd) Error() string { return d.Refusal.Err.Error() }
