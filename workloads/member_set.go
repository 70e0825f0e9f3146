package workloads

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// MemberSetClient adds, removes and finds single elements of sets by key. A revision is the position in the system's
// own order at which the call was served, or 0 if the system has none.
type MemberSetClient interface {
	// AddElement puts the element into the set, and returns whether it was absent before.
	AddElement(ctx context.Context, key string, element int64) (added bool, revision int64, err error)
	// RemoveElement takes the element out of the set, and returns whether it was present before.
	RemoveElement(ctx context.Context, key string, element int64) (removed bool, revision int64, err error)
	// Contains returns whether the element is in the set.
	Contains(ctx context.Context, key string, element int64) (present bool, revision int64, err error)
}

// MemberSet is the workload of sets that are used element by element: a quarter adds, a quarter removes, half lookups.
// The history has add, remove and contains (the element); their results are booleans.
func MemberSet() harness.Workload {
	return harness.Workload{
		Name:         "member-set",
		Doc:          "add, remove and look up individual set elements",
		Datatype:     "set",
		New:          newMemberSet,
		Invoke:       invoker(invokeMemberSet),
		Accepts:      accepts[MemberSetClient]("member-set"),
		Kinds:        []string{add, remove, contains},
		Contract:     fromZero(memberSetContract),
		ContractFrom: memberSetContract,
		Checker:      memberSet.Checker(harness.Budget{}),
		MaxOpsPerKey: maxRegisterLife,
	}
}

// setSize is the number of elements of a set. Each element is used for a while, like the keys of other workloads.
const setSize = 5

func newMemberSet(load harness.Load) (calls, final harness.Generator) {
	ring := newVariableKeyring(load, 5, 60).retiringAfter(load)
	call := func(f string) harness.Generator {
		return gen.Func(func(ask harness.Ask) (harness.Call, bool) {
			return elementCall(f, ring.pick(ask.Rand).number), true
		})
	}
	return gen.Mix(gen.Weight(2, call(contains)), call(add), call(remove)),
		finalReads(ring, load, 1, func(element int) harness.Call { return elementCall(contains, element) })
}

func elementCall(f string, element int) harness.Call {
	return harness.Call{F: f, Key: keyName(element / setSize), Value: int64(element)}
}

func invokeMemberSet(ctx context.Context, client MemberSetClient, call harness.Call) (harness.Result, error) {
	element, isElement := call.Value.(int64)
	do := map[string]func(context.Context, string, int64) (bool, int64, error){
		add: client.AddElement, remove: client.RemoveElement, contains: client.Contains,
	}[call.F]
	if do == nil || !isElement {
		return harness.Result{}, badCall("member-set", call)
	}
	return answered(do(ctx, call.Key, element))
}

// memberSet is a set whose elements are added, removed and looked up one by one. Each element is a part of its own,
// whose state is true if it is in the set, and else nil.
var memberSet = linearizable.Datatype[any]{
	Name: "member-set",
	Doc:  "a set per key; supports contains, add and remove (which may return whether the set changed)",
	Noun: "set",
	Ops: []linearizable.Op{
		{F: add, Kind: linearizable.Add}, {F: remove, Kind: linearizable.Remove},
		{F: contains, ReadOnly: true, Kind: linearizable.Contains},
	},
	Part: func(op linearizable.Operation) string { return elementName(op.Input) },
	Apply: func(present any, op linearizable.Operation) (any, bool) {
		a := accessToMember(&op)
		if a.Writes {
			return a.Wrote, !a.Sees || a.Saw == present
		}
		return present, !a.Sees || a.Saw == present
	},
	Accepts: func(op linearizable.Operation) error {
		_, answered := op.Output.(bool)
		switch {
		case op.Input == nil:
			return fmt.Errorf("the element is missing")
		case op.Pending || op.Failed || answered:
			return nil
		case op.F == contains || op.Output != nil && !linearizable.Same(op.Output, op.Input):
			return fmt.Errorf("expected true or false as the result, got %v", op.Output)
		}
		return nil
	},
	Without: linearizable.WithoutWrites(accessToMember),
	Explain: linearizable.ExplainWrites(accessToMember),
}

// elementName writes an element in full, because elements that begin alike must not share a part.
func elementName(element any) string {
	if text, isText := element.(string); isText {
		return strconv.Quote(text)
	}
	elements := linearizable.Elements(element)
	if len(elements) == 0 {
		return linearizable.Spell(element)
	}
	names := make([]string, len(elements))
	for i, e := range elements {
		names[i] = elementName(e)
	}
	return "[" + strings.Join(names, " ") + "]"
}

