package workloads

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
	"github.com/capsize-dev/capsize/harness/history"
)

// RegisterClient reads and writes single values by key. A revision is the position in the system's own order at which
// the call was served, or 0 if the system has none.
type RegisterClient interface {
	// Read returns the value of the key, or found = false if it has none.
	Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error)
	// Write sets the value.
	Write(ctx context.Context, key string, value int64) (revision int64, err error)
	// CompareAndSet sets the value to new if it is old, in one step. If it is not, or there is no value, it changes
	// nothing and returns an error that wraps harness.ErrConditionFailed. Such a mismatch is checked like a read of
	// another value.
	CompareAndSet(ctx context.Context, key string, old, new int64) (revision int64, err error)
}

// Register is the workload of single values: half reads, a quarter writes, a quarter compare-and-sets. The history has
// read (its result nil if there was no value), write (the value) and cas ([old, new]).
//
// A compare-and-set expects a value that was written to the key lately, so that a good share succeeds although a
// generator sees no results. If compare-and-set is left out, half of the calls are writes.
func Register() harness.Workload {
	return harness.Workload{
		Name:         "register",
		Doc:          "read, write and compare-and-set registers",
		Details:      "A lost write is visible only until it is overwritten, so use `register-once` or `set` to count lost writes.",
		Datatype:     "register",
		New:          newRegister,
		Invoke:       invoker(invokeRegister),
		Accepts:      accepts[RegisterClient]("register"),
		Kinds:        []string{read, write, cas},
		Optional:     map[string]string{cas: "no compare-and-set: tested reads and writes"},
		Contract:     fromZero(registerContract),
		ContractFrom: registerContract,
		Checker:      casRegister.Checker(harness.Budget{}),
		MaxOpsPerKey: maxRegisterLife,
	}
}

func newRegister(load harness.Load) (calls, final harness.Generator) {
	r := &registers{ring: newVariableKeyring(load, 5, 200).retiringAfter(load)}
	if load.Application != nil {
		// A service may work again before its heal is over, so the keys are also short-lived enough that some end during each fault.
		r.ring = newKeyring(load, 8, 60).retiringAtHeals(load.Application)
	}
	calls = gen.Mix(gen.Weight(2, gen.Func(r.read)), gen.Func(r.write), gen.Func(r.cas))
	if slices.Contains(load.Without, cas) {
		calls = gen.Mix(gen.Func(r.read), gen.Func(r.write))
	}
	return forApplication(load, r.ring, calls), finalReads(r.ring, load, 1, readKey)
}

// registers is the state of a run's calls.
type registers struct {
	ring    *keyring
	written int64 // the last value written; the next one is new to the run
}

func (r *registers) read(ask harness.Ask) (harness.Call, bool) {
	return harness.Call{F: read, Key: r.ring.pick(ask.Rand).name()}, true
}

func (r *registers) write(ask harness.Ask) (harness.Call, bool) {
	return r.writeTo(r.ring.pick(ask.Rand)), true
}

func (r *registers) writeTo(k *key) harness.Call {
	r.written++
	k.remember(r.written)
	return harness.Call{F: write, Key: k.name(), Value: r.written}
}

// cas mostly expects the value written last, else one of those before. A key that was never written is written first.
func (r *registers) cas(ask harness.Ask) (harness.Call, bool) {
	k := r.ring.pick(ask.Rand)
	if len(k.recent) == 0 {
		return r.writeTo(k), true
	}
	guess := 0
	for guess < len(k.recent)-1 && ask.Rand.IntN(10) < 3 {
		guess++
	}
	old := k.recent[guess]
	r.written++
	if guess == 0 {
		k.remember(r.written) // the likeliest outcome
	}
	return harness.Call{F: cas, Key: k.name(), Value: []int64{old, r.written}}, true
}

func invokeRegister(ctx context.Context, client RegisterClient, call harness.Call) (harness.Result, error) {
	value, isValue := call.Value.(int64)
	change, _ := call.Value.([]int64)
	switch {
	case call.F == read && call.Value == nil:
		return found(client.Read(ctx, call.Key))
	case call.F == write && isValue:
		return done(client.Write(ctx, call.Key, value))
	case call.F == cas && len(change) == 2:
		return done(client.CompareAndSet(ctx, call.Key, change[0], change[1]))
	}
	return harness.Result{}, badCall("register", call)
}

var (
	readOp  = linearizable.Op{F: read, ReadOnly: true, Kind: linearizable.Read}
	writeOp = linearizable.Op{F: write, Kind: linearizable.Write, IgnoresResult: true}
	// deleteOp takes the value away. What others return for it is not checked: the old value, a revision, or whether
	// there was one.
	deleteOp = linearizable.Op{F: del, Kind: linearizable.Delete}
	casOp    = linearizable.Op{F: cas, Kind: linearizable.CAS, IgnoresResult: true}
)

// register is a value that is read and written. Its state is the value, nil at first.
var register = linearizable.Datatype[any]{
	Name:    "register",
	Doc:     "a register per key; supports read, write and delete",
	Ops:     []linearizable.Op{readOp, writeOp, deleteOp},
	Apply:   applyToRegister,
	Explain: linearizable.ExplainWrites((*linearizable.Operation).Access),
}

// casRegister is a register with compare-and-set.
var casRegister = linearizable.Datatype[any]{
	Name:    "cas-register",
	Doc:     "a register per key; supports read, write, cas [old new] and delete",
	Noun:    "register",
	Ops:     []linearizable.Op{readOp, writeOp, casOp, deleteOp},
	Apply:   applyToRegister,
	Explain: linearizable.ExplainWrites((*linearizable.Operation).Access),
}

func applyToRegister(value any, op linearizable.Operation) (next any, ok bool) {
	switch op.F {
	case read:
		return value, value == linearizable.Identity(op.Output)
	case write:
		return linearizable.Identity(op.Input), true
	case del:
		return nil, true
	}
	oldAndNew := linearizable.Elements(op.Input)
	match := value == linearizable.Identity(oldAndNew[0])
	if op.Mismatch || !match {
		return value, op.Mismatch != match || op.Pending
	}
	return linearizable.Identity(oldAndNew[1]), true
}

// versionedRegister is a register whose reads return [value revision]. The revisions are not checked.
var versionedRegister = linearizable.Datatype[any]{
	Name: "versioned-register",
	Doc:  "a register per key; read returns [value revision], while write, cas and delete return a revision",
	Noun: "register",
	Ops: []linearizable.Op{
		{F: read, ReadOnly: true, Kind: linearizable.VersionedRead}, writeOp, casOp, deleteOp,
	},
	Apply:   applyToRegister,
	Explain: linearizable.ExplainWrites((*linearizable.Operation).Access),
	Accepts: func(op linearizable.Operation) error {
		if _, second, isPair := history.Two(op.Recorded.Output); op.F == read && isPair && op.Recorded.Outcome == history.OK {
			if _, isRevision := second.(int64); !isRevision && second != nil {
				return fmt.Errorf("expected [value revision] with an integer revision as the result, got %v", op.Recorded.Output)
			}
		}

		_, revision := op.Output.(int64)
		// Jepsen's clients answer with the input. A list that was written is no reason to take what is read for [value
		// revision].
		echo := linearizable.Same(op.Output, op.Input) && (op.F == cas || linearizable.Elements(op.Input) == nil)
		if op.F != read && op.Output != nil && !revision && !echo && !op.Failed && !op.Mismatch {
			return fmt.Errorf("expected a revision as the result, got %v", op.Output)
		}
		return nil
	},
}
