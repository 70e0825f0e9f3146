package checkers_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// Each of these histories has one key, and its operations follow each other. So the nth has the index 2n.
func TestEachWrongOperationOfAKeyHasAProof(t *testing.T) {
	put := func(v string) string { return did("0", "enqueue "+v, v) }
	take := func(v string) string { return did("1", "dequeue nil", v) }
	get := func(process string) string { return did(process, "acquire nil", "true") }
	free := func(process string) string { return did(process, "release nil", "nil") }
	held := func(process string) string { return did(process, "acquire nil", "false") }
	add, sum := did("0", "add 1", "1"), func(v string) string { return did("1", "read nil", v) }
	for _, c := range []struct {
		model, history string
		wrong          map[string][]int // the nth operations, by name
	}{
		{"queue", put("1") + put("2") + put("3") + put("4") + take("4") + take("nil"), map[string][]int{"lost write": {0, 1, 2}}},
		{"unordered-queue", put("1") + put("2") + put("3") + take("2") + take("2") + take("nil"),
			map[string][]int{"lost write": {0, 2}, "duplicate delivery": {4}}},
		{"unordered-queue", put("1") + put("2") + put("3") + "2 invoke dequeue nil\n2 info dequeue nil\n" + take("nil"),
			map[string][]int{"lost write": {0, 1}}},
		{"unordered-queue", put("1") + take("nil") + take("nil") + take("1"), map[string][]int{"false empty": {1, 2}}},
		{"lock", get("0") + held("2") + get("1") + free("1") + free("0") + get("2") + held("1") + get("0"), map[string][]int{"split lock": {2, 7}}},
		// The lock of process 0 was forgotten once, however many hold it later.
		{"lock", get("0") + get("1") + free("1") + get("2") + free("2") + get("1") + free("1"), map[string][]int{"split lock": {1}}},
		{"counter", add + sum("1") + sum("5") + add + sum("2") + sum("7"), map[string][]int{"phantom increment": {2, 5}}},
	} {
		v := check(t, checkerOf(t, c.model), parseHistory(t, c.history).Pairs)
		got := map[string][]int{}
		for _, a := range v.Anomalies {
			for _, p := range a.Proofs {
				got[a.Name] = append(got[a.Name], p.Wrong/2)
			}
			if len(a.Proofs) > 0 && a.Count != len(a.Proofs) {
				t.Errorf("%s: %d proofs of %q", c.model, len(a.Proofs), a.Summary)
			}
		}
		if diff := cmp.Diff(c.wrong, got); diff != "" {
			t.Errorf("%s:\n%s%s", c.model, c.history, diff)
		}
	}
}

func TestFurtherProofsAgainstBruteForce(t *testing.T) {
	if testing.Short() {
		t.Skip("checks thousands of random histories")
	}
	for _, model := range testtier.QuickSample(2, []string{"queue", "unordered-queue", "lock", "fenced-lock"}) {
		rng, c, several := rand.New(rand.NewPCG(1, 2)), checkerOf(t, model), 0
		for range 200 {
			pairs := dice{model: model, processes: 3, ops: 14, pending: 3, lies: 70}.roll(rng)
			for _, a := range check(t, c, pairs).Anomalies {
				several += min(max(len(a.Proofs)-1, 0), 1)
				for _, p := range a.Proofs {
					shown := slices.DeleteFunc(slices.Clone(pairs), func(op history.Pair) bool { return !slices.Contains(p.Ops, op.Index) })
					if !slices.Contains(p.Ops, p.Wrong) || brute(model, shown) {
						t.Fatalf("%s: %s at %d is not proven by\n%s\nof\n%s", model, a.Name, p.Wrong, show(shown), show(pairs))
					}
				}
			}
		}
		if several < 5 {
			t.Errorf("%s: only %d findings have several proofs", model, several)
		}
	}
}

func TestAWrongAnswerIsToldBeforeTheVerdict(t *testing.T) {
	for model, text := range map[string]string{
		"register":    did("0", "write 1", "1") + did("1", "read nil", "%s"),
		"rw-register": did("0", "txn [[w x 1]]", "[[w x 1]]") + did("1", "txn [[r x nil]]", "[[r x %s]]"),
	} {
		for _, read := range []string{"1", "nil"} {
			told := false
			ctx := consistency.CheckOptions{Found: func() { told = true }}.With(t.Context())
			h := parseHistory(t, fmt.Sprintf(text, read))
			checkWith(t, ctx, checkerOf(t, model), h.Pairs).Power(ctx, h) // what is planted was not found in the history
			if told != (read == "nil") {
				t.Errorf("%s, read %s: told %t", model, read, told)
			}
		}
	}
}
