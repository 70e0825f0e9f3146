package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/cmd/cli/internal/comparefile"
	"github.com/capsize-dev/capsize/cmd/cli/internal/timetable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
)

// trialsOf returns the runs of capsize compare with the given arguments. Only those in unsplit may contain spaces.
func trialsOf(t *testing.T, arguments string, unsplit ...string) (*app, []*trial) {
	t.Helper()
	a := &app{catalogue: everything(), console: console{stderr: io.Discard}, allowCommand: true}
	m := usualComparison
	m.conditions = plans.Plan{Rate: usualRate, FaultDuration: usualCut}
	var flags pflag.FlagSet
	flags.SetInterspersed(true)
	m.bind(&flags)
	if err := flags.Parse(append(strings.Fields("--runs 1 --runtime containers "+arguments), unsplit...)); err != nil {
		t.Fatal(err)
	}
	if err := m.accept(&flags); err != nil {
		t.Fatal(err)
	}
	setups, err := a.chooseSetups(t.Context(), flags.Args(), &m)
	if err != nil {
		t.Fatalf("%s: %v", arguments, err)
	}
	return a, a.trials(setups, m)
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
	for arguments, want := range map[string]string{
		"raft":                              "raft: 3 nodes, 17s, partition:one 3s+8s",
		"redis/cluster":                     "redis/cluster: 6 nodes, 17s, partition:one 3s+8s",
		"alone.yaml":                        "kv: 1 nodes, 11s",
		"peers.yaml":                        "kv: 3 nodes, 11s",
		"raft --nemesis none":               "raft: 3 nodes, 11s",
		"raft --regions 2+2+1:70ms":         "raft: 5 nodes, 28s, partition:region 6s+16s",
		"distant.yaml plain.yaml":           "lww: 3 nodes, 28s, partition:region 6s+16s; raft: 3 nodes, 17s, partition:one 3s+8s",
		"five.yaml lww":                     "raft: " + five + "; lww: " + five,
		"five.yaml plain.yaml":              "five.yaml: " + five + "; plain.yaml: 3 nodes, 17s, partition:one 3s+8s",
		"five.yaml -n 4 --nemesis kill:one": "raft: 4 nodes, 17s, kill:one 3s+8s",
		"short.yaml":                        "raft: 3 nodes, 15s, kill:one 3s+4s, pause:one 9s+4s",
		"repeated.yaml":                     "raft: 3 nodes, 14s, partition:one 3s+1s, partition:one 8s+1s",
		"fixed.yaml":                        "raft: 3 nodes, 12s, kill:n2 2s+4s",
		"etcd postgres/patroni-sync":        "etcd: 3 nodes, 17s, partition:one 3s+8s; postgres/patroni-sync: 3 nodes, 48s, partition:one 3s+30s",
	} {
		_, trials := trialsOf(t, arguments)
		if got := strings.Join(each(trials, outlineOf), "; "); got != want {
			t.Errorf("%s:\n got %s\nwant %s", arguments, got, want)
		}
	}
}

func TestADefaultSettingIsFollowedByItsLadder(t *testing.T) {
	inDirectoryWith(t, map[string]string{"redis.yaml": "target: redis"})
	for arguments, want := range map[string]string{
		"redis etcd":                     "redis in redis; +1 redis/wait in redis; +2 redis/wait-fsync in redis; etcd in etcd",
		"redis/wait":                     "redis/wait in redis",
		"redis redis/wait":               "redis in redis; redis/wait in redis",
		"redis redis,appendfsync=always": "redis in redis; redis,appendfsync=always in redis",
		"nats-kv@2.10.22":                "nats-kv@2.10.22 in nats-kv@2.10.22",
		"redis.yaml":                     "redis in ",
		"--for money": "postgres/read-committed in postgres; postgres/patroni in postgres; 1 postgres/patroni-sync in postgres; " +
			"mariadb in mariadb; 1 mariadb/sync-wait in mariadb",
	} {
		_, trials := trialsOf(t, arguments)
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
		if got := strings.Join(rows, "; "); got != want {
			t.Errorf("%s:\n got %s\nwant %s", arguments, got, want)
		}
	}
}

