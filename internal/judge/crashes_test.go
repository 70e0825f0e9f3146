package judge

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

func TestExitsWithOneCodeAndDifferentMessagesAreDifferentCrashes(t *testing.T) {
	exit := func(node, log string) record.Event {
		return record.Event{Kind: record.NodeCrashed, Node: node, At: 1, Text: "exit code 1", Log: log}
	}
	found := judged(t, facts.Record{Events: []record.Event{exit("n1", "cannot read block 7"), exit("n2", "no leader"), exit("n3", "cannot read block 9")}}).Findings
	if len(found) != 2 || found[0].Crash != "cannot read block N" || found[0].Count != 2 || found[1].Crash != "no leader" {
		t.Errorf("%+v", found)
	}
}

func TestAChildsCrashBeforeTheLoadIsAFindingIfTheClusterStarted(t *testing.T) {
	crash := record.Event{At: -time.Second, Kind: record.ChildCrashed, Node: "n1", Text: "worker died of SIGABRT", Log: "no such option"}
	for failure, want := range map[string]int{"": 1, "n1 exited during startup": 0} {
		if found := judged(t, facts.Record{Events: []record.Event{crash}, Info: record.RunInfo{Error: failure}}).Findings; len(found) != want {
			t.Errorf("%q: the findings are %+v", failure, found)
		}
	}
}

func TestACrashSaysWhetherItsNodeStayedDown(t *testing.T) {
	found := judged(t, facts.Record{Events: []record.Event{
		{At: 1, Kind: record.NodeCrashed, Node: "n1", Log: "FATAL no leader"},
		{At: 2, Kind: record.NodeCrashed, Node: "n2", Log: "FATAL no log\nINFO closing"},
		{At: 3, Kind: record.NodeStarted, Node: "n1"},
	}}).Findings
	if len(found) != 2 || found[0].StayedDown || !found[1].StayedDown {
		t.Errorf("the findings are %+v", found)
	}
}

func TestAFullDiskExcusesNoEarlierCrash(t *testing.T) {
	rec := facts.Record{Events: []record.Event{
		{At: time.Second, Kind: record.NodeCrashed, Node: "n2"}, {At: time.Minute, Kind: record.DiskFull, Node: "n2"},
	}}
	if found := judged(t, rec).Findings; len(found) != 1 {
		t.Errorf("got %+v", found)
	}
}
