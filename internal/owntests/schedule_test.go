package owntests_test

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/owntests"
)

const (
	loadTime = 30 * time.Second
	timeout  = time.Minute
	drivers  = 3
)

// executor runs each command for a time that depends on its name, and records what ran at once.
type executor struct {
	durations map[testcommand.Name]time.Duration // the default is 2.5 s

	mu      sync.Mutex
	running map[testcommand.Kind]int
	moments []map[testcommand.Kind]int // what was running after each start
	started []testcommand.Name
	killed  bool
}

func (e *executor) IsUp(context.Context, string) bool { return true }
func (e *executor) KillAll(context.Context, string)   { e.killed = true }

func (e *executor) Execute(ctx context.Context, c testcommand.Command) history.Type {
	e.count(c.Name, 1)
	defer e.count(c.Name, -1)
	select {
	case <-time.After(cmp.Or(e.durations[c.Name], 2500*time.Millisecond)):
		return history.OK
	case <-ctx.Done():
		return history.Info
	}
}

func (e *executor) count(name testcommand.Name, change int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.running[name.Kind()] += change
	if change > 0 {
		e.started = append(e.started, name)
		e.moments = append(e.moments, maps.Clone(e.running))
	}
}

type outcome struct {
	*executor
	owntests.Ending
	loaded time.Duration
}

func simulate(t *testing.T, seed uint64, durations map[testcommand.Name]time.Duration, names ...testcommand.Name) (o outcome) {
	synctest.Test(t, func(t *testing.T) {
		var commands []testcommand.Command
		for _, name := range names {
			commands = append(commands, testcommand.Command{Name: name, Node: "client"})
		}
		o.executor = &executor{durations: durations, running: map[testcommand.Kind]int{}}
		s := owntests.New(commands, o.executor, owntests.Settings{Drivers: drivers, Rate: 10, Timeout: timeout}, rand.New(rand.NewPCG(seed, 0)))

		began := time.Now()
		loading, cancel := context.WithTimeout(t.Context(), loadTime)
		defer cancel()
		s.Load(t.Context(), loading)
		o.loaded = time.Since(began)
		o.Ending = s.Finish(t.Context())
	})
	return o
}

func TestDriversOverlapAsTheirKindsAllow(t *testing.T) {
	var isFull, anytimeJoinsSerial bool
	for seed := range uint64(20) {
		for _, m := range simulate(t, seed, nil, "parallel_driver_a", "parallel_driver_b", "serial_driver_c", "anytime_d").moments {
			serial, parallel := m[testcommand.Serial], m[testcommand.Parallel]
			if parallel > drivers || serial > 1 || serial > 0 && parallel > 0 {
				t.Fatalf("seed %d ran %v at once", seed, m)
			}
			isFull = isFull || parallel == drivers
			anytimeJoinsSerial = anytimeJoinsSerial || serial > 0 && m[testcommand.Anytime] > 0
		}
	}
	if !isFull || !anytimeJoinsSerial {
		t.Errorf("the parallel drivers reached their limit: %t; an anytime command ran beside a serial driver: %t", isFull, anytimeJoinsSerial)
	}
}

func TestASingletonIsTheOnlyDriverAndEndsTheLoad(t *testing.T) {
	var singletons int
	for seed := range uint64(20) {
		o := simulate(t, seed, nil, "singleton_driver_a", "singleton_driver_b", "parallel_driver_c")
		if o.started[0].Kind() != testcommand.Singleton {
			continue
		}
		singletons++
		if len(o.started) != 1 || o.loaded >= loadTime {
			t.Errorf("seed %d ran %q for %s", seed, o.started, o.loaded)
		}
	}
	if singletons == 0 || singletons == 20 {
		t.Errorf("%d of 20 seeds chose a singleton", singletons)
	}
}

func TestARunUsesOneTemplate(t *testing.T) {
	var used []testcommand.Name
	for seed := range uint64(10) {
		names := slices.Compact(simulate(t, seed, nil, "a/parallel_driver_x", "b/parallel_driver_x").started)
		if len(names) != 1 {
			t.Fatalf("seed %d ran %q", seed, names)
		}
		used = append(used, names[0])
	}
	if slices.Sort(used); len(slices.Compact(used)) != 2 {
		t.Error("all seeds chose the same template")
	}
}

func TestTheEndOfARun(t *testing.T) {
	endless := map[testcommand.Name]time.Duration{"parallel_driver_a": time.Hour}

	if o := simulate(t, 1, nil, "parallel_driver_a", "eventually_b"); o.Final == nil || o.Killed == 0 || !o.killed {
		t.Errorf("an eventually command must kill the drivers, but got %+v", o.Ending)
	}
	if o := simulate(t, 1, nil, "parallel_driver_a", "finally_b"); o.Final == nil || o.Killed > 0 || o.killed {
		t.Errorf("a finally command must wait for the drivers, but got %+v", o.Ending)
	}
	if o := simulate(t, 1, endless, "parallel_driver_a", "finally_b"); o.Final != nil || !o.SkipsFinally || len(o.Overdue) != drivers {
		t.Errorf("a finally command must not follow a killed driver, but got %+v", o.Ending)
	}
	slow := map[testcommand.Name]time.Duration{"parallel_driver_a": loadTime + timeout/2}
	if o := simulate(t, 1, slow, "parallel_driver_a", "eventually_b"); len(o.Overdue) > 0 || o.Killed >= drivers {
		t.Errorf("an eventually command must let one slow driver succeed, but got %+v", o.Ending)
	}
}
