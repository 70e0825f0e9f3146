package workloads

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/checkers/convergence"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
	"github.com/capsize-dev/capsize/harness/history"
)

// The workloads in this file are Maelstrom's. Each has one object without a key, and checks only that the nodes converge.

const broadcast = "broadcast"

// GSetClient adds elements to a system's only set, and reads that set.
type GSetClient interface {
	Insert(ctx context.Context, element int64) error
	// Elements returns the elements in any order. The slice is the caller's.
	Elements(ctx context.Context) ([]int64, error)
}

// BroadcastClient sends messages that must reach every node.
type BroadcastClient interface {
	Broadcast(ctx context.Context, message int64) error
	// Messages returns the messages that the client's node has received, in any order. The slice is the caller's.
	Messages(ctx context.Context) ([]int64, error)
}

// GCounterClient increments a system's only counter, and reads that counter.
type GCounterClient interface {
	// AddDelta adds a positive number.
	AddDelta(ctx context.Context, delta int64) error
	Total(ctx context.Context) (int64, error)
}

// GSet is the workload of an eventually consistent grow-only set: half adds of elements unique to the run, half reads. The history
// has add (the element) and read ([]int64).
func GSet() harness.Workload {
	w := eventualObject{name: "g-set", f: add, change: convergence.Add, view: convergence.Members}
	return eventual(w, "add unique elements to one eventually consistent set, and read it", GSetClient.Insert, GSetClient.Elements)
}

// Broadcast is like [GSet], but the history has broadcast instead of add.
func Broadcast() harness.Workload {
	w := eventualObject{name: "broadcast", f: broadcast, change: convergence.Add, view: convergence.Members}
	return eventual(w, "broadcast unique messages, which every node must eventually have", BroadcastClient.Broadcast, BroadcastClient.Messages)
}

// deltaBase makes the increments of a counter similar in size. No increment of a usual run is then the sum of others, so a lost
// increment cannot pass for indeterminate increments that had no effect. The total of 50,000 increments still fits in 31 bits.
const deltaBase = 10_000

// GCounter is the workload of an eventually consistent grow-only counter: half increments by numbers unique to the run, half reads.
// The history has add (the number) and read (the sum).
func GCounter() harness.Workload {
	w := eventualObject{name: "g-counter", f: add, change: convergence.Increase, view: convergence.Sum, base: deltaBase}
	return eventual(w, "increment one eventually consistent counter, and read it", GCounterClient.AddDelta, GCounterClient.Total)
}

// eventualObject is an object to which numbers are added, and which is read whole.
type eventualObject struct {
	name         string // of the workload
	f            string // the function that adds
	change, view convergence.Act
	base         int64 // the numbers count up from here
}

// eventual returns the workload of an object, for clients of type C whose reads return a V.
func eventual[C, V any](o eventualObject, doc string, addTo func(C, context.Context, int64) error,
	readFrom func(C, context.Context) (V, error),
) harness.Workload {
	invoke := func(ctx context.Context, client C, call harness.Call) (harness.Result, error) {
		number, isNumber := call.Value.(int64)
		switch {
		case call.F == o.f && isNumber:
			return done(0, addTo(client, ctx, number))
		case call.F == read && call.Value == nil:
			value, err := readFrom(client, ctx)
			return answered(value, 0, err)
		}
		return harness.Result{}, badCall(o.name, call)
	}
	return harness.Workload{
		Name:    o.name,
		Doc:     doc,
		New:     o.generators,
		Invoke:  invoker(invoke),
		Accepts: accepts[C](o.name),
		Kinds:   []string{o.f, read},
		Checker: declaredChecker{convergence.Alone(o.steps), history.Accesses{o.f: history.Writes, read: history.Reads}},
	}
}

func (o eventualObject) generators(load harness.Load) (calls, final harness.Generator) {
	added := int64(0)
	adds := gen.Func(func(harness.Ask) (harness.Call, bool) {
		added++
		return harness.Call{F: o.f, Value: o.base + added}, true
	})
	final = gen.Each(func(worker int) harness.Generator {
		if added == 0 || worker >= max(len(load.Nodes), 1) {
			return gen.Of()
		}
		return gen.Of(harness.Call{F: read})
	})
	return gen.Mix(adds, gen.Repeat(harness.Call{F: read})), final
}

// steps is the [convergence.Steps] of the object.
func (o eventualObject) steps(all []convergence.Step, p *history.Pair) ([]convergence.Step, error) {
	switch {
	case p.F == o.f:
		return append(all, convergence.Step{Key: p.Key, Act: o.change, Value: p.Input}), nil
	case p.F != read:
		return all, fmt.Errorf("operation %d: workload %s does not support %q (supported: %s, read)", p.Index, o.name, p.F, o.f)
	case p.Outcome == history.OK:
		return append(all, convergence.Step{Key: p.Key, Act: o.view, Value: p.Output}), nil
	}
	return all, nil
}
