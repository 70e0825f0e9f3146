// Package exemption says which classes of faults spare a node. Selectors such as "one" and "all" skip such a node, but a fault that names
// the node or its role still hits it.
//
// This package is compiled into cmd/capsize-node.
package exemption

import "strings"

// Set is a set of classes of faults.
type Set uint8

// The classes.
const (
	Network Set = 1 << iota // any fault of a link
	Pause
	Stop
	Kill // also power losses, and any other fault of a node

	All = Network | Pause | Stop | Kill
)

// Has reports whether the set has all the given classes.
func (s Set) Has(classes Set) bool { return s&classes == classes }

// Holder is a node that may be exempt.
type Holder interface{ Exemptions() Set }

// Label is the label with which a service of an Antithesis setup exempts itself.
const Label = "com.antithesis.exclude_from_faults"

var classNames = map[string]Set{"network": Network, "pause": Pause, "stop": Stop, "kill": Kill, "true": All, "false": 0}

// Parse reads a value of [Label], such as "network,kill". It also returns the names that it does not know, which may be those of another
// platform's faults.
func Parse(list string) (s Set, unknown []string) {
	for name := range strings.SplitSeq(list, ",") {
		name = strings.ToLower(strings.TrimSpace(name))
		class, isKnown := classNames[name]
		if !isKnown && name != "" {
			unknown = append(unknown, name)
		}
		s |= class
	}
	return s, unknown
}
