package nights

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/judge/cause"
)

func run(night, cell string, seed uint64, verdict harness.Validity) Run {
	r := Run{Night: night, Cell: cell, Target: cell, Faults: "kill", Seed: seed, Verdict: verdict}
	if verdict == harness.Unknown {
		r.Cause = string(cause.LowPower)
	}
	if verdict == harness.Invalid {
		r.Failure = Fingerprint{Target: cell, Guarantee: harness.Linearizable, Anomaly: "stale read", Faults: "kill"}
	}
	return r
}

// several returns runs of a cell of which the first ones have one verdict, and the others another one.
func several(night, cell string, first int, verdict harness.Validity, all int, other harness.Validity) []Run {
	var runs []Run
	for i := range all {
		if i >= first {
			verdict = other
		}
		runs = append(runs, run(night, cell, uint64(i), verdict))
	}
	return runs
}

// TestJudge checks what is news, and that nothing passes that was not shown.
func TestJudge(t *testing.T) {
	const valid, invalid, unknown, failed = harness.Valid, harness.Invalid, harness.Unknown, harness.Error
	knownBug := func(runs []Run) []Run {
		for i := range runs {
			runs[i].Bug = "bug"
		}
		return runs
	}
	for _, test := range []struct {
		name     string
		history  []Run
		headline string
		exit     int
	}{
		{"nothing ran", nil, "Nothing was tested.", 3},
		{"only an earlier night", several("1", "a", 0, valid, 9, valid), "Nothing was tested.", 3},
		{"all valid", several("2", "a", 0, valid, 9, valid), "No failures.", 0},
		{"first failure", slices.Concat(several("1", "a", 0, valid, 9, valid), several("2", "a", 1, invalid, 9, valid)),
			"First seen in a: stale read.", 1},
		{"known failure", slices.Concat(several("1", "a", 2, invalid, 9, valid), several("2", "a", 3, invalid, 9, valid)),
			"No new failures. 1 known failure still occurs.", 0},
		{"more frequent", slices.Concat(several("1", "a", 2, invalid, 99, valid), several("2", "a", 8, invalid, 9, valid)),
			"More frequent in a: stale read.", 1},
		{"a failure elsewhere is new", slices.Concat(several("1", "a", 2, invalid, 9, valid), several("2", "a", 2, invalid, 9, valid),
			several("2", "b", 2, invalid, 9, valid)), "First seen in b: stale read.", 1},
		{"few verdicts", several("2", "a", 2, unknown, 9, valid), "2 of 9 runs reached no verdict.", 3},
		{"no verdict at all", several("2", "a", 3, unknown, 3, valid), "1 test reached no verdict.", 3},
		{"one of many without a verdict", several("2", "a", 1, unknown, 99, valid), "No failures.", 0},
		{"one of many failed", several("2", "a", 1, failed, 99, valid), "1 of 99 runs ended with an error.", 4},
		{"a cell without a verdict", slices.Concat(several("2", "a", 0, valid, 99, valid), several("2", "b", 0, unknown, 1, unknown)),
			"1 test reached no verdict.", 3},
		{"a cell that always erred", slices.Concat(several("2", "a", 0, valid, 99, valid), several("2", "b", 0, failed, 1, failed)),
			"1 test could not run.", 4},
		{"a known bug", knownBug(several("2", "a", 1, invalid, 1, valid)), "No failures.", 0},
		{"a known bug that some faults do not show", knownBug(slices.Concat(several("2", "a", 0, valid, 3, valid),
			several("2", "b", 1, invalid, 1, valid), several("2", "c", 0, valid, 3, valid))), "No failures.", 0},
		{"a known bug that hides", knownBug(several("2", "a", 0, valid, 3, valid)), "1 known bug was not found.", 3},
		{"an error whose repetition is valid", []Run{run("2", "a", 1, failed), run("2", "a", 1, valid)}, "No failures.", 0},
	} {
		n := judge(State{Name: "2", Finished: true}, test.history)
		if n.Headline != test.headline || n.Exit != test.exit {
			t.Errorf("%s: %q, exit code %d; expected %q, %d", test.name, n.Headline, n.Exit, test.headline, test.exit)
		}
	}
}

