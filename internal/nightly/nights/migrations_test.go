package nights

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// earlierHistory is a history in the wording of an earlier release.
const earlierHistory = `{"night":"1","cell":"db","target":"db","faults":"kill","seed":1,"verdict":"invalid",` +
	`"failure":{"target":"db","guarantee":"stays-up","anomaly":"failure in a log","faults":"kill"},` +
	`"what":"n2 has a failure in its log: WARNING: DATA RACE"}
{"night":"1","cell":"db","target":"db","faults":"kill","seed":2,"verdict":"invalid",` +
	`"failure":{"target":"db","guarantee":"one-leader","anomaly":"two leaders","faults":"kill"},"what":"n1 and n2 both led in term 4"}
{"night":"1","cell":"db","target":"db","faults":"kill","seed":3,"verdict":"unknown","what":"this run proves nothing: no call was made"}
{"night":"1","cell":"db2","target":"db","faults":"fill","seed":1,"verdict":"error","refused":true,"what":"refused: db has no disk"}
`

func readEarlierHistory(t *testing.T) []Run {
	t.Helper()
	path := filepath.Join(t.TempDir(), "history.jsonl")
	if err := os.WriteFile(path, []byte(earlierHistory), 0o600); err != nil {
		t.Fatal(err)
	}
	runs, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

func TestAKnownFailureStaysKnownWhenItsWordingChanges(t *testing.T) {
	runs := readEarlierHistory(t)
	for seed, events := range [][]harness.Event{
		{{Kind: harness.NodeLogged, Node: "n2", Log: "WARNING: DATA RACE\nWrite at 0x00c000012345 by goroutine 7:"}},
		{{Kind: harness.NodeLeads, Node: "n1", Term: 4}, {Kind: harness.NodeLeads, Node: "n2", Term: 4}},
	} {
		res := harness.Judge(t.Context(), harness.Recorded{Info: harness.RunInfo{Target: "db"}, Events: events}, nil, harness.Budget{})
		if res.Reason == runs[seed].What {
			t.Fatalf("the wording is the same as in the earlier release: %s", res.Reason)
		}

		r := run("2", "db", uint64(seed), res.Verdict)
		r.Failure = FingerprintOf(res, r.Faults)
		r.What = res.Reason
		runs = append(runs, r)
	}

	n := judge(State{Name: "2"}, runs)
	if len(n.New) != 0 || len(n.Known) != 2 || n.Exit != 0 {
		t.Errorf("%s Exit code %d; expected 2 known failures and exit code 0", n.Headline, n.Exit)
	}
}

func TestEarlierPrefixesAreDropped(t *testing.T) {
	runs := readEarlierHistory(t)
	if runs[2].What != "no call was made" || runs[3].What != "db has no disk" {
		t.Errorf("the reasons are %q and %q", runs[2].What, runs[3].What)
	}
}

func TestAMigratedLineKeepsItsOriginAndDoesNotChangeAgain(t *testing.T) {
	runs := readEarlierHistory(t)
	path := filepath.Join(t.TempDir(), "history.jsonl")
	if err := Write(path, runs); err != nil {
		t.Fatal(err)
	}
	again, err := Read(path)
	if err != nil || !reflect.DeepEqual(again, runs) || again[0].Format != withoutIdentities {
		t.Errorf("got %+v and %v, want %+v", again, err, runs)
	}
}

func TestFormerIdentitiesFollowFromTheFindings(t *testing.T) {
	for want, event := range map[Identity]harness.Event{
		"":                        {Kind: harness.NodeCrashed, Text: "exit code 1", Log: "FATAL no leader"},
		"crash (INFO closing)":    {Kind: harness.NodeCrashed, Text: "exit code 1", Log: "FATAL no log\nINFO closing"},
		"crash (died of SIGABRT)": {Kind: harness.ChildCrashed, Text: "died of SIGABRT", Log: "FATAL no log"},
	} {
		event.Node = "n1"
		event.At = time.Second
		res := harness.Judge(t.Context(), harness.Recorded{Events: []harness.Event{event}}, nil, harness.Budget{})
		if got := formerIdentity(res.Findings[0]); got != want {
			t.Errorf("%+v: got %q, want %q", event, got, want)
		}
	}
}

func TestAnEarlierNightGetsIdentitiesAndTodaysCommands(t *testing.T) {
	var stored StoredNight
	const text = `{"new": [{"target": "db", "anomaly": "crash", "command": "capsize run db --runtime virtual"}],
		"groups": [{"target": "db", "anomalies": ["crash (no log)"]}, {"target": "db", "anomalies": ["lost write"]}],
		"undecided": [{"runs": 2, "cells": ["db --duration 1s"]}]}`
	if err := json.Unmarshal([]byte(text), &stored); err != nil {
		t.Fatal(err)
	}

	n := stored.Migrate()
	if f := n.New[0]; !f.New || f.Identity != "crash" || f.Command != "capsize run db --runtime simulation" {
		t.Errorf("the failure is %+v", f)
	}
	if !slices.Contains(n.Groups[0].Anomalies, "crash") || slices.Contains(n.Groups[1].Anomalies, "crash") {
		t.Errorf("the groups are %+v", n.Groups)
	}
	if len(n.Excused) != 1 || n.Excused[0].Cells[0] != "db --fault-duration 1s" {
		t.Errorf("the excused runs are %+v", n.Excused)
	}
}
