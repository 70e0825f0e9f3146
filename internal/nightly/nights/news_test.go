package nights

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// outcome returns results with some findings or causes: "lost write", "crash:MESSAGE:PLACE", "?no-recovery" or another cause.
// Without any, they are valid.
func outcome(names ...string) harness.Results {
	res := harness.Results{Target: "db", Verdict: harness.Valid, Vacuous: !slices.Contains(names, "?undecided")}
	rules := map[string]string{"?no-recovery": "the cluster recovered before the final reads", "?few-operations": "every type of operation succeeded often enough", "?low-power": " would have been detected"}
	for i, name := range names {
		parts := strings.Split(name, ":")
		f := harness.Finding{Name: parts[0], Promised: true, Rank: i, Guarantee: harness.Linearizable}
		switch {
		case name[0] == '?':
			res.Verdict = harness.Unknown
			if rules[name] != "" {
				res.Coverage = append(res.Coverage, record.CoverageRule{Rule: rules[name]})
			}
			continue
		case len(parts) == 3:
			f.Log = parts[1]
			f.Crash = parts[1] + ", in " + parts[2]
		case name == consistency.LostWrite:
			f.Guarantee = harness.Durable
		}
		res.Findings = append(res.Findings, f)
		if res.Verdict == harness.Valid {
			res.Verdict = harness.Invalid
		}
	}
	return res
}

// some is a number of runs with the same outcome.
type some struct {
	runs  int
	names []string
}

func times(runs int, names ...string) some { return some{runs, names} }

// nightOf returns the lines of a simulated swarm in one night. Its runs are valid, except for those given.
func nightOf(night, runs int, others ...some) (lines []Run) {
	for _, s := range append(others, times(runs)) {
		res := outcome(s.names...)
		r := Run{Night: nameOf(night), Cell: "db", Target: "db", Faults: "swarm", Virtual: true, Verdict: res.Verdict, Version: "1.0"}
		r.Failure = FingerprintOf(res, r.Faults)
		r.Anomalies = AnomaliesOf(res)
		r.SetObservations(res)
		r.Cause = r.weighedCause()
		for range min(s.runs, runs-len(lines)) {
			r.Seed = uint64(night*1_000_000 + len(lines))
			lines = append(lines, r)
		}
	}
	return lines
}

func nameOf(night int) string { return fmt.Sprintf("%04d", night) }

// with returns the lines after a change to each.
func with(lines []Run, change func(*Run)) []Run {
	for i := range lines {
		change(&lines[i])
	}
	return lines
}

// wantLast judges the last of some nights.
func wantLast(t *testing.T, state State, exit int, headline string, nights ...[]Run) Night {
	t.Helper()
	state.Name = nights[len(nights)-1][0].Night
	n := judge(state, Shorten(slices.Concat(nights...), state.Name))
	if n.Exit != exit || n.Headline != headline {
		t.Errorf("got exit code %d and %q, want %d and %q", n.Exit, n.Headline, exit, headline)
	}
	return n
}

const (
	expired  = "crash:the session has expired:expire"
	oneKnown = "No new failures. 1 known failure still occurs."
)

func TestANewOutcomeIsNewsBesideAKnownOne(t *testing.T) {
	first := nightOf(1, 100, times(9, consistency.LostWrite, expired))
	for want, names := range map[Identity][]string{
		"crash (the index went back, in expire)":   {"crash:the index went back:expire"},
		"crash (the session has expired, in open)": {"crash:the session has expired:open"},
		"stale read":                 {consistency.LostWrite, expired, "stale read"},
		"crash (no leader, in vote)": {consistency.LostWrite, expired, "crash:no leader:vote"},
	} {
		anomaly, _, _ := strings.Cut(string(want), " (")
		n := wantLast(t, State{}, exitcode.Violation, "First seen in db: "+anomaly+".", first, nightOf(2, 100, times(1, names...)))
		if len(n.New) != 1 || n.New[0].Identity != want || !slices.ContainsFunc(n.Groups, func(g Group) bool { return g.Anomalies[0] == string(want) }) {
			t.Errorf("want %q to be new and to have a group, got %+v and %+v", want, n.New, n.Groups)
		}
	}
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, nightOf(2, 100, times(7, expired)))
}

