package checkers_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// serially parses operations such as "write 2 info", "add 2", "read 2", "final 1" and "cas 1 3 fail", each of which ends before the next
// begins. Each has a process of its own, except that "again 1" is a read by the process of the previous operation.
func serially(t *testing.T, steps string) history.History {
	t.Helper()
	var text strings.Builder
	process := 0
	for step := range strings.SplitSeq(steps, "; ") {
		words := strings.Fields(step)
		if words[0] != "again" {
			process++
		}

		var invocation, completion string
		switch words[0] {
		case "write", "add":
			invocation, completion = words[0]+" "+words[1], "ok "+words[0]
		case "cas":
			invocation, completion = fmt.Sprintf("cas [%s %s]", words[1], words[2]), "ok cas"
		case "final":
			invocation, completion = "read final", "ok read "+words[1]+" final"
		default:
			invocation, completion = "read", "ok read "+words[1]
		}
		switch words[len(words)-1] {
		case "info":
			completion = "info " + words[0] + " : timeout"
		case "fail":
			completion = "fail cas unmet"
		case "refused":
			completion = "fail " + words[0] + " : no primary"
		}
		fmt.Fprintf(&text, "%d invoke %s\n%d %s\n", process, invocation, process, completion)
	}
	return parseHistory(t, text.String())
}

func TestARolledBackWriteThatWasReadIsADirtyRead(t *testing.T) {
	const (
		dirty      = "write 1; write 2 info; read 2; "
		writes     = "linearizable-writes"
		sequential = "sequential"
	)
	for name, c := range map[string]struct{ steps, anomalies, broken string }{
		"the older value is read":        {dirty + "read 1; write 3; final 3", "dirty read", ""},
		"the older value is final":       {dirty + "final 1", "dirty read, vanished write", ""},
		"there was no older value":       {"write 2 info; read 2; read nil; write 3; final 3", "dirty read", ""},
		"a cas wrote the older value":    {"write 1; cas 1 2; write 4 info; read 4; read 2; write 5; final 5", "dirty read", ""},
		"the same process reads it":      {dirty + "again 1; write 3; final 3", "dirty read, non-monotonic read", "monotonic-reads"},
		"a cas from the older value":     {dirty + "cas 1 3; final 3", "dirty read", writes},
		"a read and then a cas":          {dirty + "read 1; cas 1 3; final 3", "dirty read", writes},
		"a cas from the dirty value":     {dirty + "cas 2 3 fail; write 4; final 4", "dirty read", ""},
		"the old primary continues":      {dirty + "cas 1 3; read 2; final 3", "dirty read, stale read", writes},
		"the new primary wrote first":    {"write 1; write 2 info; cas 1 3; read 2; cas 3 4; final 4", "dirty read", writes},
		"a dirty cas before its rival":   {"write 1; cas 1 2 info; read 2; cas 1 3; final 3", "dirty read", writes + " " + sequential},
		"a dirty cas after its rival":    {"write 1; cas 1 3; cas 1 2 info; read 2; write 4; final 4", "dirty read", writes + " " + sequential},
		"two dirty writes":               {dirty + "cas 2 4 info; read 4; cas 1 3; final 3", "dirty read", writes},
		"and a real lost update":         {dirty + "cas 1 3; cas 1 4; final 4", "lost update, dirty read", "durable " + writes + " " + sequential},
		"and a real spurious failure":    {dirty + "cas 1 3; cas 3 4 fail; final 3", "dirty read, spurious failure", writes},
		"the write is never undone":      {dirty + "final 2", "", ""},
		"the write was acknowledged":     {"write 1; write 2; read 2; cas 1 3; final 3", "lost update", "durable " + writes},
		"a cas has built on the write":   {dirty + "cas 2 4; cas 1 3; final 3", "lost update", writes},
		"a cas fails, but it survives":   {dirty + "cas 2 3 fail; read 2; write 4; final 4", "spurious failure", ""},
		"a replica lags":                 {dirty + "read 1; read 2; write 3; final 3", "stale read", ""},
		"a replica lags for a long time": {dirty + "read 1; write 3; read 1; final 3", "stale read", ""},
	} {
		t.Run(name, func(t *testing.T) {
			v := check(t, checkerOf(t, "cas-register"), serially(t, c.steps).Pairs)
			var anomalies, broken []string
			for _, a := range v.Anomalies {
				if a.Name != "non-sequential" {
					anomalies = append(anomalies, a.Name)
				}
			}
			for g, validity := range v.Weaker {
				if validity != consistency.Valid {
					broken = append(broken, string(g))
				}
			}
			slices.Sort(broken)

			if got := strings.Join(anomalies, ", "); got != c.anomalies {
				t.Errorf("found %q, want %q", got, c.anomalies)
			}
			if got := strings.Join(broken, " "); got != c.broken {
				t.Errorf("it breaks %q, want %q", got, c.broken)
			}
		})
	}
}

