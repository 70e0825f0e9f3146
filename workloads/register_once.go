package workloads

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// RegisterOnce is the workload of registers that are written once. Afterwards they are read, and clients try to replace
// that first value by compare-and-set, which can succeed once. So every acknowledged write must be there in the end,
// unless a compare-and-set replaced it: none is hidden by a later write, as it may be in [Register]. The history has
// the same operations.
//
// Some registers are used up within a moment and show replicas that are behind. Others live for seconds, so that
// clients on both sides of a cut replace the same value.
func RegisterOnce() harness.Workload {
	w := Register()
	w.Name = "register-once"
	w.Doc = "write each register once, then read and compare-and-set it, which exposes every lost write"
	w.Details = ""
	w.New, w.Accepts = newRegisterOnce, accepts[RegisterClient](w.Name)
	w.WritesOnce = true
	w.MaxOpsPerKey = 0
	return w
}

func newRegisterOnce(load harness.Load) (calls, final harness.Generator) {
	r := &registers{ring: newKeyring(load, 20, 6).retiringAfter(load)}
	withCAS := !slices.Contains(load.Without, cas)
	calls = gen.Func(func(ask harness.Ask) (harness.Call, bool) { return r.once(ask, withCAS) })
	return forApplication(load, r.ring, calls), finalReads(r.ring, load, 1, readKey)
}

// once writes a new key. With others it makes reads, and two compare-and-sets to three of them.
func (r *registers) once(ask harness.Ask, withCAS bool) (harness.Call, bool) {
	k := r.ring.favour(ask.Rand)
	switch {
	case len(k.recent) == 0:
		return r.writeTo(k), true
	case !withCAS || ask.Rand.IntN(5) < 3:
		return harness.Call{F: read, Key: k.name()}, true
	}
	r.written++
	return harness.Call{F: cas, Key: k.name(), Value: []int64{k.recent[0], r.written}}, true
}
