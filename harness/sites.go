package harness

import (
	"context"
	"time"
)

// Sites selects call sites in a server's source code. A call site is a line that locks a mutex, uses a channel, reads the clock or
// does I/O, either directly or through one other function. Its name is the directory, the file and the line: "wal/wal.go:812".
type Sites struct {
	// Names lists the selected sites. A name may leave out the directory. If Names is empty, Seed selects the sites.
	Names []string
	// Fraction is the fraction of all sites that Seed selects. At least one site that the server executes is always selected.
	Fraction float64
	// Seed selects the sites, and how long each of them stalls. The same seed selects the same sites on every node.
	Seed uint64
}

// MaxSites is the maximum length of [Sites].Names.
const MaxSites = 64

// Staller is implemented by nodes whose goroutines can be delayed at call sites, while the rest of the process keeps running.
type Staller interface {
	// Stall delays the goroutines that reach the sites, each time by up to longest. It also applies to processes that start later.
	// Several stalls can be active at the same time.
	Stall(at Sites, longest time.Duration) Stalling
}

// Stalling is a stall that a [Staller] has started.
type Stalling interface {
	// Counts returns how many times a goroutine has stalled, by the name of the site.
	Counts() map[string]int
	// Stop ends the stall. A goroutine that is already delayed still waits until its time is up.
	Stop()
}

// Breakpointer is implemented by nodes that can run until they reach a call site, so that a fault can be injected exactly there.
type Breakpointer interface {
	// RunTo waits until a goroutine reaches one of the sites, and returns the site's name. The node then does nothing until time
	// advances, so a Kill or Pause that follows immediately hits it at that site. RunTo returns "" if ctx ends or the process exits
	// first. If at has no names, RunTo observes the node for 100 ms and then selects among the sites that do I/O.
	RunTo(ctx context.Context, at Sites) string
}