func TestARolledBackIncrementThatWasReadIsADirtyRead(t *testing.T) {
	const (
		dirty   = "add 1; add 30 info; read 31; "
		refused = "add 10 refused; "
		aborted = "aborted read"
	)
	for name, c := range map[string]struct {
		steps, anomalies string
		broken           consistency.Guarantee
	}{
		"the count goes down":        {dirty + "read 1; final 1", "dirty read", ""},
		"later reads look too low":   {dirty + "add 40; read 41; add 50; final 91", "dirty read", ""},
		"beside a refused increment": {refused + dirty + "add 40; final 41", "dirty read", ""},
		"a smaller one survives":     {dirty + "add 4 info; add 40; final 45", "dirty read", ""},
		"and a real stale read":      {dirty + "add 40; read 1; final 41", "dirty read, stale read", ""},
		"a replica lags":             {dirty + "read 1; final 31", "count going down", ""},
		"a refused one fits":         {refused + "add 30 info; read 30; add 40 info; read 40; final 40", "non-linearizable", ""},
		"the old primary continues":  {refused + "add 20; add 30 info; read 30; final 20", "count going down, non-linearizable", ""},
		"an equal one may be lost":   {dirty + "add 30; final 31", "lost increment", ""},
		"another increment is lost":  {dirty + "add 40; add 5; final 71", "lost increment", consistency.Durable},
		"it was acknowledged":        {"add 1; add 30; read 31; add 40; final 41", "lost increment", consistency.Durable},
		"it was refused":             {refused + "add 2 info; read 10; final 10", aborted + ", phantom increment", consistency.DefiniteErrors},
		"an old state fits":          {refused + "add 20; add 30 info; final 30", aborted + ", non-linearizable", consistency.DefiniteErrors},
	} {
		t.Run(name, func(t *testing.T) {
			v := check(t, checkerOf(t, "counter"), serially(t, c.steps).Pairs)
			var anomalies []string
			for _, a := range v.Anomalies {
				anomalies = append(anomalies, a.Name)
			}
			if got := strings.Join(anomalies, ", "); got != c.anomalies {
				t.Errorf("found %q, want %q", got, c.anomalies)
			}

			for _, g := range []consistency.Guarantee{consistency.Durable, consistency.DefiniteErrors} {
				want := consistency.Valid
				if g == c.broken {
					want = consistency.Invalid
				}
				if v.Weaker[g] != want {
					t.Errorf("%s is %s, want %s", g, v.Weaker[g], want)
				}
			}
		})
	}
}

// The old primary applies and serves increments that time out. They are rolled back, and no refused increment takes effect.
func TestTheCounterOfADeposedPrimaryIsDurableAndHasDefiniteErrors(t *testing.T) {
	const majority, minority = 0, 1
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var steps []string
		var count [2]int
		for amount := 1; amount <= 7; amount++ {
			side := rng.IntN(2)
			outcome := map[int]string{minority: " info"}[side]
			if rng.IntN(4) == 0 {
				outcome = " refused"
			} else {
				count[side] += amount
			}
			steps = append(steps, fmt.Sprintf("add %d%s", amount, outcome), fmt.Sprint("read ", count[rng.IntN(2)]))
		}

		text := fmt.Sprintf("%s; final %d", strings.Join(steps, "; "), count[majority])
		v := check(t, checkerOf(t, "counter"), serially(t, text).Pairs)
		if v.Validity != consistency.Valid && (v.Weaker[consistency.Durable] != consistency.Valid || v.Weaker[consistency.DefiniteErrors] != consistency.Valid) {
			t.Errorf("seed %d: %v in %s", seed, v.Weaker, text)
		}
	}
}

