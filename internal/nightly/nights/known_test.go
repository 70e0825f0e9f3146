package nights

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

const (
	lost      = consistency.LostWrite
	lostIsNew = "First seen in db: lost write."
	noNews    = "No new failures."
)

// under moves the lines of a night to the test of a plan such as "kill:one,pause", all of whose faults take effect.
func under(faults string, lines []Run) []Run {
	var res harness.Results
	for fault := range strings.SplitSeq(faults, ",") {
		res.Faults = append(res.Faults, record.FaultResult{Fault: fault, TookEffect: true})
	}
	return with(lines, func(r *Run) {
		r.Cell = faults
		r.Faults = faults
		r.SetWork(res)
	})
}

func kept(lines []Run) []Run {
	return with(lines, func(r *Run) {
		if r.Failed() {
			r.Folder = "runs/kept"
		}
	})
}

func TestAFailureThatHasStoppedIsFixedAndNewsWhenItReturns(t *testing.T) {
	first, quiet, back := kept(nightOf(1, 300, times(30, lost))), nightOf(2, 300), nightOf(4, 300, times(1, lost))
	n := wantLast(t, State{}, exitcode.Valid, noNews, first, quiet)
	if want := []Fix{{Target: "db", Identity: lost, LastSeen: nameOf(1), Runs: 300}}; !slices.Equal(n.Fixed, want) {
		t.Errorf("got the fixes %+v, want %+v", n.Fixed, want)
	}
	if n := wantLast(t, State{}, exitcode.Valid, noNews, first, quiet, nightOf(3, 300)); len(n.Fixed) > 0 {
		t.Errorf("a fix is reported twice: %+v", n.Fixed)
	}
	wantLast(t, State{}, exitcode.Violation, "Returned in db: lost write.", first, quiet, back)
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, quiet, back, nightOf(5, 300, times(3, lost)))
	if !back[0].IsWorthKeeping(slices.Concat(first, quiet)) || back[0].IsWorthKeeping(first) {
		t.Error("the runs of a failure must count as examples until it is fixed, and no longer")
	}

	// Neither chance, nor runs without a verdict, nor those of another test show a fix.
	wantLast(t, State{}, exitcode.Valid, oneKnown, nightOf(1, 300, times(2, lost)), quiet, back)
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, nightOf(2, 300, times(300, "?no-recovery")), back)
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, under("pause", nightOf(2, 300)), back)
}

func TestAFailureCanBeFixedUnderOneFault(t *testing.T) {
	night := func(night, byKill int) []Run {
		return append(under("kill", nightOf(night, 50, times(byKill, lost))), under("unplug", nightOf(night, 50, times(20, lost)))...)
	}
	if n := wantLast(t, State{}, exitcode.Valid, oneKnown, night(1, 20), night(2, 0)); len(n.Fixed) != 1 || n.Fixed[0].Faults != "kill" {
		t.Errorf("the fixes are %+v", n.Fixed)
	}
	wantLast(t, State{}, exitcode.Violation, "Returned in db: lost write.", night(1, 20), night(2, 0), night(3, 1))
}

func TestAFailureIsFixedIfItsSeedsPassOnAChangedServer(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*Run) // the second repeat
		isFixed bool
	}{
		"both pass":           {func(*Run) {}, true},
		"the same server":     {func(r *Run) { r.Version = "1.0" }, false},
		"one was not run":     {func(r *Run) { r.Seed += 50 }, false},
		"one is inconclusive": {func(r *Run) { r.Verdict = harness.Unknown }, false},
		"another capsize":     {func(r *Run) { r.Format = "" }, false},
	} {
		first := kept(nightOf(1, 300, times(2, lost)))
		repeats := with(nightOf(1, 2), func(r *Run) { r.Night, r.Repeat, r.Version = nameOf(2), true, "1.1" })
		c.change(&repeats[1])

		history := slices.Concat(first, repeats, nightOf(3, 300, times(1, lost)))
		fixed := judge(State{Name: nameOf(2)}, history).Fixed
		next := judge(State{Name: nameOf(3)}, Shorten(history, nameOf(3)))
		if (len(fixed) == 1) != c.isFixed || (next.Exit == exitcode.Violation) != c.isFixed {
			t.Errorf("%s: the fixes are %+v, and the next night says %q", name, fixed, next.Headline)
		}
	}
}

