package checkers_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// weakerGuarantees are those that follow from linearizable.
var weakerGuarantees = []consistency.Guarantee{
	consistency.Sequential, consistency.LinearizableWrites, consistency.ReadYourWrites, consistency.MonotonicReads, consistency.Durable,
	consistency.DefiniteErrors,
}

// TestWeakerGuarantees: lines of a history are 10 ms apart. All guarantees but the broken ones are valid, except that
// durability is unknown if the history ends with a stale read that is not final.
func TestWeakerGuarantees(t *testing.T) {
	staleAtEnd := []string{
		"another client reads the old value", "a client reads a value older than its own",
		"a client reads the new value and then the old one", "a value that was never written",
		"a counter that another client finds too low", "a list that another client finds too short",
	}
	for _, c := range []struct {
		name, model, history, summary string
		broken                        []consistency.Guarantee
	}{
		{
			"another client reads the old value", "register", `
				0 invoke write 1
				0 ok write
				0 invoke write 2
				0 ok write
				1 invoke read
				1 ok read 1`,
			"1 of 1 read was stale, by up to 10 ms", nil,
		},
		{
			"a client reads a value older than its own", "register", `
				0 invoke write 1
				0 ok write
				0 invoke write 2
				0 ok write
				0 invoke read
				0 ok read 1`,
			"1 of 1 read was stale, by up to 10 ms", []consistency.Guarantee{consistency.Sequential, consistency.ReadYourWrites},
		},
		{
			"a client reads the new value and then the old one", "register", `
				0 invoke write 1
				0 ok write
				0 invoke write 2
				0 ok write
				1 invoke read
				1 ok read 2
				1 invoke read
				1 ok read 1`,
			"1 of 2 reads was stale, by up to 30 ms", []consistency.Guarantee{consistency.Sequential, consistency.MonotonicReads},
		},
		{
			"two clients see two writes in different orders", "register", `
				0 invoke write 1
				1 invoke write 2
				2 invoke read
				2 ok read 1
				3 invoke read
				3 ok read 2
				2 invoke read
				2 ok read 2
				3 invoke read
				3 ok read 1
				0 ok write
				1 ok write`,
			"at least 1 of 4 reads was stale", []consistency.Guarantee{consistency.Sequential},
		},
		{
			"a value that was never written", "register", `
				0 invoke write 1
				0 ok write
				0 invoke read
				0 ok read 9`,
			"1 of 1 read returned a value that was never written",
			[]consistency.Guarantee{consistency.Sequential, consistency.ReadYourWrites, consistency.MonotonicReads, consistency.LinearizableWrites},
		},
		{
			"a write that had failed", "register", `
				0 invoke write 1
				0 ok write
				0 invoke write 2
				0 fail write
				1 invoke read
				1 ok read 2`,
			"1 of 1 failed write took effect", []consistency.Guarantee{consistency.DefiniteErrors},
		},
		{
			"the final reads show an older value", "register", `
				0 invoke write 1
				0 ok write
				0 invoke write 2
				0 ok write
				1 invoke read final
				1 ok read 1 final`,
			"1 of 2 acknowledged writes was lost", []consistency.Guarantee{consistency.Durable},
		},
		{
			"the same, and an earlier write may have been lost before it was overwritten", "register", `
				0 invoke write 1
				0 ok write
				0 invoke write 2
				0 ok write
				0 invoke write 3
				0 ok write
				1 invoke read final
				1 ok read 2 final`,
			"at least 1 of 3 acknowledged writes was lost", []consistency.Guarantee{consistency.Durable},
		},
		{
			"the final reads lack a value that was read, but never acknowledged", "register", `
				0 invoke write 1
				0 ok write
				0 invoke write 2
				0 info write
				1 invoke read
				1 ok read 2
				2 invoke read final
				2 ok read 1 final`,
			"1 of 2 reads returned an indeterminate write that was rolled back", nil,
		},
		{
			"a compare-and-set overwrites a newer value", "cas-register", `
				0 invoke write 1
				0 ok write
				1 invoke write 2
				1 ok write
				0 invoke cas [1 3]
				0 ok cas
				2 invoke read final
				2 ok read 3 final`,
			"1 of 1 successful compare-and-set overwrote a newer value", []consistency.Guarantee{consistency.LinearizableWrites, consistency.Durable},
		},
		{
			"a compare-and-set fails without a reason", "cas-register", `
				0 invoke write 1
				0 ok write
				0 invoke write 2
				0 ok write
				1 invoke cas [2 3]
				1 fail cas unmet`,
			"1 of 1 failed compare-and-set should have succeeded", nil,
		},
		{
			"a counter that another client finds too low", "counter", `
				0 invoke add 1
				0 ok add
				0 invoke add 1
				0 ok add
				1 invoke read
				1 ok read 0`,
			"1 of 1 read was stale", nil,
		},
		{
			"a counter that is too low in the end", "counter", `
				0 invoke add 1
				0 ok add
				0 invoke add 1
				0 ok add
				1 invoke read final
				1 ok read 0 final`,
			"an acknowledged increment is missing from the final count", []consistency.Guarantee{consistency.Durable},
		},
		{
			"a list that another client finds too short", "append", `
				0 invoke append 1
				0 ok append
				0 invoke append 2
				0 ok append
				1 invoke read
				1 ok read [1]`,
			"1 of 1 read was stale, by up to 10 ms", nil,
		},
		{
			"two clients see the elements of a list in different orders", "append", `
				0 invoke append 1
				1 invoke append 2
				2 invoke read
				2 ok read [1]
				3 invoke read
				3 ok read [2]
				0 ok append
				1 ok append`,
			"two reads returned states that cannot both belong to the history of one object",
			[]consistency.Guarantee{consistency.LinearizableWrites, consistency.Sequential},
		},
		{
			"an element that was added by the same client is missing", "set", `
				0 invoke add 1
				0 ok add
				0 invoke read
				0 ok read []
				1 invoke read
				1 ok read [1]`,
			"1 of 2 reads was stale, by up to 10 ms", []consistency.Guarantee{consistency.ReadYourWrites, consistency.Sequential},
		},
	} {
		v := check(t, checkerOf(t, c.model), parseHistory(t, c.history).Pairs)
		if v.Validity != consistency.Invalid || v.Anomalies[0].Summary != c.summary {
			t.Errorf("%s: %s: %+v", c.name, v.Validity, v.Anomalies)
		}
		for _, g := range weakerGuarantees {
			want := consistency.Valid
			if slices.Contains(c.broken, g) {
				want = consistency.Invalid
			}
			if g == consistency.Durable && slices.Contains(staleAtEnd, c.name) {
				want = consistency.Unknown
			}
			if v.Weaker[g] != want {
				t.Errorf("%s: %s is %s; want %s", c.name, g, v.Weaker[g], want)
			}
		}
		proves(t, checkerOf(t, c.model), v)
	}
}

