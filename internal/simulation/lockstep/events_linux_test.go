package lockstep_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// faultAt returns a line of a schedule with a short fault at an event.
func faultAt(name, event string) string {
	return fmt.Sprintf("- {at: 3s, when: %q, for: 50ms, fault: %q, optional: true}", "0s after "+event, name)
}

func (o outcome) eventsOfStrikes() (events []string) {
	for _, s := range o.History.Strikes {
		events = append(events, s.Event)
	}
	return events
}

// Only n1 uses its disk. A power loss just before a sync finds unsynced data, and one just after the rename that follows it finds none.
func TestAFaultHitsTheNodeThatHasAnEventAtThatMoment(t *testing.T) {
	testtier.Slow(t)
	inBothSimulators(t, func(t *testing.T, isSupervised bool) {
		p := plan{
			server: "store -disk snapshot -name {name}", flags: "--nodes 3", isSupervised: isSupervised,
			schedule: []string{
				faultAt("unplug:one", "node syncs snapshot.new"),
				strings.Replace(faultAt("unplug:one", "node renames"), "3s", "4s", 1),
				strings.Replace(faultAt("partition:one", "node logs started with"), "3s", "5s", 1),
				// The power losses above hit the first writes, when there is nothing to lose yet.
				"- {at: 1500ms, for: 50ms, fault: \"unplug:one\", lane: 1}",
			},
		}
		o := p.run(t)
		o.wantVerdict(t, harness.Valid)

		want := []string{"n1 syncs snapshot.new", "n1 renames snapshot.new to snapshot", "n1 logs started with", ""}
		if got := o.eventsOfStrikes(); !slices.Equal(got, want) {
			t.Fatalf("the faults came at %q, want %q", got, want)
		}
		strikes := o.History.Strikes[:3]
		if strings.Contains(strikes[0].Detail, " 0 B ") || !strings.Contains(strikes[1].Detail, " 0 B ") {
			t.Errorf("the power losses came at other moments:\n%s\n%s", strikes[0].Detail, strikes[1].Detail)
		}
		if slices.ContainsFunc(strikes, func(s history.Strike) bool { return !slices.Equal(s.Nodes, []string{"n1"}) }) {
			t.Errorf("a fault has hit another node: %+v", strikes)
		}
		if again := p.run(t); again.file(t, store.HistoryFile) != o.file(t, store.HistoryFile) {
			t.Error("the run does not repeat")
		}
	})
}

// The store logs nothing new, and reaches no new site, until it handles a signal in the third second.
func TestARareEventIsOneThatTheNodeHasNotHadBefore(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	const lanes = 7 // each selects some of the new events, by its seed
	schedule := []string{fmt.Sprintf("- {at: 2s, for: 50ms, fault: stop, lane: %d}", lanes)}
	for lane := range lanes {
		event := []string{"node logs a rare line", "node reaches a rare site"}[lane%2]
		schedule = append(schedule, fmt.Sprintf("- {at: 0s, when: 0s after %s, for: 10ms, fault: clock, lane: %d, seed: %d, optional: true}",
			event, lane, 36*(lane+1)))
	}
	o := plan{server: "store", flags: "--time-limit 4s", schedule: schedule}.run(t)

	verbs := map[string]bool{}
	for _, s := range o.History.Strikes {
		if s.Event == "" {
			continue
		}
		verbs[strings.Fields(s.Event)[1]] = true
		if s.Began.Seconds() < 2 {
			t.Errorf("%q at %v is not rare", s.Event, s.Began)
		}
	}
	if !verbs["logs"] || !verbs["reaches"] {
		t.Errorf("the faults came at %q, want a line and a site", o.eventsOfStrikes())
	}
}

// The store renames the same file for every write, so that is rare only the first time. The check of the contract would
// make that write before the load.
func TestARareFileIsOneThatTheNodeHasNotUsedBefore(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	const atRareRename = "when: 0s after node renames a rare file, for: 10ms, fault: clock, seed: 2, optional: true}"
	schedule := []string{"- {at: 0s, " + atRareRename, "- {at: 1s, " + atRareRename}
	const flags = "--time-limit 5s --rate 20 --no-contract"
	o := plan{server: "store -disk snapshot", flags: flags, schedule: schedule}.run(t)
	if got, want := o.eventsOfStrikes(), []string{"n1 renames snapshot.new to snapshot", ""}; !slices.Equal(got, want) {
		t.Errorf("the faults came at %q, want %q", got, want)
	}
}

func TestAFaultComesLateIfItsEventDoesNot(t *testing.T) {
	t.Parallel()
	o := plan{server: "store", flags: "--time-limit 7s --rate 20", schedule: []string{faultAt("kill", "n1 renames")}}.run(t)
	if s := o.History.Strikes[0]; s.Began.Seconds() != 6 || !strings.Contains(s.Detail, `"n1 renames" had not occurred`) {
		t.Errorf("the fault came at %v: %s", s.Began, s.Detail)
	}
}
