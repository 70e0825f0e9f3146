package compose

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// runNatively is a short run of a project under a power loss.
const runNatively = "capsize run compose.yaml --runtime native" + onePowerLoss

func TestAnApplicationWithTheNameOfAToolIsTested(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/tool-name", "redis", "postgres/patroni")
	t.Parallel()
	w.expect("capsize run compose.yaml --failover 100ms"+onePowerLoss, exitcode.Violation, "clients http to express on port 3000", "lost")
}

func TestTheReplicatedServersAreTestedAndNotTheirMonitor(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/monitor-db", "postgres")
	t.Parallel()
	w.expect(runNatively, exitcode.Violation, "clients postgres to node1 and node2 ", "acknowledged writes were lost")
}

func TestTheUsersTablesAreLeftAlone(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/own-table", "postgres")
	t.Parallel()
	w.expect(`sed -i 's/^exec postgres/& -c log_statement=all/' start.sh`, 0)
	w.expect(runNatively+" --time-limit 8s --interval 5s", exitcode.Valid)
	w.expect("grep -oh 'statement: .*' results/runs/latest/nodes/db/server.log | grep -o '[a-z_]*accounts' | sort -u", 0, "^capsize_accounts$")
}

func TestTheLoadWaitsForASlowJob(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/slow-job", "redis", "postgres")
	t.Parallel()
	w.expect(runNatively, exitcode.Valid, `setup \(a job\)`)
}

// A simulation and its replay have processes of their own, which know the jobs only from the plan.
func TestASimulationWaitsForASlowJob(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/slow-job", "redis", "postgres")
	t.Parallel()
	w.expect("capsize run compose.yaml --runtime simulation --connect store --tuning journal=ordered --out first"+onePowerLoss, exitcode.Valid)
	w.expect("cp first/latest/repro.yaml . && capsize run repro.yaml --allow-command --out again", exitcode.Valid)
	w.expect("cmp first/latest/history.jsonl again/latest/history.jsonl", 0)

	// A replay is not inspected, so these are the failures of the run itself.
	const replay = "capsize run repro.yaml --allow-command"
	w.expect(replay+" --start-timeout 20s", exitcode.Environment, "the job setup did not finish in time")
	w.expect("sed -i 's/config rewrite/&; exit 3/' compose.yaml && "+replay, exitcode.Environment, "the job setup has failed with exit code 3")
	w.expect(`sed -i '/^wait_for:/d; /- setup$/d' repro.yaml && `+replay+" --time-limit 30s --nemesis pause", exitcode.Environment,
		"setup has exited during the run", "wait.for")
}

// storeAndJob is a durable Redis, and a job that sends it the command in JOB.
const storeAndJob = `
services:
  store:
    image: capsize-standin/redis
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always
    volumes: [/data]
    healthcheck: {test: [CMD, redis-cli, ping], interval: 200ms, retries: 300}
  setup:
    image: capsize-standin/redis
    command: redis-cli -e -h store $JOB
    depends_on: {store: {condition: service_healthy}}
`

func TestTheUsersKeysAreLeftAlone(t *testing.T) {
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	w.write("compose.yaml", storeAndJob)
	w.expect("JOB='sadd set:k1 1000000' "+runNatively, exitcode.Valid)
}

func TestAHopelessStartEndsWithItsCause(t *testing.T) {
	for name, c := range map[string]struct{ job, flags, want string }{
		"a failed job":     {"no-such-command", " --connect store", "setup exited .* unknown command"},
		"an unknown name":  {"replicaof mian 6379", "", `store replicates from "mian", but no service of the project has that name`},
		"a rejected login": {"ping", " --login nobody:wrong", "store speaks redis .* rejects .*WRONGPASS.* --login"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorkspace(t, "", "redis")
			t.Parallel()
			w.write("compose.yaml", storeAndJob)
			w.expect("JOB='"+c.job+"' "+runNatively+c.flags, exitcode.Environment, c.want)
		})
	}
}

func TestAWorkerThatExitsEndsTheStart(t *testing.T) {
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	w.write("compose.yaml", strings.Replace(storeAndJob, "setup:", "worker:", 1))
	w.expect("JOB='echo no-queue' "+runNatively, exitcode.Environment, "worker exited .* no-queue .* --wait-for worker")
}

func TestARejectedStatementEndsTheStart(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/own-table", "postgres")
	t.Parallel()
	w.expect(`sed -i 's/CREATE TABLE/CREATE USER reader; &/' start.sh`, 0)
	w.expect(runNatively+" --login reader", exitcode.Usage, "permission denied for schema public", "may create tables")
}

func TestBrokenReplicationViolatesRecovers(t *testing.T) {
	testtier.Nightly(t)
	for datastore, replicaError := range map[string]string{
		"mariadb":  "IO thread has stopped .Got fatal error 1236",
		"postgres": "its log says: .*no pg_hba.conf entry for replication",
		"redis":    "its log says: .*WRONGPASS",
	} {
		run := func(t *testing.T, flags string, exit int, patterns ...string) {
			w := newWorkspace(t, "testdata/broken-replication", datastore)
			t.Parallel()
			w.write("schedule.yaml", "- {at: 4s, for: 500ms, fault: 'kill:leader'}")
			const common = " --allow-command --runtime native --schedule schedule.yaml --time-limit 8s --rate 30 --seed 1"
			w.expect("capsize run "+datastore+".yaml"+common+flags, exit, patterns...)
			w.expect("grep -c manual_recovery results/runs/latest/run.json", 1, "^0$")
		}
		t.Run(datastore+"/sound", func(t *testing.T) { run(t, "", exitcode.Valid) })
		t.Run(datastore+"/broken", func(t *testing.T) {
			run(t, " --env BROKEN=1", exitcode.Violation, "replica had not caught up .*"+replicaError+`.* "recovers" guarantee`)
		})
	}
}
