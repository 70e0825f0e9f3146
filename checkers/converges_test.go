package checkers_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// readable are the models whose replicas can be compared.
var readable = []string{"register", "cas-register", "versioned-register", "append", "set", "counter", "member-set", "mutable-set"}

// TestLinearizableIncludesConverges: nothing that a linearizable object does is a divergence, also if operations
// without an answer take effect between the last reads. An answer that lacks something that was acknowledged is one.
func TestLinearizableIncludesConverges(t *testing.T) {
	for _, model := range readable {
		converges := consistency.Convergence(checkerOf(t, model))
		rng, verdicts, found := rand.New(rand.NewPCG(3, 3)), map[consistency.Validity]int{}, 0
		for range 3000 {
			d := dice{model: model, ops: 6 + rng.IntN(12), processes: 4, pending: 40, fails: 10, values: rng.IntN(2) * 3}
			d.deletes = rng.IntN(2) == 0
			pairs := endOf(d.roll(rng))
			v := check(t, converges, pairs)
			verdicts[v.Validity]++
			if v.Validity == consistency.Invalid {
				t.Fatalf("%s: %+v\n%s", model, v.Anomalies, show(pairs))
			}
			if v.Validity == consistency.Valid && forget(pairs) && check(t, converges, pairs).Validity == consistency.Invalid {
				found++
			}
		}
		if verdicts[consistency.Valid] < 100 || found == 0 {
			t.Errorf("%s: %v, and %d divergences were found", model, verdicts, found)
		}
	}
}

// endOf marks the reads as final that began when all operations with an answer had ended.
func endOf(pairs []history.Pair) []history.Pair {
	last := 0
	for _, p := range pairs {
		if p.F != "read" && p.F != "contains" && p.Returned() {
			last = max(last, p.End)
		}
	}
	for i := range pairs {
		p := &pairs[i]
		p.Final = (p.F == "read" || p.F == "contains") && p.Index > last
	}
	return pairs
}

// forget lets the last answer be that of a replica that has heard of nothing. It returns false if that is the right
// one.
func forget(pairs []history.Pair) bool {
	for i := range slices.Backward(pairs) {
		p := &pairs[i]
		if !p.Final || p.Outcome != history.OK {
			continue
		}
		before := p.Output
		switch p.Output = nil; before.(type) {
		case bool:
			p.Output = false
		}
		return before != nil && before != p.Output && before != int64(0)
	}
	return false
}

// did returns the lines of an operation of a process on its node.
func did(process, call, answer string) string {
	f, _, _ := strings.Cut(call, " ")
	if strings.HasPrefix(answer, "final ") {
		call, answer = call+" final", strings.TrimPrefix(answer, "final ")+" final"
	}
	return process + " invoke " + call + "\n" + process + " ok " + f + " " + answer + "\n"
}

