package checkers_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// TestCounterexamplesExplainTheViolation falsifies one response of a linearizable history, and checks each
// counterexample against the whole history by brute force.
func TestCounterexamplesExplainTheViolation(t *testing.T) {
	for _, model := range append(slices.Clone(datatypes), "set") {
		for _, values := range []int{0, 3} {
			t.Run(fmt.Sprintf("%s/values=%d", model, values), func(t *testing.T) {
				t.Parallel()
				rng, checker := rand.New(rand.NewPCG(6, uint64(values))), checkerOf(t, model)
				ctx := consistency.CheckOptions{VerdictOnly: true}.With(t.Context())
				histories := 200
				if strings.HasSuffix(model, "register") {
					histories = 1000
				}
				histories = testtier.Quick(histories/4, histories)

				checked := 0
				for n := range histories {
					d := dice{
						model: model, ops: 8 + rng.IntN(16), processes: 2 + n%3, values: values, fails: 10,
						pending: 10 * (n % 2), complete: n%4 != 1, deletes: n%5 == 0 && strings.HasSuffix(model, "register"),
					}
					if d.isQueue() || model == "append" {
						d.ops = min(d.ops, 11) // brute force is exponential in the length of a queue or list
					}
					pairs := d.roll(rng)
					lie := falsify(rng, d, pairs)
					for i, a := range checkWith(t, ctx, checker, pairs).Anomalies {
						checked++
						if problem := flawOf(model, a, pairs, lie, i == 0); problem != "" {
							t.Fatalf("%s\n%s at %d: %s\n%s\nof\n%s", problem, a.Name, a.Impossible, a.Explanation, show(a.Witness), show(pairs))
						}
					}
				}
				if checked < histories/10 {
					t.Errorf("only %d counterexamples in %d histories", checked, histories)
				}
			})
		}
	}
}

// falsify changes one response, and returns its operation, if there is one to change.
func falsify(rng *rand.Rand, d dice, pairs []history.Pair) history.Pair {
	var candidates []*history.Pair
	for i := range pairs {
		if p := &pairs[i]; returned(*p) && (d.tells(p.F) || p.F == "cas") {
			candidates = append(candidates, p)
		}
	}
	if len(candidates) == 0 {
		return history.Pair{}
	}

	p, other := candidates[rng.IntN(len(candidates))], candidates[rng.IntN(len(candidates))]
	switch {
	case p.F == "cas" && p.ConditionFailed:
		p.Outcome, p.ConditionFailed = history.OK, false
	case p.F == "cas":
		p.Outcome, p.ConditionFailed = history.Fail, true
	case p.F == "contains":
		p.Output = p.Output == false
	case p.F == other.F && rng.IntN(4) > 0:
		p.Output = other.Output
	case d.model == "mutable-set":
		p.Output = []int64{}
	default:
		p.Output = d.lie(rng, [][]int64{nil, {1 + rng.Int64N(8), 1}})
	}
	return *p
}

func observes(p history.Pair) bool { return p.F == "read" || p.F == "contains" }

// flawOf says how a counterexample fails to explain the violation, or returns "". lie is the falsified operation.
// Only the first anomaly, which is the headline, must be free of other violations: a later one may build on it.
func flawOf(model string, a consistency.Anomaly, all []history.Pair, lie history.Pair, first bool) string {
	shown := map[int]bool{}
	for _, p := range a.Witness {
		shown[p.Index] = true
	}
	// A sum counts every addition, whether it is shown or not.
	required := func(p history.Pair) bool { return shown[p.Index] || model == "counter" && p.F == "add" }
	wrong := slices.IndexFunc(all, func(p history.Pair) bool { return p.Index == a.Impossible })

	switch {
	case wrong < 0 || !shown[a.Impossible]:
		return "the wrong operation is not shown"
	case brute(model, a.Witness):
		return "the operations are valid on their own"
	case fitsWithHelp(model, all, required):
		return "operations that are not shown would make them valid"
	case observes(lie) && !shown[lie.Index]:
		return "the falsified read is not shown"
	case first && !isShownLater(a.Name) && !fitsWithHelp(model, justBefore(all, all[wrong].End), required):
		return "the operations were invalid before the wrong one completed"
	}
	if problem := flawOfSentence(a, all[wrong]); problem != "" {
		return problem
	}
	if strings.HasSuffix(model, "register") {
		return flawOfName(a, all, all[wrong])
	}
	return ""
}

