package compose

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// workspace is a copy of a project, in which a shell has capsize.
type workspace struct {
	t   *testing.T
	dir string
	env []string
}

// newWorkspace copies a directory, which may be "". The built-in targets stand for the images that it needs.
func newWorkspace(t *testing.T, dir string, images ...string) workspace {
	t.Helper()
	testtier.Checkout(t, root)
	for _, name := range images {
		target, err := targets.ByName(name)
		if err != nil {
			t.Fatal(err)
		}
		containerstest.Need(testtier.System(t), target)
	}
	w := workspace{t: t, dir: t.TempDir(), env: capsizetest.ShellEnviron(t)}
	if dir != "" {
		if err := os.CopyFS(w.dir, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

func (w workspace) command(line string) *exec.Cmd {
	shell := exec.CommandContext(w.t.Context(), "sh", "-ec", line)
	shell.Dir = w.dir
	shell.Env = w.env
	return shell
}

// expect runs a command line, and ends the test unless it has an exit code and its output matches all patterns. Any white space in the
// output matches a space, so the patterns do not depend on where lines are wrapped.
func (w workspace) expect(line string, exit int, patterns ...string) {
	w.t.Helper()
	shell := w.command(line)
	output, _ := shell.CombinedOutput()
	flat := strings.Join(strings.Fields(string(output)), " ")
	isMissing := func(pattern string) bool { return !regexp.MustCompile(pattern).MatchString(flat) }
	if shell.ProcessState.ExitCode() != exit || slices.ContainsFunc(patterns, isMissing) {
		w.t.Fatalf("$ %s\n%s\ngot %v, want exit code %d and %#q", line, output, shell.ProcessState, exit, patterns)
	}
}

func (w workspace) write(name, content string) {
	w.t.Helper()
	if err := os.WriteFile(filepath.Join(w.dir, name), []byte(content), 0o644); err != nil {
		w.t.Fatal(err)
	}
}

// forEachRuntime runs a subtest for each runtime. All but one are left to the nightly tier.
func forEachRuntime(t *testing.T, systemRuntime string, test func(t *testing.T, runtime string)) {
	for _, runtime := range []string{harness.VirtualRuntime, harness.NativeRuntime, harness.ContainerRuntime} {
		t.Run(runtime, func(t *testing.T) {
			if runtime != systemRuntime {
				testtier.Nightly(t)
			}
			test(t, runtime)
		})
	}
}

// onePowerLoss is the flags of the shortest run that can lose writes.
const onePowerLoss = " --allow-command --nemesis unplug:all --time-limit 5s --interval 3s --fault-duration 500ms --rate 30 --seed 1"

func TestTheClusterIsTheOneThatComposeWouldStart(t *testing.T) {
	w := newWorkspace(t, "testdata/same", "redis")
	t.Parallel()
	w.expect("chmod 755 check.py && chmod 604 conf/settings.conf && chmod 755 conf output && chmod 644 output/note.txt", 0)
	host, err := net.Listen("tcp", ":0") // the gateway's address does not exist yet
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = host.Close() }()

	w.expect(fmt.Sprintf("HOST_PORT=%d capsize run compose.yaml --connect redis", host.Addr().(*net.TCPAddr).Port)+onePowerLoss, exitcode.Violation,
		`product Redis \d`, "members redis clients redis to redis on port 7000 data /var/lib/store ",
		`left alone check \(a job\), hidden \(a job\), prepare \(a job\), web `, "acknowledged writes were lost", "durable guarantee")
	if note := capsizetest.ReadFile(t, filepath.Join(w.dir, "output/note.txt")); note != "unchanged\n" {
		t.Errorf("the user's file now has %q", note)
	}
}

func TestClientsUseTheCertificatesThatTheProjectCreates(t *testing.T) {
	w := newWorkspace(t, "testdata/tls", "redis")
	t.Parallel()
	const tls = " --tls ca=redis:/certs/cert.pem --tls cert=redis:/certs/cert.pem --tls key=certificates:/certs/key.pem"
	w.expect("capsize run compose.yaml"+tls+onePowerLoss, exitcode.Valid, "redis to redis on port 6380")
	w.expect("capsize run compose.yaml --tls ca=other:/ca.pem --allow-command", exitcode.Usage, `"other", which the project does not start`)
}

func TestAUsersClientWorksOnAProject(t *testing.T) {
	w := newWorkspace(t, "testdata/client", "redis")
	t.Parallel()
	w.write("go.mod", "module client\n\ngo 1.27\n")
	w.write("compose.yaml", `
services:
  store:
    image: capsize-standin/redis
    command: redis-server --protected-mode no --port 7000 --dir /data --appendonly yes --appendfsync no
    volumes: [/data]
`)
	w.expect("capsize run compose.yaml --client 'go run .' --workload set --failover 100ms"+onePowerLoss, exitcode.Violation,
		"your client to store on port 7000", "acknowledged writes were lost")
}

const etcdProject = root + "/targets/etcd/testdata/compose/etcd"

func TestSeparateClustersAreReported(t *testing.T) {
	w := newWorkspace(t, etcdProject, "etcd")
	t.Parallel()
	w.expect("capsize run compose.yaml --allow-command --env PEERS=", exitcode.Usage,
		"data /a.etcd on etcd1; /b.etcd on etcd2", `3 separate clusters: \{etcd1\}, \{etcd2\} and \{etcd3\}`)
}

// This test is not parallel, because the damage must be done during the load. It reads 64 MB, which takes 15 s beside other clusters.
func TestDamageReachesAVolume(t *testing.T) {
	w := newWorkspace(t, etcdProject, "etcd")
	w.write("schedule.yaml", "- {at: 1s, for: 1s, fault: 'truncate:etcd3:*.wal'}")
	w.expect("capsize run compose.yaml --allow-command --schedule schedule.yaml --time-limit 8s", exitcode.Valid)
	w.expect("cat results/runs/latest/faults.jsonl", 0, `truncated \S+/member/wal/\S+\.wal from`)
}

func TestATranslatedPlanWithClientsOnOneMemberIsInconclusive(t *testing.T) {
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	const server = "image: capsize-standin/redis, run: redis-server --protected-mode no"
	w.write("twins.yaml", "roles:\n  redis1: {"+server+", speaks: redis}\n  redis2: {"+server+"}")
	w.write("other.yaml", "roles:\n  redis: {"+server+", speaks: redis}\n  idle: {image: capsize-standin/python, run: sleep 600}")
	const briefly = " --allow-command --nemesis pause --time-limit 4s --interval 2s --fault-duration 300ms --rate 100 --seed 1"
	w.expect("capsize run twins.yaml"+briefly, exitcode.Unknown, "clients connect only to redis1, although the same server also runs as redis2", "compose: FILE")
	w.expect("capsize run other.yaml"+briefly, exitcode.Valid)
}

func TestAPowerLossReachesTheDirectoryThatAPlanNames(t *testing.T) {
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	const run = "capsize run --image capsize-standin/redis --speaks redis --workload set --failover 100ms --data /var/lib/store" + onePowerLoss +
		" -- redis-server --protected-mode no --dir /var/lib/store --appendonly yes --appendfsync "
	w.expect(run+"no", exitcode.Violation, "acknowledged writes were lost")
	w.expect(run+"always", exitcode.Valid)
}

func TestARestartPolicyNeitherHidesACrashNorUndoesAFault(t *testing.T) {
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	w.write("compose.yaml", `
x-service: &service {image: capsize-standin/redis, restart: always}
services:
  redis: {<<: *service, command: redis-server --protected-mode no --appendonly yes}
  worker: {<<: *service, command: redis-cli -h redis subscribe news} # it exits when it loses its connection
`)
	w.write("plan.yaml", `
compose: compose.yaml
speaks: redis
connect: redis:6379
members: worker
time_limit: 5s
schedule: [{at: 1s, for: 2s, fault: "kill:redis"}]
`)
	w.expect("capsize run plan.yaml --allow-command", exitcode.Violation, "worker crashed")

	run, err := harness.Open(filepath.Join(w.dir, "results/runs/latest"))
	if err != nil {
		t.Fatal(err)
	}
	restarts := map[string][]time.Duration{}
	for _, e := range run.Events {
		if e.Kind == harness.NodeStarted && e.At > 0 {
			restarts[e.Node] = append(restarts[e.Node], e.At)
		}
	}
	if len(restarts["redis"]) != 1 || restarts["redis"][0] < 3*time.Second || len(restarts["worker"]) == 0 {
		t.Errorf("the restarts are %v; want one of redis after its fault, and some of worker", restarts)
	}
}

func TestNothingOutlivesAKilledRun(t *testing.T) {
	w := newWorkspace(t, root+"/targets/redis/testdata/compose/valkey", "valkey")
	t.Parallel()
	run := w.command("exec capsize run compose.yaml --allow-command --nemesis unplug --time-limit 5m")
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	await := func(what string, holds func() bool) {
		t.Helper()
		for deadline := time.Now().Add(3 * time.Minute); !holds(); harness.Wait(t.Context(), 200*time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("timed out waiting until %s", what)
			}
		}
	}
	hasCluster := func() bool {
		all, err := containers.Leftovers(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return slices.ContainsFunc(all, func(l containers.Leftover) bool { return l.PID == run.Process.Pid })
	}

	await("the load has begun", func() bool {
		histories, _ := filepath.Glob(filepath.Join(w.dir, "results/runs/*/history*"))
		return slices.ContainsFunc(histories, func(name string) bool { info, err := os.Stat(name); return err == nil && info.Size() > 0 })
	})
	if !hasCluster() {
		t.Fatal("the running cluster is not listed")
	}
	if err := run.Process.Kill(); err != nil || !errors.As(run.Wait(), new(*exec.ExitError)) {
		t.Fatalf("the run was not killed: %v", err)
	}
	await("its containers, networks and volumes are gone", func() bool { return !hasCluster() })
}
