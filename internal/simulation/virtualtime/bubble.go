package virtualtime

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/recording"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/simulation/runtimerand"
)

// exitDiskFull is the exit code of a child whose disk is full. It cannot say so in run.json or in its output, which are on that disk.
const exitDiskFull = 74

// Record records the test in a bubble, in a process that [Run] started. The folder of the run then has everything,
// errors included. Outside of a Go test, t is new(testing.T).
func Record(t *testing.T, test harness.Test) {
	replay.Load()
	options := &recording.Options{Stop: childCheckpoint(), Secrets: secret.New(strings.Fields(os.Getenv(secretsVariable))...)}
	test = recordedPart(test)
	releaseThread()
	hideTimeZone()
	if len(test.Servers) > 0 {
		keepFilesFromNodes()
		useReservedProcessor()
	}

	// What the process did up to here has no effect on the history.
	alignHeap()
	runtimerand.CheckThreads()
	runtimerand.AlignScheduler()
	runtimerand.Align()
	test = withDues(test)
	done := make(chan error)
	go func() {
		recorded := false
		defer func() { // the bubble panics if goroutines remain in it
			var err error
			if p := recover(); p != nil && !recorded {
				err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
			}
			done <- err
		}()
		synctest.Test(t, func(*testing.T) {
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			go collectGarbage(ctx)
			err := harness.Record(recording.With(ctx, options), test, childFolder())
			if errors.Is(err, syscall.ENOSPC) {
				os.Exit(exitDiskFull)
			}
			recorded = true
		})
	}()
	if err := <-done; err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	runtimerand.CheckThreads()
}

// hideTimeZone keeps the host's time zone out of a run. Reading its file would move all that is allocated later, and with that the order
// of maps whose keys are pointers.
func hideTimeZone() {
	if _, isChosen := os.LookupEnv("TZ"); !isChosen {
		time.Local = time.UTC
	}
	_ = time.Local.String() // which reads the file now
}

// recordedPart removes from a test everything that only the parent needs. Even copying such a field to run.json would change the
// history. [Run] restores the fields there.
func recordedPart(test harness.Test) harness.Test {
	test.Log = nil
	test.Watch = nil
	test.Preview = false
	test.FailFast = false
	test.Argv = nil
	test.Repro = ""
	test.GoTest = ""
	test.Checkout = harness.Checkout{}
	test.MeasureFailover = os.Getenv(failoverVariable) != ""
	test.Servers = inheritedServers()
	if len(test.Servers) == 0 {
		test.Env = nil // the nodes run in this process, which has the variables
	}

	converges := slices.Contains(test.Require.Guarantees, harness.Converges)
	test.Require = harness.Needs{}
	if converges { // it takes more final reads to check
		test.Require.Guarantees = []harness.Guarantee{harness.Converges}
	}
	return test
}

const (
	// collectInterval is how much virtual time passes from one chance for a garbage collection to the next.
	collectInterval = 10 * time.Second
	// minGarbage is how many bytes a run must allocate before a collection is worthwhile. Collections would otherwise be most of the
	// cost of an idle cluster.
	minGarbage = 16 << 20
)

// collectGarbage does the work of the garbage collector, which is off, at moments when nothing else happens.
func collectGarbage(ctx context.Context) {
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory) // unlike package metrics, it counts exactly, so the seed determines the result
	collected := memory.TotalAlloc

	for harness.Wait(ctx, collectInterval) {
		synctest.Wait()
		runtime.ReadMemStats(&memory)
		if memory.TotalAlloc-collected >= minGarbage {
			runtime.GC()
			collected = memory.TotalAlloc
		}
		runtimerand.AlignScheduler()
		runtimerand.Align()
	}
}