func TestTheHeadlineIsTheWorstNews(t *testing.T) {
	n := wantLast(t, State{Missing: []string{"2/2"}}, exitcode.Violation, "First seen in db: lost write, and 2 other new failures.",
		nightOf(1, 100, times(14, "no recovery"), times(2, consistency.LostWrite, "reordered"), times(24, "?no-recovery")))
	want := []string{"1 shard is missing.", "24 of 100 runs reached no verdict."}
	if !slices.Equal(n.Details, want) || n.New[2].With != consistency.LostWrite || n.New[1].With != "" {
		t.Errorf("the details are %q, and the failures %+v", n.Details, n.New)
	}
}

func TestACauseOfInconclusiveRunsFailsANightOnlyIfItChanges(t *testing.T) {
	usual := nightOf(1, 300, times(4, "?no-recovery"))
	const unknown = exitcode.Unknown
	wantLast(t, State{}, unknown, "First seen in db: no verdict after a failure to recover.", usual)

	again := nightOf(2, 300, times(6, "?no-recovery", "?few-operations"))
	if n := wantLast(t, State{}, exitcode.Valid, "No new failures.", usual, again); len(n.Inconclusive) != 1 || n.Inconclusive[0].Runs != 6 {
		t.Errorf("the cause is not listed: %+v", n.Inconclusive)
	}
	wantLast(t, State{FailOn: FailOnKnown}, unknown, "6 of 300 runs reached no verdict.", usual, again)
	wantLast(t, State{}, unknown, "First seen in db: no verdict after an undecided check.", usual, nightOf(2, 300, times(1, "?no-recovery", "?undecided")))
	wantLast(t, State{}, unknown, "More frequent in db: no verdict after a failure to recover.", usual, nightOf(2, 300, times(40, "?no-recovery")))
	wantLast(t, State{}, unknown, "More frequent in db: no verdict after too few successful operations.", usual, nightOf(2, 300, times(40, "?few-operations")))

	most := func(night int) []Run { return nightOf(night, 10, times(6, "?no-recovery")) }
	wantLast(t, State{}, unknown, "Most runs of 1 test were inconclusive.", most(1), most(2))
}

func TestAnAllowedAnomalyDoesNotMakeAWeakRunInexcusable(t *testing.T) {
	night := with(nightOf(1, 16, times(1, "?few-operations", consistency.LostWrite)), func(r *Run) {
		if r.NoVerdict() {
			r.Cause = "allowed-anomaly"
		}
	})
	wantLast(t, State{}, exitcode.Valid, "No failures.", night)
	wantLast(t, State{FailOn: FailOnKnown}, exitcode.Unknown, "1 of 16 runs reached no verdict.", night)
}

func TestAChangedRateIsNewsOnce(t *testing.T) {
	var nights [][]Run
	for i, c := range []struct{ failed, exit int }{
		{0, 0}, {0, 0}, {0, 0}, {0, 0},
		{2, 1}, {5, 0}, {3, 0}, // it appears
		{30, 1}, {33, 0}, {28, 0}, // it becomes more frequent
		{0, 0}, {0, 0}, // it is fixed
		{25, 1}, {31, 0}, // it returns
	} {
		nights = append(nights, nightOf(i, 100, times(c.failed, expired)))
		if n := judge(State{Name: nameOf(i)}, Shorten(slices.Concat(nights...), nameOf(i))); n.Exit != c.exit {
			t.Errorf("night %d: exit code %d, want %d: %s", i, n.Exit, c.exit, n.Headline)
		}
	}
}

func TestARiseMustAllowForTheNumberOfComparisons(t *testing.T) {
	first, second := nightOf(1, 100, times(2, expired)), nightOf(2, 100, times(12, expired))
	wantLast(t, State{}, exitcode.Violation, "More frequent in db: crash.", first, second)

	others := with(nightOf(1, 100, times(2, "a", "b", "c", "d", "e")), func(r *Run) { r.Seed += 500 })
	wantLast(t, State{}, exitcode.Valid, oneKnown, append(first, others[:2]...), second)
}

func TestARegressionNeedsAnotherServerAndEnoughEarlierRuns(t *testing.T) {
	upgraded := func(failed int) []Run {
		return with(nightOf(2, 100, times(failed, expired)), func(r *Run) { r.Version = "1.1" })
	}
	wantLast(t, State{}, exitcode.Violation, "Regression in db: crash.", nightOf(1, 100), upgraded(10))
	wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", nightOf(1, 100), nightOf(2, 100, times(10, expired)))
	wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", nightOf(1, 100), upgraded(1))
	wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", nightOf(1, 3), upgraded(10))
}

