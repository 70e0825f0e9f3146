package workloads

import (
	"context"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// DeleteClient also deletes registers.
type DeleteClient interface {
	RegisterClient
	// Delete removes the value of the key. It succeeds even if there is none.
	Delete(ctx context.Context, key string) (revision int64, err error)
}

// RegisterDeletes is the workload of registers that are written once, and of which most are deleted later. No write follows a delete, so
// the final reads expose every deleted value that has returned. The history has read, write and delete.
func RegisterDeletes() harness.Workload {
	const name = "register-deletes"
	return harness.Workload{
		Name:     name,
		Doc:      "write each register once and delete it later, which exposes deleted values that return",
		Datatype: "register",
		New:      newRegisterDeletes,
		Invoke:   invoker(invokeRegisterDeletes),
		Accepts:  accepts[DeleteClient](name),
		Kinds:    []string{read, write, del},
		Checker:  register.Checker(harness.Budget{}),
	}
}

// Many keys are in use at once, so that a fault separates the writes of many from their deletes.
const (
	deletedKeys    = 40
	deletedKeyLife = 5 // calls: the write, a read, the delete and two reads
)

func newRegisterDeletes(load harness.Load) (calls, final harness.Generator) {
	r := &registers{ring: newKeyring(load, deletedKeys, deletedKeyLife).retiringAfter(load)}
	return gen.Func(r.writeThenDelete), finalReads(r.ring, load, 1, readKey)
}

// writeThenDelete never deletes every fourth key, so that lost writes show too.
func (r *registers) writeThenDelete(ask harness.Ask) (harness.Call, bool) {
	k := r.ring.pick(ask.Rand)
	switch {
	case len(k.recent) == 0:
		return r.writeTo(k), true
	case k.left == deletedKeyLife/2 && k.number%4 != 0:
		return harness.Call{F: del, Key: k.name()}, true
	}
	return harness.Call{F: read, Key: k.name()}, true
}

func invokeRegisterDeletes(ctx context.Context, client DeleteClient, call harness.Call) (harness.Result, error) {
	if call.F == del && call.Value == nil {
		return done(client.Delete(ctx, call.Key))
	}
	return invokeRegister(ctx, client, call)
}
