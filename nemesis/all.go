package nemesis

import (
	"errors"
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/harness"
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

// All returns the kinds of this package, in the order in which they are listed. Parse and the other functions that read
// the names of faults take such a list, so a program can add kinds of its own.
func All() []Kind {
	return []Kind{
		{"partition", "cut links between nodes: what is sent is held; clients keep their node",
			[]string{"partition", "partition:one", "partition:minority", "partition:majority", "partition:leader",
				"partition:majorities-ring", "partition:bridge", "partition:one-way", "partition:n1,n2|n3,n4,n5"},
			onShape(Partition)},
		{"refuse", "cut links between nodes, and tell who sends: connections are reset and refused",
			[]string{"refuse", "refuse:one", "refuse:leader", "refuse:bridge", "refuse:one-way", "refuse:n1,n2|n3,n4,n5"},
			onShape(Refuse)},
		{"clients", "cut nodes off from their clients, not from each other",
			[]string{"clients", "clients:minority", "clients:leader", "clients:all", "clients:n1+n2"},
			onTargets(Clients)},
		{"flap", "cut the links of nodes and mend them, again and again, about every 500ms or what is given",
			[]string{"flap", "flap:leader", "flap:minority:200ms", "flap:n1+n2:1s"}, onAmount(Flap, parsePeriod)},
		{"swizzle", "cut nodes off one after another, and mend them one after another in another order",
			[]string{"swizzle"}, withoutChoice(Swizzle)},
		{"stagger", "cut nodes off from all others at once, and mend their links one after another",
			[]string{"stagger", "stagger:leader", "stagger:n1+n2"}, onTargets(Stagger)},
		{"pause", "freeze nodes, which then go on as if nothing had happened",
			[]string{"pause", "pause:minority", "pause:majority", "pause:leader", "pause:all", "pause:n1+n2"},
			orProcess(Pause)},
		{"kill", "end nodes as a crash would, and start them again on the data they left; kill:all restarts the cluster",
			[]string{"kill", "kill:minority", "kill:majority", "kill:leader", "kill:all", "kill:n3"}, orProcess(Kill)},
		{"stop", "ask nodes to end, and start them again; stop:all is an orderly restart of the cluster",
			[]string{"stop", "stop:minority", "stop:leader", "stop:all", "stop:n3"}, orProcess(Stop)},
		{"wipe", "kill nodes and empty their disks; of a majority, that loses what was acknowledged",
			[]string{"wipe", "wipe:leader", "wipe:majority", "wipe:n3"}, onTargets(Wipe)},
		{"unplug", "cut the power of nodes: they are killed, and their disks forget what was not synced; unplug:all is the test",
			[]string{"unplug", "unplug:leader", "unplug:all", "unplug:n3"}, onTargets(Unplug)},
		{"slow", "delay what nodes send and hear, by 200ms or what is given, half as much more or less",
			[]string{"slow", "slow:leader", "slow:all:50ms", "slow:n1+n2:1s"}, onAmount(Slow, parseDelay)},
		{"loss", "lose 30% of what nodes send and hear, or what is given",
			[]string{"loss", "loss:leader", "loss:all:5%", "loss:n1+n2:50%"}, onAmount(Loss, parseShare)},
		{"throttle", "let 16kB/s through each link of nodes, or what is given",
			[]string{"throttle", "throttle:leader", "throttle:all:10kB/s", "throttle:n1+n2:1MB/s"}, onAmount(Throttle, parseRate)},
		{"reset", "reset the connections between nodes, once",
			[]string{"reset", "reset:leader", "reset:all"}, onTargets(Reset)},
		{"fill", "fill the disks of nodes to the last byte",
			[]string{"fill", "fill:leader", "fill:all", "fill:n1+n2"}, onTargets(Fill)},
		{"hang", "let the disks of nodes hang: a write is neither safe nor refused",
			[]string{"hang", "hang:leader", "hang:all", "hang:n1+n2"}, onTargets(Hang)},
		{"squeeze", "leave nodes a tenth of a core, or what is given of cores and memory",
			[]string{"squeeze", "squeeze:leader", "squeeze:all:cpu=0.2", "squeeze:one:memory=64MB",
				"squeeze:n1+n2:cpu=0.1,memory=64MB"}, onAmount(Squeeze, parseLimits)},
		{"clock", "set the wall clock of nodes wrong: by an offset, by up to one either way, with a drift, or from 100ms to 2h",
			[]string{"clock", "clock:one:+30s", "clock:leader:-5s", "clock:all:10s", "clock:minority:+1%"},
			onAmount(func(t Targets, by skew) harness.Fault { return clock{t, by} }, parseSkew)},
		{"leave", "take nodes out of the membership of the cluster, and put them in again without a memory",
			[]string{"leave", "leave:minority", "leave:leader", "leave:n3"}, onTargets(Leave)},
	}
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
			return nil, fmt.Errorf("%q says too much: this fault leaves no choice", arg)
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
			return nil, errors.New("nothing follows the second colon")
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
// [Mixed], any other bare kind of this package affects [One]. It reads back what a fault's Name returns.
func Parse(kinds []Kind, name string) (harness.Fault, error) {
	word, arg, given := strings.Cut(strings.TrimSpace(name), ":")
	kind, err := harness.Find("fault", word, kinds, func(k Kind) string { return k.Name })
	switch {
	case word == "":
		return nil, fmt.Errorf("the name of a fault is missing: there are %s", strings.Join(namesOf(kinds), ", "))
	case err != nil:
		return nil, err
	case given && arg == "":
		return nil, fmt.Errorf("fault %q: nothing follows the colon", name)
	}
	fault, err := kind.New(arg)
	if err != nil {
		return nil, fmt.Errorf("fault %q: %w", name, err)
	}
	return fault, nil
}
