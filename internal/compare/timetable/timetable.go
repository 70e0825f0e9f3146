// Package timetable decides when each run of a comparison starts, and estimates when the last one ends.
//
// A run spends most of its time waiting for a failover, so several can overlap. Starting a cluster is what keeps the CPUs busy,
// and it would distort the latency that another run measures before its first fault. The runs are therefore staggered: one starts
// only when all earlier ones have reached their faults.
package timetable

import (
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// Run describes the timing of one run.
type Run struct {
	Target   string        // runs of the same target take about as long to start and to finish
	Startup  time.Duration // the expected time until the load begins
	Baseline time.Duration // the beginning of the load, during which no other cluster may start
	Load     time.Duration // includes Baseline
	Alone    bool          // it uses all CPUs, so it overlaps with no other run
}

// expectedWrapup is the time from the end of the load to the end of a run, until one has been measured.
const expectedWrapup = 5 * time.Second

// entry is a run with the times that it has reached.
type entry struct {
	Run
	phase                                 harness.Phase
	started, loadBegan, loadEnded, exited time.Time
}

func (e entry) isActive() bool { return !e.started.IsZero() && e.exited.IsZero() }

// Timetable tracks runs that start in a fixed order. It is safe for concurrent use.
type Timetable struct {
	jobs int

	mu      sync.Mutex
	entries []entry
	next    int
}

// New returns a timetable in which at most jobs runs overlap.
func New(runs []Run, jobs int) *Timetable {
	t := &Timetable{jobs: jobs}
	for _, r := range runs {
		t.entries = append(t.entries, entry{Run: r, phase: harness.PhaseStart})
	}
	return t
}

// Start returns the index of the next run and marks it as started, if it may start now.
func (t *Timetable) Start(now time.Time) (index int, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.next == len(t.entries) || t.earliestStart(t.entries[t.next].Run, t.forecastActive(now), now).After(now) {
		return 0, false
	}
	t.entries[t.next].started = now
	t.next++
	return t.next - 1, true
}

// Enter records that a run has reached a phase. A run that reports no phases overlaps with no later one.
func (t *Timetable) Enter(index int, phase harness.Phase, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := &t.entries[index]
	switch {
	case phase == harness.PhaseLoad:
		e.loadBegan = now
	case e.phase == harness.PhaseLoad:
		e.loadEnded = now
	case e.phase == harness.PhaseBuild:
		e.started = now // later runs reuse the build
	}
	e.phase = phase
}

// Finish records that a run has ended.
func (t *Timetable) Finish(index int, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := &t.entries[index]
	e.exited = now
	if e.loadBegan.IsZero() {
		e.loadBegan = now
	}
	if e.loadEnded.IsZero() {
		e.loadEnded = now
	}
}

// Status describes a run in progress.
type Status struct {
	Index  int
	Phase  harness.Phase
	Loaded time.Duration // how long the load has run, in harness.PhaseLoad
}

// Active returns the runs in progress, the oldest first.
func (t *Timetable) Active(now time.Time) (active []Status) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, e := range t.entries {
		if e.isActive() {
			active = append(active, Status{i, e.phase, now.Sub(e.loadBegan)})
		}
	}
	return active
}

// Remaining estimates the time until the last run ends. It is positive until then.
func (t *Timetable) Remaining(now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	active := t.forecastActive(now)
	clock := now
	for _, e := range t.entries[t.next:] {
		clock = t.earliestStart(e.Run, active, clock)
		active = slices.DeleteFunc(active, func(other entry) bool { return !other.exited.After(clock) })
		e.started = clock
		active = append(active, t.forecast(e, clock))
	}
	for _, e := range active {
		clock = later(clock, e.exited)
	}
	return clock.Sub(now)
}

// earliestStart returns when a run may start, given the forecasts of the runs in progress.
func (t *Timetable) earliestStart(r Run, active []entry, now time.Time) time.Time {
	slices.SortFunc(active, func(a, b entry) int { return b.exited.Compare(a.exited) })
	start := now
	for outlastedBy, e := range active {
		start = later(start, e.loadBegan.Add(e.Baseline))
		if r.Alone || e.Alone || outlastedBy+1 >= t.jobs {
			start = later(start, e.exited)
		}
	}
	return start
}

func (t *Timetable) forecastActive(now time.Time) (active []entry) {
	for _, e := range t.entries[:t.next] {
		if e.isActive() {
			active = append(active, t.forecast(e, now))
		}
	}
	return active
}

// forecast fills in the times that a run has not reached yet. They are all after now.
func (t *Timetable) forecast(e entry, now time.Time) entry {
	// A phase that is overdue is expected to take half of its delay again.
	pending := func(due time.Time) time.Time { return later(due, now.Add(time.Second+max(now.Sub(due), 0)/2)) }
	if e.loadBegan.IsZero() {
		e.loadBegan = pending(e.started.Add(t.corrected(e, startup)))
	}
	if e.loadEnded.IsZero() {
		e.loadEnded = pending(e.loadBegan.Add(e.Load))
	}
	e.exited = pending(e.loadEnded.Add(t.corrected(e, wrapup)))
	return e
}

// stage returns the expected length of a part of a run, and when that part began and ended.
type stage func(entry) (expected time.Duration, began, ended time.Time)

func startup(e entry) (time.Duration, time.Time, time.Time) { return e.Startup, e.started, e.loadBegan }
func wrapup(e entry) (time.Duration, time.Time, time.Time) {
	return expectedWrapup, e.loadEnded, e.exited
}

// corrected scales the expected length of a stage by how long it took in the earlier runs of the target, or else in all earlier runs.
// The median ignores a single slow run, such as one that pulled an image.
func (t *Timetable) corrected(e entry, of stage) time.Duration {
	var own []float64
	ratios := []float64{1}
	for _, other := range t.entries[:t.next] {
		expected, began, ended := of(other)
		if ended.IsZero() || expected == 0 {
			continue
		}
		ratio := ended.Sub(began).Seconds() / expected.Seconds()
		ratios = append(ratios, ratio)
		if other.Target == e.Target {
			own = append(own, ratio)
		}
	}
	if len(own) > 0 {
		ratios = own
	}
	slices.Sort(ratios)
	expected, _, _ := of(e)
	return time.Duration(float64(expected) * ratios[(len(ratios)-1)/2])
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