// TestNotReached: a green night says what it did not test, and is no success if that was never tested.
func TestNotReached(t *testing.T) {
	const valid = harness.Valid
	plan := []Cell{{Name: "a"}, {Name: "b"}, {Name: "x", Bug: "bug"}, {Name: "y", Bug: "bug"}}
	looked := func(night string, runs int, last harness.Validity) []Run {
		all := several(night, "x", runs-1, valid, runs, last)
		for i := range all {
			all[i].Bug = "bug"
		}
		return all
	}
	a, b, found := several("2", "a", 0, valid, 9, valid), several("2", "b", 0, valid, 9, valid), looked("2", 2, harness.Invalid)
	for name, test := range map[string]struct {
		history    []Run
		headline   string
		exit       int
		notReached string
	}{
		"everything was": {slices.Concat(a, b, found), "No failures.", 0, ""},
		"nothing was":    {several("1", "a", 0, valid, 9, valid), "3 of 3 tests did not fit in the time budget.", 3, "a:1 b: bug:"},
		"never":          {slices.Concat(a, found), "1 of 3 tests did not fit in the time budget.", 3, "b:"},
		"not tonight": {slices.Concat(several("1", "b", 0, valid, 9, valid), a, found),
			"No new failures in the tests that ran.", 0, "b:1"},
		"without a verdict before": {slices.Concat(several("1", "b", 0, harness.Unknown, 9, harness.Unknown), a, found),
			"1 of 3 tests did not fit in the time budget.", 3, "b:"},
		"a bug that was looked for too little": {slices.Concat(a, b, looked("2", knownBugTries-1, valid)),
			"1 of 3 tests did not fit in the time budget.", 3, "bug:"},
		"that, but it was found before": {slices.Concat(looked("1", 3, harness.Invalid), a, b, looked("2", knownBugTries-1, valid)),
			"No new failures in the tests that ran.", 0, "bug:1"},
		"a bug that is gone": {slices.Concat(a, b, looked("2", knownBugTries, valid)), "1 known bug was not found.", 3, ""},
	} {
		n := judge(State{Name: "2", Finished: true, Plan: plan}, test.history)
		var left []string
		for _, s := range n.NotReached {
			left = append(left, s.test()+":"+s.Last)
		}
		if got := strings.Join(left, " "); n.Headline != test.headline || n.Exit != test.exit || got != test.notReached {
			t.Errorf("%s: %q, exit code %d, not reached %q; expected %q, %d, %q", name, n.Headline, n.Exit, got, test.headline, test.exit,
				test.notReached)
		}
	}

	if n := judge(State{Name: "2", Plan: plan}, a); n.Headline != "2 of 3 tests did not run so far." {
		t.Errorf("a night that is still running says %q", n.Headline)
	}
}

// TestFailOnKnown: the night after a red one is green, unless the user wants it red until the failure is gone.
func TestFailOnKnown(t *testing.T) {
	history := slices.Concat(several("1", "a", 2, harness.Invalid, 9, harness.Valid), several("2", "a", 2, harness.Invalid, 9, harness.Valid),
		several("3", "a", 0, harness.Valid, 9, harness.Valid))
	for _, test := range []struct {
		night, failOn string
		exit          int
	}{{"1", "", 1}, {"2", "", 0}, {"2", FailOnKnown, 1}, {"3", FailOnKnown, 0}} {
		if n := judge(State{Name: test.night, FailOn: test.failOn}, history); n.Exit != test.exit {
			t.Errorf("night %s, fail on %q: exit code %d (%s)", test.night, test.failOn, n.Exit, n.Headline)
		}
	}
}

