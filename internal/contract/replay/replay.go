package replay

import (
	"math/rand/v2"
	"time"
	_ "unsafe" // for linkname
)

// directory is the directory of the run, as a deterministic simulation reaches it.
const directory = "/proc/self/fd/3/"

// The race detector does not know that a simulation runs one goroutine at a time, so the functions that use these are not instrumented.
var (
	order  Order
	active bool  // this is the process of a simulated run
	origin int64 // the start of the load, in nanoseconds since 1970; 0 until then
	forked bool  // the future has begun
)

// Begin is called at the start of the load, from which the times of an order count.
//
//go:norace
func Begin(start time.Time) {
	if active {
		origin = start.UnixNano()
	}
}

// look carries out the parts of the order that are due, and returns the time since the start of the load. Before that start and outside
// a simulation, it returns a negative time.
//
//go:norace
func look() time.Duration {
	if origin == 0 {
		return -1
	}

	now := time.Duration(time.Now().UnixNano() - origin)
	if order.Hold && now >= order.HoldAt {
		order.Hold = false
		if order.CopiesDisks {
			copyDisks(now)
		}
		hold(now)
	}
	if order.Future != 0 && !forked && now >= order.ForkAt {
		forked = true
		for range skippedDraws() {
			cheaprand()
			runtimeRand()
		}
	}
	return now
}

//go:linkname cheaprand runtime.cheaprand
func cheaprand() uint32

//go:linkname runtimeRand runtime.rand
func runtimeRand() uint64

// skippedDraws returns how many numbers a future discards from the generators of a Go runtime, which cannot be seeded from outside. Each
// later number is then used for another decision than in the original run.
//
//go:norace
func skippedDraws() int64 { return 1 + int64(mix(order.Future)%(1<<16)) }

// Step is called before a node that is a separate process runs. It returns 0 until a future has begun, and then the number of draws that
// the runtime of each such process must discard once.
//
//go:norace
func Step() (skip int64) {
	look()
	if !forked {
		return 0
	}
	return skippedDraws()
}

// mix is the finalizer of SplitMix64.
func mix(x uint64) uint64 {
	x = (x + 1) * 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Rand returns a generator that equals rand.New(rand.NewPCG(seed, stream)) until a future begins.
func Rand(seed, stream uint64) *rand.Rand {
	s := new(source)
	s.pcg.Seed(seed, stream)
	return rand.New(s)
}

type source struct{ pcg rand.PCG }

//go:norace
func (s *source) Uint64() uint64 {
	look()
	x := s.pcg.Uint64()
	if forked {
		return mix(x ^ mix(order.Future))
	}
	return x
}

// Omits reports whether a fault that is about to be injected must be left out.
//
//go:norace
func Omits(fault int) bool {
	look()
	return order.Omit.Has(fault)
}

// EndsLoad reports whether the load must end now, and whether the final reads follow.
//
//go:norace
func EndsLoad() (end, finalReads bool) {
	now := look()
	return order.EndAt != 0 && now >= order.EndAt, order.FinalReads
}

// ControlOrder returns which control the replay is, and when its load ends. It returns 0 for any other run.
//
//go:norace
func ControlOrder() (control Control, until time.Duration) { return order.Control, order.ControlUntil }