func TestAFailureIsNewUntilAFinishedNightHasReportedIt(t *testing.T) {
	killed := func(night, failed int) []Run {
		return with(nightOf(night, 100, times(failed, lost)), func(r *Run) { r.Unreported = r.Failed() })
	}
	wantLast(t, State{}, exitcode.Violation, lostIsNew, killed(1, 30), nightOf(2, 100, times(30, lost)))
	if n := wantLast(t, State{}, exitcode.Violation, lostIsNew, killed(1, 30), nightOf(2, 100)); n.New[0].FoundIn != nameOf(1) {
		t.Errorf("the failure is %+v", n.New[0])
	}

	reported := with(nightOf(1, 100, times(2, lost)), func(r *Run) { r.ReportedBy = nameOf(2) })
	wantLast(t, State{}, exitcode.Violation, lostIsNew, reported, nightOf(2, 100))
	wantLast(t, State{}, exitcode.Valid, oneKnown, reported, nightOf(2, 100), nightOf(3, 100, times(1, lost)))

	usual := nightOf(1, 100, times(2, lost))
	wantLast(t, State{}, exitcode.Valid, noNews, usual, killed(2, 2), nightOf(3, 100))
	wantLast(t, State{}, exitcode.Violation, "More frequent in db: lost write.", usual, killed(2, 50), nightOf(3, 100, times(50, lost)))
}

func TestAnAnomalyIsKnownUnderTheFaultsThatItNeeded(t *testing.T) {
	once := func(faults string, night int, name string) []Run {
		return under(faults, nightOf(night, 100, times(1, name)))
	}
	first := once("unplug:all", 1, lost)
	wantLast(t, State{}, exitcode.Violation, lostIsNew, first, once("partition", 2, lost))
	wantLast(t, State{}, exitcode.Violation, lostIsNew, first, once("unplug:one", 2, lost))
	wantLast(t, State{}, exitcode.Valid, oneKnown, first, once("partition,unplug:all", 2, lost))
	wantLast(t, State{}, exitcode.Valid, oneKnown, once("unplug", 1, expired), once("partition", 2, expired))

	// In a swarm, only many runs show that a fault is needed.
	swarm := func(night, failed int, faults Names) []Run {
		return with(nightOf(night, 100, times(failed, lost)), func(r *Run) {
			r.Injected = []Names{"kill", "unplug", "pause"}[r.Seed%3]
			if r.Failed() {
				r.Injected = faults
			}
		})
	}
	wantLast(t, State{}, exitcode.Valid, oneKnown, swarm(1, 2, "unplug"), swarm(2, 1, "kill"))
	wantLast(t, State{}, exitcode.Violation, lostIsNew, swarm(1, 20, "unplug"), swarm(2, 1, "kill"))
	wantLast(t, accepting("lost write under unplug"), exitcode.Violation, lostIsNew, swarm(1, 2, "unplug"), swarm(2, 1, "kill"))
}

func accepting(key string) State { return State{Accepted: map[string]Accepted{"db": {key: "noted"}}} }

func TestAFailureIsAcceptedUnderTheFaultsThatItNeeded(t *testing.T) {
	unplugged := func(night int) []Run { return under("unplug:one", nightOf(night, 3, times(3, lost))) }
	both := func(night, byKill int) []Run {
		return append(unplugged(night), under("kill:one", nightOf(night, 3, times(byKill, lost)))...)
	}

	narrow := accepting("db: lost write under unplug")
	if n := wantLast(t, narrow, exitcode.Valid, oneKnown, both(1, 0)); n.Known[0].Accepted == "" || n.Known[0].Needs != "" {
		t.Errorf("the failure is %+v", n.Known[0])
	}
	if n := wantLast(t, narrow, exitcode.Violation, lostIsNew, both(1, 1)); n.New[0].Faults != "kill:one" {
		t.Errorf("the failure is %+v", n.New[0])
	}
	wantLast(t, accepting("lost write under kill or unplug"), exitcode.Valid, oneKnown, both(1, 0), both(2, 1))

	// An entry without faults accepts every test, until the failure spreads to one that was free of it.
	broad := accepting(lost)
	if n := wantLast(t, broad, exitcode.Valid, oneKnown, both(1, 0)); n.Known[0].Needs != "unplug:one" {
		t.Errorf("the failure is %+v", n.Known[0])
	}
	wantLast(t, broad, exitcode.Valid, oneKnown, both(1, 3))
	wantLast(t, broad, exitcode.Valid, oneKnown, unplugged(1), both(2, 3))
	wantLast(t, broad, exitcode.Violation, lostIsNew, both(1, 0), both(2, 3))
	wantLast(t, broad, exitcode.Valid, oneKnown, both(1, 0), both(2, 3), both(3, 3))
}

func TestAFullResultsDiskIsTheHeadline(t *testing.T) {
	full := with(nightOf(1, 2), func(r *Run) { r.Verdict, r.ErrorKind = harness.Error, record.ErrorDiskFull })
	wantLast(t, State{}, exitcode.Environment, "The results disk is full.", full)
}
