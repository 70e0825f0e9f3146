package harness

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// buggyTarget is a target that only has known bugs.
type buggyTarget struct {
	Target
	bugs []KnownBug
}

func (t buggyTarget) About() About { return About{KnownBugs: t.bugs} }

func TestAFindingMatchesAKnownBugOnlyIfItMeetsEveryCondition(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	log := filepath.Join(folder.Dir, store.NodesDir, "n1", "server.log")
	if err := os.MkdirAll(filepath.Dir(log), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(log, []byte("WARN orphaned stream\npanic: log is empty\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	lost := []string{consistency.LostWrite}
	for name, c := range map[string]struct {
		bug  KnownBug
		want string // the finding that matches
	}{
		"everything":           {KnownBug{FixedIn: "2.10.23", Signature: Signature{lost, []string{"kill"}, "orphaned", "conflict"}}, consistency.LostWrite},
		"no signature":         {KnownBug{}, ""},
		"a fixed version":      {KnownBug{FixedIn: "2.9.30", Signature: Signature{Anomalies: lost}}, ""},
		"an idle fault":        {KnownBug{Signature: Signature{Anomalies: lost, Faults: []string{"unplug"}}}, ""},
		"another log line":     {KnownBug{Signature: Signature{Anomalies: lost, Log: "out of range"}}, ""},
		"another error":        {KnownBug{Signature: Signature{Anomalies: lost, Error: "timeout"}}, ""},
		"an allowed anomaly":   {KnownBug{Signature: Signature{Anomalies: []string{consistency.StaleRead}}}, ""},
		"the crash's own line": {KnownBug{Signature: Signature{Anomalies: CannotRestart(), Log: "log is empty"}}, "crash"},
		"a line before it":     {KnownBug{Signature: Signature{Anomalies: CannotRestart(), Log: "orphaned"}}, ""},
	} {
		res := Results{
			Verdict: Invalid, Nodes: []string{"n1"}, Recorded: &Recorded{Info: RunInfo{Versions: map[string]string{"server": "db 2.10.17"}}},
			Faults: []record.FaultResult{{Fault: "kill:all", TookEffect: true}, {Fault: "unplug:one"}},
			Findings: []Finding{
				{Name: consistency.LostWrite, Promised: true, Ops: []record.OpResult{{Error: "a conflict"}}},
				{Name: "crash", Promised: true, Crash: "panic: log is empty", Log: "panic: log is empty\n\ngoroutine 1 [running]:"},
				{Name: consistency.StaleRead},
			},
		}
		c.bug.Title = name
		res.RecognizeBugs(buggyTarget{bugs: []KnownBug{c.bug}}, folder)

		for _, f := range res.Findings {
			if (f.KnownBug.Title == name) != (f.Name == c.want) || res.Verdict != Invalid {
				t.Errorf("%s: the %s has the known bug %q, and the verdict is %s", name, f.Name, f.KnownBug.Title, res.Verdict)
			}
		}
	}
}