// TestConverges: what it means for each datatype that replicas came to agree.
func TestConverges(t *testing.T) {
	read := func(process, answer string) string { return did(process, "read", "final "+answer) }
	for _, c := range []struct {
		model, before, after string
		want                 consistency.Validity
		says                 string
	}{
		{"register", did("0", "write 1", "1") + did("1", "write 2", "2"), read("0", "1") + read("1", "1"), consistency.Valid, "2 replicas agreed on 1 key"},
		{"register", did("0", "write 1", "1") + did("1", "write 2", "2"), read("0", "1") + read("1", "2"), consistency.Invalid, "n0 had 1, but n1 had 2"},
		{"register", did("0", "write 1", "1"), read("0", "1") + read("1", "nil"), consistency.Invalid, "n1 was still missing 1, although n0 had acknowledged the write"},
		{"register", did("0", "write 1", "1"), read("0", "nil") + read("1", "nil"), consistency.Invalid, "no replica had 1"},
		{"register", did("0", "write 1", "1"), read("0", "3") + read("1", "3"), consistency.Invalid, "no operation could have written"},
		{"cas-register", did("0", "write 1", "1") + "1 invoke cas [1 5]\n1 fail cas\n", read("0", "5") + read("1", "5"), consistency.Invalid, "although the cas operation that wrote it had failed"},
		{"cas-register", did("0", "write 1", "1") + "1 invoke cas [1 5]\n1 info cas\n", read("0", "1") + read("1", "5"), consistency.Unknown, "indeterminate operations may explain"},
		{"cas-register", did("0", "write 1", "1") + "1 invoke cas [1 5]\n1 info cas\n", read("1", "5") + read("0", "1"), consistency.Invalid, "n1 had 5, but n0 had 1"},
		{"cas-register", did("0", "write 1", "1") + "1 invoke cas [1 5]\n1 info cas\n", read("0", "1") + read("1", "5") + read("0", "1"), consistency.Invalid, "but n1 had 5"},
		{"cas-register", did("0", "write 1", "1") + "1 invoke cas [1 5]\n1 info cas\n", read("0", "1") + read("1", "5") + read("0", "5"), consistency.Valid, "agreed"},
		{"register", did("0", "write 1", "1") + did("1", "delete", "nil"), read("0", "nil") + read("1", "nil"), consistency.Valid, "agreed"},
		{"register", did("0", "write 1", "1") + did("1", "delete", "nil"), read("0", "nil") + read("1", "1"), consistency.Invalid, "n0 had nil, but n1 had 1"},
		{"append", did("0", "append 1", "1") + did("1", "append 2", "2"), read("0", "[2 1]") + read("1", "[2 1]"), consistency.Valid, "agreed"},
		{"append", did("0", "append 1", "1") + did("1", "append 2", "2"), read("0", "[2 1]") + read("1", "[1 2]"), consistency.Invalid, "n0 had 2 before 1, but n1 had the opposite order"},
		{"append", did("0", "append 1", "1") + did("1", "append 2", "2"), read("0", "[1]") + read("1", "[1]"), consistency.Invalid, "no replica had element 2, although n1"},
		{"set", did("0", "add 1", "1") + did("1", "add 2", "2"), read("0", "[2 1]") + read("1", "[1 2]"), consistency.Valid, "agreed"},
		{"set", did("0", "add 1", "1") + did("1", "add 2", "2"), read("0", "[1 2]") + read("1", "[2]"), consistency.Invalid, "n1 was still missing element 1"},
		{"member-set", did("0", "add 1", "1") + did("1", "remove 1", "true"), did("0", "contains 1", "final true") + did("1", "contains 1", "final true"), consistency.Valid, "agreed"},
		{"member-set", did("0", "add 1", "1") + did("1", "remove 1", "false"), did("0", "contains 1", "final true") + did("1", "contains 1", "final false"), consistency.Invalid, "n1 was still missing 1"},
		{"counter", did("0", "add 10", "10") + did("1", "add 4", "4"), read("0", "14") + read("1", "14"), consistency.Valid, "agreed"},
		{"counter", did("0", "add 10", "10") + did("1", "add 4", "4"), read("0", "14") + read("1", "4"), consistency.Invalid, "n1 had 4, although the increments total 14"},
		{"counter", did("0", "add 10", "10") + did("1", "add 4", "4"), read("0", "24") + read("1", "24"), consistency.Invalid, "had 24"},
		{"counter", did("0", "add 10", "10") + "1 invoke add 4\n1 info add\n", read("0", "10") + read("1", "14"), consistency.Unknown, "indeterminate operations may explain"},
		{"text", did("0", "write a", "a"), read("0", "a") + read("1", "a"), consistency.Valid, "agreed"},
		{"text", did("0", "write a", "a") + did("0", "append b", "b"), read("0", "ab") + read("1", "a"), consistency.Invalid, "n0 had \"ab\", but n1 had \"a\""},
		{"list-append", did("0", "txn [[append 1 7] [append 2 8]]", "[[append 1 7] [append 2 8]]"),
			did("0", "txn [[r 1 nil]]", "final [[r 1 [7]]]") + did("1", "txn [[r 1 nil]]", "final [[r 1 []]]"), consistency.Invalid, "n1 was still missing element 7 in key 1"},
		{"rw-register", did("0", "txn [[w 1 7] [w 2 8]]", "[[w 1 7] [w 2 8]]"),
			did("0", "txn [[r 1 nil]]", "final [[r 1 7]]") + did("1", "txn [[r 1 nil]]", "final [[r 1 7]]"), consistency.Valid, "agreed"},
		{"bank", did("0", "transfer [0 1 5]", "[0 1 5]"), read("0", "[[0 5] [1 15]]") + read("1", "[[0 10] [1 10]]"), consistency.Invalid, "n0 had"},

		{"set", did("0", "add 1", "1"), read("0", "[1]"), consistency.Unknown, "only n0 served a final read"},
		{"set", did("0", "add 1", "1") + did("1", "add 2", "2") + did("2", "add 3", "3"), read("0", "[1 2 3]") + read("1", "[1 2 3]"), consistency.Unknown, "n2 did not respond"},
		{"set", did("0", "add 1", "1"), did("0", "read", "[1]") + did("1", "read", "[]"), consistency.Unknown, "no read is marked as final"},
		{"set", "", read("0", "[]") + read("1", "[]"), consistency.Unknown, "nothing was written"},
	} {
		h := parseHistory(t, c.before+c.after)
		v, err := consistency.Convergence(checkerOf(t, c.model)).Check(t.Context(), h)
		if err != nil {
			t.Fatal(err)
		}
		if v.Reason == "" {
			t.Errorf("%s is %s, but the verdict has no reason:\n%s", c.model, v.Validity, show(h.Pairs))
		}
		text := v.Reason
		for _, a := range v.Anomalies {
			text += "\n" + a.Explanation
		}
		if v.Validity != c.want || !strings.Contains(text, c.says) {
			t.Errorf("%s is %s, expected %s and %q: %s\n%s", c.model, v.Validity, c.want, c.says, text, show(h.Pairs))
		}
	}
}

