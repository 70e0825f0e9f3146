package virtualtime_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/targets/virtual"
	"github.com/capsize-dev/capsize/workloads"
)

// run runs a test in another process, where t ends here.
func run(t *testing.T, test harness.Test) (harness.Results, error) {
	t.Helper()
	if virtualtime.IsChild() {
		// This name comes from the seed. If the processes shared a folder, the second one would have to choose another.
		if _, err := os.MkdirTemp("", ""); err != nil {
			t.Fatal(err)
		}
		drawRandom()
		virtualtime.Record(t, test)
		t.SkipNow()
	}
	if test.Out == "" {
		test.Out = t.TempDir()
	}
	pattern := "^" + strings.ReplaceAll(t.Name(), "/", "$/^") + "$"
	return virtualtime.Run(t.Context(), test, virtualtime.Child{Args: []string{"-test.run=" + pattern}})
}

// drawRandom draws a few random numbers, more in some processes than in others. So does the runtime when its threads meet at a
// lock. The stack trace then leaves other entries in the runtime's cache.
func drawRandom() {
	a, b := make(chan int), make(chan int)
	for range os.Getpid() % 8 {
		select {
		case <-a:
		case <-b:
		default:
		}
	}
	_ = debug.Stack()

	for range os.Getpid() % 61 { // and so do the rounds of the scheduler
		runtime.Gosched()
	}
}

func lanes(t *testing.T, plan string) []harness.Nemesis {
	t.Helper()
	parsed, err := nemesis.ParsePlan(nemesis.All(), plan, 600*time.Millisecond, 400*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

// TestSeedFixesTheRecord: two processes with one seed write the same files, of a sound cluster and of one with a bug.
func TestSeedFixesTheRecord(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates several seeds twice each")
	}
	needRepeatableRuns(t)
	targets := map[string]harness.Target{}
	for _, target := range raft.Targets() {
		targets[target.Name()] = target
	}
	var seeds sync.Map // by history
	const allSeeds = 100
	count := testtier.Sweep(10, allSeeds)
	if virtualtime.IsChild() {
		count = allSeeds // it does not know the tier, and runs only the subtest that its parent names
	}
	for seed := range count {
		name := []string{"raft", "raft/lease"}[seed%2]
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel() // on a busy machine, what goes by its clock comes out differently each time
			test := harness.Test{
				Target: targets[name], Workload: workloads.Register(), Runtime: harness.VirtualRuntime, Seed: uint64(seed),
				Nodes: 3, Nemesis: lanes(t, "partition,kill,pause + hang,leave"), TimeLimit: 1500 * time.Millisecond, Rate: 500,
			}
			if seed%10 == 0 { // long enough for the garbage to be collected, twice
				test.TimeLimit, test.Rate = 21*time.Second, 30
			}
			first, err := run(t, test)
			if err != nil {
				t.Fatal(err)
			}
			second, err := run(t, test)
			if err != nil {
				t.Fatal(err)
			}
			same(t, first.Dir, second.Dir)
			if other, known := seeds.LoadOrStore(recorded(t, first.Dir, store.HistoryFile), seed); known {
				t.Errorf("seed %d gives the same history", other)
			}
		})
	}
}

// yieldingTarget records in which order goroutines continue after runtime.Gosched, and the local time zone.
type yieldingTarget struct{ harness.Target }

func (y yieldingTarget) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	var order []byte
	for range 200 {
		var other sync.WaitGroup
		other.Go(func() { order = append(order, 'o') }) // a simulation has one P
		runtime.Gosched()
		order = append(order, 's')
		other.Wait()
	}
	env.Event(harness.Event{Kind: harness.Noticed, Text: string(order) + " in " + time.Local.String()})
	return y.Target.Start(ctx, env)
}

func TestTheStartOfTheProcessDoesNotChangeTheOrderAfterAYield(t *testing.T) {
	needRepeatableRuns(t)
	test := harness.Test{
		Target: yieldingTarget{raft.Targets()[0]}, Workload: workloads.Register(), Runtime: harness.VirtualRuntime, Seed: 1, Nodes: 3,
		TimeLimit: 200 * time.Millisecond, Rate: 100,
	}
	var dirs []string
	for range 3 {
		results, err := run(t, test)
		if err != nil {
			t.Fatal(err)
		}
		dirs = append(dirs, results.Dir)
	}

	events := recorded(t, dirs[0], store.EventsFile)
	if !strings.Contains(events, "osso") || !strings.Contains(events, " in UTC") {
		t.Errorf("the scheduler made no exception, or the zone is the host's:\n%s", events)
	}
	for _, other := range dirs[1:] {
		if recorded(t, other, store.EventsFile) != events {
			t.Errorf("%s and %s have different events", dirs[0], other)
		}
	}
}

