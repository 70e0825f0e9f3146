package harness

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
)

func TestTriggersAreReadBack(t *testing.T) {
	for _, text := range []string{"300ms after leader changes", "0s after n2 leads", "1s after partition:n1,n2|n3 ends",
		"1m0s after fault starts", "1s after an odd name ends", "1.5ms before leader changes", "1s before kill:one ends"} {
		if m, err := ParseTrigger(text); err != nil || m.String() != text {
			t.Errorf("%q is read as %+v, %v", text, m, err)
		}
	}
	for _, text := range []string{"", "1s", "1s after", "1s after leads", "-1s after n2 leads", "soon after n2 leads",
		"1s after leader leads", "1s after n2 changes", "1s after fault leads", "1s after n2 sleeps", "n2 leads"} {
		if m, err := ParseTrigger(text); err == nil || !strings.Contains(err.Error(), `"leader changes", "n2 leads"`) {
			t.Errorf("%q is read as %+v, %v", text, m, err)
		}
	}
}

func trigger(t *testing.T, text string) Trigger {
	t.Helper()
	m, err := ParseTrigger(text)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// TestStrikesWaitForEvents runs a lane with a fault from 2 s to 3 s, after which n2 leads at 3.4 s, and another with one
// that waits.
func TestStrikesWaitForEvents(t *testing.T) {
	for when, want := range map[string]time.Duration{
		"300ms after leader changes": 3700 * ms,
		"300ms after n2 leads":       3700 * ms,
		"300ms after n1 leads":       9 * sec, // which does not happen: it comes 3 s late
		"100ms after fault starts":   2100 * ms,
		"100ms after first ends":     3100 * ms,
	} {
		synctest.Test(t, func(t *testing.T) {
			schedule := [][]Strike{{{At: 2 * sec, For: sec, Fault: actingFault{name: "first"}}},
				{{At: 6 * sec, For: sec, Fault: actingFault{name: "second"}, When: trigger(t, when)}}}
			l := newLanes(nil, time.Now(), func(history.Strike) error { return nil }, slog.New(slog.DiscardHandler))
			time.AfterFunc(3400*ms, func() { l.events.add("n2", "leads") })
			ctx, cancel := context.WithTimeout(t.Context(), 20*sec)
			defer cancel()
			l.run(ctx, schedule)
			if s := l.snapshot()[1]; s.Began != want || s.When != when || s.PlannedAt != 6*sec {
				t.Errorf("%s: struck at %v, expected %v (%+v)", when, s.Began, want, s)
			}
		})
	}
}

// A strike waits for what happens after the previous one of its lane.
func TestAnEventCountsOnce(t *testing.T) {
	f := actingFault{name: "f"}
	when := trigger(t, "0s after leader changes")
	synctest.Test(t, func(t *testing.T) {
		l := newLanes(nil, time.Now(), func(history.Strike) error { return nil }, slog.New(slog.DiscardHandler))
		for _, at := range []time.Duration{sec, 4 * sec} {
			time.AfterFunc(at, func() { l.events.add("n1", "leads") })
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*sec)
		defer cancel()
		l.run(ctx, [][]Strike{{{At: 2 * sec, For: sec, Fault: f, When: when}, {At: 3 * sec, For: sec, Fault: f, When: when}}})
		if all := l.snapshot(); all[0].Began != sec || all[1].Began != 4*sec {
			t.Errorf("struck at %v and %v", all[0].Began, all[1].Began)
		}
	})
}

// TestARunTellsItsFaultsWhoLeads has a target that reports who leads, a second after the start.
func TestARunTellsItsFaultsWhoLeads(t *testing.T) {
	test := fakeTest(t)
	test.Target = eventful{after: sec, events: []Event{{Kind: NodeLeads, Node: "n1", Term: 7}}}
	test.Schedule = [][]Strike{{{At: 5 * sec, For: sec, Fault: fakeFault{node: "n2"}, When: trigger(t, "500ms after n1 leads")}}}
	res, err := inBubble(t, test)
	if err != nil || len(res.Faults) != 1 || res.Faults[0].StartMS != 1500 {
		t.Errorf("%+v, %v", res.Faults, err)
	}
}

func TestWhatNeverHappensIsRefused(t *testing.T) {
	for when, want := range map[string]string{
		"1s after n9 leads":      `unknown node "n9" in the trigger "1s after n9 leads" (expected one of: n1`,
		"1s after kill:one ends": `refers to the fault "kill:one", which is not in the schedule`,
		"1s before n1 leads":     "needs the simulation runtime",
	} {
		test := fakeTest(t)
		test.Schedule = [][]Strike{{{At: sec, For: sec, Fault: actingFault{name: "f"}, When: trigger(t, when)}}}
		if _, err := inBubble(t, test); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", when, err)
		}
	}
}

