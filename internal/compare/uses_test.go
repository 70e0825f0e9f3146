package compare

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
)

func TestRequireAddsToAUse(t *testing.T) {
	for _, c := range []struct{ use, require, want string }{
		{"sessions", "", "read-your-writes,durable"},
		{"sessions", "available=50%", "read-your-writes,durable,available=50%"},
		{"sessions", "durable, linearizable,nothing", "read-your-writes,durable,linearizable"},
		{"", "durable", "durable"},
	} {
		_, trials := trialsOf(t, "raft", Options{Use: useNamed(c.use), Conditions: plans.Plan{Require: c.require}})
		if got := trials[0].plan.Require; got != c.want {
			t.Errorf("--for %q --require %q requires %q, want %q", c.use, c.require, got, c.want)
		}
	}
}

// Each further run must be accepted, and require the guarantees of the use but no performance.
func TestFurtherRunsOfAUse(t *testing.T) {
	const locks, money = "exclusive,fencing,expires", "snapshot-isolation,durable"
	for use, want := range map[string][]string{
		"locks": {
			"maximum load: " + locks, "a leader restart: " + locks, "power loss: " + locks, "clock skew: " + locks,
			"a hung disk: " + locks, "a partial partition: " + locks,
		},
		"money": {
			"maximum load: " + money, "a leader restart: " + money, "power loss: " + money, "a hung disk: " + money,
			"a partial partition: " + money,
		},
	} {
		m, trials := trialsOf(t, "postgres/async", Options{Use: useNamed(use), Conditions: plans.Plan{Require: "recovery=5s"}})
		var got []string
		for _, trial := range trials[1:] {
			if _, err := m.runner.Resolve(trial.plan); err != nil {
				t.Errorf("%s, with %s: %v", use, trial.kind, err)
			}
			got = append(got, string(trial.kind)+": "+trial.plan.Require)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", use, got, want)
		}
	}
}

func TestALastingFaultOutlastsAFailover(t *testing.T) {
	for target, want := range map[string]string{
		"etcd":                  "etcd: 3 nodes, 39s, hang:leader-or-one 3s+30s",
		"postgres/patroni-sync": "postgres/patroni-sync: 3 nodes, 1m18s, hang:leader-or-one 3s+1m0s",
	} {
		_, trials := trialsOf(t, target, Options{Use: useNamed("locks")})
		hung := trials[slices.IndexFunc(trials, func(t *trial) bool { return t.kind == comparereport.HungDisk })]
		if got := outlineOf(hung); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestClockSkewHasAtLeastTheRateOfTheUse(t *testing.T) {
	for given, want := range map[float64]float64{50: 100, 300: 300} {
		_, trials := trialsOf(t, "etcd", Options{Use: useNamed("locks"), Conditions: plans.Plan{Rate: given}})
		skewed := trials[slices.IndexFunc(trials, func(t *trial) bool { return t.kind == comparereport.ClockSkew })]
		if skewed.plan.Rate != want || trials[0].plan.Rate != given {
			t.Errorf("with --rate %v, clock skew has the rate %v, and the partition %v", given, skewed.plan.Rate, trials[0].plan.Rate)
		}
	}
}

func TestTheRunWithTheVendorsTimeoutsIsLongEnoughForThem(t *testing.T) {
	m, trials := trialsOf(t, "zookeeper/sync-read etcd/serializable", Options{})
	vendor, differs, err := m.vendorSetup(trials[0].setup)
	if err != nil || !differs || !strings.Contains(vendor.plan.Target, "tickTime=2000") || vendor.plan.Schedule[0].For < 12*time.Second {
		t.Errorf("%v, differs: %t\n%s", err, differs, vendor.plan.Text())
	}
	if compared := trials[0].setup.plan; compared.Target != "zookeeper/sync-read" || compared.Schedule[0].For != DefaultFaultDuration {
		t.Errorf("the compared plan has changed:\n%s", compared.Text())
	}
	if _, differs, _ := m.vendorSetup(trials[1].setup); differs {
		t.Error("etcd has the vendor's timeouts already")
	}
}

func TestThePlanOfLocksHasAShortRestart(t *testing.T) {
	all, err := runnertest.New(t).Parts.ReadMany([]string{"../../results/plans/locks.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range all {
		if p.Target == "postgres/sync" && p.Nemesis == "kill:leader" && p.FaultDuration == shortRestart {
			return
		}
	}
	t.Errorf("none of its %d tests restarts PostgreSQL for %v", len(all), shortRestart)
}

func TestKafkaIsAQueueThroughItsConsumerGroups(t *testing.T) {
	_, trials := trialsOf(t, "", Options{Use: useNamed("queues")})
	workloads := map[string]string{}
	for _, trial := range trials {
		workloads[trial.setup.name] = trial.plan.Workload
	}
	if workloads["kafka"] != "consumer-group" || workloads["kafka/fsync"] != "consumer-group" || workloads["rabbitmq"] != "unordered-queue" {
		t.Errorf("the workloads are %v", workloads)
	}
}

func TestTheIdleRunEndsAtTheHeal(t *testing.T) {
	_, trials := trialsOf(t, "redis/wait redis", Options{Conditions: plans.Plan{Require: "durable,recovery=5s"}})
	idle := trials[0].setup.endingAtHeal()
	if partition := idle.Schedule[0]; idle.TimeLimit != partition.At+partition.For || idle.Require != "durable" {
		t.Errorf("the plan is:\n%s", idle.Text())
	}
}

func TestTheEstimateIncludesTheSearchAndTheFollowUps(t *testing.T) {
	estimate := func(o Options) (least, most time.Duration) {
		m, trials := trialsOf(t, "raft lww", o)
		return m.estimate(trials, []*setup{trials[0].setup, trials[1].setup})
	}
	least, most := estimate(Options{Runs: 3})
	if _, searching := estimate(Options{Runs: 3, Budget: time.Hour}); least <= 0 || most <= least || searching != most+time.Hour {
		t.Errorf("%v to %v, and up to %v with a search", least, most, searching)
	}
	if least, most := estimate(Options{Budget: time.Hour, Conditions: plans.Plan{Nemesis: "pause"}}); most != least {
		t.Errorf("with chosen faults: %v to %v", least, most)
	}
}
