package nights

import (
	"os"
	"path/filepath"
	"testing"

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

	n := Judge(State{Name: "2"}, runs)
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
