package figure

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestACrashIsShownWithItsStack(t *testing.T) {
	crash := harness.Finding{Log: "panic: \x1b[31mred\n" + strings.Repeat("\tmain.go:7\n", 100)}
	text := Draw(crash, harness.Results{}, nil, 80, MaxDrawnOps, layout.Style{})
	if !strings.HasPrefix(text, "panic: \\x1b[31mred\n  main.go:7\n") || strings.Count(text, "\n") != MaxStack {
		t.Errorf("it is shown as\n%s", text)
	}
}

func TestACrashIsShownByItsCause(t *testing.T) {
	const stack = `panic: runtime error: invalid memory address [recovered]
	panic: the job has failed
[signal SIGSEGV: segmentation violation]

goroutine 9 [running]:
go.uber.org/zap.(*Logger).Panic(0xc0)
	/zap/logger.go:1
example.com/db/jobs.(*Queue).run.func1()
	/db/jobs.go:2
panic({0x1, 0x2})
	/go/panic.go:3
runtime.sigpanic()
	/go/signal.go:4
example.com/db/members.(*Set).Promote(0x0)
	/db/members.go:5`
	const rejected = `{"level":"error","msg":"change rejected","error":"too many learners"}` + "\n"
	crash := harness.Finding{Guarantee: harness.StaysUp, Crash: "panic", Log: stack}
	want := "panic: runtime error: invalid memory address [recovered]\n  panic: the job has failed\n" +
		"example.com/db/members.(*Set).Promote(0x0)\n  /db/members.go:5\n"
	if got := StackOf(crash, 80, MaxStack); got != want {
		t.Errorf("it is shown as\n%s", got)
	}

	for before, want := range map[string]string{
		rejected + "FATAL the job has failed\n":         "n2 had just logged: change rejected: too many learners",
		strings.Replace(rejected, "error", "warn", 1):   "n2 had just logged: change rejected: too many learners",
		`{"level":"warn","msg":"slow disk"}` + "\n":     "",
		rejected + strings.Repeat("INFO served\n", 100): "",
	} {
		in := Input{Logs: map[string][]byte{"n1": []byte("ERROR no leader\n"), "n2": []byte(before + stack)}}
		in.Events = []harness.Event{{Kind: harness.NodeCrashed, Node: "n2", Log: stack}}
		if got := LastError(in, crash); got != want {
			t.Errorf("the last error is %q, want %q", got, want)
		}
	}
}

func TestAnExitIsShownWithTheLastLinesOfItsLog(t *testing.T) {
	exit := harness.Finding{Guarantee: harness.StaysUp, Log: strings.Repeat("loading\n", 9) + "bad file format"}
	if text := Draw(exit, harness.Results{}, nil, 80, 2, layout.Style{}); text != "loading\nbad file format\n" {
		t.Errorf("it is shown as\n%s", text)
	}
}

func TestTheStackOfACrashShowsJavasException(t *testing.T) {
	frames := strings.Repeat("\tat org.example.Server.start(Server.java:40)\n", 40)
	log := "java.lang.IllegalStateException: no store\n" + frames + "Caused by: java.io.IOException: bad header\n" + frames
	want := "java.lang.IllegalStateException: no store\n  at org.example.Server.start(Server.java:40)\n  ...\n" +
		"Caused by: java.io.IOException: bad header\n  at org.example.Server.start(Server.java:40)\n  ...\n"
	if got := StackOf(harness.Finding{Guarantee: harness.StaysUp, Log: harness.Excerpt(log)}, 80, 4); got != want {
		t.Errorf("got:\n%s", got)
	}
}

func TestTheStackOfACrashShowsAFatalJavaErrorInsteadOfLaterLines(t *testing.T) {
	want := "[2026-01-01 00:00:24,161] ERROR Encountered fatal fault\njava.lang.IllegalStateException: no store\n"
	log := want + strings.Repeat("\tat org.example.Server.start(Server.java:40)\n", 40) +
		strings.Repeat("[2026-01-01 00:00:24,169] INFO Starting a thread\n", 40)
	want += "  at org.example.Server.start(Server.java:40)\n  ...\n"
	if got := StackOf(harness.Finding{Guarantee: harness.StaysUp, Log: harness.Excerpt(log)}, 80, 4); got != want {
		t.Errorf("got:\n%s", got)
	}
}

