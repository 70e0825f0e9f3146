package datastores

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/testtier"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/native/nativetest"
)

// trial is a short run of a real datastore. It is never repeated: any error, and any anomaly that it does not name, fails it.
type trial struct {
	arguments string
	shows     string   // an anomaly that it must find, if any
	tolerates []string // anomalies that the server does not rule out
	// afterFailover are tolerated only if the leader changed. Sentinel replaces a primary that is silent for a second, which an
	// overloaded machine can cause without any fault.
	afterFailover []string
}

func (c trial) run(t *testing.T, runtime string) {
	t.Helper()
	arguments := strings.Fields("run --json --seed 1 --rate 150 --op-timeout 3s --time-limit 6s --fault-duration 1s " + c.arguments)
	out := t.TempDir()
	res := capsizetest.Run(t, append(arguments, "--runtime", runtime, "--out", out)...)
	if res.Error != "" || slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.Promised }) {
		t.Fatalf("%s with %v: %s", res.Verdict, capsizetest.Anomalies(res), res.Reason)
	}

	expected := append([]string{c.shows}, c.tolerates...)
	if failedOver(t, filepath.Join(out, res.Run)) {
		expected = append(expected, c.afterFailover...)
	}
	for _, f := range res.Findings {
		if !slices.Contains(expected, f.Name) {
			t.Errorf("unexpected %s: %s", f.Name, f.Summary)
		}
	}
	if c.shows != "" && !slices.Contains(capsizetest.Anomalies(res), c.shows) {
		t.Errorf("found %v, but no %s: %s", capsizetest.Anomalies(res), c.shows, res.Reason)
	}

	if res.Ops.OK < 20 {
		t.Errorf("only %d operations succeeded: %s", res.Ops.OK, res.Reason)
	}
	tookEffect := slices.ContainsFunc(res.Faults, func(f harness.FaultResult) bool { return f.TookEffect })
	if !tookEffect && !strings.Contains(c.arguments, "--nemesis none") {
		t.Errorf("no fault took effect: %s; %q", res.Reason, res.Notes)
	}
}

// failedOver reports whether more than one node was the leader during a run.
func failedOver(t *testing.T, dir string) bool {
	t.Helper()
	run, err := harness.Open(store.Folder{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	leaders := map[string]bool{}
	for _, e := range run.Events {
		if e.Kind == harness.NodeLeads {
			leaders[e.Node] = true
		}
	}
	return len(leaders) > 1
}

// jumps end the leases of a server that counts them by its wall clock.
const jumps = " -w lease --nemesis clock:all:+30s --interval 1500ms --fault-duration 700ms --time-limit 9s"

func TestDatastoresInNamespaces(t *testing.T) {
	for program, trials := range map[string][]trial{
		"initdb": {
			{arguments: "postgres -w rw-register --nemesis kill:all"},
			{arguments: "postgres/repeatable-read -w bank --nemesis none"},
			{
				arguments: "postgres/read-committed -w list-append --nemesis none --rate 2000 --concurrency 10 --time-limit 3s",
				shows:     "read skew",
				tolerates: []string{
					"internal inconsistency", "fractured read", "causality violation", "lost update", "long fork", "write skew",
					// A slow transaction misses a concurrent write, and overlaps a transaction that began after that write.
					"real-time violation", "stale read",
				},
			},
			{arguments: "postgres/sync -w queue --nemesis partition:one"},
			// A lease ends early only if its session's timer happens to fire during a jump, so the run continues until one does.
			{arguments: "postgres" + jumps + " --require exclusive --fail-fast --time-limit 2m", shows: "split lock"},
		},
		"etcd": {
			{arguments: "etcd" + jumps},
			{arguments: "etcd/driver --nemesis kill:one"},
		},
		"redis-server": {
			{arguments: "redis -w lease --nemesis none", afterFailover: []string{"split lock", "token not increasing"}},
			{
				arguments:     "redis/driver -w queue --nemesis kill:one:sentinel",
				afterFailover: []string{"lost write", "duplicate delivery", "false empty", "reordered"},
			},
		},
	} {
		for _, c := range trials {
			t.Run(c.arguments, func(t *testing.T) {
				t.Parallel()
				nativetest.Need(testtier.System(t), program)
				c.run(t, "native")
			})
		}
	}
}

func TestDatastoresInContainers(t *testing.T) {
	for _, c := range []trial{
		// A fault on a child process runs five commands in containers, which takes several seconds on an overloaded machine. The load
		// must outlast the 15 s that an injection may take.
		{arguments: "postgres/patroni-sync --nemesis pause:one:postgres --time-limit 20s --rate 50"},
		{arguments: "mariadb/sync-wait -w bank --nemesis kill:one"},
		{arguments: "rabbitmq --nemesis none"},
		// A consumer responds from its own replica, which may lag.
		{arguments: "nats-stream --nemesis none", tolerates: []string{"false empty"}},
		{arguments: "valkey" + jumps, shows: "split lock", afterFailover: []string{"token not increasing"}},
		{arguments: "zookeeper" + jumps},
	} {
		name, _, _ := strings.Cut(c.arguments, " ")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			containerstest.Need(testtier.System(t), slices.DeleteFunc(targets.All(), func(target harness.Target) bool { return target.Name() != name })...)
			c.run(t, "containers")
		})
	}
}