// TestReasons: runs that gave no verdict for the same reason are one group, whatever their numbers.
func TestReasons(t *testing.T) {
	history := several("1", "a", 0, harness.Unknown, 5, harness.Unknown)
	for i, what := range []string{"n1 did not answer (3 of 9)", "n2 did not answer (4 of 7 or 8)", "out of time after 2m0s", "out of time after 2m1s",
		"n4 did not answer"} {
		history[i].What = what
		history[i].Cause = "" // as in earlier releases
	}
	history[1].Cell, history[1].Folder = "b", "runs/x"
	want := []Reason{
		{Runs: 3, What: "n2 did not answer (4 of 7 or 8)", Cells: []string{"a", "b"}, Folder: "runs/x", Seed: 1},
		{Runs: 2, What: "out of time after 2m0s", Cells: []string{"a"}, Seed: 2},
	}
	if got := judge(State{Name: "1"}, history).Reasons; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nexpected %+v", got, want)
	}
}

// TestSwarmWithoutAVerdict: some seeds of a test in virtual time prove nothing. That is no reason to doubt the others, unless they
// are the smaller part.
func TestSwarmWithoutAVerdict(t *testing.T) {
	for _, test := range []struct {
		unknown  int
		virtual  bool
		verdict  harness.Validity
		headline string
	}{
		{4, true, harness.Unknown, "No failures."},
		{5, true, harness.Unknown, "Most runs of 1 test were inconclusive."},
		{4, true, harness.Error, "4 of 9 runs ended with an error."},
		{4, false, harness.Unknown, "4 of 9 runs reached no verdict."},
	} {
		history := several("1", "a", test.unknown, test.verdict, 9, harness.Valid)
		for i := range history {
			history[i].Virtual = test.virtual
		}
		if n := judge(State{Name: "1"}, history); n.Headline != test.headline || n.NoVerdict != len(n.Reasons)*test.unknown {
			t.Errorf("%+v: %q, %d without a verdict, %d reasons", test, n.Headline, n.NoVerdict, len(n.Reasons))
		}
	}
}

// TestAllowed: what a target does not promise is no failure, but it is told, whatever the faults were.
func TestAllowed(t *testing.T) {
	history := append(several("1", "a", 3, harness.Allowed, 9, harness.Valid), run("1", "b", 1, harness.Valid), run("1", "a", 10, harness.Allowed))
	for i := range history {
		if history[i].Verdict == harness.Allowed {
			history[i].Failure = Fingerprint{Target: "a", Guarantee: harness.Linearizable, Anomaly: "stale read", Faults: fmt.Sprint("fault ", i)}
		}
	}
	n := judge(State{Name: "1"}, history)
	if n.Exit != 0 || len(n.New) > 0 || len(n.Allowed) != 1 || n.Allowed[0].Runs != 4 || n.Allowed[0].Of != 10 {
		t.Errorf("exit code %d, new %v, allowed %+v", n.Exit, n.New, n.Allowed)
	}
}

// TestMissingPart checks that a night of which a part is missing does not pass.
func TestMissingPart(t *testing.T) {
	n := judge(State{Name: "2", Missing: []string{"3/8"}}, several("2", "a", 0, harness.Valid, 9, harness.Valid))
	if n.Exit != 4 || n.Headline != "1 shard is missing." {
		t.Errorf("%q, exit code %d", n.Headline, n.Exit)
	}
}

func TestChance(t *testing.T) {
	for _, test := range []struct {
		tonight, of, before, beforeOf int
		want                          float64
	}{
		{0, 10, 5, 10, 1},
		{3, 3, 0, 3, 0.05},        // 1 of the 20 ways to choose 3 of 6
		{8, 10, 1, 10, 0.0027386}, // R: fisher.test(matrix(c(8,2,1,9),2), alternative="greater")
	} {
		if p := chance(test.tonight, test.of, test.before, test.beforeOf); math.Abs(p-test.want) > 1e-6 {
			t.Errorf("%d of %d after %d of %d: %.7f, expected %.7f", test.tonight, test.of, test.before, test.beforeOf, p, test.want)
		}
	}
}

