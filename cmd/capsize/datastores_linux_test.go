package main

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/native/nativetest"
)

// trial is a short run of a real datastore, and what it must show; "" is nothing wrong.
type trial struct{ arguments, shows string }

// run makes the run. A broken promise fails the test at once. But on a busy machine a run this short may prove nothing, and a server
// may do what it never ruled out, as NATS does when a replica lags. Such a run is made again, twice at most.
func (c trial) run(t *testing.T, runtime string) {
	t.Helper()
	for _, report := range []func(string, ...any){t.Logf, t.Logf, t.Errorf} {
		res := capsize(t, append(strings.Fields("run --json --seed 1 --rate 150 --op-timeout 3s --time-limit 6s --fault-duration 1s "+c.arguments),
			"--runtime", runtime, "--out", t.TempDir())...)
		switch shown := (exhibit{shows: c.shows}).shown(res); {
		case res.Verdict == harness.Invalid:
			t.Fatalf("%s with %v: %s", res.Verdict, names(res), res.Reason)
		case shown != (c.shows != "") || res.Error != "" || res.Ops.OK < 20:
			report("%s with %v in %d operations, want %q: %s %s", res.Verdict, names(res), res.Ops.OK, c.shows, res.Reason, res.Error)
		case !strings.Contains(c.arguments, "none") && !slices.ContainsFunc(res.Faults, func(f harness.FaultResult) bool { return f.TookEffect }):
			report("no fault took effect: %+v", res.Faults)
		default:
			return
		}
	}
}

// jumps end the leases of a server that counts them by its wall clock.
const jumps = " -w lease --nemesis clock:all:+30s --interval 1500ms --fault-duration 700ms --time-limit 9s"

func TestDatastoresInNamespaces(t *testing.T) {
	for program, trials := range map[string][]trial{
		"initdb": {
			{"postgres -w rw-register --nemesis kill:all", ""},
			{"postgres/repeatable-read -w bank --nemesis none", ""},
			{"postgres/read-committed -w list-append --nemesis none --rate 2000 --concurrency 10 --time-limit 3s", "read skew"},
			{"postgres/sync -w queue --nemesis partition:one", ""},
			{"postgres" + jumps, "split lock"},
		},
		"etcd":         {{"etcd" + jumps, ""}, {"etcd/driver --nemesis kill:one", ""}},
		"redis-server": {{"redis -w lease --nemesis none", ""}, {"redis/driver -w queue --nemesis kill:one:sentinel", ""}},
	} {
		for _, c := range trials {
			t.Run(c.arguments, func(t *testing.T) {
				t.Parallel()
				nativetest.Need(t, program)
				c.run(t, "native")
			})
		}
	}
}

func TestDatastoresInContainers(t *testing.T) {
	for _, c := range []trial{
		{"postgres/patroni-sync --nemesis pause:one:postgres", ""},
		{"mariadb/sync-wait -w bank --nemesis kill:one", ""},
		{"rabbitmq --nemesis none", ""},
		{"nats-stream --nemesis none", ""},
		{"valkey" + jumps, "split lock"},
		{"zookeeper" + jumps, ""},
	} {
		name, _, _ := strings.Cut(c.arguments, " ")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			containerstest.Need(t, slices.DeleteFunc(targets.All(), func(target harness.Target) bool { return target.Name() != name })...)
			c.run(t, "containers")
		})
	}
}

// Where the last write wins, the clocks decide which side of a cut loses its writes. Raft never looks at them.
func TestWrongClocksInVirtualTime(t *testing.T) {
	wrong := func(target, shift string) map[int]bool {
		res := capsize(t, "run", target, "--runtime", "virtual", "--nemesis", "partition:n1|n2,n3 + clock:n1:"+shift, "-n", "3",
			"--time-limit", "10s", "--rate", "50", "--seed", "1", "--json", "--out", t.TempDir())
		seen := slices.ContainsFunc(res.Faults, func(f harness.FaultResult) bool { return f.Lane == 1 && f.TookEffect })
		if res.Error != "" || seen != (target == "lww") {
			t.Errorf("%s saw a wrong clock: %v; %s", target, seen, res.Error)
		}
		return res.WrongOps()
	}
	if maps.Equal(wrong("lww", "+1h"), wrong("lww", "-1h")) {
		t.Error("the same writes are lost, whichever clock is ahead")
	}
	if ops := wrong("raft", "-1h"); len(ops) > 0 {
		t.Errorf("raft has wrong operations: %v", ops)
	}
}