// justBefore returns the history as it was before an event: what had not completed is indeterminate.
func justBefore(all []history.Pair, event int) (before []history.Pair) {
	for _, p := range all {
		if returned(p) && p.End >= event {
			p.Outcome, p.Output, p.ConditionFailed = history.Info, nil, false
		}
		if p.Index < event {
			before = append(before, p)
		}
	}
	return before
}

// isShownLater reports whether an anomaly shows only after its wrong operation has completed. A dirty read looks correct until the rollback.
func isShownLater(name string) bool {
	return slices.Contains(blamesTheWrite, name) || name == linearizable.DirtyRead
}

// blamesTheWrite are the anomalies whose wrong operation is a write, although a read shows them.
var blamesTheWrite = []string{linearizable.AbortedRead, linearizable.Duplicate, linearizable.LostWrite, linearizable.VanishedWrite}

var (
	namedProcess = regexp.MustCompile(`(?i)process (\d+)(?:'s (?:final )?([\w-]+))?`)
	namedSpan    = regexp.MustCompile(`(?:\(|between |at )([\d.]+ s)`)
)

// functionOf maps the nouns of explanations to functions, where the two differ.
var functionOf = map[string]string{"compare-and-set": "cas", "lookup": "contains", "removal": "remove", "addition": "add"}

// flawOfSentence checks that the explanation names the wrong operation, and none that is not shown.
func flawOfSentence(a consistency.Anomaly, wrong history.Pair) string {
	namesWrong := false
	for _, found := range namedProcess.FindAllStringSubmatch(a.Explanation, -1) {
		process, _ := strconv.Atoi(found[1])
		f := cmp.Or(functionOf[found[2]], found[2])
		is := func(p history.Pair) bool { return p.Process == process && (f == "" || f == p.F) }
		if !slices.ContainsFunc(a.Witness, is) {
			return found[0] + " is named, but not shown"
		}
		namesWrong = namesWrong || is(wrong)
	}
	for _, found := range namedSpan.FindAllStringSubmatch(a.Explanation, -1) {
		if !slices.ContainsFunc(a.Witness, func(p history.Pair) bool { return prose.At(p.Call) == found[1] }) {
			return "the operation at " + found[1] + " is named, but not shown"
		}
	}
	if !namesWrong {
		return "the wrong operation is not named"
	}
	return ""
}

// flawOfName checks that what a register's anomaly is called, and the operation that it is said to have missed, are
// true of the whole history.
func flawOfName(a consistency.Anomaly, all []history.Pair, wrong history.Pair) string {
	found := foundBy(wrong)
	var sources []history.Pair // the acknowledged writes of what the wrong operation found
	for _, p := range all {
		if value, writes := writtenBy(p); writes && value == found && p.Outcome == history.OK && p.Index != wrong.Index {
			sources = append(sources, p)
		}
	}
	inTime := slices.ContainsFunc(sources, func(p history.Pair) bool { return p.Index < wrong.End })
	if a.Name == linearizable.PhantomRead && len(sources) > 0 || a.Name == linearizable.FutureRead && inTime {
		return "the value had been written"
	}

	if a.Focus.Missed == nil || a.Name == linearizable.SpuriousFailure {
		if a.Name == linearizable.StaleRead {
			return "the newer operation is not named"
		}
		return ""
	}
	at := slices.IndexFunc(a.Witness, func(p history.Pair) bool { return p.Index == *a.Focus.Missed })
	if at < 0 {
		return "the missed operation is not shown"
	}
	missed := a.Witness[at]
	left, writes := writtenBy(missed)
	if !writes {
		left = foundBy(missed)
	}
	rivals := missed.F == "cas" && wrong.F == "cas" && foundBy(missed) == found
	switch {
	case !rivals && (left == found || !missed.Precedes(wrong)):
		return "the missed operation does not contradict the wrong one"
	case slices.ContainsFunc(sources, func(p history.Pair) bool { return missed.Precedes(p) && p.Precedes(wrong) }):
		return "the value was written again after the missed operation"
	}
	return ""
}

// foundBy returns the value that an operation on a register read or replaced.
func foundBy(p history.Pair) any {
	value := p.Output
	if p.F == "cas" {
		value = p.Input
	}
	if pair, isPair := value.([]int64); isPair {
		return pair[0]
	}
	return value
}

