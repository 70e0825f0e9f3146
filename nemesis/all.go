package nemesis

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// Kind is one kind of fault: the part of a fault's name before the colon.
type Kind struct {
	Name     string
	Doc      string   // one line
	Examples []string // names that [Parse] reads
	// New makes a fault from the part of its name after the colon, which is "" where there is none. It must read what
	// the fault's Name returns, because a recorded run is repeated by name. The part cannot contain a comma: commas
	// separate faults.
	New func(arg string) (harness.Fault, error)
}

// trait is something that the parser must know about a kind of this package.
type trait uint8

const (
	takesGroups    trait = 1 << iota // its selector is a [Shape], in which commas join the nodes of a group
	takesArgument                    // its selector may be followed by a colon and more
	takesProcess                     // that argument is one process of a node
	refusesRegions                   // it has its own rules about which nodes it may affect, which a whole region would bypass
)

// declaration is a [Kind] of this package, with its traits.
type declaration struct {
	name     string
	doc      string
	examples []string
	parse    func(arg string) (harness.Fault, error)
	traits   trait
}

// declarations is the list of the built-in faults.
func declarations() []declaration {
	return []declaration{
		{"partition", "partition the network between nodes; traffic is held until the partition heals, and clients are not affected",
			[]string{"partition", "partition:one", "partition:minority", "partition:majority", "partition:leader",
				"partition:majorities-ring", "partition:bridge", "partition:one-way", "partition:n1,n2|n3,n4,n5"},
			onShape(Partition), takesGroups},
		{"refuse", "partition the network with immediate errors: open connections are reset and new connections are refused",
			[]string{"refuse", "refuse:one", "refuse:leader", "refuse:bridge", "refuse:one-way", "refuse:n1,n2|n3,n4,n5"},
			onShape(Refuse), takesGroups},
		{"clients", "partition nodes from their clients, but not from each other; one-way drops only the responses",
			[]string{"clients", "clients:minority", "clients:leader", "clients:all", "clients:n1+n2", "clients:one-way", "clients:leader:one-way"},
			parseClients, takesArgument},
		{"flap", "repeatedly isolate and reconnect nodes (default period about 500ms)",
			[]string{"flap", "flap:leader", "flap:minority:200ms", "flap:n1+n2:1s"}, onAmount(Flap, parsePeriod), takesArgument},
		{"swizzle", "isolate nodes one at a time, then reconnect them one at a time in a different order",
			[]string{"swizzle"}, withoutChoice(Swizzle), 0},
		{"stagger", "isolate nodes all at once, then restore their links one at a time",
			[]string{"stagger", "stagger:leader", "stagger:n1+n2"}, onTargets(Stagger), 0},
		{"pause", "freeze nodes, then resume them with their memory and connections intact",
			[]string{"pause", "pause:minority", "pause:majority", "pause:leader", "pause:all", "pause:n1+n2", "pause:one:@any"},
			orSite(orProcess(Pause)), takesArgument | takesProcess},
		{"stall", "delay goroutines or threads at some call sites of a simulated server (default: the seed chooses the sites and the delay)",
			[]string{"stall", "stall:all", "stall:leader:50ms", "stall:all:50ms@wal/wal.go:812"}, parseStall, takesArgument},
		{"kill", "crash nodes, then restart them with their existing data; kill:all restarts the whole cluster",
			[]string{"kill", "kill:minority", "kill:majority", "kill:leader", "kill:all", "kill:n3", "kill:one:@any"},
			orSite(orProcess(Kill)), takesArgument | takesProcess},
		{"stop", "shut nodes down gracefully, then restart them; stop:all is an orderly restart of the whole cluster",
			[]string{"stop", "stop:minority", "stop:leader", "stop:all", "stop:n3"}, orProcess(Stop), takesArgument | takesProcess},
		{"roll", "one step of a rolling restart: shut down the node whose turn it is gracefully, then restart it",
			[]string{"roll", "roll:minority"}, onTargets(Roll), refusesRegions},
		{"move", "kill nodes, then restart them at other IP addresses; their names do not resolve in between",
			[]string{"move", "move:minority", "move:leader", "move:all", "move:n3"}, onTargets(Move), 0},
		{"wipe", "kill nodes and erase their disks; wiping a majority loses acknowledged writes",
			[]string{"wipe", "wipe:leader", "wipe:majority", "wipe:n3"}, onTargets(Wipe), refusesRegions},
		{"unplug", "simulate a power loss: kill nodes and discard their unsynced writes; frozen first lets requests arrive at a frozen node",
			[]string{"unplug", "unplug:leader", "unplug:all", "unplug:n3", "unplug:one:frozen", "unplug:leader:@wal/wal.go:812"},
			orSite(parseUnplug), takesArgument},
		{"flip", "stop nodes, invert one bit in a data file, and restart them; a run damages at most a minority",
			[]string{"flip", "flip:leader", "flip:minority:*.wal", "flip:n3:msgs/*.blk"}, onFiles(Flip),
			takesArgument | refusesRegions},
		{"truncate", "stop nodes, cut off the end of a data file, and restart them; a run damages at most a minority",
			[]string{"truncate", "truncate:leader", "truncate:n3:*.wal"}, onFiles(Truncate), takesArgument | refusesRegions},
		{"slow", "add network latency between nodes (default 200ms, ±50% jitter)",
			[]string{"slow", "slow:leader", "slow:all:50ms", "slow:n1+n2:1s", "slow:n1|n2"}, onLinksOrNodes(Slow, parseDelay), takesArgument},
		{"loss", "add packet loss between nodes (default 30%)",
			[]string{"loss", "loss:leader", "loss:all:5%", "loss:n1+n2:50%"}, onLinksOrNodes(Loss, parseShare), takesArgument},
		{"throttle", "limit the bandwidth between nodes (default 16kB/s per link)",
			[]string{"throttle", "throttle:leader", "throttle:all:10kB/s", "throttle:n1+n2:1MB/s"}, onLinksOrNodes(Throttle, parseRate),
			takesArgument},
		{"reset", "reset the open connections between nodes once",
			[]string{"reset", "reset:leader", "reset:all"}, onTargets(Reset), 0},
		{"disconnect", "end other nodes' connections to a node while it responds, with a reset or with a close in the middle (default: both)",
			[]string{"disconnect", "disconnect:leader", "disconnect:all:reset", "disconnect:n3:close"},
			onAmount(func(t Targets, only disconnect.Ending) harness.Fault { return disconnection{t, only} }, parseEnding), takesArgument},
		{"fill", "fill the nodes' disks completely",
			[]string{"fill", "fill:leader", "fill:all", "fill:n1+n2"}, onTargets(Fill), 0},
		{"hang", "block fsync and synchronous writes until the fault is healed",
			[]string{"hang", "hang:leader", "hang:all", "hang:n1+n2"}, onTargets(Hang), 0},
		{"eio", "make disk reads, writes or fsyncs fail with EIO, then restart the nodes; a failed fsync loses the unsynced writes",
			[]string{"eio", "eio:leader:fsync", "eio:minority:write", "eio:n3:read"}, onAmount(EIO, parseDiskOperation), takesArgument},
		{"squeeze", "limit the nodes' CPU and memory (default 0.1 cores and no memory limit)",
			[]string{"squeeze", "squeeze:leader", "squeeze:all:cpu=0.2", "squeeze:one:memory=64MB",
				"squeeze:n1+n2:cpu=0.1,memory=64MB"}, onAmount(Squeeze, parseLimits), takesArgument},
		{"clock", "skew the wall clock by a fixed offset, a random offset or a drift (default: 100ms to 2h ahead or behind)",
			[]string{"clock", "clock:one:+30s", "clock:leader:-5s", "clock:all:10s", "clock:minority:+1%"},
			onAmount(func(t Targets, by skew) harness.Fault { return clock{t, by} }, parseSkew), takesArgument},
		{"leave", "remove nodes from the cluster membership, then add them back with empty disks",
			[]string{"leave", "leave:minority", "leave:leader", "leave:n3"}, onTargets(Leave), refusesRegions},
		{"admin", "run an operator's command, such as a compaction (default: the seed chooses one of the target's commands)",
			[]string{"admin", "admin:one:compact", "admin:leader:transfer-leadership", "admin:all:defragment"},
			onAmount(Admin, faultname.ParseCommand), takesArgument | refusesRegions},
		{"interrupt", "start an operator's command, kill the node during it (default: within 500ms), then restart the node",
			[]string{"interrupt", "interrupt:one:defragment", "interrupt:leader:compact:400ms", "interrupt:one:any:5ms",
				"interrupt:one:defragment@wal/wal.go:812"}, orSite(parseInterrupt), takesArgument | refusesRegions},
		{"upgrade", "stop nodes gracefully, then restart them on the same disks with the version that --upgrade-to names",
			[]string{"upgrade", "upgrade:leader", "upgrade:all", "upgrade:n3"}, onTargets(Upgrade), refusesRegions},
	}
}

