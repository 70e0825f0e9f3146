package harness

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

const unsupportedCall = "made the system call inotify_init1, which the simulator does not support"

func unsimulatedOn(node string) Event {
	return Event{Kind: Unsimulated, Node: node, Text: node + " " + unsupportedCall, Action: unsupportedCall, Log: "main.watch()\n\t" + node + ".go:12"}
}

func TestUnsimulatedEventsAreMerged(t *testing.T) {
	spins := Event{Kind: Unsimulated, Node: "n2", Text: "a goroutine on n2 never blocked"}
	merged := facts.UnsimulatedEvents([]Event{unsimulatedOn("n3"), spins, unsimulatedOn("n1"), {Kind: Noticed}, unsimulatedOn("n3"), spins}, Unsimulated)

	first := unsimulatedOn("n3")
	first.Text = "n1 and n3 " + unsupportedCall
	if want := []Event{first, spins}; !slices.Equal(merged, want) {
		t.Errorf("got %+v, want %+v", merged, want)
	}
}

func TestEarlierEventsGetTheirAction(t *testing.T) {
	earlier := unsimulatedOn("n1")
	earlier.Action = ""
	migrate(&earlier, eventMigrations)
	if earlier != unsimulatedOn("n1") {
		t.Errorf("got %+v", earlier)
	}
}

func TestAnUnsimulatedEventMakesFindingsInconclusive(t *testing.T) {
	crash := Event{Kind: NodeCrashed, Node: "n2", Text: "exit status 2", Log: goPanic}
	for name, c := range map[string]struct {
		events []Event
		want   Validity
	}{
		"nothing found":     {[]Event{unsimulatedOn("n1")}, Valid},
		"a crash after it":  {[]Event{unsimulatedOn("n1"), crash}, Unknown},
		"a crash before it": {[]Event{crash, unsimulatedOn("n1")}, Unknown},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			test.FailFast = true
			test.Require = Needs{Guarantees: []Guarantee{StaysUp}}
			test.Target = eventful{after: 4 * time.Second, events: c.events}
			res, err := inBubble(t, test)
			if err != nil || res.Verdict != c.want || len(res.Findings) > 0 || !slices.Contains(res.Notes, "n1 "+unsupportedCall) {
				t.Fatalf("got %v (%s) with the notes %q, %v", res.Verdict, res.Reason, res.Notes, err)
			}

			saved, err := ReadResults(res.Dir)
			if err != nil || len(saved.Unsimulated) != 1 || !strings.Contains(saved.Unsimulated[0].Log, "main.watch()") {
				t.Errorf("results.json has %+v, %v", saved.Unsimulated, err)
			}
			if met := res.Met()[string(StaysUp)]; met != c.want {
				t.Errorf("the requirement is %v, want %v", met, c.want)
			}
			if c.want == Valid {
				return
			}
			if !strings.Contains(res.Reason, "n2 crashed") || !strings.Contains(res.Reason, "inotify_init1") {
				t.Errorf("the reason is %q", res.Reason)
			}
			if len(saved.Unconfirmed) != 1 || facts.IsViolation(&saved.Unconfirmed[0]) {
				t.Errorf("the unconfirmed findings are %+v", saved.Unconfirmed)
			}
		})
	}
}

func TestAFailedAssertionIsAFindingWithItsStack(t *testing.T) {
	const log = "assertion failed: the index never decreases\nmain.apply()\n\tkv/apply.go:40"
	for _, kind := range []EventKind{NodeLogged, NodeCrashed} {
		test := fakeTest(t)
		test.Target = eventful{after: 4 * time.Second, events: []Event{{Kind: kind, Node: "n2", Text: "exit status 2", Log: log}}}
		test.Nemesis = lane(fakeFault{node: "n2", mayEnd: true})
		res, err := inBubble(t, test)
		if err != nil || res.Verdict != Invalid || !strings.Contains(res.Reason, "assertion failed: the index never decreases") {
			t.Fatalf("%s: got %v (%s), %v", kind, res.Verdict, res.Reason, err)
		}
		if f := res.Findings[0]; f.Log != log || !strings.Contains(f.Explanation, "at 4.000 s") || len(f.Faults) != 1 {
			t.Errorf("%s: the finding is %+v", kind, f)
		}
	}

	early := Recorded{Events: []Event{{At: -time.Second, Kind: NodeLogged, Node: "n1", Log: log}}}
	if found := judged(t, early).Findings; len(found) != 1 {
		t.Errorf("an assertion that failed before the load gives the findings %+v", found)
	}
	early.Info.Error = "n1 did not start"
	if found := judged(t, early).Findings; len(found) != 0 {
		t.Errorf("a failed start gives the findings %+v", found)
	}
}

func TestFailFastContinuesAfterAnAnomalyThatTheSimulatorMayHaveCaused(t *testing.T) {
	for kind, want := range map[EventKind]Validity{Unsimulated: Unknown, Noticed: Invalid} {
		test := fakeTest(t)
		test.FailFast = true
		test.Target = eventful{after: time.Second / 2, events: []Event{{Kind: kind, Node: "n1", Text: "n1 " + unsupportedCall}}}
		test.Workload = fakeWorkload(func(h history.History) Verdict {
			return Verdict{Validity: Invalid, Anomalies: []Anomaly{{Name: consistency.StaleRead, Witness: h.Pairs[:1]}}}
		})
		res, err := inBubble(t, test)
		if err != nil || res.Verdict != want {
			t.Fatalf("%s: got %v (%s), %v", kind, res.Verdict, res.Reason, err)
		}
		if info := res.Recorded.Info; info.StoppedAtViolation != (want == Invalid) || (info.LoadEnd < test.TimeLimit) != (want == Invalid) {
			t.Errorf("%s: the load ended at %s, and stopped at a violation: %t", kind, info.LoadEnd, info.StoppedAtViolation)
		}
	}
}