// play runs a queue until it has nothing left, and returns the cells and seeds in their order.
func play(q *Queue, night string, verdict func(Cell, uint64) harness.Validity) (order []string, runs []Run) {
	for {
		c, seed, ok := q.Next()
		if !ok {
			return order, runs
		}
		r := run(night, c.Name, seed, verdict(c, seed))
		r.Bug = c.Bug
		r.Migrate()
		q.End(r)
		order, runs = append(order, fmt.Sprint(c.Name, seed)), append(runs, r)
	}
}

func TestQueueOrder(t *testing.T) {
	cells := []Cell{{Name: "seldom", Seed: 1}, {Name: "never", Seed: 1}, {Name: "sound", Seed: 1}, {Name: "weak", Seed: 1},
		{Name: "bug", Bug: "bug", Seed: 1}, {Name: "hidden", Bug: "hidden", Seed: 1}, {Name: "broken", Seed: 1}}
	history := slices.Concat(several("1", "seldom", 0, harness.Valid, 3, harness.Valid),
		several("2", "sound", 0, harness.Valid, 3, harness.Valid), several("2", "weak", 1, harness.Invalid, 3, harness.Valid),
		several("2", "broken", 0, harness.Valid, 3, harness.Valid))
	order, runs := play(NewQueue(cells, history, "3", 2), "3", func(c Cell, seed uint64) harness.Validity {
		return map[string]harness.Validity{"bug": harness.Invalid, "broken": harness.Error}[c.Name] + // others are valid
			map[bool]harness.Validity{true: harness.Valid}[c.Name != "bug" && c.Name != "broken"]
	})
	want := []string{"bug1"} // known bugs, each until it is found
	for i := range knownBugTries {
		want = append(want, fmt.Sprint("hidden", i+1))
	}
	want = append(want, "never1", "seldom3", "weak3", "sound3", "broken3", // least recently tested
		"never2", "seldom4", "weak4", "sound4", "broken3", "broken4", "broken4") // an error is repeated once
	if !slices.Equal(order, want) {
		t.Errorf("the order is\n%v, expected\n%v", order, want)
	}
	// a night that was killed after any run goes on with those that are missing
	for killed := range runs {
		q := NewQueue(cells, slices.Concat(history, runs[:killed]), "3", 2)
		rest, _ := play(q, "3", func(c Cell, seed uint64) harness.Validity {
			i := slices.IndexFunc(runs, func(r Run) bool { return r.Cell == c.Name && r.Seed == seed })
			return runs[i].Verdict
		})
		all := append(slices.Clone(order[:killed]), rest...)
		if slices.Sort(all); !slices.Equal(all, slices.Sorted(slices.Values(order))) {
			t.Errorf("killed after %d runs, the rest is %v", killed, rest)
		}
	}
}

// One find is enough, also where a bug is looked for under several faults.
func TestQueueFindsABugOnce(t *testing.T) {
	q := NewQueue([]Cell{{Name: "kill", Bug: "bug"}, {Name: "partition", Bug: "bug"}, {Name: "pause", Bug: "bug"}}, nil, "1", 0)
	order, _ := play(q, "1", func(c Cell, _ uint64) harness.Validity {
		return map[bool]harness.Validity{true: harness.Invalid, false: harness.Valid}[c.Name == "partition"]
	})
	if want := []string{"kill0", "partition0"}; !slices.Equal(order, want) {
		t.Errorf("%v, expected %v", order, want)
	}
}

