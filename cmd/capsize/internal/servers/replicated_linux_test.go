package servers

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// replicatedProject returns a project whose plan runs a script of testdata/replicated.
func replicatedProject(t *testing.T, command, rest string) project {
	p := newProject(t, "python3")
	if err := os.CopyFS(p.dir, os.DirFS("testdata/replicated")); err != nil {
		t.Fatal(err)
	}
	p.write("capsize.yaml", "run: python3 {here}/"+command+"\n"+rest+"\n")
	return p
}

const (
	withPeers = " {name} {others-spaced:{name}}"
	// simulated has a low rate and an ordered journal only to save time.
	simulated = "capsize run --allow-command --runtime simulation --seed 1 --rate 30 --tuning journal=ordered "
)

func TestTheDefaultFaultsCutThePowerAndGiveEachNodeItsTurn(t *testing.T) {
	t.Parallel()
	p := replicatedProject(t, "primary.py"+withPeers, "speaks: http")
	p.typed(simulated+"--env BUG=no-fsync --fail-fast", exitcode.Violation)
	p.typed(simulated, exitcode.Valid)
	p.typed("grep -c '\"untested: ' results/runs/latest/results.json", 1)
}

func TestTheDefaultFaultsIsolateTheLeaderAndEveryReplicaIsRead(t *testing.T) {
	t.Parallel()
	p := replicatedProject(t, "raft.py"+withPeers, "speaks: http")
	p.typed(simulated+"--env BUG=leader-reads --fail-fast", exitcode.Violation, "stale")
	p.typed(simulated, exitcode.Valid)
	p.typed("grep -c '\"untested: ' results/runs/latest/results.json", 1)

	const withoutElection = simulated + "--nemesis slow:one:20ms --time-limit 8s "
	p.typed(withoutElection, exitcode.Valid)
	p.typed(withoutElection+"--env BUG=follower-skips", exitcode.Violation, "k0")
	p.typed("capsize show latest --full", exitcode.Violation, "to read its copy of the data")
}

func TestARecoveredClusterIsAsBefore(t *testing.T) {
	t.Parallel()
	p := replicatedProject(t, "roles.py {name}", `speaks: http
leader: GET /leader
ready: GET /ready
admin: {backup: POST /backup}
time_limit: 8s
schedule:
  - {at: 1s, for: 500ms, fault: "admin:n2:backup"}
  - {at: 2s, for: 500ms, fault: "admin:n2:backup"}
  - {at: 4s, for: 1s, fault: "kill:all"}`)

	p.typed(simulated, exitcode.Valid, "the data of n2 and n3, because no other node became")
	p.typed(simulated+"--env BUG=shards", exitcode.Valid)
	p.typed(simulated+"--env BUG=rival", exitcode.Violation, "n1, n2 and n3 each still claimed to be the leader")
	p.typed(simulated+"--env BUG=unready", exitcode.Violation, "was still not ready")
	p.typed(simulated+"--env BUG=backup", exitcode.Violation, "the command backup still failed")
}

func TestChecksNeedNoComposeProject(t *testing.T) {
	t.Parallel()
	const run = "capsize run --allow-command --seed 1 --rate 30 --nemesis none --time-limit 2s "
	const check = "checks:\n  the log is not empty:\n    PLACE: test {name} != n1 -o -s wal.jsonl -a -z \"$BUG\"\n"
	for _, plan := range []string{
		"run: python3 {here}/roles.py {name}\nspeaks: http\n" + strings.Replace(check, "PLACE", "all", 1),
		"roles:\n  n: {run: 'python3 {here}/roles.py {name}', speaks: http}\n" +
			strings.Replace(check, "PLACE", "n", 1),
	} {
		p := replicatedProject(t, "", "")
		p.write("capsize.yaml", plan)
		p.typed(run, exitcode.Valid, "passed")
		p.typed(run+"--runtime simulation --env BUG=check", exitcode.Violation, "the log is not empty")
	}

	p := replicatedProject(t, "roles.py {name}", "speaks: http\nchecks: {it runs: {n4: 'true'}}")
	p.typed(run, exitcode.Usage, "capsize.yaml:3", `unknown node "n4"`)
}

func TestAFullDiskDoesNotExcuseALaterPanic(t *testing.T) {
	t.Parallel()
	p := replicatedProject(t, "panics.py", "speaks: http\ntime_limit: 14s")
	p.write("early.yaml", "[{at: 1s, for: 1s, fault: fill}]")
	p.write("late.yaml", "[{at: 10s, for: 3s, fault: fill}]")
	p.typed(simulated+"--schedule early.yaml", exitcode.Violation, "index out of range")
	p.typed(simulated+"--schedule late.yaml", exitcode.Valid)
}

func TestAServerThatIgnoresIfMatchHasAViolation(t *testing.T) {
	t.Parallel()
	p := replicatedProject(t, "objects.py", `calls:
  read: GET /{key}
  write: PUT /{key} {value}
  cas: "PUT /{key} -H 'If-Match: {read:header.ETag}' {new}"
empty_if: ^404
mismatch_if: ^412`)

	const run = simulated + "--nemesis none --time-limit 10s "
	p.typed(run, exitcode.Valid)
	p.typed(run+"--env BUG=1", exitcode.Violation, "accepted a compare-and-set", "If-Match")
	p.typed(run+"--env BUG=1 --no-contract", exitcode.Violation, "compare-and-set")
	p.typed(run+"--env BUG=1 --without cas", exitcode.Valid)
	p.typed("capsize contract --allow-command --env BUG=1", exitcode.Violation,
		"✗ A compare-and-set that expects the previous value")
}

func TestAServerThatIsSlowToStartGetsLongerSwarms(t *testing.T) {
	t.Parallel()
	lengths := map[string]time.Duration{}
	for _, delay := range []string{"0", "9"} {
		p := replicatedProject(t, "", "")
		p.write("capsize.yaml", "run: sh -c 'sleep $DELAY; exec python3 {here}/quorum.py"+withPeers+"'\nspeaks: http\n")
		// The verdict does not matter, and a low rate saves time.
		p.typed("capsize run --allow-command --runtime simulation --nemesis swarm --seed 1 --rate 5 --env DELAY="+delay+
			"; true", 0)
		info, err := harness.ReadInfo(filepath.Join(p.dir, "results/runs/latest"))
		if err != nil {
			t.Fatal(err)
		}
		lengths[delay] = info.TimeLimit
	}
	if lengths["9"] != 4*lengths["0"] {
		t.Errorf("by the seconds of delay, the runs last %v", lengths)
	}
}
