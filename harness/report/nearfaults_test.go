package report

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// lostAmongFaults is a run of one node that acknowledged a write at 1 s and lacked it at 30 s. The faults begin at 2 s, 3 s and so on.
func lostAmongFaults(faults ...string) Input {
	lost := harness.Finding{Name: "lost write", Guarantee: harness.Durable, Promised: true, Impossible: 2,
		Summary: "1 of 9 acknowledged writes was lost", Explanation: "The write was lost.",
		Ops: []harness.OpResult{
			{Index: 0, End: 1, Node: "n1", F: "write", Input: int64(7), Outcome: history.OK, CallMS: 1000, ReturnMS: new(1001.0)},
			{Index: 2, End: 3, Node: "n1", F: "read", Outcome: history.OK, CallMS: 30_000, ReturnMS: new(30_001.0)},
		}}
	in := Input{Results: harness.Results{Verdict: harness.Invalid, Target: "cache"}}
	for i, fault := range faults {
		start := 2000 + 1000*float64(i)
		in.Results.Faults = append(in.Results.Faults, harness.FaultResult{ID: i + 1, Fault: fault, State: "healed", TookEffect: true,
			Nodes: []string{"n1"}, StartMS: start, EndMS: new(start + 500), Effects: history.InferEffects(fault)})
		lost.Faults = append(lost.Faults, i+1)
	}
	for _, at := range []time.Duration{27, 28, 29} {
		lost.Events = append(lost.Events, harness.Event{Kind: harness.NodeStarted, Node: "n1", At: at * time.Second},
			harness.Event{Kind: harness.NodeLeads, Node: "n1", At: at * time.Second})
	}
	in.Results.Findings = []harness.Finding{lost}
	return in
}

func TestTheKillThatLostAWriteIsShown(t *testing.T) {
	pauses := strings.Repeat("pause:one ", 8)
	in := lostAmongFaults(strings.Fields(pauses + "kill:one " + pauses + "slow:one kill:one slow:one " + pauses)...)
	f := in.Results.Findings[0]

	text := textOf(t, in, TextOptions{})
	for _, want := range []string{"10.000 s  n1 was down", "… 24 more faults (22 pause, 1 kill, 1 slow)"} {
		if !strings.Contains(text, want) {
			t.Errorf("the text lacks %q:\n%s", want, text)
		}
	}
	if strings.Contains(text, "started") || strings.Count(text, "was first seen as leader") != 1 {
		t.Errorf("events take the lines of faults:\n%s", text)
	}
	if when := whenText(f, in.Results.Faults); !strings.Contains(when, "fault #9 kill:one") || !strings.Contains(when, "24 more faults") {
		t.Errorf("when: %s", when)
	}
	if kept, _ := nearestFaults(f, in.Results.Faults, 1); len(kept) != 1 || kept[0].ID != 9 {
		t.Errorf("with room for one fault, got %v", kept)
	}
}

func TestAPowerLossIsShownBeforeANearerKill(t *testing.T) {
	in := lostAmongFaults("kill:one", "pause:one", "unplug:all")
	if kept, _ := nearestFaults(in.Results.Findings[0], in.Results.Faults, 1); len(kept) != 1 || kept[0].Fault != "unplug:all" {
		t.Errorf("with room for one fault, got %v", kept)
	}
}

func TestThePartitionInWhichAWriteWasLostIsShownFirst(t *testing.T) {
	for start, want := range map[float64]string{500: "partition:leader", 1500: "unplug:all"} {
		in := lostAmongFaults("partition:leader", "unplug:all")
		in.Results.Faults[0].StartMS = start
		in.Results.Faults[0].Sides = [][]string{{"n1"}, {"n2", "n3"}}
		if kept, _ := nearestFaults(in.Results.Findings[0], in.Results.Faults, 1); len(kept) != 1 || kept[0].Fault != want {
			t.Errorf("with a partition from %v ms, got %v, want %s", start, kept, want)
		}
	}
}

func TestAListOfOmittedFaultsEndsAfterAWholeKind(t *testing.T) {
	faults := lostAmongFaults("unplug:all", "pause:one", "kill:one", "partition:one").Results.Faults
	if got := moreFaultsText(faults); got != "4 more faults (1 unplug, 1 pause, 1 kill, …)" {
		t.Errorf("got %q", got)
	}
}

func TestFaultsNearAnyOperationAreShown(t *testing.T) {
	in := lostAmongFaults(strings.Fields(strings.Repeat("pause:one ", 28))...)
	f := in.Results.Findings[0]
	f.Guarantee = harness.Linearizable

	kept, omitted := nearestFaults(f, in.Results.Faults, 2)
	if len(kept) != 2 || kept[0].ID != 1 || kept[1].ID != 28 || len(omitted) != 26 {
		t.Errorf("kept %v and omitted %d, want the first and the last", kept, len(omitted))
	}
}

func TestTheTimelineShowsTheFaultsBeforeAViolation(t *testing.T) {
	for _, c := range []struct{ faults, shown, hidden string }{
		{faults: "unplug:one pause:one", shown: "2.000 s  n1 lost power", hidden: "paused"},
		{faults: "slow:one pause:one", shown: "3.000 s  n1 was paused", hidden: "2.000 s"},
	} {
		in := lostAmongFaults(strings.Fields(c.faults)...)
		f := &in.Results.Findings[0]
		f.Faults, f.Events = nil, nil
		f.Ops[0].CallMS, f.Ops[0].ReturnMS = 20_000, new(20_001.0)
		if text := textOf(t, in, TextOptions{}); !strings.Contains(text, c.shown) || strings.Contains(text, c.hidden) {
			t.Errorf("after %s, the text should have %q, but not %q:\n%s", c.faults, c.shown, c.hidden, text)
		}
	}
}
