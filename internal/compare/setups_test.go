package compare

import (
	"cmp"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/compare/timetable"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// trialsOf returns the runs that compare some targets and plan files. By default, each has one run in containers.
func trialsOf(t *testing.T, targets string, o Options) (*comparison, []*trial) {
	t.Helper()
	o.Runs = cmp.Or(o.Runs, 1)
	o.Runtime = cmp.Or(o.Runtime, harness.ContainerRuntime)
	for name := range strings.FieldsSeq(targets) {
		p := plans.Plan{Target: name}
		if plans.IsFile(name) {
			var err error
			if p, err = plans.Read(name); err != nil {
				t.Fatal(err)
			}
		}
		o.Targets = append(o.Targets, p)
	}

	m := &comparison{Options: o, runner: runnertest.New(t)}
	setups, err := m.chooseSetups(t.Context())
	if err != nil {
		t.Fatalf("%s: %v", targets, err)
	}
	return m, m.trials(setups)
}

// useNamed returns the zero value for "".
func useNamed(name string) use {
	found, _ := FindUse(name)
	return found
}

func inDirectoryWith(t *testing.T, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func outlineOf(t *trial) string {
	text := fmt.Sprintf("%s: %d nodes, %v", t.setup.name, t.plan.Nodes, t.plan.TimeLimit)
	for _, line := range t.plan.Schedule {
		text += fmt.Sprintf(", %s %v+%v", line.Fault, line.At, line.For)
	}
	return text
}

func TestTheNodesAndFaultsOfAComparison(t *testing.T) {
	inDirectoryWith(t, map[string]string{
		"five.yaml":     "{target: raft, nodes: 5, nemesis: 'partition:minority + slow:all:50ms'}",
		"alone.yaml":    "{run: kv, image: kv, speaks: http, nemesis: none}",
		"peers.yaml":    "{run: 'kv {name}', image: kv, speaks: http, nemesis: none}",
		"plain.yaml":    "{target: raft}",
		"distant.yaml":  "{target: lww, regions: '1+1+1:70ms'}",
		"short.yaml":    "{target: raft, time_limit: 15s, nemesis: 'kill:one,pause:one'}",
		"repeated.yaml": "{target: raft, time_limit: 14s, interval: 5s, fault_duration: 1s}",
		"fixed.yaml":    "{target: raft, schedule: [{at: 2s, for: 4s, fault: 'kill:n2'}]}",
	})
	const five = "5 nodes, 17s, partition:minority 3s+8s, slow:all:50ms 3s+8s"
	for _, c := range []struct {
		targets    string
		conditions plans.Plan
		want       string
	}{
		{"raft", plans.Plan{}, "raft: 3 nodes, 17s, partition:one 3s+8s"},
		{"redis/cluster", plans.Plan{}, "redis/cluster: 6 nodes, 17s, partition:one 3s+8s"},
		{"alone.yaml", plans.Plan{}, "kv: 1 nodes, 11s"},
		{"peers.yaml", plans.Plan{}, "kv: 3 nodes, 11s"},
		{"raft", plans.Plan{Nemesis: "none"}, "raft: 3 nodes, 11s"},
		{"raft", plans.Plan{Regions: "2+2+1:70ms"}, "raft: 5 nodes, 28s, partition:region 6s+16s"},
		{"distant.yaml plain.yaml", plans.Plan{}, "lww: 3 nodes, 28s, partition:region 6s+16s; raft: 3 nodes, 17s, partition:one 3s+8s"},
		{"five.yaml lww", plans.Plan{}, "raft: " + five + "; lww: " + five},
		{"five.yaml plain.yaml", plans.Plan{}, "five.yaml: " + five + "; plain.yaml: 3 nodes, 17s, partition:one 3s+8s"},
		{"five.yaml", plans.Plan{Nodes: 4, Nemesis: "kill:one"}, "raft: 4 nodes, 17s, kill:one 3s+8s"},
		{"short.yaml", plans.Plan{}, "raft: 3 nodes, 15s, kill:one 3s+4s, pause:one 9s+4s"},
		{"repeated.yaml", plans.Plan{}, "raft: 3 nodes, 14s, partition:one 3s+1s, partition:one 8s+1s"},
		{"fixed.yaml", plans.Plan{}, "raft: 3 nodes, 12s, kill:n2 2s+4s"},
		{"etcd/driver postgres/patroni-sync", plans.Plan{}, "etcd/driver: 3 nodes, 17s, partition:one 3s+8s; postgres/patroni-sync: 3 nodes, 48s, partition:one 3s+30s"},
	} {
		_, trials := trialsOf(t, c.targets, Options{Conditions: c.conditions})
		if got := strings.Join(slice.Map(trials, outlineOf), "; "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.targets, got, c.want)
		}
	}
}

func TestADefaultSettingIsFollowedByItsLadder(t *testing.T) {
	inDirectoryWith(t, map[string]string{"redis.yaml": "target: redis"})
	for _, c := range []struct {
		targets, use, want string
	}{
		{"redis etcd", "", "redis in redis; +1 redis/wait in redis; +2 redis/wait-fsync in redis; etcd in etcd; +etcd/serializable in etcd"},
		{"etcd", "locks", "etcd in etcd"},
		{"redis/wait", "", "redis/wait in redis"},
		{"redis redis/wait", "", "redis in redis; redis/wait in redis"},
		{"redis redis,appendfsync=always", "", "redis in redis; redis,appendfsync=always in redis"},
		{"nats-kv@2.10.22", "", "nats-kv@2.10.22 in nats-kv@2.10.22"},
		{"redis.yaml", "", "redis in "},
		{"", "money", "postgres/read-committed in postgres; postgres/patroni in postgres; 1 postgres/patroni-sync in postgres; " +
			"mariadb in mariadb; 1 mariadb/sync-wait in mariadb; mongodb in mongodb; 1 mongodb/linearizable in mongodb"},
	} {
		_, trials := trialsOf(t, c.targets, Options{Use: useNamed(c.use)})
		var rows []string
		for _, trial := range slices.DeleteFunc(trials, func(t *trial) bool { return t.kind != "" }) {
			row := trial.setup.row
			text := row.Target + " in " + row.Product
			if row.Rung > 0 {
				text = fmt.Sprint(row.Rung, " ", text)
			}
			if row.IsExtra {
				text = "+" + text
			}
			rows = append(rows, text)
		}
		if got := strings.Join(rows, "; "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.targets, got, c.want)
		}
	}
}

