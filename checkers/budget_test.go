package checkers_test

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// hard is a history of one key that no engine decides in a reasonable time: many concurrent compare-and-sets between
// ten values, and a few between two other values, neither of which was ever written.
func hard(key string, line int) []history.Pair {
	var pairs []history.Pair
	add := func(f string, input any) {
		n := len(pairs)
		p := history.Pair{
			Index: line + n, End: line + 1000 + n, Process: n, F: f, Key: key, Input: input, Outcome: history.OK,
		}
		p.Call, p.Return = at1(p.Index), at1(p.End)
		pairs = append(pairs, p)
	}
	add("write", int64(0))
	for i := range int64(200) {
		if from, to := i/2%10, i/20; from != to {
			add("cas", []int64{from, to})
		}
	}
	add("cas", []int64{11, 12})
	add("cas", []int64{12, 11})
	add("cas", []int64{11, 12})
	add("cas", []int64{12, 11})
	return pairs
}

// easy is a history of one key whose last read is stale or not.
func easy(key string, line int, stale bool) []history.Pair {
	pairs := []history.Pair{
		{F: "write", Input: int64(1)}, {F: "write", Input: int64(2)}, {F: "read", Output: int64(2)}, {F: "read", Output: int64(2)},
	}
	if stale {
		pairs[3].Output = int64(1)
	}
	for i := range pairs {
		p := &pairs[i]
		p.Index, p.End, p.Key, p.Outcome = line+2*i, line+2*i+1, key, history.OK
		p.Call, p.Return = at1(p.Index), at1(p.End)
	}
	return pairs
}

const afterHard = 10_000 // the first line after a hard key

func TestTimeEndsForOneKey(t *testing.T) {
	t.Parallel()
	pairs := slices.Concat(hard("hard", 0), easy("a", afterHard, false), easy("b", 2*afterHard, false))

	// The budget is wall-clock time. On a busy machine, a short one can end before the search has had a processor.
	const progress = "the search linearized at most"
	var v consistency.Verdict
	for limit := 300 * time.Millisecond; limit < time.Minute; limit *= 2 {
		v = check(t, checkerWithin(t, "cas-register", consistency.Budget{Time: limit}), pairs)
		if len(v.Undecided) <= 1 && strings.Contains(v.Reason, progress) {
			break
		}
	}

	if v.Validity != consistency.Unknown || !slices.Equal(v.Undecided, []string{"hard"}) {
		t.Fatalf("%s, undecided %q: %s", v.Validity, v.Undecided, v.Reason)
	}
	if !strings.HasPrefix(v.Reason, "1 of 3 keys is still undecided") || !strings.Contains(v.Reason, progress) {
		t.Errorf("the reason does not say how far the search came: %s", v.Reason)
	}
}

// TestOneViolationIsEnough: a violation counts although another key is undecided. That key gets the whole time only if
// every key was asked for.
func TestOneViolationIsEnough(t *testing.T) {
	t.Parallel()
	pairs := slices.Concat(hard("hard", 0), easy("bad", afterHard, true))
	c := checkerWithin(t, "cas-register", consistency.Budget{Time: time.Second})
	for cause, ctx := range map[string]context.Context{
		"(the check stopped after finding a violation on another key": t.Context(),
		"(out of time)": consistency.CheckOptions{EveryKey: true}.With(t.Context()),
	} {
		v := checkWith(t, ctx, c, pairs)
		if v.Validity != consistency.Invalid || len(v.Anomalies) == 0 || v.Anomalies[0].Key != "bad" ||
			!slices.Equal(v.Undecided, []string{"hard"}) || !strings.Contains(v.Reason, cause) {
			t.Errorf("%s: %s, undecided %q: %s", cause, v.Validity, v.Undecided, v.Reason)
		}
	}
}