func TestOnlyMissingRunsAreRepeatedAndWithNewSeeds(t *testing.T) {
	a, first := trialsOf(t, "etcd --for sessions --runs 2")
	for _, trial := range first {
		if trial.kind != report.FlatOut { // it was interrupted
			trial.stored.Skipped = ""
			trial.stored.HasVerdict = trial != first[0] && trial.kind != report.PowerLoss
		}
	}
	describe := func(t *trial) string {
		return fmt.Sprintf("%s with seed %d", cmp.Or(t.kind, "partition"), *t.plan.Seed)
	}

	if got := each(repeatsOf(first), describe); !slices.Equal(got, []string{"power loss with seed 2"}) {
		t.Errorf("the command itself repeats %q", got)
	}
	later := a.trials([]*setup{first[0].setup}, comparison{runs: 2, use: uses[1]})
	want := []string{"partition with seed 3", "maximum load with seed 1", "power loss with seed 2"}
	if got := each(later, describe); !slices.Equal(got, want) {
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
	_, trials := trialsOf(t, "plan.yaml lww")
	if got := trials[0].plan.Text(); string(got) != string(want.Text()) {
		t.Errorf("got\n%s\nwant\n%s", got, want.Text())
	}
	if got := trials[1].plan; !reflect.DeepEqual(conditionsOf(got), conditionsOf(want)) || got.Require != "durable" || got.Image+got.Tuning != "" {
		t.Errorf("the target without a plan has\n%s", got.Text())
	}
}

func TestDefaultsRestoreTheTimeoutsThatTheUserDidNotSet(t *testing.T) {
	const own = "redis,sentinel.down-after-milliseconds=5000"
	_, trials := trialsOf(t, "redis "+own+" --defaults")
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

func TestASimulatedComparisonHasTheVendorsTimeouts(t *testing.T) {
	for flags, want := range map[string]bool{"": true, "--defaults=false": false} {
		_, trials := trialsOf(t, "raft --runtime virtual "+flags)
		if target := trials[0].plan.Target; strings.Contains(target, "election=1s") != want {
			t.Errorf("with %q, the target is %s", flags, target)
		}
	}
}

func TestARowSaysHowItsConditionsDiffer(t *testing.T) {
	inDirectoryWith(t, map[string]string{"shop.yaml": `{target: shop, roles: {db: {target: zookeeper, nodes: 1},
  app: {image: "shop:1", speaks: http, nodes: 3}}}`})
	_, trials := trialsOf(t, "shop.yaml etcd")
	shop, etcd := trials[0].setup, trials[1].setup
	shared, own := describeConditions([]*comparefile.Row{shop.row, etcd.row})
	if !strings.HasPrefix(shared, "One node") || own[0] != "The cluster had 4 nodes (1 db, 3 app)." || own[1] != "The cluster had 3 nodes." {
		t.Errorf("shared: %s\nshop: %s\netcd: %s", shared, own[0], own[1])
	}

	if got := fmt.Sprint(shop.row.Overrides); !strings.Contains(got, "db: tickTime=") {
		t.Errorf("the settings of the role are missing: %s", got)
	}
	_, trials = trialsOf(t, "shop.yaml --defaults")
	if got := fmt.Sprint(trials[0].setup.row.Overrides); strings.Contains(got, "tickTime") {
		t.Errorf("with --defaults: %s", got)
	}
}

func TestProgressNamesTheTargetAndThePhase(t *testing.T) {
	_, trials := trialsOf(t, "raft lww")
	table := timetable.New(each(trials, (*trial).timing), 2)
	began := time.Now()
	table.Start(began)
	table.Enter(0, harness.PhaseLoad, began)
	now := began.Add(5 * time.Second)
	table.Start(now)

	got := strings.Join(trialProgress(trials, table, began, now).lines(80), "\n")
	for _, want := range []string{"0 of 2 runs · about ", "raft, run 1 of 1: partition, 5 of 17 s", "lww, run 1 of 1: starting the cluster"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing:\n%s", want, got)
		}
	}
}

func TestQueuesExistBeforeThePartition(t *testing.T) {
	inDirectoryWith(t, map[string]string{"lazy.yaml": "target: rabbitmq\nprecreate: false\n"})
	for arguments, want := range map[string]bool{
		"--for queues":                       true,
		"-w queue rabbitmq redis":            true,
		"--for queues lazy.yaml nats-stream": false,
		"--for sessions":                     false,
	} {
		_, trials := trialsOf(t, arguments)
		for _, run := range trials {
			if run.plan.Precreate != (want && run.kind == "") {
				t.Errorf("%s: %s has precreate: %t", arguments, run.name, run.plan.Precreate)
			}
		}
	}
}