func TestTooManyLanesThatWaitInsideANodeAreRefused(t *testing.T) {
	starts := Strike{Fault: actingFault{name: "f"}, When: trigger(t, "0s after node renames")}
	ends := Strike{Fault: actingFault{name: "f"}, Until: trigger(t, "0s after node syncs")}
	schedule := slices.Repeat([][]Strike{{starts, starts}}, nodeevent.MaxLanes)

	if err := checkTriggers(append(schedule, []Strike{{Fault: starts.Fault}}), VirtualRuntime); err != nil {
		t.Error(err)
	}
	if err := checkTriggers(append(schedule, []Strike{ends}), VirtualRuntime); err == nil || !strings.Contains(err.Error(), "8 lanes wait") {
		t.Errorf("one lane too many: %v", err)
	}
}

// TestAFaultEndsAfterAnEvent has new leaders at 3 s and 5 s, and faults that begin at 2 s and last for 10 s at most.
func TestAFaultEndsAfterAnEvent(t *testing.T) {
	for until, want := range map[string]time.Duration{
		"300ms after leader changes": 3300 * ms,
		"0s after n2 leads":          5 * sec,
		"0s after n3 leads":          12 * sec,
	} {
		synctest.Test(t, func(t *testing.T) {
			l := newLanes(nil, time.Now(), func(history.Strike) error { return nil }, slog.New(slog.DiscardHandler))
			for name, at := range map[string]time.Duration{"n3": sec, "n1": 3 * sec, "n2": 5 * sec} {
				time.AfterFunc(at, func() { l.events.add(name, "leads") })
			}
			ctx, cancel := context.WithTimeout(t.Context(), 20*sec)
			defer cancel()
			l.run(ctx, [][]Strike{{{At: 2 * sec, For: 10 * sec, Fault: actingFault{name: "f"}, Until: trigger(t, until)}}})
			if s := l.snapshot()[0]; s.Heal != want || s.Until != until {
				t.Errorf("%s: ended at %v, expected %v", until, s.Heal, want)
			}
		})
	}
}

// TestAnOptionalFaultNeedNotComeBefore: where nothing is known beforehand, it strikes at its time.
func TestAnOptionalFaultNeedNotComeBefore(t *testing.T) {
	test := fakeTest(t)
	test.Schedule = [][]Strike{{{At: sec, For: sec, Fault: fakeFault{node: "n1"}, When: trigger(t, "1s before n1 leads"), Optional: true}}}
	res, err := inBubble(t, test)
	if err != nil || len(res.Faults) != 1 || res.Faults[0].StartMS != 1000 {
		t.Errorf("%+v, %v", res.Faults, err)
	}
}

// plainNode cannot report events, and breakableNode can.
type (
	plainNode     struct{ Node }
	breakableNode struct {
		plainNode
		Breakpointer
	}
	oneNode struct {
		Cluster
		node Node
	}
)

func (c oneNode) Nodes() []Node { return []Node{c.node} }

func TestAnOptionalTriggerNeedsAKnownNodeWhereItCouldHappen(t *testing.T) {
	misspelled := trigger(t, "0s after n9 renames")
	if err := misspelled.supported(oneNode{node: breakableNode{}}, []string{"n1"}, true); err == nil {
		t.Error("the unknown node was accepted")
	}
	if err := misspelled.supported(oneNode{node: plainNode{}}, []string{"n1"}, true); err != nil {
		t.Errorf("where no node reports events: %v", err)
	}
}