func TestHistory(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.jsonl")
	if runs, err := Read(path); err != nil || len(runs) > 0 {
		t.Errorf("without a file: %v, %v", runs, err)
	}
	all := migrated(several("1", "a", 1, harness.Invalid, 3, harness.Valid))
	if err := Append(path, all[0], all[1]); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, append(text, `{"night":"1","cell":"half a li`...), 0o644); err != nil {
		t.Fatal(err)
	}
	if runs, err := Read(path); err != nil || !reflect.DeepEqual(runs, all[:2]) {
		t.Errorf("with half a line at the end: %v, %v", runs, err)
	}
	if err := Append(path, all[2]); err != nil {
		t.Fatal(err)
	}
	if runs, err := Read(path); err != nil || !reflect.DeepEqual(runs, all) {
		t.Errorf("%v, %v", runs, err)
	}
}

// TestShorten: a night says the same after the history of the earlier ones became shorter, and its seeds are the same.
func TestShorten(t *testing.T) {
	var history []Run
	for _, night := range []string{"1", "2", "3"} {
		for _, cell := range []string{"a", "b", "c"} {
			for i, r := range slices.Concat(several(night, cell, 3, harness.Invalid, 50, harness.Valid), []Run{run(night, cell, 90, harness.Unknown),
				run(night, cell, 91, harness.Allowed), run(night, cell, 92, harness.Error), run(night, cell, 92, harness.Valid)}) {
				if r.Virtual = cell != "c"; cell == "b" && i < 3 && night != "3" {
					r.Verdict = harness.Valid // new in the last night
				}
				history = append(history, r)
			}
		}
	}
	state, cells := State{Name: "3", Finished: true}, []Cell{{Name: "a"}, {Name: "b"}, {Name: "c"}}
	short := Shorten(history, "3")
	if got, want := judge(state, short), judge(state, history); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nexpected %+v", got, want)
	}
	if again := Shorten(short, "3"); !reflect.DeepEqual(again, short) {
		t.Errorf("shortened again, %d lines became %d", len(short), len(again))
	}
	if most := len(history) - 4*40; len(short) > most {
		t.Errorf("%d lines became %d", len(history), len(short))
	}
	for _, h := range [][]Run{history, short} {
		if order, _ := play(NewQueue(cells, h, "4", 1), "4", func(Cell, uint64) harness.Validity { return harness.Valid }); !slices.Equal(order,
			[]string{"a93", "c93", "b93"}) {
			t.Errorf("the next night begins with %v", order)
		}
	}
}

// BenchmarkJudge judges a night of 10,000 runs after 20 others.
func BenchmarkJudge(b *testing.B) {
	var history []Run
	for night := range 21 {
		for cell := range 100 {
			name := fmt.Sprint("target ", cell)
			history = append(history, several(fmt.Sprintf("%02d", night), name, cell%7, harness.Invalid, 100, harness.Valid)...)
		}
	}
	for b.Loop() {
		judge(State{Name: "20", Spent: time.Hour}, history)
	}
}

// A process that dies just before it writes the newline loses nothing.
func TestHistoryWithoutTheLastNewline(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.jsonl")
	all := []Run{run("1", "a", 1, harness.Valid), run("1", "a", 2, harness.Valid)}
	if err := Append(path, all[0]); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(path, info.Size()-1); err != nil {
		t.Fatal(err)
	}
	if err := Append(path, all[1]); err != nil {
		t.Fatal(err)
	}
	if got, err := Read(path); err != nil || !reflect.DeepEqual(got, migrated(all)) {
		t.Errorf("%+v, %v", got, err)
	}
}

