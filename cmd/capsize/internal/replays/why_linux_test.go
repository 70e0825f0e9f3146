package replays

import (
	"encoding/json"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// localReads is a short run of a Raft service whose followers serve stale reads even without a fault.
const localReads = "raft/local-reads --nodes 3 --rate 400 --keys 2 --time-limit 2s --interval 1s --fault-duration 500ms"

func (u user) explanation(run store.Folder) *why.Explanation {
	u.Helper()
	e, err := why.Read(run)
	if err != nil || e == nil {
		u.Fatalf("the run has no explanation: %v", err)
	}
	return e
}

func (u user) messages(run store.Folder) []messages.Message {
	u.Helper()
	var all []messages.Message
	for line := range strings.Lines(capsizetest.ReadFile(u.T, run.Path(store.MessagesFile))) {
		var m messages.Message
		if err := json.Unmarshal([]byte(line), &m); err != nil {
			u.Fatal(err)
		}
		all = append(all, m)
	}
	return all
}

// searchFor yields the runs whose main finding has a name. A bug can have several symptoms, and why explains only the main one.
func (u user) searchFor(finding, arguments string) iter.Seq[store.Folder] {
	const maxViolations = 10
	return func(yield func(store.Folder) bool) {
		var res harness.Results
		for range maxViolations {
			run := u.searchFrom(res.Seed+1, arguments)
			res = harness.Results{}
			if err := json.Unmarshal([]byte(capsizetest.ReadFile(u.T, run.Path(store.ResultsFile))), &res); err != nil {
				u.Fatal(err)
			}
			if res.Findings[0].Name == finding && !yield(run) {
				return
			}
		}
	}
}

// neededMessage returns the first message of a kind that the node of a violation needed.
func neededMessage(e *why.Explanation, kind string) (why.Message, bool) {
	at := slices.IndexFunc(e.Messages.Found, func(m why.Message) bool {
		return m.Need == why.Needed && m.Kind == kind && m.To == e.Violation.Node
	})
	if at < 0 {
		return why.Message{}, false
	}
	return e.Messages.Found[at], true
}

// explainTwoLeaders returns the first run in which a heartbeat decided that there were two leaders, and the output of why. In other runs,
// a refusal races with the late vote, and ends the election if it comes first. The decisive moment is then after every heartbeat.
func (u user) explainTwoLeaders() (store.Folder, string) {
	u.Helper()
	for run := range u.searchFor("two leaders", "../../../../results/gallery/raft-as-published/repro.yaml") {
		output := u.expect(u.command("why %s --full", run.Dir), cli.ExitValid, "two leaders", "95% confidence")
		e := u.explanation(run)
		isDecisiveHeartbeat := func(m messages.Message) bool {
			return m.Kind == "heartbeat" && m.To == e.Violation.Node && m.DeliveredBetween(e.Messages.Since, e.Violation.At)
		}
		if slices.ContainsFunc(u.messages(run), isDecisiveHeartbeat) {
			return run, output
		}
		if _, isNeeded := neededMessage(e, "vote granted"); !isNeeded {
			u.Fatalf("the late vote was not found:\n%s", output)
		}
	}
	u.Fatal("no heartbeat was decisive for two leaders")
	return store.Folder{}, ""
}

// The cause is described in docs/evidence/hashicorp-raft.md.
func TestWhyFindsTheHeartbeatThatOvertakesAVote(t *testing.T) {
	testtier.Checkout(t, "../../../..")
	u := newUser(t)
	run, output := u.explainTwoLeaders()

	e := u.explanation(run)
	first, isNeeded := neededMessage(e, "heartbeat")
	if !isNeeded || e.NeedsNoFault() {
		t.Fatalf("the cause was not found:\n%s", output)
	}

	isOvertaken := func(m messages.Message) bool {
		return m.Kind == "vote granted" && m.To == first.To && m.Term < first.Term && m.DeliveredBetween(*first.Delivered, e.Violation.At)
	}
	if !slices.ContainsFunc(e.Diagram.Messages, isOvertaken) {
		t.Errorf("the diagram lacks the late vote: %+v", e.Diagram.Messages)
	}
	if page := capsizetest.ReadFile(t, run.Path(store.ReportFile)); !strings.Contains(page, first.Route()+": "+first.Title()) {
		t.Error("the page lacks the heartbeat")
	}
}

func TestFromAViolationToItsFix(t *testing.T) {
	for name, record := range caches {
		t.Run(name, func(t *testing.T) {
			u := newUser(t)
			run := record(u, 1)
			if _, err := os.Stat(run.Path(store.MessagesFile)); err == nil {
				t.Error("an ordinary run has recorded its messages")
			}

			// Futures that are not known to have failed before cannot prove a fix.
			u.expect(u.command("repro %s --futures --runs 2 --env FIXED=1", run.Dir), cli.ExitUnknown, "the decisive moment is unknown")

			u.expect(u.command("why %s --futures 6", run.Dir), cli.ExitValid, "stale read", "partition:n3: needed", "partition:n3 begins")
			isHeldRequest := func(m messages.Message) bool {
				return m.Held != nil && m.From == "n3" && m.Kind != ""
			}
			if !slices.ContainsFunc(u.messages(run), isHeldRequest) {
				t.Error("no labelled request of n3 was held by the partition")
			}
			write := map[string]string{"server": "PUT /registers", "go test": "forwarded write"}[name] // the test has its own labeler
			if !slices.ContainsFunc(u.messages(run), func(m messages.Message) bool { return strings.HasPrefix(m.Kind, write) }) {
				t.Errorf("no message is labelled %q", write)
			}

			u.expect(u.command("repro %s --futures --runs 6", run.Dir), cli.ExitViolation, "6 of 6 futures", "identical")
			u.expect(u.command("repro %s --futures --runs 6 --env FIXED=1", run.Dir), cli.ExitValid, "0 of 6 futures")
		})
	}
}

func TestMoreLogsForTheSameFailure(t *testing.T) {
	for name, verbose := range map[string]string{"server": "-- -verbose", "go test": "--env VERBOSE=1"} {
		t.Run(name, func(t *testing.T) {
			u := newUser(t)
			original := caches[name](u, 1)
			output := u.expect(u.command("repro %s %s", original.Dir, verbose), cli.ExitViolation, "history")
			repeated := u.resolve(store.Latest)
			if u.hasLogged(original, "serving GET") || !u.hasLogged(repeated, "serving GET") {
				t.Errorf("only the second run should log its requests:\n%s", output)
			}

			same := capsizetest.ReadFile(t, original.Path(store.HistoryFile)) == capsizetest.ReadFile(t, repeated.Path(store.HistoryFile))
			if strings.Contains(output, "identical") != same || strings.Contains(output, "differs") == same {
				t.Errorf("the histories are the same: %v\n%s", same, output)
			}
		})
	}
}

func (u user) hasLogged(run store.Folder, text string) bool {
	u.Helper()
	logs, _ := filepath.Glob(filepath.Join(run.Path(store.NodesDir), "n1", "*.log"))
	return slices.ContainsFunc(logs, func(path string) bool { return strings.Contains(capsizetest.ReadFile(u.T, path), text) })
}

func TestAViolationThatNeedsNoFault(t *testing.T) {
	u := newUser(t)
	run := u.search("testdata/needless-fault.yaml")
	u.expect(u.command("why %s --futures 4 --full", run.Dir), cli.ExitValid, "needs no fault", "replays without any fault fail")

	shrunk := t.TempDir()
	u.expect(u.command("shrink %s --out %s --budget 5m", run.Dir, shrunk), cli.ExitValid)
	p, err := plans.Read(filepath.Join(shrunk, "run", store.ReproFile))
	if err != nil || len(p.Schedule) > 0 {
		t.Errorf("the shrunk plan has the faults %+v: %v", p.Schedule, err)
	}
}

func TestAPausedServiceTakesItsMessagesWhenItResumes(t *testing.T) {
	u := newUser(t)
	run := u.search("testdata/needless-fault.yaml")
	u.expect(u.command("why %s --futures 0", run.Dir), cli.ExitValid, "identical history")

	const paused, resumed = 10 * time.Millisecond, 300 * time.Millisecond
	waited := 0
	for _, m := range u.messages(run) {
		if m.To != "n1" || m.Type != messages.Data {
			continue
		}
		if m.DeliveredBetween(paused, resumed) {
			t.Fatalf("message %d was delivered at %s, during the pause", m.ID, m.Delivered)
		}
		if m.WaitedInSocket() && m.Delivered != nil {
			waited++
		}
	}
	if waited == 0 {
		t.Error("no message waited for the end of the pause")
	}
}

func TestWhyFindsAMessageInTheBacklogOfAPausedServer(t *testing.T) {
	u := newUser(t)
	nativetest.Need(testtier.System(t), "go")
	u.expect(u.command("run testdata/cache/paused.yaml --seed 1"), cli.ExitViolation)
	run := u.resolve(store.Latest)
	output := u.expect(u.command("why %s", run.Dir), cli.ExitValid, "crash", "pause:n1: needed", "ms old): needed")

	found := u.explanation(run).Messages.Found
	if len(found) != 1 || found[0].Route() != "n2 → n1" || !found[0].WaitedInSocket() {
		t.Errorf("want only the expired request:\n%s", output)
	}
}

// In the first final reads, even correct replicas disagree about the most recent writes.
func TestADivergenceIsAboutAWriteThatNeverArrived(t *testing.T) {
	u := newUser(t)
	run := u.search("lww/send-once --nodes 3 --rate 300 --time-limit 6s")
	u.expect(u.command("why %s --futures 0", run.Dir), cli.ExitValid, "divergence")
	if at := u.explanation(run).Violation.Began; at < 20*time.Second {
		t.Errorf("the read at %s is blamed, before the replicas had time to converge", at)
	}
}

func TestWhyOfAZip(t *testing.T) {
	u := newUser(t)
	run := u.search(localReads)
	zip := filepath.Join(t.TempDir(), "bug.zip")
	u.expect(u.command("export %s -o %s", run.Dir, zip), cli.ExitValid)

	other := user{t, t.TempDir()}
	other.expect(other.command("why %s --futures 0", zip), cli.ExitValid)
	if e := other.explanation(other.resolve(run.ID())); e.Diagram.Recorded == 0 {
		t.Errorf("no messages were recorded: %+v", e)
	}
}

func TestWhatCannotBeExplained(t *testing.T) {
	testtier.Checkout(t, "../../../..")
	u := newUser(t)
	u.expect(u.command("run raft --runtime simulation --nodes 3 --rate 200 --time-limit 2s --nemesis none --seed 1"), cli.ExitValid)
	u.expect(u.command("why latest"), cli.ExitUsage, "has no violation")
	u.expect(u.command("debug ../../../../results/gallery/redis"), cli.ExitUsage, "was not simulated")
	u.expect(u.command("why ../../../../results/gallery/raft"), cli.ExitUsage, "found no anomalies")
	u.expect(u.command("why testdata/needless-fault.yaml"), cli.ExitUsage, "is a plan")

	run := u.search(localReads)
	u.expect(u.command("why %s --violation crash", run.Dir), cli.ExitUsage, `--violation "stale read"`)
	u.expect(u.command("why %s --futures 2", run.Dir), cli.ExitUsage, "invalid --futures")
	u.expect(u.command("why %s --budget 1ns", run.Dir), cli.ExitUnknown, "incomplete")
	u.expect(u.command("repro %s -- -verbose", run.Dir), cli.ExitUsage, "--env")

	// An explanation of another history would be worse than none.
	plan := strings.Replace(capsizetest.ReadFile(t, run.Path(store.ReproFile)), "rate: 400", "rate: 300", 1)
	if err := os.WriteFile(run.Path(store.ReproFile), []byte(plan), 0o600); err != nil {
		t.Fatal(err)
	}
	u.expect(u.command("why %s", run.Dir), cli.ExitUnknown, "the replay does not match the run")
}
