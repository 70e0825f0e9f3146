package harness

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/plankey"
)

// A simulated operation costs the same wherever it falls, but one that overlaps the edge of a fault is worth more. A
// load with bursts is therefore thin, except around each injection, after each heal, and when a new leader is seen.
//
// Some bugs need a volume of data before the fault, such as a log of a hundred entries, which a thin load may never
// write. A search therefore also has even loads.

const (
	callsPerBurst = 2 // of each worker
	burstThinning = 4 // divides the rate between the bursts
)

// burstLeads are the longest times by which a burst precedes its fault. With the shortest, its calls are in flight.
// With the longest, most have just been acknowledged.
var burstLeads = []time.Duration{3 * time.Millisecond, 10 * time.Millisecond, 50 * time.Millisecond}

func (t Test) hasBursts() bool { return t.Tuning[plankey.Load] == plankey.Bursts }

// evenRate returns the rate of the workers' timetables.
func (t Test) evenRate() float64 {
	if !t.hasBursts() {
		return t.Rate
	}
	return min(t.Rate, max(t.Rate/burstThinning, t.Workload.MinRate*float64(t.Concurrency)))
}

// bursts wakes the workers of a load. It is safe for concurrent use. Nothing waits for those of an even load.
type bursts struct {
	mu    sync.Mutex
	count int
	next  chan struct{} // closed at the next burst; nil if nobody waits
}

func (b *bursts) fire() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.count++
	if b.next != nil {
		close(b.next)
		b.next = nil
	}
}

// latest returns the number of bursts so far, and a channel that is closed at the next one.
func (b *bursts) latest() (count int, next <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next == nil {
		b.next = make(chan struct{})
	}
	return b.count, b.next
}

// precede starts a burst, and delays a strike until that is under way.
func (b *bursts) precede(ctx context.Context, s Strike) {
	b.fire()
	if s.When == (Trigger{}) { // an event has fixed the moment of any other
		rng := rand.New(rand.NewPCG(s.Seed, 1))
		Wait(ctx, time.Duration(rng.Int64N(int64(burstLeads[rng.IntN(len(burstLeads))]))))
	}
}

// awaitBurstOrSlot waits for a worker's next call in a burst or in its timetable. It returns false if the load stops
// first.
func (l *load) awaitBurstOrSlot(w *worker) bool {
	for {
		count, next := l.bursts.latest()
		if w.lastBurst != count {
			w.lastBurst = count
			w.burstCalls = callsPerBurst
		}
		if w.burstCalls > 0 {
			w.burstCalls--
			return l.sleep(time.Duration(w.rng.Int64N(int64(time.Millisecond))))
		}

		select {
		case <-time.After(time.Until(l.due(w))):
			return true
		case <-l.stop:
			return false
		case <-next: // the slot is still to come
			w.slot--
		}
	}
}