// A replica that has any subset of the increments can return the same sum as one that has an indeterminate increment.
func TestIncrementsThatArriveInAnyOrderAreNoDirtyReads(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var steps []string
		var applied []int
		total := 0
		for amount := 1; amount <= 6; amount++ {
			isIndeterminate := rng.IntN(3) == 0
			steps = append(steps, fmt.Sprintf("add %d%s", amount, map[bool]string{true: " info"}[isIndeterminate]))
			if !isIndeterminate || rng.IntN(2) == 0 {
				applied = append(applied, amount)
				total += amount
			}

			seen := 0
			for _, n := range applied {
				seen += n * min(rng.IntN(4), 1)
			}
			steps = append(steps, fmt.Sprint("read ", seen))
		}

		text := fmt.Sprintf("%s; final %d", strings.Join(steps, "; "), total)
		v := check(t, checkerOf(t, "counter"), serially(t, text).Pairs)
		if slices.ContainsFunc(v.Anomalies, func(a consistency.Anomaly) bool { return a.Name == "dirty read" }) {
			t.Errorf("seed %d: a dirty read in %s", seed, text)
		}
	}
}

// The findings of a run are sorted by time, so the example of a dirty read must not end later than that of a symptom.
func TestADirtyReadHeadsARun(t *testing.T) {
	rec := harness.Recorded{
		Info:    record.RunInfo{Schema: record.RunSchema, Status: "done", Promises: []consistency.Guarantee{consistency.Linearizable}},
		History: serially(t, "write 1; write 2 info; read 2; again 1; read 1; cas 2 4 fail; cas 1 3; final 3"),
	}
	res := harness.Judge(t.Context(), rec, checkerOf(t, "cas-register"), consistency.Budget{})
	if res.Verdict != consistency.Invalid || res.Findings[0].Name != "dirty read" {
		t.Errorf("%s: %s", res.Verdict, res.Reason)
	}
}

// deposedPrimary returns the steps of a register with two primaries. The old one applies and serves writes that time out. They are
// rolled back when the partition heals.
func deposedPrimary(rng *rand.Rand) string {
	const majority, minority = 0, 1
	steps := []string{"write 1"}
	state := [2]int{1, 1}
	for next := 2; next < 25; next++ {
		side := majority
		if next < 20 && rng.IntN(2) == 0 {
			side = minority
		}
		outcome := map[int]string{minority: " info"}[side]

		switch expected := state[rng.IntN(2)]; {
		case rng.IntN(2) == 0:
			steps = append(steps, fmt.Sprintf("read %d", state[side]))
		case rng.IntN(3) == 0:
			steps = append(steps, fmt.Sprintf("write %d%s", next, outcome))
			state[side] = next
		case expected == state[side]:
			steps = append(steps, fmt.Sprintf("cas %d %d%s", expected, next, outcome))
			state[side] = next
		case side == majority:
			steps = append(steps, fmt.Sprintf("cas %d %d fail", expected, next))
		}
	}
	return strings.Join(append(steps, fmt.Sprintf("final %d", state[majority])), "; ")
}

func TestADeposedPrimaryLosesNoUpdate(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	dirty := 0
	for range 300 {
		steps := deposedPrimary(rng)
		pairs := serially(t, steps).Pairs
		for _, a := range check(t, checkerOf(t, "cas-register"), pairs).Anomalies {
			switch a.Name {
			case "dirty read":
				dirty++
			case "spurious failure":
				// If the value was read again, the history may be that of a replica that lags.
				failed := pairs[slices.IndexFunc(pairs, func(p history.Pair) bool { return p.Index == a.Impossible })]
				expected, _, _ := history.Two(failed.Input)
				if !slices.ContainsFunc(pairs, func(p history.Pair) bool { return p.Index > failed.End && p.Output == expected }) {
					t.Errorf("%s: %s\n%s", a.Name, a.Explanation, steps)
				}
			case "lost update":
				t.Errorf("%s: %s\n%s", a.Name, a.Explanation, steps)
			}
		}
	}
	if dirty < 100 {
		t.Errorf("only %d histories have a dirty read", dirty)
	}
}

func TestOnlyADirtyReadThatReadsShowMayBeTheDelayOfAnApplication(t *testing.T) {
	for evidence, isReported := range map[string]bool{"read 1; write 3": false, "cas 1 3": true} {
		rec := harness.Recorded{
			Info: record.RunInfo{
				Status: "done", Application: &record.Application{}, FinalStart: 1, Promises: []consistency.Guarantee{consistency.Durable},
			},
			History: serially(t, "write 1; write 2 info; read 2; "+evidence+"; final 3"),
		}
		res := harness.Judge(t.Context(), rec, checkerOf(t, "cas-register"), consistency.Budget{})
		if slices.ContainsFunc(res.Findings, func(f record.Finding) bool { return f.Name == "dirty read" }) != isReported {
			t.Errorf("after %s: %s: %s", evidence, res.Verdict, res.Reason)
		}
	}
}
