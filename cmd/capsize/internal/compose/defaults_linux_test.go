package compose

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// runWithDefaults runs the workspace's compose.yaml with the faults and the load that capsize chooses.
func (w workspace) runWithDefaults(flags ...string) harness.Results {
	w.t.Helper()
	began := time.Now()
	args := []string{"run", filepath.Join(w.dir, "compose.yaml"), "--out", filepath.Join(w.dir, "out"), "--json", "--allow-command"}
	res := capsizetest.Run(w.t, append(args, flags...)...)
	w.t.Logf("%s after %s: %s%s", res.Verdict, prose.HowLong(time.Since(began)), res.Reason, res.Error)
	return res
}

func TestTheDefaultFaultsReachAMySQLPrimary(t *testing.T) {
	testtier.Nightly(t)
	for _, setting := range []string{"FLUSH=0", "FLUSH=1"} {
		t.Run(setting, func(t *testing.T) {
			w := newWorkspace(t, "testdata/mysql-replicas", "mariadb")
			res := w.runWithDefaults("--runtime", "native", "--rate", "20", "--seed", "335371", "--env", setting)
			cutsPrimary := func(f record.FaultResult) bool {
				return f.Effects.LosesUnsynced && slices.Contains(f.Nodes, "db-primary")
			}
			if res.Verdict != harness.Invalid || !slices.ContainsFunc(res.Faults, cutsPrimary) {
				t.Errorf("the faults were %+v", res.Faults)
			}
		})
	}
}

func TestTheDefaultFaultsReachAPrimaryBehindAnApplication(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/proxies", "redis")
	const replica = "  redis2: {image: capsize-standin/redis, " +
		"command: redis-server --dir /data --protected-mode no --replicaof redis 6379, volumes: [/data]}\n"
	w.write("compose.yaml", capsizetest.ReadFile(t, "testdata/proxies/compose.yaml")+replica)

	res := w.runWithDefaults("--runtime", "simulation", "--rate", "20", "--seed", "1", "--env", "COMPOSE_PROFILES=nginx")
	var kinds []string
	for _, f := range res.Faults {
		if f.TookEffect && slices.Contains(f.Nodes, "redis") {
			kinds = append(kinds, faultname.Kind(f.Fault))
		}
	}
	if got := strings.Join(kinds, " "); res.Verdict != harness.Valid || got != "pause kill disconnect unplug kill kill partition move" {
		t.Errorf("the run is %s, and the primary got: %s", res.Verdict, got)
	}
}

func TestAFaultOnTheLeaderOrOneNodeNeedsNoLeader(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/no-leader", "redis", "postgres")
	w.expect("capsize run compose.yaml --allow-command --rate 20 --runtime native --schedule schedule.yaml --time-limit 20s --seed 1",
		exitcode.Valid, "under 2 faults")
}

// TestEachDatastoreWithDefaults is [TestEachDatastore] without a schedule.
func TestEachDatastoreWithDefaults(t *testing.T) {
	testtier.Nightly(t)
	for _, suite := range datastoretest.All(t) {
		for _, p := range suite.Projects {
			run := func(t *testing.T, flags ...string) harness.Results {
				return newWorkspace(t, p.Dir, p.Target).runWithDefaults(slices.Concat([]string{"--seed", "1"}, p.Flags, flags)...)
			}
			t.Run(p.Name+"/safe", func(t *testing.T) {
				res := run(t)
				// A partition of the leader causes the stale reads that NATS documents.
				isDocumented := res.Verdict == harness.Allowed && res.Inconclusive == "" && res.Findings[0].Guarantee != harness.Durable
				if res.Verdict != harness.Valid && !isDocumented {
					t.Error("the run is not valid")
				}
			})
			if p.Unsafe == "" {
				continue
			}
			t.Run(p.Name+"/unsafe", func(t *testing.T) {
				res := run(t, "--env", p.Unsafe)
				admitsGap := res.Verdict == harness.Valid && strings.Contains(strings.Join(res.Notes, " "), "never lost power together")
				if res.Verdict != harness.Invalid && !admitsGap {
					t.Error("the run is no violation")
				}
			})
		}
	}
}