func TestAnUpgradeMakesNoOldFailureNew(t *testing.T) {
	for release, forget := range map[string]func(*Run){
		"with the messages of crashes": func(r *Run) { r.Observed = nil },
		"with only the worst anomaly":  func(r *Run) { r.Observed, r.Anomalies, r.Cause = nil, "", "" },
	} {
		t.Run(release, func(t *testing.T) {
			old := with(nightOf(1, 100, times(2, expired), times(1, "?no-recovery")), forget)
			first := nightOf(2, 100, times(30, expired, "no recovery"), times(20, "?no-recovery"))
			wantLast(t, State{}, exitcode.Valid, "No new failures. 2 known failures still occur.", old, first)
			wantLast(t, State{}, exitcode.Violation, "First seen in db: stale read.", old, nightOf(2, 100, times(1, "stale read")))

			// From then on, the old record stands only for what that night has had.
			elsewhere := nightOf(3, 100, times(1, "crash:the session has expired:open"))
			wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", old, first, elsewhere)
		})
	}

	old := with(nightOf(1, 100, times(2, expired)), func(r *Run) { r.Observed = nil })
	wantLast(t, State{}, exitcode.Violation, "First seen in db: crash.", old, nightOf(2, 100, times(2, "crash:the index went back:commit")))
}

func TestAcceptedFailures(t *testing.T) {
	accepted := Accepted{"db: lost write": "issue 12", "inconclusive (no-recovery)": "slow", "stale read": "fixed?", "other: duplicate": "not db"}
	state := State{Accepted: map[string]Accepted{"db": accepted}}
	first := nightOf(1, 100, times(5, consistency.LostWrite), times(2, "?no-recovery"))

	for _, state.FailOn = range []string{FailOnKnown, ""} {
		n := wantLast(t, state, exitcode.Valid, oneKnown, first)
		if n.Known[0].Accepted != "issue 12" || len(n.Absent) != 2 || n.Absent[1] != (Absence{Failure: "stale read", Note: "fixed?", Runs: 98}) {
			t.Errorf("the known failures are %+v, and the absent ones %+v", n.Known, n.Absent)
		}
	}
	wantLast(t, state, exitcode.Violation, "First seen in db: duplicate.", nightOf(1, 100, times(5, consistency.LostWrite, "duplicate")))
	wantLast(t, state, exitcode.Violation, "More frequent in db: lost write.", first, nightOf(2, 100, times(50, consistency.LostWrite)))

	n := wantLast(t, state, exitcode.Valid, "No new failures.", first, nightOf(2, 100))
	if n.Absent[0].Failure != "db: lost write" || n.Absent[0].LastSeen != nameOf(1) {
		t.Errorf("the absent failures are %+v", n.Absent)
	}
	if _, isAccepted := accepted.KeyOf("db@1.2,sync=off", consistency.LostWrite); !isAccepted {
		t.Error("a key does not apply to the versions and options of its target")
	}
}

func TestOnlyTheFailuresOfASupplementCount(t *testing.T) {
	supplement := func(s some) []Run {
		return with(nightOf(1, 1, s), func(r *Run) { r.Cell, r.Supplements, r.Virtual, r.Faults = "real", "db", false, "kill" })
	}
	simulated := with(nightOf(1, 10), func(r *Run) { r.Threads.Runtime = harness.NativeRuntime })

	if n := wantLast(t, State{}, exitcode.Valid, "No failures.", simulated, supplement(times(1))); len(n.Threaded) > 0 {
		t.Error("the threads are said not to be covered")
	}
	if n := wantLast(t, State{}, exitcode.Valid, "No failures.", simulated, supplement(times(1, "?no-recovery"))); len(n.Threaded) == 0 {
		t.Error("the threads are not said to be uncovered")
	}
	wantLast(t, State{}, exitcode.Valid, "No failures.", simulated, with(supplement(times(1)), func(r *Run) { r.Verdict = harness.Error }))
	wantLast(t, State{}, exitcode.Violation, "First seen in db: lost update.", simulated, supplement(times(1, "lost update")))
}

func TestASupplementGetsATenth(t *testing.T) {
	cells := []Cell{{Name: "simulated"}, {Name: "real", Supplements: "simulated"}}
	made := simulate(cells, 1100*time.Second, 1, func(Cell) time.Duration { return time.Second }, func(Cell, uint64) string { return "" })
	order, _ := play(NewQueue(cells, nil, "1", 11), "1", func(Cell, uint64) harness.Validity { return harness.Valid })
	if made["real"] != 100 || len(order) != 11+2 {
		t.Errorf("with a budget, the runs are %v, and with a number %v", made, order)
	}
}
