package workloads

import (
	"context"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// SetClient adds elements to sets and reads whole sets by key. A key without elements is an empty set. A revision is
// the position in the system's own order at which the call was served, or 0 if the system has none.
type SetClient interface {
	// AddMember puts the element into the set.
	AddMember(ctx context.Context, key string, element int64) (revision int64, err error)
	// Members returns every element, in any order, each as often as the system holds it. The slice is the caller's.
	Members(ctx context.Context, key string) (elements []int64, revision int64, err error)
}

// Set is the workload of sets: four adds of elements unique to the run to one read, and after the last heal reads of
// every set from at least two nodes. Most systems can serve it, and it shows plainly which elements were lost. The
// history has add (the element) and read ([]int64).
func Set() harness.Workload {
	return harness.Workload{
		Name:         "set",
		Doc:          "add unique elements to sets and read the sets, both during the load and after the last heal",
		Datatype:     "set",
		New:          newSet,
		Invoke:       invoker(invokeSet),
		Accepts:      accepts[SetClient]("set"),
		Kinds:        []string{add, read},
		Contract:     fromZero(setContract),
		ContractFrom: setContract,
		Checker:      growingSet.Checker(harness.Budget{}),
		MaxOpsPerKey: maxCollectionLife,
	}
}

func newSet(load harness.Load) (calls, final harness.Generator) {
	if load.Application != nil {
		return newSmallCollections(load, add)
	}
	e := &elementCalls{f: add, ring: newVariableKeyring(load, 3, 300)}
	return gen.Mix(gen.Weight(4, gen.Func(e.add)), gen.Func(e.read)), finalReads(e.ring, load, 2, readKey)
}

func invokeSet(ctx context.Context, client SetClient, call harness.Call) (harness.Result, error) {
	element, isElement := call.Value.(int64)
	switch {
	case call.F == add && isElement:
		return done(client.AddMember(ctx, call.Key, element))
	case call.F == read && call.Value == nil:
		return answered(client.Members(ctx, call.Key))
	}
	return harness.Result{}, badCall("set", call)
}

// growingSet is a set to which elements are added and which is read whole. Its state is a text with a line for each
// element, sorted.
var growingSet = linearizable.Datatype[string]{
	Name: "set",
	Doc:  "a grow-only set per key; supports add and read, which returns all members",
	Ops: []linearizable.Op{
		{F: add, Kind: linearizable.Add, IgnoresResult: true},
		{F: read, ReadOnly: true, Kind: linearizable.ReadMembers},
	},
	Apply: func(members string, op linearizable.Operation) (string, bool) {
		if op.F == read {
			return members, members == lines(linearizable.Elements(op.Output))
		}
		all, line := strings.SplitAfter(members, "\n"), linearizable.Line(op.Input)
		if slices.Contains(all, line) {
			return members, true
		}
		return joined(append(all, line)), true
	},
	Explain: explainReads(
		func(fewer, more []any) bool {
			return !slices.ContainsFunc(fewer, func(e any) bool { return !has(more, e) })
		},
		func(members []any, one, other any) bool { return has(members, one) && !has(members, other) },
	),
}

// lines returns the state that a read shows.
func lines(elements []any) string {
	all := make([]string, len(elements))
	for i, e := range elements {
		all[i] = linearizable.Line(e)
	}
	return joined(all)
}

func joined(lines []string) string {
	slices.Sort(lines)
	return strings.Join(lines, "")
}
