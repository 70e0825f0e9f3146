package linear

import (
	"math"
)

// brute decides a register by trying every order. It shares no code with the algorithms. A pending
// operation may be left out.
func brute(o *Object) bool {
	b := &bruteForce{o: o, dead: map[bruteState]bool{}}
	return b.from(0, 0)
}

// bruteForce remembers the dead ends.
type bruteForce struct {
	o    *Object
	dead map[bruteState]bool
}

type bruteState struct {
	done  uint64
	state int32
}

func (b *bruteForce) from(done uint64, state int32) bool {
	s := bruteState{done, state}
	if b.dead[s] {
		return false
	}
	deadline, finished := int64(math.MaxInt64), true
	for i, op := range b.o.Ops {
		if done&(1<<i) == 0 && !op.Pending() {
			deadline, finished = min(deadline, op.Return), false
		}
	}
	if finished {
		return true
	}
	for i := range b.o.Ops {
		if done&(1<<i) != 0 || b.o.Ops[i].Call > deadline {
			continue
		}
		if next, fits := bruteStep(&b.o.Ops[i], state); fits && b.from(done|1<<i, next) {
			return true
		}
	}
	b.dead[s] = true
	return false
}

// bruteStep is a register, whose state is its value.
func bruteStep(op *Op, state int32) (next int32, fits bool) {
	switch op.Kind {
	case Write:
		return op.Value, true
	case CAS:
		return op.Value, state == op.From
	case CASMismatch:
		return state, state != op.From
	}
	return state, state == op.Value
}
