package nemesis

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Kind is one kind of fault: the part of a fault's name before the colon.
type Kind struct {
	Name     string
	Doc      string   // one line
	Details  string   // further sentences for "capsize explain", if any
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
	details  string
	examples []string
	parse    func(arg string) (harness.Fault, error)
	traits   trait
}

// All returns the kinds of this package, in the order in which they are listed. Parse and the other functions that read
// the names of faults take such a list, so a program can add kinds of its own.
func All() []Kind {
	var kinds []Kind
	for _, d := range declarations() {
		kinds = append(kinds, withSpellCheck(Kind{Name: d.name, Doc: d.doc, Details: d.details, Examples: d.examples, New: d.parse}))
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
	kind, err := prose.Find("fault", word, kinds, func(k Kind) string { return k.Name })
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
