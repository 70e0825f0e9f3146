package linear

import (
	"fmt"
	"math/rand/v2"
	"strconv"
)

// generator makes random registers.
type generator struct {
	swaps, failed, deletes bool

	ops       int
	processes int
	pending   int // per cent of operations that never return
	values    int // how many values are used again and again; 0 means that each is new
	lies      int // per cent of reads that return something else
}

// generate makes a register's operations by simulating its clients.
func (g generator) generate(rng *rand.Rand) *Object {
	d := registerType
	d.open = func(*rand.Rand) simulation {
		return &registerSimulation{values: int32(g.values), swaps: g.swaps, failed: g.failed, deletes: g.deletes}
	}
	return d.generate(rng, load{g.ops, g.processes, g.pending, g.lies, 0})
}

// show returns a register as text.
func show(o *Object) string {
	names := map[Kind]string{Read: "read", Write: "write", CAS: "swap", CASMismatch: "swap failed"}
	out := ""
	for i, op := range o.Ops {
		end := fmt.Sprint(op.Return)
		if op.Pending() {
			end = "never"
		}
		out += fmt.Sprintf("  %d: [%d %s] %s %d from %d\n", i, op.Call, end, names[op.Kind], op.Value, op.From)
	}
	return out
}

// registerType is registers with and without unique values, and with and without compare-and-sets.
var registerType = datatype{
	name: "register",
	open: func(rng *rand.Rand) simulation {
		return &registerSimulation{values: []int32{0, 2, 3}[rng.IntN(3)], swaps: rng.IntN(2) == 0, failed: rng.IntN(2) == 0}
	},
	model: func(*Object) Model { return RegisterModel() },
	step: func(_ *Object, op *Op, state string) (string, bool) {
		value, _ := strconv.Atoi(state) // "" is 0
		next, fits := bruteStep(op, int32(value))
		return strconv.Itoa(int(next)), fits
	},
}

type registerSimulation struct {
	values        int32 // how many there are; 0 means that each is new
	swaps, failed bool
	deletes       bool // a third of the writes store 0
	fresh, now    int32
	ever          []int32
}

func (s *registerSimulation) call(rng *rand.Rand, _ int32) Op {
	s.fresh++
	v := s.fresh
	if s.values > 0 {
		v = rng.Int32N(s.values) + 1
	}
	switch n := rng.IntN(10); {
	case n < 5:
		return Op{Kind: Read}
	case n < 7 && s.swaps:
		return Op{Kind: CAS, From: s.now, Value: v}
	case s.deletes && rng.IntN(3) == 0:
		v = 0
	}
	return Op{Kind: Write, Value: v}
}

func (s *registerSimulation) perform(op *Op) {
	switch {
	case op.Kind == Read:
		op.Value = s.now
		return
	case op.Kind == CAS && s.now != op.From:
		op.Kind = CASMismatch
		return
	}
	s.now = op.Value
	s.ever = append(s.ever, s.now)
}

func (s *registerSimulation) lie(rng *rand.Rand, op *Op) {
	switch {
	case op.Kind == Read && rng.IntN(6) == 0:
		op.Value = max(s.fresh, s.values) + rng.Int32N(3)
	case op.Kind == Read && len(s.ever) > 0:
		op.Value = s.ever[rng.IntN(len(s.ever))]
	case op.Kind == CAS && rng.IntN(2) == 0:
		op.Kind = CASMismatch
	case op.Kind == CASMismatch && rng.IntN(2) == 0:
		op.Kind = CAS
	}
}

func (s *registerSimulation) forget(op *Op) {
	if op.Kind == CASMismatch {
		op.Kind = CAS
	}
}

func (s *registerSimulation) object(ops []Op) *Object {
	var kept []Op
	for _, op := range ops {
		if op.Kind != CASMismatch || s.failed {
			kept = append(kept, op)
		}
	}
	return &Object{Ops: kept, Values: int(max(s.fresh, s.values)) + 3}
}