// TestBudgetOfTheContext: what the context's budget sets takes precedence over the checker's own.
func TestBudgetOfTheContext(t *testing.T) {
	t.Parallel()
	const soon, little = 200 * time.Millisecond, 4 << 20
	for name, c := range map[string]struct {
		own, context consistency.Budget
		cause        string
	}{
		"own time":       {consistency.Budget{Time: soon}, consistency.Budget{Memory: 8 << 30}, "(out of time)"},
		"own memory":     {consistency.Budget{Memory: little}, consistency.Budget{Time: time.Minute}, "(memory limit reached)"},
		"context time":   {consistency.Budget{Time: time.Hour}, consistency.Budget{Time: soon}, "(out of time)"},
		"context memory": {consistency.Budget{Time: time.Minute}, consistency.Budget{Memory: little}, "(memory limit reached)"},
	} {
		v := checkWith(t, consistency.CheckOptions{Budget: c.context}.With(t.Context()), checkerWithin(t, "cas-register", c.own), hard("", 0))
		if v.Validity != consistency.Unknown || !strings.Contains(v.Reason, c.cause) {
			t.Errorf("%s: %s: %s", name, v.Validity, v.Reason)
		}
	}
}

func TestDeadlineOfTheContext(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	v := checkWith(t, ctx, checkerOf(t, "cas-register"), hard("", 0))
	if v.Validity != consistency.Unknown || !strings.Contains(v.Reason, "(out of time)") {
		t.Fatalf("%s: %s", v.Validity, v.Reason)
	}
}

// TestInterrupt cancels the check as soon as the easy keys are decided, and so tests that progress is reported.
func TestInterrupt(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ctx = consistency.CheckOptions{Progress: func(done, all int) {
		if done == 2 && all == 3 {
			cancel()
		}
	}}.With(ctx)
	pairs := slices.Concat(easy("a", 0, false), easy("b", 100, false), hard("hard", afterHard))
	v := checkWith(t, ctx, checkerOf(t, "cas-register"), pairs)
	if v.Validity != consistency.Unknown || !slices.Equal(v.Undecided, []string{"hard"}) || !strings.Contains(v.Reason, "(interrupted)") {
		t.Fatalf("%s, undecided %q: %s", v.Validity, v.Undecided, v.Reason)
	}
}

func TestPorcupineEngine(t *testing.T) {
	t.Parallel()
	ctx, err := linearizable.WithEngine(t.Context(), "porcupine")
	if err != nil {
		t.Fatal(err)
	}
	for _, stale := range []bool{false, true} {
		v := checkWith(t, ctx, checkerOf(t, "register"), easy("a", 0, stale))
		by := map[string]int{"porcupine": 1}
		if (v.Validity == consistency.Invalid) != stale || !cmp.Equal(v.Stats["keys_decided_by"], by) {
			t.Errorf("stale %t: %s, %v", stale, v.Reason, v.Stats)
		}
	}
	if _, err := linearizable.WithEngine(t.Context(), "porcupin"); err == nil || !strings.Contains(err.Error(), `mean "porcupine"?`) {
		t.Errorf("a typing error: %v", err)
	}
}

// TestProcessorsDoNotMatter compares whole verdicts, counterexamples included.
func TestProcessorsDoNotMatter(t *testing.T) {
	for _, model := range []string{"cas-register", "append", "counter"} {
		d := dice{model: model, ops: 15, processes: 4, pending: 5, lies: 5}
		pairs, first := d.keys(rand.New(rand.NewPCG(3, 3)), 50), ""
		for _, processors := range []int{1, 2, 8} {
			before := runtime.GOMAXPROCS(processors)
			v := check(t, checkerOf(t, model), pairs)
			runtime.GOMAXPROCS(before)
			text, err := json.MarshalIndent(v, "", " ")
			if err != nil || v.Validity != consistency.Invalid {
				t.Fatalf("%v, %s: %s", err, v.Validity, v.Reason)
			}
			if first == "" {
				first = string(text)
			}
			if string(text) != first {
				t.Fatalf("%s on %d processors differs:\n%s", model, processors, cmp.Diff(first, string(text)))
			}
		}
	}
}