// All returns the kinds of this package, in the order in which they are listed. Parse and the other functions that read
// the names of faults take such a list, so a program can add kinds of its own.
func All() []Kind {
	var kinds []Kind
	for _, d := range declarations() {
		kinds = append(kinds, withSpellCheck(Kind{Name: d.name, Doc: d.doc, Examples: d.examples, New: d.parse}))
	}
	return kinds
}

func isBuiltIn(kind string) bool {
	return slices.ContainsFunc(declarations(), func(d declaration) bool { return d.name == kind })
}

func hasTrait(kind string, t trait) bool {
	return slices.ContainsFunc(declarations(), func(d declaration) bool { return d.name == kind && d.traits&t != 0 })
}

func onShape(fault func(Shape) harness.Fault) func(string) (harness.Fault, error) {
	return func(arg string) (harness.Fault, error) {
		shape, err := parseShape(arg)
		return fault(shape), err
	}
}

// withoutChoice reads a fault that has no choice.
func withoutChoice(fault func() harness.Fault) func(string) (harness.Fault, error) {
	return func(arg string) (harness.Fault, error) {
		if arg != "" {
			return nil, fmt.Errorf("unexpected argument %q: this fault takes no arguments", arg)
		}
		return fault(), nil
	}
}

func onTargets(fault func(Targets) harness.Fault) func(string) (harness.Fault, error) {
	return func(arg string) (harness.Fault, error) {
		targets, err := parseTargets(arg)
		return fault(targets), err
	}
}

