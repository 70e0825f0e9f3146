package nightly

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/slice"
	"github.com/capsize-dev/capsize/targets/program"
)

func writePlan(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestNightlyTakesNamesOfTargets(t *testing.T) {
	r := runnertest.New(t)
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "") // an installed PostgreSQL would be simulated
	writePlan(t, "lww", "targets: [raft]\nfaults: [kill]")
	if err := os.Mkdir("raft", 0o755); err != nil {
		t.Fatal(err)
	}

	for args, want := range map[string]string{
		"raft":                         "raft --nemesis swarm --runtime simulation | raft --rate 200 --time-limit 10s --runtime simulation",
		"lww":                          "raft --nemesis kill",
		"raft/lease lww":               "raft --nemesis kill | raft/lease --runtime simulation",
		"postgres,work_mem=8MB":        "postgres,work_mem=8MB --nemesis swarm | postgres,work_mem=8MB",
		"ectd@3.5.2":                   `unknown target "ectd" (did you mean "etcd"?)`,
		"missing.yaml":                 "cannot read the plan missing.yaml",
		"postgres,work_mem raft/lease": `postgres: invalid option "work_mem"`,
	} {
		cases, err := readTests(t, r, strings.Fields(args))
		got := strings.Join(slice.Map(cases, func(c Test) string { return c.Name }), " | ")
		if err != nil && !strings.HasPrefix(err.Error(), want) || err == nil && got != want {
			t.Errorf("nightly %s: got %q and the error %v, want %s", args, got, err, want)
		}
	}
}

func TestTheBroadestSearchVariesInEveryRuntime(t *testing.T) {
	r := runnertest.New(t)
	for _, canSimulate := range []bool{true, false} {
		search, err := r.Parts.Broadest("etcd", plans.Plan{}, func() bool { return canSimulate })
		if err != nil {
			t.Fatal(err)
		}
		swarm, err := newTest(r, search[0])
		if err != nil || swarm.Virtual != canSimulate {
			t.Fatalf("simulated: %t, want %t: %v", swarm.Virtual, canSimulate, err)
		}

		drawn := map[string]bool{}
		for seed := range uint64(100) {
			run, err := r.Resolve(swarm.planOf(seed))
			test, p := run.Test, run.Plan
			if err == nil {
				err = r.Parts.Serves(test)
			}
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			drawn[p.Workload] = true
			drawn[prose.Counted(p.Nodes, "node")] = true
			for name := range test.Tuning {
				drawn[name] = true
			}
		}
		for _, want := range []string{"register", "log", "watch", "list-append", "1 node", "3 nodes", "snapshots"} {
			if !drawn[want] {
				t.Errorf("in %s, no seed has %s: %v", swarm.series.Plan.Runtime, want, slices.Sorted(maps.Keys(drawn)))
			}
		}
	}
}

const publishedPlan = `time_limit: 3s
bugs:
  - bug: db#1
    link: https://db.example/1
    symptom: reads are stale
    target: db/old
    fixed: db
    anomalies: [stale read]
    runs: 4
    schedule: [{at: 1s, for: 1s, fault: "kill:all"}]
  - {bug: db#2, target: db/old, anomalies: [duplicate], runs: 3, nemesis: pause}
  - {bug: db#3, target: db@0.1, not_found: needs a failpoint}
`

