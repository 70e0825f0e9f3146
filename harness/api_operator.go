package harness

import (
	"context"
	"fmt"
	"time"
)

// Administrable is implemented by nodes that accept an operator's commands, such as a compaction or a transfer of leadership.
type Administrable interface {
	// AdminCommands returns the names of the node's commands, in a fixed order. There may be none.
	AdminCommands() []string
	// Administer runs one of those commands, and returns when the server has responded or ctx ends. did says in a few words what
	// the server did, and may be empty. The error wraps [ErrNotApplied] if the command certainly had no effect.
	Administer(ctx context.Context, command string) (did string, err error)
	// Discards reports whether one of those commands may make the server discard old records: see [Injection].Discards.
	Discards(command string) bool
}

// Commander is implemented by nodes that can run the commands of a [Scenario].
type Commander interface {
	// RunCommand runs a shell command or sends a request template, and returns its output if it has succeeded.
	RunCommand(ctx context.Context, command string) (output string, err error)
}

// Upgradable is an optional interface of a [Target] whose nodes can be upgraded during a run. Users type --upgrade-to VERSION.
type Upgradable interface {
	// WithUpgrade returns a target with the same name whose nodes start as before, and are each an [Upgrader] to the version. Its
	// About.Upgrades says so. If it is a [Builder], it builds both versions.
	WithUpgrade(version string) (Target, error)
}

// Upgrader is implemented by nodes that can change to a newer version of their server.
type Upgrader interface {
	// NextVersion returns the version to which the node can be upgraded, or "" if there is none, and whether it has been.
	NextVersion() (version string, upgraded bool)
	// Upgrade replaces the programs of a node that is down, keeps its disk, and reports [NodeUpgraded]. Every later start runs the
	// new version.
	Upgrade(ctx context.Context) error
	// Serving returns nil if the node is ready to serve, with the version that its server reports, if any.
	Serving(ctx context.Context) (version string, err error)
}

// ErrNothingLeft is returned by [Fault].Inject if earlier strikes have done all that the fault can do, such as upgrading every node.
// The strike stays in the record as planned, and reports leave it out. It includes [ErrNoCandidate].
var ErrNothingLeft = fmt.Errorf("%w: the fault has nothing left to do", ErrNoCandidate)

// Sites selects call sites in a server's source code. A call site is a line that locks a mutex, uses a channel, reads the clock or
// does I/O, either directly or through one other function. Its name is the directory, the file and the line: "wal/wal.go:812".
type Sites struct {
	// Names lists the selected sites. A name may leave out the directory. If Names is empty, Seed selects the sites.
	Names []string
	// Fraction is the fraction of all sites that Seed selects. At least one site that the server executes is always selected.
	Fraction float64
	// Seed selects the sites, and how long each of them stalls. The same seed selects the same sites on every node.
	Seed uint64

	// Event, if it is set, makes a [Breakpointer] wait for an event instead of Names:
	//   - "reaches": Text is the name of a site, or "a rare site" for one that the node has not been seen to reach;
	//   - "renames": the node has renamed a file, and one of the two names contains Text;
	//   - "syncs": it is about to sync a file whose path contains Text;
	//     for both, "a rare file" stands for names that it has not renamed or synced before, apart from their numbers;
	//   - "logs": it has logged a line that contains Text, or with "a rare line", a kind of line that it has not logged before.
	// Seed selects among the rare sites, files and lines.
	Event, Text string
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
	//
	// If at has an Event, RunTo also waits while the node is down. It returns the site, the file or a phrase of the line.
	RunTo(ctx context.Context, at Sites) string
}