// onAmount reads TARGETS or TARGETS:AMOUNT. The zero amount means the usual one.
func onAmount[A any](fault func(Targets, A) harness.Fault, parse func(string) (A, error)) func(string) (harness.Fault, error) {
	return func(arg string) (harness.Fault, error) {
		nodes, text, given := strings.Cut(arg, ":")
		if given && text == "" {
			return nil, errors.New("the fault has no value after its second colon")
		}
		targets, err := parseTargets(nodes)
		var amount A
		if err == nil && given {
			amount, err = parse(text)
		}
		return fault(targets, amount), err
	}
}

func namesOf(kinds []Kind) []string {
	names := make([]string, len(kinds))
	for i, k := range kinds {
		names[i] = k.Name
	}
	return names
}

// Parse reads the name of a fault: one of the kinds, and after a colon its choice. A bare partition or refuse is
// [Mixed], any other bare kind of this package affects [One]. It reads back what a fault's Name returns. For a cluster
// with roles, take the kinds from [WithRoles].
func Parse(kinds []Kind, name string) (harness.Fault, error) {
	word, arg, given := strings.Cut(strings.TrimSpace(name), ":")
	kind, err := harness.Find("fault", word, kinds, func(k Kind) string { return k.Name })
	switch {
	case word == "":
		return nil, fmt.Errorf("missing fault name: expected one of %s", strings.Join(namesOf(kinds), ", "))
	case err != nil:
		return nil, err
	case given && arg == "":
		return nil, fmt.Errorf("invalid fault %q: missing value after the colon", name)
	}
	fault, err := kind.New(arg)
	if err != nil && strings.Contains(arg, ":@") && !slices.Contains(faultname.SiteKinds, word) {
		err = errNoSites
	}
	if err != nil {
		return nil, fmt.Errorf("invalid fault %q: %w", name, err)
	}
	return fault, nil
}