// mutableSet is a set from which elements are removed, and which is also read as a whole. Its state is a text with a
// line for each element, sorted.
var mutableSet = linearizable.Datatype[string]{
	Name: "mutable-set",
	Doc:  "a set per key; like member-set, but also supports read, which returns all members",
	Noun: "set",
	Ops:  append(slices.Clone(memberSet.Ops), linearizable.Op{F: read, ReadOnly: true, Kind: linearizable.ReadMembers}),
	Apply: func(members string, op linearizable.Operation) (string, bool) {
		if op.F == read {
			return members, members == lines(linearizable.Elements(op.Output))
		}
		all, line, present := strings.SplitAfter(members, "\n"), linearizable.Line(op.Input), any(nil)
		at := slices.Index(all, line)
		if at >= 0 {
			present = true
		}
		a := accessToMember(&op)
		switch {
		case a.Sees && a.Saw != present:
			return members, false
		case !a.Writes || a.Wrote == present:
			return members, true
		case a.Wrote == nil:
			return joined(slices.Delete(all, at, at+1)), true
		}
		return joined(append(all, line)), true
	},
	Accepts: func(op linearizable.Operation) error {
		if op.F == read {
			return nil
		}
		return memberSet.Accepts(op)
	},
	Without: withoutMembers,
	Explain: explainMembers,
}

// onlyElement returns the one element that some operations are about, or false if there are several or none.
func onlyElement(ops []linearizable.Operation) (element any, one bool) {
	for i := range ops {
		about := []any{ops[i].Input}
		if ops[i].F == read {
			about = linearizable.Elements(ops[i].Output)
		}
		for _, e := range about {
			if one && !linearizable.Same(e, element) {
				return nil, false
			}
			element, one = e, true
		}
	}
	return element, one
}

// accessTo returns what operations on a set found and left of one of its elements.
func accessTo(element any) func(*linearizable.Operation) linearizable.Access {
	return func(op *linearizable.Operation) linearizable.Access {
		switch {
		case op.F == read:
			a := linearizable.Access{Sees: true}
			if has(linearizable.Elements(op.Output), element) {
				a.Saw = true
			}
			return a
		case !linearizable.Same(op.Input, element):
			return linearizable.Access{}
		}
		return accessToMember(op)
	}
}

// withoutMembers leaves out reads, and elements with all that was done with them, also from what other reads returned:
// elements have nothing to do with each other. If there is only one element, it leaves out some of what was done with
// it.
func withoutMembers(ops []linearizable.Operation, gone []bool) []linearizable.Operation {
	if element, one := onlyElement(ops); one {
		return linearizable.WithoutWrites(accessTo(element))(ops, gone)
	}
	var left []any
	for i := range ops {
		if gone[i] && ops[i].F != read {
			left = append(left, ops[i].Input)
		}
	}
	var rest []linearizable.Operation
	for i, op := range ops {
		switch {
		case op.F == read && gone[i], op.F != read && has(left, op.Input):
			continue
		case op.F == read && len(left) > 0:
			shown := slices.Clone(linearizable.Elements(op.Output))
			op.Output = slices.DeleteFunc(shown, func(e any) bool { return has(left, e) })
		}
		rest = append(rest, op)
	}
	return rest
}

// explainMembers explains what is wrong with one element, or two reads that contradict each other.
func explainMembers(c linearizable.Counterexample) (anomaly, sentence string) {
	if element, one := onlyElement(c.Ops); one {
		c.Ops = slices.Clone(c.Ops)
		for i := range c.Ops { // the sentence says what a read shows of this element
			if op := &c.Ops[i]; op.F == read {
				op.F, op.Input, op.Output = contains, element, has(linearizable.Elements(op.Output), element)
			}
		}
		return linearizable.ExplainWrites(accessTo(element))(c)
	}
	for i := range c.Ops {
		for j := range i {
			a, b := &c.Ops[j], &c.Ops[i]
			first, second := linearizable.Elements(a.Output), linearizable.Elements(b.Output)
			lacks := func(all []any) func(any) bool { return func(e any) bool { return !has(all, e) } }
			if a.F == read && b.F == read && slices.ContainsFunc(first, lacks(second)) && slices.ContainsFunc(second, lacks(first)) {
				return linearizable.IncompatibleOrders, fmt.Sprintf("%s, and %s. Each read includes an element that the other is missing, "+
					"which no linearization allows.", a, b)
			}
		}
	}
	return linearizable.NonLinearizable, ""
}

// accessToMember returns what an operation found and left. An add or remove that returned false changed nothing.
func accessToMember(op *linearizable.Operation) linearizable.Access {
	answer, answered := op.Output.(bool)
	a := linearizable.Access{Sees: answered, Writes: op.F != contains && (answer || !answered)}
	if answer != (op.F == add) {
		a.Saw = true
	}
	if op.F == add {
		a.Wrote = true
	}
	return a
}