// TestOneStaleReadAmongMany: the history is not linearizable, and has every weaker guarantee.
func TestOneStaleReadAmongMany(t *testing.T) {
	pairs := load{ops: 20_000, clients: 20, keys: 1, pending: 1}.history().Pairs
	readTwice(pairs)
	v := check(t, checkerOf(t, "register"), pairs)
	if v.Validity != consistency.Invalid || len(v.Anomalies) != 1 || v.Anomalies[0].Count != 1 {
		t.Errorf("%s: %s, %d anomalies", v.Validity, v.Reason, len(v.Anomalies))
	}
	for _, g := range weakerGuarantees {
		if v.Weaker[g] != consistency.Valid {
			t.Errorf("%s is %s", g, v.Weaker[g])
		}
	}
}

// proves requires that each guarantee that is broken has a finding, whose operations break it on their own, and that no
// finding breaks another one.
func proves(t *testing.T, c consistency.Checker, v consistency.Verdict) {
	t.Helper()
	for _, g := range weakerGuarantees {
		breaks := func(a consistency.Anomaly) bool { return a.Breaks(g) }
		at := slices.IndexFunc(v.Anomalies, breaks)
		if (at >= 0) != (v.Weaker[g] == consistency.Invalid) {
			t.Fatalf("%s is %s, and this breaks it: %t", g, v.Weaker[g], at >= 0)
		}
		if at < 0 {
			continue
		}
		alone := check(t, c, v.Anomalies[at].Witness)
		if v.Stats["model"] == "counter" && alone.Validity == consistency.Invalid {
			continue // its sums include additions that are not shown, so that they break more or less than it does
		}
		if alone.Weaker[g] != consistency.Invalid {
			t.Fatalf("%s is broken, but by these operations alone it is %s\n%s", g, alone.Weaker[g], show(v.Anomalies[at].Witness))
		}
	}
}

// TestStaleness: there are no stale reads any more if all reads are taken to have been invoked as much earlier as the
// staleness says, and some if it is less.
func TestStaleness(t *testing.T) {
	for _, model := range []string{"register", "append", "set"} {
		rng, stale := rand.New(rand.NewPCG(4, 4)), 0
		for range 400 {
			pairs := dice{model: model, ops: 10, processes: 3, complete: true, lies: 15}.roll(rng)
			delay := oldest(check(t, checkerOf(t, model), pairs))
			if delay == 0 {
				continue
			}
			stale++
			if left := oldest(check(t, checkerOf(t, model), readEarlier(pairs, delay))); left > 0 {
				t.Fatalf("%s: %v stale, and still %v if reads are that much earlier\n%s", model, delay, left, show(pairs))
			}
			if oldest(check(t, checkerOf(t, model), readEarlier(pairs, delay-time.Millisecond))) == 0 {
				t.Fatalf("%s: %v stale, but not if reads are 1 ms less earlier\n%s", model, delay, show(pairs))
			}
		}
		if stale < 10 {
			t.Errorf("%s: only %d stale histories", model, stale)
		}
	}
}

// oldest returns how old the oldest answer was.
func oldest(v consistency.Verdict) time.Duration {
	for _, a := range v.Anomalies {
		if a.Name == linearizable.StaleRead {
			return a.Staleness
		}
	}
	return 0
}

// readEarlier returns the history in which every read was invoked earlier.
func readEarlier(pairs []history.Pair, by time.Duration) []history.Pair {
	type event struct {
		at       time.Duration
		read     bool // its invocation comes before everything else at that time
		position *int
	}
	pairs = slices.Clone(pairs)
	var events []event
	for i := range pairs {
		p := &pairs[i]
		if p.F == "read" || p.F == "contains" {
			events = append(events, event{p.Call - by, true, &p.Index})
		} else {
			events = append(events, event{p.Call, false, &p.Index})
		}
		if p.Returned() {
			events = append(events, event{p.Return, false, &p.End})
		}
	}
	slices.SortStableFunc(events, func(a, b event) int {
		if a.at == b.at && a.read != b.read {
			return map[bool]int{true: -1, false: 1}[a.read]
		}
		return cmp.Compare(a.at, b.at)
	})
	for i, e := range events {
		*e.position = i
	}
	slices.SortFunc(pairs, func(a, b history.Pair) int { return a.Index - b.Index })
	return pairs
}