func TestOnlyMissingRunsAreRepeatedAndWithNewSeeds(t *testing.T) {
	m, first := trialsOf(t, "etcd/driver", Options{Use: useNamed("sessions"), Runs: 2})
	for _, trial := range first {
		if trial.kind != comparereport.FlatOut { // it was interrupted
			trial.stored.Skipped = ""
			trial.stored.HasVerdict = trial != first[0] && trial.kind != comparereport.PowerLoss
		}
	}
	describe := func(t *trial) string {
		return fmt.Sprintf("%s with seed %d", cmp.Or(t.kind, "partition"), *t.plan.Seed)
	}

	if got := slice.Map(repeatsOf(first), describe); !slices.Equal(got, []string{"power loss with seed 2"}) {
		t.Errorf("the command itself repeats %q", got)
	}
	later := m.trials([]*setup{first[0].setup})
	want := []string{"partition with seed 3", "maximum load with seed 1", "power loss with seed 2"}
	if got := slice.Map(later, describe); !slices.Equal(got, want) {
		t.Errorf("a later command performs %q, want %q", got, want)
	}
}

func TestAComparisonKeepsTheKeysOfAPlan(t *testing.T) {
	inDirectoryWith(t, map[string]string{"plan.yaml": `{target: etcd, workload: register, without: [cas], nodes: 4, regions: "2+2:10ms",
  concurrency: "9", rate: 0, keys: 2, time_limit: 9s, op_timeout: 2s, seed: 7, fail_fast: true, retention: true, require: durable,
  runtime: containers, image: "etcd:mine", tuning: snapshots=10, start_timeout: 9s, schedule: [{at: 1s, for: 1s, fault: kill}]}`})
	want, err := plans.Read("plan.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, trials := trialsOf(t, "plan.yaml lww", Options{})
	if got := trials[0].plan.Text(); string(got) != string(want.Text()) {
		t.Errorf("got\n%s\nwant\n%s", got, want.Text())
	}
	if got := trials[1].plan; !reflect.DeepEqual(conditionsOf(got), conditionsOf(want)) || got.Require != "durable" || got.Image+got.Tuning != "" {
		t.Errorf("the target without a plan has\n%s", got.Text())
	}
}

func TestDefaultsRestoreTheTimeoutsThatTheUserDidNotSet(t *testing.T) {
	const own = "redis,sentinel.down-after-milliseconds=5000"
	_, trials := trialsOf(t, "redis "+own, Options{Defaults: true})
	for i, want := range []string{"redis []", own + " [sentinel.down-after-milliseconds=5000 (default 30000)]"} {
		row := trials[i].setup.row
		var timeouts []harness.Override
		for _, o := range row.Overrides {
			if o.Timeout {
				timeouts = append(timeouts, o)
			}
		}
		if got := fmt.Sprint(row.Target, " ", timeouts); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if p := trials[0].plan; !strings.Contains(p.Target, "down-after-milliseconds=30000") || p.Schedule[0].For < 35*time.Second {
		t.Errorf("%s is partitioned for %v", p.Target, p.Schedule[0].For)
	}
}

func TestARowSaysHowItsConditionsDiffer(t *testing.T) {
	inDirectoryWith(t, map[string]string{"shop.yaml": `{target: shop, roles: {db: {target: zookeeper, nodes: 1},
  app: {image: "shop:1", speaks: http, nodes: 3}}}`})
	_, trials := trialsOf(t, "shop.yaml etcd", Options{})
	shop, etcd := trials[0].setup, trials[1].setup
	shared, own := describeConditions([]*comparefile.Row{shop.row, etcd.row})
	if !strings.HasPrefix(shared, "One node") || own[0] != "The cluster had 4 nodes (1 db, 3 app)." || own[1] != "The cluster had 3 nodes." {
		t.Errorf("shared: %s\nshop: %s\netcd: %s", shared, own[0], own[1])
	}

	if got := fmt.Sprint(shop.row.Overrides); !strings.Contains(got, "db: tickTime=") {
		t.Errorf("the settings of the role are missing: %s", got)
	}
	_, trials = trialsOf(t, "shop.yaml", Options{Defaults: true})
	if got := fmt.Sprint(trials[0].setup.row.Overrides); strings.Contains(got, "tickTime") {
		t.Errorf("with --defaults: %s", got)
	}
}

func TestProgressNamesTheTargetAndThePhase(t *testing.T) {
	_, trials := trialsOf(t, "raft lww", Options{})
	table := timetable.New(slice.Map(trials, (*trial).timing), 2)
	began := time.Now()
	table.Start(began)
	table.Enter(0, harness.PhaseLoad, began)
	now := began.Add(5 * time.Second)
	table.Start(now)

	progress := trialProgress(trials, table, began, now)
	got := strings.Join(append(progress.Activities, progress.String()), "\n")
	for _, want := range []string{"0 of 2 runs · about ", "raft, run 1 of 1: partition, 5 of 17 s", "lww, run 1 of 1: starting the cluster"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing:\n%s", want, got)
		}
	}
}

func TestQueuesExistBeforeThePartition(t *testing.T) {
	inDirectoryWith(t, map[string]string{"lazy.yaml": "target: rabbitmq\nprecreate: false\n"})
	for _, c := range []struct {
		targets, use, workload string
		want                   bool
	}{
		{"rabbitmq nats-stream redis postgres/patroni", "queues", "", true},
		{"rabbitmq redis", "", "queue", true},
		{"lazy.yaml nats-stream", "queues", "", false},
		{"", "sessions", "", false},
	} {
		_, trials := trialsOf(t, c.targets, Options{Use: useNamed(c.use), Conditions: plans.Plan{Workload: c.workload}})
		for _, run := range trials {
			measuresOutage := run.kind == "" || run.kind == comparereport.HungDisk || run.kind == comparereport.PartialPartition
			if run.plan.Precreate != (c.want && measuresOutage) {
				t.Errorf("%s: %s has precreate: %t", c.targets, run.name, run.plan.Precreate)
			}
		}
	}
}

func TestEachNodeGetsAReaderIfTheWorkloadHasReads(t *testing.T) {
	inDirectoryWith(t, map[string]string{"own.yaml": "{target: raft, concurrency: 4n}", "off.yaml": "{target: raft, readers: false}"})
	for _, c := range []struct {
		target string
		o      Options
		want   string
	}{
		{"raft", Options{}, "3n, true"},
		{"raft", Options{Use: useNamed("money")}, "3n, true"},
		{"raft", Options{Use: useNamed("queues")}, "2n, false"},
		{"raft", Options{Conditions: plans.Plan{Workload: "log"}}, "6n, false"},
		{"own.yaml", Options{}, "4n, false"},
		{"off.yaml", Options{}, "2n, false"},
		{"raft", Options{Stored: &comparefile.File{}}, "2n, false"}, // of an earlier release
	} {
		_, trials := trialsOf(t, c.target, c.o)
		if got := fmt.Sprintf("%s, %t", trials[0].plan.Concurrency, trials[0].plan.Readers); got != c.want {
			t.Errorf("%s with %s: got %s, want %s", c.target, trials[0].plan.Workload, got, c.want)
		}
	}
}

func TestDefaultsApplyInSimulation(t *testing.T) {
	for _, want := range []bool{true, false} {
		_, trials := trialsOf(t, "raft", Options{Runtime: harness.VirtualRuntime, Defaults: want})
		if target := trials[0].plan.Target; strings.Contains(target, "election=1s") != want {
			t.Errorf("with Defaults %t, the target is %s", want, target)
		}
	}
}