// TestFinalReadsThatAreNotMarked: the last reads count if nothing had changed for a while, and if no process repeated
// one.
func TestFinalReadsThatAreNotMarked(t *testing.T) {
	write, reads := did("0", "add 1", "1"), did("0", "read", "[1]")+did("1", "read", "[]")
	for _, c := range []struct {
		name, text string
		later      time.Duration // than the write
		healed     time.Duration
		want       consistency.Validity
	}{
		{"after a while", write + reads, 5 * time.Second, 0, consistency.Invalid},
		{"at once", write + reads, 0, 0, consistency.Unknown},
		{"repeated", write + reads + did("1", "read", "[]"), 5 * time.Second, 0, consistency.Unknown},
		{"right after the heal", write + reads, 5 * time.Second, 5 * time.Second, consistency.Unknown},
	} {
		h := parseHistory(t, c.text)
		for i := range h.Pairs[1:] {
			p := &h.Pairs[i+1]
			p.Call, p.Return = p.Call+c.later, p.Return+c.later
		}
		if c.healed > 0 {
			h.Strikes = []history.Strike{{Fault: "partition", State: history.Healed, Began: 1, Start: 1, End: c.healed}}
		}
		if v, err := consistency.Convergence(checkerOf(t, "set")).Check(t.Context(), h); err != nil || v.Validity != c.want {
			t.Errorf("%s: %s (%s), %v", c.name, v.Validity, v.Reason, err)
		}
	}
}

// TestALostDiskExcusesWhatItHadAlone: what no replica has is then no violation, but what only some have still is.
func TestALostDiskExcusesWhatItHadAlone(t *testing.T) {
	for _, c := range []struct {
		fault, answer string
		want          consistency.Validity
	}{
		{"kill:one", "[1]", consistency.Invalid}, {"wipe:one", "[1]", consistency.Valid}, {"wipe:one", "[1 2]", consistency.Invalid},
	} {
		h := parseHistory(t, did("0", "add 1", "1")+did("1", "add 2", "2")+did("0", "read", "final [1]")+did("1", "read", "final "+c.answer))
		h.Strikes = []history.Strike{{Fault: c.fault, State: history.Healed, Began: 1, Start: 1, End: 2, Effects: history.InferEffects(c.fault)}}
		if v, err := consistency.Convergence(checkerOf(t, "set")).Check(t.Context(), h); err != nil || v.Validity != c.want {
			t.Errorf("%s, and n1 has %s: %s (%s), %v", c.fault, c.answer, v.Validity, v.Reason, err)
		}
	}
}

func TestWhatCannotBeReadCannotConverge(t *testing.T) {
	for _, model := range []string{"queue", "unordered-queue", "lock", "fenced-lock"} {
		if consistency.Convergence(checkerOf(t, model)) != nil {
			t.Errorf("the replicas of a %s can be compared", model)
		}
	}
}