func TestStampOf(t *testing.T) {
	zone := time.FixedZone("", 2*60*60)
	origin := time.Date(2026, 11, 23, 14, 37, 11, 0, zone)
	for line, want := range map[string]float64{
		"2026-11-23T12:37:12.500Z [INFO]  raft: entering follower state":    1500,
		"2026-11-23T12:37:12.500+0000 [WARN]  raft: heartbeat timeout":      1500,
		"2026-11-23T14:37:12.5+02:00 x":                                     1500,
		"time=2026-11-23T12:37:12.500Z level=INFO msg=hello":                1500,
		`{"level":"warn","ts":"2026-11-23T12:37:12.500123Z","msg":"slow"}`:  1500.123,
		"2026/11/23 14:37:12.500000 a line of Go's log, in local time":      1500,
		"2026-11-23 12:37:12.500 UTC [41] LOG:  checkpoint starting":        1500,
		"2026-11-23 12:37:13,250 UTC - INFO  [main:QuorumPeer@123] - hello": 2250,
		"1:M 23 Nov 2026 14:37:12.500 * Redis":                              1500,
		"2026-11-23  4:37:11 0 [Note] MariaDB":                              -36e6,
		"2026-11-23T12:37:11Z exactly at the beginning":                     0,
		"2026-11-23T12:37:10Z before the load":                              -1000,
	} {
		at, _, ok := stampOf(line, origin)
		if got := layout.Milliseconds(at.Sub(origin)); !ok || got != want {
			t.Errorf("%s: got %v ms (%v), want %v", line, got, ok, want)
		}
	}
	for _, line := range []string{"", "goroutine 1 [running]:", "2026-13-45T99:99:99Z", strings.Repeat("x",
		100) + "2026-11-23T12:37:12Z"} {
		if at, _, ok := stampOf(line, origin); ok {
			t.Errorf("%q has the time %v", line, at)
		}
	}
}

func TestFaultSentence(t *testing.T) {
	sides := [][]string{{"n1"}, {"n2", "n3"}}
	for want, f := range map[string]record.FaultResult{
		"n1 was partitioned from n2, n3":          {Fault: "partition:one", Sides: sides},
		"messages from n2, n3 to n1 were blocked": {Fault: "partition:deaf", Sides: sides, OneWay: [][2]string{{"n2", "n1"}, {"n3", "n1"}}},
		"patroni on n2, n3 was paused":            {Fault: "pause:majority:patroni", Nodes: sides[1]},
		"kill":                                    {Fault: "kill"},
	} {
		f.Effects = history.InferEffects(f.Fault)
		if f.Effects != (history.Effects{}) && len(f.Nodes)+len(f.Sides) > 0 {
			f.Fault = "renamed" // the sentence must come from the effects
		}
		if got := FaultSentence(f); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// TestCycleOf: two transactions are drawn as a cycle only if each certainly came before the other wrote.
func TestCycleOf(t *testing.T) {
	type steps = []any
	step := func(f, key string, value any) any { return []any{f, key, value} }
	r := func(key string, value any) any { return step("r", key, value) }
	w := func(key string, value int64) any { return step("w", key, value) }
	push := func(key string, value int64) any { return step("append", key, value) }
	for name, c := range map[string]struct {
		a, b    steps
		outcome history.Type // of the second one
		cycle   bool
	}{
		"each read a key before the other wrote":    {steps{r("x", nil), w("y", 1)}, steps{r("y", nil), w("x", 2)}, history.OK, true},
		"both replaced the same value":              {steps{r("x", int64(1)), w("x", 2)}, steps{r("x", int64(1)), w("x", 3)}, history.OK, true},
		"each list lacks an element":                {steps{r("x", []int64{7}), push("y", 1)}, steps{r("y", []int64{}), push("x", 2)}, history.OK, true},
		"a value of a third one may be newer":       {steps{r("x", int64(9)), w("y", 1)}, steps{r("y", nil), w("x", 2)}, history.OK, false},
		"one read what it wrote itself":             {steps{w("x", 1), r("x", int64(1))}, steps{r("x", nil), w("x", 3)}, history.OK, false},
		"one saw something of the other":            {steps{r("x", nil), w("y", 1), w("z", 1)}, steps{r("y", nil), r("z", int64(1)), w("x", 2)}, history.OK, false},
		"one saw only the beginning of the other":   {steps{r("x", []int64{}), push("y", 1), push("y", 2)}, steps{r("y", []int64{1}), push("x", 3)}, history.OK, false},
		"what one read is not known, and no answer": {steps{r("x", nil), w("y", 1)}, steps{r("y", nil), w("x", 2)}, history.Info, false},
	} {
		ops := []record.OpResult{
			{F: "txn", Input: c.a, Output: c.a, Outcome: history.OK}, {F: "txn", Input: c.b, Output: c.b, Outcome: c.outcome},
		}
		if cycle := CycleOf(harness.Finding{Ops: ops}); (cycle != nil) != c.cycle {
			t.Errorf("%s: drawn as %+v", name, cycle)
		}
	}
}

func TestMain(m *testing.M) { testtier.Compute(m) }
