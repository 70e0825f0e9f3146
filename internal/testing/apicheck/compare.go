package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// comparison is the state of [compare].
type comparison struct {
	released, current *api
	successors        map[typeID]typeID // what each released type has become
	pending           []typeID          // the released types that have a successor, and have not been compared with it
	changes           []string
}

// compare returns the changes that can break a program that was written for the released API, in alphabetical order.
func compare(released, current *api) []string {
	c := comparison{released: released, current: current, successors: make(map[typeID]typeID)}

	// The first use of a type decides what its successor is, so the exported names of types come before all other uses.
	names := slices.Sorted(maps.Keys(released.Names))
	for _, name := range names {
		if released.Names[name].Kind == kindType && current.Names[name].Kind == kindType {
			c.matches(released.Names[name].Type, current.Names[name].Type)
		}
	}
	c.compareDeclarations("", released.Names, current.Names)

	for len(c.pending) > 0 {
		id := c.pending[0]
		c.pending = c.pending[1:]
		c.compareDefinitions(id)
	}
	for id := range c.successors {
		c.compareImplementations(id)
	}

	slices.Sort(c.changes)
	return c.changes
}

func (c *comparison) report(name, format string, args ...any) {
	change := name + ": " + fmt.Sprintf(format, args...)
	c.changes = append(c.changes, strings.ReplaceAll(change, c.released.Module+"/", ""))
}

// matches reports whether two expressions are the same type. It assigns successors to the released types that have none yet.
func (c *comparison) matches(before, after expression) bool {
	return before.Shape == after.Shape && slices.EqualFunc(before.Named, after.Named, c.isSucceededBy)
}

func (c *comparison) isSucceededBy(before, after typeID) bool {
	if c.released.Types[before] == nil || c.current.Types[after] == nil { // a type of another module
		return before == after
	}
	if _, isKnown := c.successors[before]; !isKnown {
		c.successors[before] = after
		c.pending = append(c.pending, before)
	}
	return c.successors[before] == after
}

// generalizations has the kind that allows every use of another kind.
var generalizations = map[kind]kind{
	kindFunction:      kindVariable,
	kindPromotedField: kindField,
	kindPointerMethod: kindMethod,
}

func (k kind) canReplace(before kind) bool {
	general, exists := generalizations[before]
	return k == before || exists && k == general
}

func (c *comparison) compareDeclarations(prefix string, released, current map[string]declaration) {
	for _, name := range slices.Sorted(maps.Keys(released)) {
		before := released[name]
		after, exists := current[name]
		switch {
		case !exists:
			c.report(prefix+name, "removed")
		case !after.Kind.canReplace(before.Kind):
			c.report(prefix+name, "changed from a %s to a %s", before.Kind, after.Kind)
		case !c.matches(before.Type, after.Type):
			c.report(prefix+name, "changed from %s to %s", before.Type, after.Type)
		case before.Value != after.Value:
			c.report(prefix+name, "value changed from %s to %s", before.Value, after.Value)
		case before.Tags != after.Tags:
			c.report(prefix+name, "tags changed from `%s` to `%s`", before.Tags, after.Tags)
		}
	}
}

func (c *comparison) compareDefinitions(id typeID) {
	name := string(id)
	before := c.released.Types[id]
	after := c.current.Types[c.successors[id]]
	if !c.matches(before.Underlying, after.Underlying) {
		c.report(name, "changed from %s to %s", before.Underlying, after.Underlying)
		return
	}

	c.compareDeclarations(name+".", before.Members, after.Members)
	if before.IsComparable && !after.IsComparable {
		c.report(name, "no longer comparable")
	}

	// Users may have implemented an open interface, so it must not require more.
	if !before.IsOpen {
		return
	}
	if !after.IsOpen {
		c.report(name, "an unexported method was added to the interface")
	}
	for method := range after.Members {
		if _, existed := before.Members[method]; !existed {
			c.report(name+"."+method, "added to an interface that users can implement")
		}
	}
}

func (c *comparison) compareImplementations(id typeID) {
	implemented := c.current.Types[c.successors[id]].Implements
	for sealed, before := range c.released.Types[id].Implements {
		successor, exists := c.successors[sealed]
		if !exists || c.current.Types[successor].IsOpen { // the comparison of members covers both cases
			continue
		}
		if !implemented[successor].canReplace(before) {
			c.report(string(id), "no longer implements %s", sealed)
		}
	}
}