// litteringTarget records how often the garbage is collected while nothing happens, and after much has been allocated.
type litteringTarget struct{ harness.Target }

var litter []byte

func (l litteringTarget) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	collectionsAfter := func(bytes int) uint32 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		litter = make([]byte, bytes)
		time.Sleep(25 * time.Second)
		runtime.ReadMemStats(&after)
		return after.NumGC - before.NumGC
	}
	idle := collectionsAfter(1 << 10)
	busy := collectionsAfter(32 << 20)
	env.Event(harness.Event{Kind: harness.Noticed, Text: fmt.Sprintf("%d idle and %d busy collections", idle, busy)})
	return l.Target.Start(ctx, env)
}

func TestGarbageIsCollectedOnlyIfThereIsEnough(t *testing.T) {
	results, err := run(t, harness.Test{
		Target: litteringTarget{raft.Targets()[0]}, Workload: workloads.Register(), Runtime: harness.VirtualRuntime, Seed: 1, Nodes: 3,
		TimeLimit: 200 * time.Millisecond, Rate: 100,
	})
	if err != nil {
		t.Fatal(err)
	}
	if events := recorded(t, results.Dir, store.EventsFile); !strings.Contains(events, "0 idle and 1 busy collections") {
		t.Errorf("want only one collection, after the large allocation:\n%s", events)
	}
}

// same fails t unless two runs have recorded the same.
func same(t *testing.T, first, second string) {
	t.Helper()
	for _, name := range []string{store.HistoryFile, store.FaultsFile, store.EventsFile} {
		if a, b := recorded(t, first, name), recorded(t, second, name); a == "" || a != b {
			t.Errorf("%s: %d and %d bytes, which are not the same", name, len(a), len(b))
		}
	}
}

func recorded(t *testing.T, dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// socketTarget waits for a real connection.
type socketTarget struct{ harness.Target }

func (socketTarget) Name() string { return "socket" }

func (socketTarget) Start(context.Context, harness.Env) (harness.Cluster, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	_, err = listener.Accept()
	return nil, err
}

// TestWhatStopsTheTimeIsNamed: a run that waits for something real ends, and says what that is and where.
func TestWhatStopsTheTimeIsNamed(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	results, err := run(t, harness.Test{Target: socketTarget{}, Workload: workloads.Register()})
	if err == nil || results.Verdict != harness.Error {
		t.Fatalf("%s, %v", results.Verdict, err)
	}
	for _, want := range []string{"the simulation is stuck", "IO wait", "socketTarget.Start", "virtualtime_test.go:"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not have %q:\n%v", want, err)
		}
	}
}

// lockTarget sleeps with a mutex that another goroutine wants.
type lockTarget struct {
	socketTarget
	mu *sync.Mutex
}

func (t lockTarget) Start(context.Context, harness.Env) (harness.Cluster, error) {
	go t.save()
	time.Sleep(time.Second)
	t.mu.Lock()
	return nil, errors.New("time has passed")
}

func (t lockTarget) save() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for range 10 {
		time.Sleep(time.Minute)
	}
}

// TestWhoHoldsAMutexIsNamed: the message has the line that locked it, the one that waits there, and the one that wants it.
func TestWhoHoldsAMutexIsNamed(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	_, err := run(t, harness.Test{Target: lockTarget{mu: new(sync.Mutex)}, Workload: workloads.Register()})
	if err == nil {
		t.Fatal("the run did not end")
	}
	source, readErr := os.ReadFile("virtualtime_test.go")
	if readErr != nil {
		t.Fatal(readErr)
	}
	line := 1 + strings.Count(strings.SplitAfter(string(source), "lockTarget) save() {\n")[0], "\n")
	for _, want := range []string{"a mutex whose holder is blocked", "lockTarget.Start", "unlock the mutex before",
		fmt.Sprintf("virtualtime_test.go:%d\n    and is blocked", line), fmt.Sprintf("virtualtime_test.go:%d\n", line+3)} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not have %q:\n%v", want, err)
		}
	}
}

// panicTarget crashes the process of the run.
type panicTarget struct{ socketTarget }

func (panicTarget) Start(context.Context, harness.Env) (harness.Cluster, error) {
	go panic("overboard")
	select {}
}

