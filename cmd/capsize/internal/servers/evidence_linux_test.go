package servers

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// losesWrites is the rest of a plan in which the primary loses acknowledged writes that its backups have.
const losesWrites = `speaks: http
headers: ["Authorization: Bearer 4f9c1d77e0b2"]
env: [BUG=no-fsync, DB_PASSWORD=sesame-4711]
rate: 60
time_limit: 4s
seed: 1
schedule: [{at: 2s, for: 500ms, fault: "unplug:n1"}]`

// checkIssue exports the latest failure, and returns the page.
func checkIssue(t *testing.T, p project) string {
	p.typed("capsize export latest-failed --allow-command -o bug.md", exitcode.Valid, "wrote bug.md")
	text, err := os.ReadFile(filepath.Join(p.dir, "bug.md"))
	if err != nil {
		t.Fatal(err)
	}
	page := string(text)
	for _, want := range []string{
		"3 nodes", "n1 lost power", "> GET /registers/", "< HTTP/1.1 ", "wal.jsonl",
		"primary.py n1 n2 n3", "BUG=no-fsync",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
	for _, private := range []string{p.dir, "4f9c1d77e0b2", "sesame-4711", "capsize "} {
		if strings.Contains(page, private) {
			t.Errorf("the page has %q:\n%s", private, page)
		}
	}
	return page
}

func TestTheFilesOfASimulationCanBeSeenAtAnyMoment(t *testing.T) {
	t.Parallel()
	p := replicatedProject(t, "primary.py"+withPeers, losesWrites)
	p.typed("capsize run --allow-command --runtime simulation --tuning tearing=off", exitcode.Violation)
	p.typed("capsize explain latest-failed", exitcode.Violation, "> GET /registers/")

	const files = "capsize files latest-failed --allow-command "
	p.typed(files+"--at 1.9s -o before", exitcode.Valid)
	p.typed(files+"--at 2.2s -o after", exitcode.Valid, "wal.jsonl", "The power loss of n1 at 2.0")
	p.typed("test $(cat before/n1/wal.jsonl | wc -c) -gt $(cat after/n1/wal.jsonl | wc -c)", 0)
	p.typed(files+"-o after", exitcode.Usage, "exists already")
	p.typed(files+"--at 1h", exitcode.Usage, "the run lasts")
	if page := checkIssue(t, p); !strings.Contains(page, "The power loss of n1") {
		t.Errorf("the page does not say what was discarded:\n%s", page)
	}
}

func TestOnlyAFailedRealRunKeepsItsFilesAndItsRequests(t *testing.T) {
	t.Parallel()
	p := replicatedProject(t, "primary.py"+withPeers, losesWrites)
	p.typed("capsize run --allow-command", exitcode.Violation)
	p.typed("capsize show latest --full", exitcode.Violation, "32 MB")
	p.typed("capsize files latest -o disks && test -s disks/n2/wal.jsonl", exitcode.Valid, "at the end of the run")
	p.typed("capsize files latest --at 1s", exitcode.Usage, "was not simulated")
	p.typed("find results -name wal.jsonl | grep .", 1)
	checkIssue(t, p)

	p.typed("sed -i /schedule/d capsize.yaml && capsize run --allow-command --nemesis none", exitcode.Valid)
	p.typed("capsize files latest", exitcode.Usage, "only after a violation")
	p.typed("capsize export latest --to issue", exitcode.Usage, "no violation")
	p.typed("test -e results/runs/latest/wire.jsonl", 1)
}