// playPublished runs publishedPlan. On db/old, the odd seeds have a lost write and a stale read, and seed 2 has only a lost write.
func playPublished(t *testing.T, fixedFails bool) (nights.Night, string) {
	t.Helper()
	r := runnertest.New(t)
	r.Parts.Targets = []harness.Target{named{name: "db"}, named{name: "db/old"}}
	t.Chdir(t.TempDir())
	writePlan(t, "bugs.yaml", publishedPlan)
	cases, err := readTests(t, r, []string{"bugs.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	n, err := openNight(cases, Options{Out: "out", Budget: time.Hour, FailOn: FailOnNew}, r.Display)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.begin(time.Now()); err != nil {
		t.Fatal(err)
	}

	for job, ok := n.next(); ok; job, ok = n.next() {
		res := harness.Results{Target: job.Plan.Target, Verdict: harness.Valid}
		if seed := *job.Plan.Seed; (job.Plan.Target == "db/old" || fixedFails) && seed < 4 {
			res.Verdict = harness.Invalid
			res.Findings = []harness.Finding{{Name: "lost write"}, {Name: "stale read"}}[:1+seed%2]
		}
		if err := n.end(pool.Result{Job: job, Results: res, Took: 3 * time.Second}); err != nil {
			t.Fatal(err)
		}
	}

	judged, err := n.write()
	page, readErr := os.ReadFile(filepath.Join("out", scoreFile))
	if err != nil || readErr != nil {
		t.Fatal(err, readErr)
	}
	return judged, string(page)
}

func TestTheScoreboardCountsOnlyABugsOwnAnomalies(t *testing.T) {
	night, page := playPublished(t, false)
	for _, want := range []string{
		"found 1 of the 3 bugs", "capsize nightly bugs.yaml",
		`| [db\#1](https://db.example/1) | reads are stale | register under kill:all; `,
		"| `db/old` | 2 of 4; 1 with another violation | 6 s | `db` | 0 of 4 |",
		"| `db/old` | 0 of 3; 3 with another violation | – | none known | – |",
		"| `db@0.1` | needs a failpoint |",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
	if night.Exit != exitcode.Unknown || night.Found != 1 || len(night.Hidden) != 1 || night.Hidden[0].Bug != "db#2" {
		t.Errorf("exit code %d: %s", night.Exit, night.Headline)
	}
}

func TestAPublishedBugInTheFixedTargetIsAFailure(t *testing.T) {
	if night, page := playPublished(t, true); night.Exit != 1 || !strings.Contains(page, "| `db` | 2 of 4; 1 with another violation |") {
		t.Errorf("exit code %d:\n%s", night.Exit, page)
	}
}

func TestMistakesInAListOfBugs(t *testing.T) {
	r := runnertest.New(t)
	r.Parts.Targets = []harness.Target{named{name: "advised"}}
	t.Chdir(t.TempDir())
	const bug = "bugs:\n  - {bug: a, target: advised, anomalies: x"
	for text, want := range map[string]string{
		"bugs: 3":                           "1:7: expected a list",
		"bugs: [{target: advised}]":         `1:8: a bug needs the keys "bug" and "target"`,
		"bugs: [{bug: a, target: advised}]": `1:8: a needs "anomalies"`,
		bug + ", fixd: advised}":            `2:45: unknown key "fixd" (did you mean "fixed"?)`,
		bug + ", fixed: advisd}":            `2:52: unknown target "advisd"`,
		bug + ", runs: 0}":                  `2:51: invalid value "0" for runs`,
		bug + ", run: ./db}":                "2:5: a: a bug must name a target",
		bug + "}\n" + bug[6:] + "}":         `3:5: duplicate bug "a"`,
		bug + "}\nfaults: [kill]":           "2:3: a plan that lists bugs cannot also",
		bug + ", nemesis: kil}":             ` a: unknown fault "kil"`,
	} {
		writePlan(t, plans.DefaultFile, text)
		if _, err := readTests(t, r, []string{plans.DefaultFile}); err == nil || !strings.HasPrefix(err.Error(), plans.DefaultFile+":"+want) {
			t.Errorf("%s\ngot %v, want %s", text, err, want)
		}
	}
}

func TestNightlySimulatesAnInstalledDatastore(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server")
	if err := program.CanSimulateAny(); err != nil {
		t.Skip(err)
	}

	r := runnertest.New(t)
	cases, err := readTests(t, r, []string{"redis"})
	if err != nil || len(cases) != 1 || !cases[0].Virtual || !cases[0].Swarm {
		t.Errorf("got %+v and the error %v, want one simulated swarm", cases, err)
	}
}
