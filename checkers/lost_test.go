package checkers_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// TestLostAnswers lets the store choose what is written, and loses some answers. The history must be valid if and only
// if some choice of the lost values explains it.
func TestLostAnswers(t *testing.T) {
	if testing.Short() {
		t.Skip("checks thousands of random histories")
	}
	for _, model := range []string{"append", "set", "queue", "unordered-queue", "register"} {
		valid, lost := 0, 0
		for n := range 400 {
			rng := rand.New(rand.NewPCG(uint64(n), 7))
			d := dice{model: model, key: "x", ops: 7, processes: 2 + n%3, pending: 40, lies: []int{0, 0, 30}[n%3]}
			pairs := d.roll(rng)
			answers := chosenByTheStore(pairs)
			if answers == 0 { // then nothing shows that the store chooses
				continue
			}
			want := explained(model, pairs)
			got, v := understood(t, model, answered(pairs))
			if (v.Validity == consistency.Invalid) == want {
				t.Errorf("%s %d: %v (%s), but explained: %v\n%s\n%v", model, n, v.Validity, v.Reason, want, listing(pairs), got.Notes)
			}
			if want {
				valid++
			}
			if slices.ContainsFunc(pairs, isLost) {
				lost++
			}
		}
		if valid < 50 || valid > 390 || lost < 50 {
			t.Errorf("%s: %d valid, %d with a lost answer", model, valid, lost)
		}
	}
}

// Of two values that a read returned together, the one that an older read lacks was written later, and that can matter.
func TestLostAnswersOfASet(t *testing.T) {
	pair := func(call, end int, f string, in, out any) history.Pair {
		p := history.Pair{Index: call, End: end, Process: call, F: f, Input: in, Output: out, Call: at1(call), Return: at1(end)}
		if end > 0 {
			p.Outcome = history.OK
		}
		return p
	}
	h, v := understood(t, "set", []history.Pair{
		pair(0, 5, "add", nil, int64(7)), pair(1, 7, "read", nil, []int64{1, 2, 7}), pair(2, 8, "read", nil, []int64{2}),
		pair(3, -1, "add", nil, nil), pair(6, -1, "add", nil, nil),
	})
	if v.Validity != consistency.Valid {
		t.Errorf("%s\n%s", v.Reason, listing(h.Pairs))
	}
}

func writes(p history.Pair) bool { return p.Input != nil }

func isLost(p history.Pair) bool { return writes(p) && p.Outcome == history.Info }

// chosenByTheStore counts the answers that name what was written.
func chosenByTheStore(pairs []history.Pair) (answers int) {
	for _, p := range pairs {
		if writes(p) && p.Outcome == history.OK {
			answers++
		}
	}
	return answers
}

// answered returns the history as a client records it that learns from the answer what it wrote.
func answered(pairs []history.Pair) []history.Pair {
	pairs = slices.Clone(pairs)
	for i := range pairs {
		if p := &pairs[i]; writes(*p) {
			if p.Outcome != history.Info {
				p.Output = p.Input
			}
			p.Input = nil
		}
	}
	return pairs
}

// understood writes a history, reads it, and judges it.
func understood(t *testing.T, model string, pairs []history.Pair) (history.History, consistency.Verdict) {
	t.Helper()
	var text bytes.Buffer
	if err := history.Write(&text, history.History{Pairs: pairs}, history.FormatJSONL); err != nil {
		t.Fatal(err)
	}
	h, _, err := history.Read(&text, "h", history.ReadOptions{})
	if err != nil {
		t.Fatal(err)
	}
	v, err := checkerOf(t, model).Check(consistency.CheckOptions{VerdictOnly: true}.With(t.Context()), h)
	if err != nil {
		t.Fatalf("%v\n%s", err, listing(pairs))
	}
	return h, v
}

// explained tries every choice of the values whose answers were lost: what was read and has no other writer, or what
// nobody saw.
func explained(model string, pairs []history.Pair) bool {
	var orphans []int64
	for v := range int64(100) {
		reads := func(p history.Pair) bool {
			list, _ := p.Output.([]int64)
			return !writes(p) && (p.Output == v || slices.Contains(list, v))
		}
		wrote := func(p history.Pair) bool { return p.Input == v && !isLost(p) }
		if slices.ContainsFunc(pairs, reads) && !slices.ContainsFunc(pairs, wrote) {
			orphans = append(orphans, v)
		}
	}
	pairs = slices.Clone(pairs)
	var choose func(from int) bool
	choose = func(from int) bool {
		at := slices.IndexFunc(pairs[from:], isLost)
		if at < 0 {
			return brute(model, pairs)
		}
		at += from
		pairs[at].Input = int64(1000 + at)
		if choose(at + 1) {
			return true
		}
		for i, v := range orphans {
			if v < 0 {
				continue
			}
			pairs[at].Input, orphans[i] = v, -1
			if choose(at + 1) {
				return true
			}
			orphans[i] = v
		}
		return false
	}
	return choose(0)
}

func listing(pairs []history.Pair) (text string) {
	for _, p := range pairs {
		text += fmt.Sprintf("%d-%d %s %v -> %v %s\n", p.Index, p.End, p.F, p.Input, p.Output, p.Outcome)
	}
	return text
}