func TestAPanicIsQuoted(t *testing.T) {
	_, err := run(t, harness.Test{Target: panicTarget{}, Workload: workloads.Register()})
	if err == nil || !strings.Contains(err.Error(), "panic: overboard") {
		t.Errorf("the error does not quote the panic: %v", err)
	}
}

// envTarget fails with the variables of its environment.
type envTarget struct{ socketTarget }

func (envTarget) Start(context.Context, harness.Env) (harness.Cluster, error) {
	return nil, errors.New(strings.Join(os.Environ(), " "))
}

// TestOnlyNamedVariablesArePassedOn: a variable that the test names reaches the system and is recorded, any other is not.
func TestOnlyNamedVariablesArePassedOn(t *testing.T) {
	if !virtualtime.IsChild() {
		t.Setenv("FAILOVER", "1")
		t.Setenv("OTHER", "2")
	}
	test := harness.Test{Target: envTarget{}, Workload: workloads.Register(), Env: []string{"MODE=a b", "FAILOVER", "UNSET"}}
	results, err := run(t, test)
	if err == nil || !strings.Contains(err.Error(), ": FAILOVER=1 MODE=a b GOMAXPROCS=1 ") || strings.Contains(err.Error(), "OTHER") {
		t.Errorf("the environment is %v", err)
	}
	var info harness.RunInfo
	if err := (store.Folder{Dir: results.Dir}).ReadJSON(store.RunFile, &info); err != nil || !slices.Equal(info.Env, []string{"FAILOVER", "MODE=a b"}) {
		t.Errorf("run.json has %q, %v", info.Env, err)
	}
	test.Env = []string{"GOGC=off"}
	if _, err := run(t, test); !errors.Is(err, harness.ErrRefused) {
		t.Errorf("a variable that would make runs differ: %v", err)
	}
}

// brittle is a target whose n2 panics a second after the start, in a goroutine of its own. Its clients can't do anything.
type brittle struct{}

func (brittle) Name() string { return "brittle" }

func (brittle) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	return virtual.Start(ctx, env, virtual.Spec{
		Dial: func(context.Context, *virtual.Node) (harness.Client, error) { return idle{}, nil },
		Serve: func(ctx context.Context, m *virtual.Machine) error {
			go func() {
				if time.Sleep(time.Second); m.Name() == "n2" {
					panic("overboard")
				}
			}()
			_, err := m.Listen("tcp", ":1")
			<-ctx.Done()
			return err
		},
	})
}

type idle struct{}

func (idle) Close() error { return nil }
func (idle) Read(context.Context, string) (int64, bool, int64, error) {
	return 0, false, 0, harness.ErrNotApplied
}
func (idle) Write(context.Context, string, int64) (int64, error) { return 0, harness.ErrNotApplied }
func (idle) CompareAndSet(context.Context, string, int64, int64) (int64, error) {
	return 0, harness.ErrNotApplied
}

// TestAPanicOfANodeIsItsCrash: it is a finding, with the stack and what was recorded until then.
func TestAPanicOfANodeIsItsCrash(t *testing.T) {
	results, err := run(t, harness.Test{Target: brittle{}, Workload: workloads.Register(), Rate: 100, TimeLimit: 5 * time.Second})
	if err != nil || results.Verdict != harness.Invalid || len(results.Findings) != 1 || results.Ops.Total == 0 {
		t.Fatalf("%s (%s), %d operations, %v", results.Verdict, results.Reason, results.Ops.Total, err)
	}
	f := results.Findings[0]
	if f.Guarantee != harness.StaysUp || !strings.HasPrefix(f.Summary, "n2 crashed") || !strings.Contains(f.Summary, "panic: overboard") ||
		!strings.Contains(f.Log, "virtualtime_test.go") {
		t.Errorf("the finding is %q, with this log:\n%s", f.Summary, f.Log)
	}
}

// slowlyBrittle is still starting when its n2 panics.
type slowlyBrittle struct{ brittle }

func (b slowlyBrittle) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	defer time.Sleep(2 * time.Second)
	return b.brittle.Start(ctx, env)
}

func TestAPanicOfAStartingNodeIsItsCrash(t *testing.T) {
	results, _ := run(t, harness.Test{Target: slowlyBrittle{}, Workload: workloads.Register()})
	if results.Verdict != harness.Invalid || results.Reason != "n2 crashed before the load: panic: overboard" {
		t.Errorf("%s: %s", results.Verdict, results.Reason)
	}
}
