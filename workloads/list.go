package workloads

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// ListClient appends to lists and reads them by key. A key that was never appended to is an empty list. A revision is
// the position in the system's own order at which the call was served, or 0 if the system has none.
type ListClient interface {
	// Append puts the element at the end of the list.
	Append(ctx context.Context, key string, element int64) (revision int64, err error)
	// List returns the whole list. The slice is the caller's.
	List(ctx context.Context, key string) (elements []int64, revision int64, err error)
}

// Append is the workload of lists: half appends of elements unique to the run, half reads. A list shows the order of
// its elements, so one read tells much about many appends. The history has append (the element) and read ([]int64).
func Append() harness.Workload {
	return harness.Workload{
		Name:         "append",
		Doc:          "append unique elements to lists and read the lists",
		Datatype:     "list",
		New:          newAppend,
		Invoke:       invoker(invokeAppend),
		Accepts:      accepts[ListClient]("append"),
		Kinds:        []string{push, read},
		Contract:     fromZero(listContract),
		ContractFrom: listContract,
		Checker:      list.Checker(harness.Budget{}),
		MaxOpsPerKey: maxCollectionLife,
	}
}

func newAppend(load harness.Load) (calls, final harness.Generator) {
	if load.Application != nil {
		return newSmallCollections(load, push)
	}
	e := &elementCalls{f: push, ring: newVariableKeyring(load, 5, 200)}
	return gen.Mix(gen.Func(e.add), gen.Func(e.read)), finalReads(e.ring, load, 1, readKey)
}

// newSmallCollections returns the generators for the lists or sets of an application, to which the function f adds elements.
func newSmallCollections(load harness.Load, f string) (calls, final harness.Generator) {
	e := &elementCalls{f: f, ring: newKeyring(load, 3, load.Application.MaxElements)}
	reads := gen.Func(func(ask harness.Ask) (harness.Call, bool) {
		call, more := e.read(ask)
		e.ring.refund(call.Key) // only elements fill a page
		return call, more
	})
	calls = withRivals(load, e.ring, gen.Mix(gen.Func(e.add), reads))
	return forApplication(load, e.ring, calls), finalReads(e.ring, load, 1, readKey)
}

// elementCalls is the state of calls that add unique numbers to a list, a set or a counter, and read it whole.
type elementCalls struct {
	f     string // the function that adds
	ring  *keyring
	added int64 // the last element added; the next one is new to the run
}

func (e *elementCalls) add(ask harness.Ask) (harness.Call, bool) {
	e.added++
	return harness.Call{F: e.f, Key: e.ring.pick(ask.Rand).name(), Value: e.added}, true
}

func (e *elementCalls) read(ask harness.Ask) (harness.Call, bool) {
	return harness.Call{F: read, Key: e.ring.pick(ask.Rand).name()}, true
}

func invokeAppend(ctx context.Context, client ListClient, call harness.Call) (harness.Result, error) {
	element, isElement := call.Value.(int64)
	switch {
	case call.F == push && isElement:
		return done(client.Append(ctx, call.Key, element))
	case call.F == read && call.Value == nil:
		return answered(client.List(ctx, call.Key))
	}
	return harness.Result{}, badCall("append", call)
}

// list is a list that only grows. Its state is a text with a line for each element.
var list = linearizable.Datatype[string]{
	Name: "append",
	Doc:  "an append-only list per key; read returns the whole list",
	Noun: "list",
	Ops: []linearizable.Op{
		{F: push, Kind: linearizable.Append, IgnoresResult: true},
		{F: read, ReadOnly: true, Kind: linearizable.ReadAll},
	},
	Apply: func(elements string, op linearizable.Operation) (string, bool) {
		if op.F == push {
			return elements + linearizable.Line(op.Input), true
		}
		var read strings.Builder
		for _, e := range linearizable.Elements(op.Output) {
			read.WriteString(linearizable.Line(e))
		}
		return elements, elements == read.String()
	},
	Explain: explainReads(begins, inFront),
}

// explainReads returns a [linearizable.Datatype.Explain] for objects that only grow. What is wrong with a single
// element is known before; this looks for reads that contradict each other, and for a read with a later element but not
// an earlier one.
func explainReads(
	fits func(shorter, longer []any) bool, without func(elements []any, one, other any) bool,
) func(linearizable.Counterexample) (anomaly, sentence string) {
	return func(c linearizable.Counterexample) (anomaly, sentence string) {
		for i := range c.Ops {
			for j := range i {
				a, b := &c.Ops[j], &c.Ops[i]
				first, second := linearizable.Elements(a.Output), linearizable.Elements(b.Output)
				if a.F == read && b.F == read && !fits(first, second) && !fits(second, first) {
					return linearizable.IncompatibleOrders, fmt.Sprintf("%s, and %s, but neither result can be an earlier state of the other.", a, b)
				}
			}
		}
		for i := range c.Ops {
			for j := range c.Ops {
				a, b := &c.Ops[i], &c.Ops[j]
				// Another write of the same element, which need not follow a, could be the one that a read shows.
				unordered := func(op linearizable.Operation) bool {
					return op.F != read && linearizable.Same(op.Input, b.Input) && !a.Precedes(&op)
				}
				if a.F == read || b.F == read || slices.ContainsFunc(c.Ops, unordered) {
					continue
				}
				for k := range c.Ops {
					if r := &c.Ops[k]; r.F == read && without(linearizable.Elements(r.Output), b.Input, a.Input) {
						return linearizable.Reordered, fmt.Sprintf("%s, but %s had completed %s.", r, a.Title(), a.Before(b))
					}
				}
			}
		}
		return linearizable.NonLinearizable, ""
	}
}

// begins reports whether a list begins with another one.
func begins(shorter, longer []any) bool {
	return len(shorter) <= len(longer) && slices.EqualFunc(shorter, longer[:len(shorter)], linearizable.Same)
}

// inFront reports whether a list has the one element, but not the other before it.
func inFront(list []any, one, other any) bool {
	for i, e := range slices.Backward(list) {
		if linearizable.Same(e, one) {
			return !has(list[:i], other)
		}
	}
	return false
}

func has(elements []any, one any) bool {
	return slices.ContainsFunc(elements, func(e any) bool { return linearizable.Same(e, one) })
}