// writtenBy returns the value that an operation stores in a register.
func writtenBy(p history.Pair) (value any, writes bool) {
	if pair, isPair := p.Input.([]int64); isPair {
		return pair[1], true
	}
	return p.Input, p.F != "read"
}

// fitsWithHelp decides by brute force whether the required operations have an order if each of the others may take
// effect within its interval, or not at all.
func fitsWithHelp(model string, all []history.Pair, required func(history.Pair) bool) bool {
	ops := slices.DeleteFunc(slices.Clone(all), func(p history.Pair) bool {
		return !returned(p) && (p.Outcome != history.Info || observes(p)) || observes(p) && !required(p)
	})
	var completed uint
	for i, p := range ops {
		if returned(p) {
			completed |= 1 << i
		}
	}

	tried := map[string]bool{}
	var search func(done uint, state []int64) bool
	search = func(done uint, state []int64) bool {
		if strings.HasSuffix(model, "register") && len(state) > 0 {
			state = []int64{state[0], 0} // revisions are not checked
		}
		at := fmt.Sprint(done, state)
		if done&completed == completed || tried[at] {
			return !tried[at]
		}
		tried[at] = true
		for i, p := range ops {
			if done&(1<<i) != 0 || tooEarly(ops, done, p) {
				continue
			}
			if next, fits := bruteStep(model, p, state); fits && search(done|1<<i, next) {
				return true
			}
			if returned(p) && !required(p) && search(done|1<<i, state) {
				return true
			}
		}
		return false
	}
	return search(0, nil)
}

// TestCounterexampleEndsWithTheViolation has an indeterminate compare-and-set that could see any of the later writes.
func TestCounterexampleEndsWithTheViolation(t *testing.T) {
	text := did("0", "write 0", "0") + did("0", "write 3", "3") + did("0", "write 2", "2") + "1 invoke cas [0 3]\n" +
		did("2", "read nil", "3") + strings.Repeat(did("0", "write 0", "0"), 20)
	a := check(t, checkerOf(t, "cas-register"), parseHistory(t, text).Pairs).Anomalies[0]
	if last := a.Witness[len(a.Witness)-1]; last.F != "read" || last.Index != a.Impossible {
		t.Errorf("%s\n%s", a.Explanation, show(a.Witness))
	}
}

// TestLateReadsAreNotLosses lets some reads return an old state. That is a loss only if the final reads return it too.
func TestLateReadsAreNotLosses(t *testing.T) {
	for _, model := range []string{"counter", "register", "append", "set", "member-set", "mutable-set"} {
		t.Run(model, func(t *testing.T) {
			t.Parallel()
			rng, checker := rand.New(rand.NewPCG(7, 7)), checkerOf(t, model)
			stale, lost := 0, 0
			for n := range 60 {
				forgets := n%2 == 1
				pairs := laggingHistory(rng, model, forgets)
				for _, a := range check(t, checker, pairs).Anomalies {
					switch {
					case a.Name == linearizable.StaleRead:
						stale++
					case !strings.HasPrefix(a.Name, "lost") && !strings.HasPrefix(a.Name, "phantom") && !a.Breaks(consistency.Durable):
					case !forgets:
						t.Fatalf("%s: %s\n%s", a.Name, a.Explanation, show(pairs))
					case strings.HasPrefix(a.Name, "lost"):
						lost++
					}
				}
			}
			if stale < 20 || lost < 20 {
				t.Errorf("%d histories with stale reads and %d with losses", stale, lost)
			}
		})
	}
}

// laggingHistory returns a sequential history whose reads are up to three writes behind. The two final reads are up to
// date, unless the system forgets: then they lack the last write.
func laggingHistory(rng *rand.Rand, model string, forgets bool) (pairs []history.Pair) {
	d, states := dice{model: model}, [][]int64{nil}
	record := func(p history.Pair) {
		p.Index, p.End = 2*len(pairs), 2*len(pairs)+1
		p.Call, p.Return = at1(p.Index), at1(p.End)
		p.Process, p.Outcome = len(pairs), history.OK
		pairs = append(pairs, p)
	}
	read := func(lag int, final bool) {
		p := history.Pair{F: "read", Final: final}
		if model == "member-set" {
			p.F, p.Input = "contains", int64(len(states)-1)
		}
		p.Output = d.answers(rng, &p, states[max(len(states)-1-lag, 0)])
		record(p)
	}

	for value := int64(1); value <= 6; value++ {
		write := history.Pair{F: "add", Input: value}
		if f, other := map[string]string{"register": "write", "append": "append"}[model]; other {
			write.F = f
		}
		next, _ := bruteStep(model, write, states[len(states)-1])
		states = append(states, next)
		record(write)
		read(rng.IntN(4), false)
	}

	lag := 0
	if forgets {
		lag = 1
	}
	read(lag, true)
	read(lag, true)
	return pairs
}

