package workloads

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
)

// RenamedDatatypes returns the checkers of the sequential specifications, by workload, with other names for their operations.
func RenamedDatatypes(names map[string]string) map[string]harness.Checker {
	return map[string]harness.Checker{
		"register": renamed(casRegister, names), "append": renamed(list, names), "set": renamed(growingSet, names),
		"member-set": renamed(memberSet, names), "counter": renamed(counter, names), "queue": renamed(queue, names),
		"unordered-queue": renamed(unorderedQueue, names), "lock": renamed(lock, names), "fenced-lock": renamed(fencedLock, names),
	}
}

// renamed keeps only what a datatype must have, because its optional functions know the original names.
func renamed[S comparable](d linearizable.Datatype[S], names map[string]string) harness.Checker {
	original := map[string]string{}
	ops := slices.Clone(d.Ops)
	for i, op := range d.Ops {
		ops[i].F = names[op.F]
		original[ops[i].F] = op.F
	}
	apply := func(state S, op linearizable.Operation) (S, bool) {
		op.F = original[op.F]
		return d.Apply(state, op)
	}
	other := linearizable.Datatype[S]{Name: d.Name, Ops: ops, Init: d.Init, Apply: apply, ByProcess: d.ByProcess, Part: d.Part}
	return other.Checker(harness.Budget{})
}
