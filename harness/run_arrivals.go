package harness

import (
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// HasInterchangeableClients reports whether any worker can make any call. Locks, leases and subscriptions belong to one worker.
func (w Workload) HasInterchangeableClients() bool {
	isLock := w.Datatype == "lock" || w.Datatype == "fenced-lock" || w.Checks(Exclusive)
	return !isLock && w.Datatype != "log" && w.MinClients == 0
}

// hasArrivals reports whether the calls of the load come from [arrivals], instead of a timetable for each worker.
func (r *run) hasArrivals() bool {
	return r.isMonitored() && r.test.Rate > 0 && r.test.Workload.HasInterchangeableClients()
}

// finalWorkersPerNode keeps the final reads, which have no rate, from overloading an application.
const finalWorkersPerNode = 4

// finalWorkers returns how many workers remain after the load.
func (r *run) finalWorkers() int {
	if r.hasArrivals() {
		return min(r.test.Concurrency, finalWorkersPerNode*len(r.serving))
	}
	return r.test.Concurrency
}

// arrivals starts calls at the test's rate while earlier ones hang, as long as a worker is idle. The worker that finished last comes first,
// so a healthy application has only the connections that the rate needs. It is safe for concurrent use.
type arrivals struct {
	mu   sync.Mutex
	idle [][]chan struct{} // a stack for each node
}

func newArrivals(nodes int) *arrivals { return &arrivals{idle: make([][]chan struct{}, nodes)} }

// await waits until it is a worker's turn. It returns false if stop is closed first.
func (a *arrivals) await(w *worker, stop <-chan struct{}) bool {
	turn := make(chan struct{})
	a.mu.Lock()
	node := w.id % len(a.idle)
	a.idle[node] = append(a.idle[node], turn)
	a.mu.Unlock()

	select {
	case <-turn:
		return true
	case <-stop:
		return false
	}
}

// wake starts the n-th call. It returns false if all workers of that call's node are busy.
func (a *arrivals) wake(n int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	node := n % len(a.idle)
	last := len(a.idle[node]) - 1
	if last < 0 {
		return false
	}
	close(a.idle[node][last])
	a.idle[node] = a.idle[node][:last]
	return true
}

// dispatch starts a call at a random time in each interval, until the load stops.
func (l *load) dispatch() {
	rng := replay.Rand(l.test.Seed, streamArrivals)
	interval := float64(time.Second) / l.test.Rate
	for n := 0; ; n++ {
		due := l.start.Add(time.Duration((float64(n) + 0.5 + rng.Float64()) * interval))
		if !l.sleep(time.Until(due)) {
			return
		}
		// After a stall of the host, the overdue calls would be a burst far above the rate.
		if time.Since(due) > stall || !l.arrivals.wake(n) {
			l.mu.Lock()
			l.notMade++
			l.mu.Unlock()
		}
	}
}
