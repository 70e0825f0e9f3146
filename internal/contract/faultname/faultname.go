// Package faultname reads and writes the names of faults, which have the form KIND[:SELECTOR[:ARGUMENT]][@SITE...], as in
// "stall:all:50ms@mvcc/txn.go:71@wal.go:812". It also defines the syntax of the call sites and admin commands in them.
//
// A name says how to repeat a fault and what to call it. What the fault did is in its recorded effects, history.Effects.
package faultname

import (
	"regexp"
	"slices"
	"strings"
)

// Any stands for a call site or an admin command that is chosen from the seed.
const Any = "any"

// Swarm stands for the faults that each seed chooses.
const Swarm = "swarm"

// SwarmVersion must increase with each release in which a swarm chooses other faults or data for a seed. Reports then stop offering the
// recorded commands of earlier swarm runs.
const SwarmVersion = 1

// Name is the parsed name of a fault. Every part but Kind may be missing.
type Name struct {
	Kind     string   // "kill"
	Selector string   // the nodes or the shape: "leader", "n1+n2", "n1,n2|n3"
	Argument string   // an amount, a process, a command or a file pattern; it may contain colons
	Sites    []string // call sites, or [Any] alone
}

// PrefersLeader reports whether the fault hits a leader if there is one, and otherwise any node.
func (n Name) PrefersLeader() bool { return strings.HasSuffix(n.Selector, LeaderOrOne) }

// Parse splits a name that a fault's Name method has returned. It checks nothing, so it also accepts the names of a user's faults.
func Parse(fault string) Name {
	var n Name
	fault, n.Sites = SplitSites(fault)
	n.Kind, fault, _ = strings.Cut(fault, ":")
	n.Selector, n.Argument, _ = strings.Cut(fault, ":")
	return n
}

// String is the inverse of [Parse].
func (n Name) String() string {
	base := n.Kind
	if n.Selector != "" || n.Argument != "" {
		base += ":" + n.Selector
	}
	if n.Argument != "" {
		base += ":" + n.Argument
	}
	return JoinSites(base, n.Sites)
}

// Kind returns "kill" for "kill:leader".
func Kind(fault string) string { return Parse(fault).Kind }

// KindsIn returns the kinds that a plan such as "kill:one + pause,slow" names.
func KindsIn(plan string) (kinds []string) {
	for fault := range strings.FieldsFuncSeq(plan, func(c rune) bool { return strings.ContainsRune(",+ ", c) }) {
		if fault != Swarm && fault != "none" {
			kinds = append(kinds, Kind(fault))
		}
	}
	return kinds
}

// IsPlain reports whether the name is one kind, with at most one selector.
func (n Name) IsPlain() bool {
	return n.Kind != "" && n.Argument == "" && n.Sites == nil && !strings.ContainsAny(n.Kind+n.Selector, ",+")
}

// actionPattern matches an argument that says what is done, as in admin:one:compact, and not how much or where.
var actionPattern = regexp.MustCompile(`^[a-z][a-z_-]*$`)

// Action returns the kind, with the command or the process if the name has one: "interrupt:compact", "kill".
func (n Name) Action() string {
	if n.Kind == "unplug" { // a frozen node loses the same writes, so the history of nightly runs keeps one name
		return n.Kind
	}
	if word, _, _ := strings.Cut(n.Argument, ":"); actionPattern.MatchString(word) {
		return n.Kind + ":" + word
	}
	return n.Kind
}

// LimitsMemory reports whether the argument has a memory limit, as in squeeze:one:cpu=0.1,memory=64MB.
func (n Name) LimitsMemory() bool {
	return slices.ContainsFunc(strings.Split(n.Argument, ","), func(limit string) bool { return strings.HasPrefix(limit, "memory=") })
}

// IsAdmin reports whether the fault is an operator's command, and nothing else.
func (n Name) IsAdmin() bool { return n.Kind == "admin" }

// IsUpgrade reports whether the fault is an upgrade, for which a plan needs a second version.
func (n Name) IsUpgrade() bool { return n.Kind == "upgrade" }