// simulate lets a queue make runs, so many at once, until the time is over. It returns how many there were of each cell.
func simulate(cells []Cell, budget time.Duration, jobs int, took func(Cell) time.Duration, fails func(Cell, uint64) string) map[string]int {
	q, made := NewQueue(cells, nil, "1", 0), map[string]int{}
	type going struct {
		Run
		end time.Duration
	}
	var runs []going
	for now := time.Duration(0); now < budget; {
		for len(runs) < jobs {
			c, seed, ok := q.Next()
			if !ok {
				break
			}
			r := run("1", c.Name, seed, harness.Valid)
			if r.Took = took(c); fails(c, seed) != "" {
				r.Verdict, r.Failure.Anomaly = harness.Invalid, fails(c, seed)
			}
			r.Migrate()
			runs = append(runs, going{r, now + r.Took})
		}
		first := slices.MinFunc(runs, func(a, b going) int { return int(a.end - b.end) })
		runs = slices.DeleteFunc(runs, func(r going) bool { return r.Run == first.Run })
		now = first.end
		q.End(first.Run)
		made[first.Cell]++
	}
	return made
}

// TestQueueSharesTime: a cell whose runs take long does not hold up the others, nor they it.
func TestQueueSharesTime(t *testing.T) {
	cells := []Cell{{Name: "containers"}, {Name: "simulated"}, {Name: "plain", Seldom: true}}
	took := func(c Cell) time.Duration {
		if c.Name == "containers" {
			return time.Minute
		}
		return time.Second
	}
	never := func(Cell, uint64) string { return "" }
	for jobs := range 3 {
		made := simulate(cells, 70*time.Minute, jobs+1, took, never)
		for name, share := range map[string]int{"containers": 30, "simulated": 30 * 60, "plain": 10 * 60} {
			if want := share * (jobs + 1); made[name] < want*9/10 || made[name] > want*11/10+1 {
				t.Errorf("%d runs at once: %d of %s, expected %d", jobs+1, made[name], name, want)
			}
		}
	}
}

// TestQueueLeavesWhatIsKnown: a failure that was found ten times is looked for less, but others are not.
func TestQueueLeavesWhatIsKnown(t *testing.T) {
	cells := []Cell{{Name: "weak"}, {Name: "sound"}, {Name: "various"}}
	second := func(Cell) time.Duration { return time.Second }
	made := simulate(cells, 2100*time.Second, 1, second, func(c Cell, seed uint64) string {
		return map[string]string{"weak": "stale read", "various": fmt.Sprint("anomaly ", seed)}[c.Name]
	})
	if weak := made["weak"]; weak < 90 || weak > 110 || made["sound"] < 990 || made["various"] < 990 {
		t.Errorf("runs: %v; expected 100, 1000 and 1000", made)
	}
}

func TestABugThatRemainsInItsFixedVersionFailsTheNight(t *testing.T) {
	bug := PublishedBug{Name: "db#1", Target: "db@1", Fixed: "db@2"}
	for verdict, want := range map[harness.Validity]int{harness.Valid: 0, harness.Allowed: 1} {
		n := judge(State{Name: "2", Finished: true, Published: []PublishedBug{bug}}, []Run{run("2", bug.CellName(true), 1, verdict)})
		if n.Exit != want || strings.Contains(n.Headline, "1 bug occurs in its fixed version") != (want == 1) {
			t.Errorf("%s: %q, exit code %d", verdict, n.Headline, n.Exit)
		}
	}
}

func TestAnAllowedLossIsInTheHeadlineAndDoesNotLookLikeAPass(t *testing.T) {
	history := several("1", "a", 2, harness.Allowed, 3, harness.Valid)
	for i := range history {
		if history[i].Verdict == harness.Allowed {
			history[i].Failure = Fingerprint{Target: "a", Guarantee: harness.Durable, Anomaly: consistency.LostWrite}
		}
	}
	n := judge(State{Name: "1"}, history)
	if want := "No failures. Acknowledged writes were lost in a, which breaks no promise."; n.Exit != 0 || n.Headline != want {
		t.Errorf("%q, exit code %d", n.Headline, n.Exit)
	}
	if got := n.Rows[0].Cells[0][0]; got.Allowed != 2 || got.LostData != 2 {
		t.Errorf("the tally is %+v", got)
	}
}