// TestFocusHasTheElementThatMatters hides one wrong element in the middle of a long list.
func TestFocusHasTheElementThatMatters(t *testing.T) {
	appended, transactions := "", ""
	for e := range 20 {
		appended += did("0", fmt.Sprint("append ", e), "nil")
		step := fmt.Sprintf("[[append x %d]]", e)
		transactions += did("0", "txn "+step, step)
	}
	list := func(middle string) string { return "[0 1 2 3 4 5 6 7 8 9 " + middle + " 11 12 13 14 15 16 17 18 19]" }
	readBy := func(middle string) string { return did("1", "txn [[r x nil]]", "[[r x "+list(middle)+"]]") }
	readTwice := did("1", "txn [[r x nil] [r x nil]]", "[[r x "+list("10")+"] [r x "+list("")+"]]")

	for _, c := range []struct {
		model, history, says string
		element              int64
	}{
		{"append", appended + did("1", "read nil", list("")), "did not include element 10", 10},
		{"append", appended + did("1", "read nil", list("10 77")), "included element 77", 77},
		{
			"register", did("0", "write "+list("10"), "nil") + did("0", "write "+strings.Replace(list("10"), "19", "77", 1), "nil") +
				did("1", "read nil", list("10")),
			"At position 20, the older list has 19 and the newer list has 77", 77,
		},
		{"list-append", transactions + readBy("10 77"), "read 77", 77},
		{"list-append", transactions + readBy("10 10"), "read 10 twice", 10},
		{"list-append", transactions + readTwice, "with 11 instead of 10", 10},
	} {
		found := check(t, checkerOf(t, c.model), parseHistory(t, c.history).Pairs).Anomalies
		at := slices.IndexFunc(found, func(a consistency.Anomaly) bool { return strings.Contains(a.Explanation, c.says) })
		if at < 0 {
			t.Errorf("%s: no explanation says %q: %+v", c.model, c.says, found)
			continue
		}
		a := found[at]
		if !slices.Contains(a.Focus.Elements, any(c.element)) || !slices.Contains(a.Proofs[0].Focus.Elements, any(c.element)) {
			t.Errorf("%s: the focus is %v, and that of the proof %v", a.Explanation, a.Focus, a.Proofs[0].Focus)
		}
	}
}

// TestLongHistoriesWithoutTimes has enough events, 1 ns apart, to add up to microseconds.
func TestLongHistoriesWithoutTimes(t *testing.T) {
	text := did("0", "write 1", "1") + did("0", "write 2", "2") + strings.Repeat(did("1", "read nil", "2"), 1500) + did("2", "read nil", "1")
	pairs := parseHistory(t, text).Pairs
	for i := range pairs {
		pairs[i].Call, pairs[i].Return = time.Duration(pairs[i].Index), time.Duration(pairs[i].End)
	}
	a := check(t, checkerOf(t, "register"), pairs).Anomalies[0]
	const want = "1 of 1,501 reads was stale. Process 2 on n2 read 1 (events 3004 to 3005), although process 0's write of 2 had already completed."
	if got := a.Summary + ". " + a.Explanation; got != want {
		t.Error(got)
	}
}

// TestMembersThatBeginAlike are different elements, although a sentence would shorten them to the same text.
func TestMembersThatBeginAlike(t *testing.T) {
	prefix := strings.Repeat("x", 70)
	text := did("0", "add "+prefix+"a", "true") + did("0", "contains "+prefix+"b", "false")
	if v := check(t, checkerOf(t, "member-set"), parseHistory(t, text).Pairs); v.Validity != consistency.Valid {
		t.Errorf("%s: %s", v.Validity, v.Reason)
	}
}
