package nightly

import (
	"bytes"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// named is a target that only has a name.
type named struct {
	harness.Target
	name string
}

func (n named) Name() string { return n.name }

func manyTests(t *testing.T) (*runner.Runner, []Test) {
	t.Helper()
	r := runnertest.New(t)
	for _, name := range []string{"db", "db/weak", "db/broken", "kv"} {
		r.Parts.Targets = append(r.Parts.Targets, named{name: name})
	}
	path := filepath.Join(t.TempDir(), "plan.yaml")
	text := "targets: [db, db/weak, db/broken, kv]\nworkloads: [register, set, append]\nfaults: [partition, pause, kill]\n"
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	cases, err := readTests(t, r, []string{path})
	if err != nil {
		t.Fatal(err)
	}
	if len(cases) != 4*3*3 {
		t.Fatalf("%d test cases", len(cases))
	}
	return r, cases
}

// result returns the result of a run, which depends on its plan and its seed alone.
func result(j pool.Job) pool.Result {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(j.Name))
	res := harness.Results{Target: j.Plan.Target, Verdict: harness.Valid}
	switch chance := hash.Sum32() % 100; {
	case chance < 5:
		res.Verdict = harness.Unknown
	case chance < 50 && j.Plan.Target == "db/weak":
		res.Verdict, res.Repro = harness.Invalid, "capsize run "+j.Name
		res.Findings = []harness.Finding{{Name: "stale read", Guarantee: harness.Linearizable, Summary: "a read was stale"}}
	case chance < 50 && j.Plan.Target == "db/broken":
		res.Verdict, res.Error = harness.Error, "it did not start"
	}
	return pool.Result{Job: j, Results: res}
}

// play runs a night, or at most so many runs of it, as if it was killed then.
func play(t *testing.T, r *runner.Runner, cases []Test, o Options, most int) {
	t.Helper()
	o.Budget, o.FailOn = time.Hour, FailOnNew
	n, err := openNight(cases, o, r.Display)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.begin(time.Now()); err != nil {
		t.Fatal(err)
	}
	for range most {
		j, ok := n.next()
		if !ok {
			n.state.Finished = true
			if _, err := n.write(); err != nil {
				t.Fatal(err)
			}
			return
		}
		if err := n.end(result(j)); err != nil {
			t.Fatal(err)
		}
	}
}

var aboutNight = regexp.MustCompile(`<header>.*</header>|Nightly run of [^<]*`) // have the time

func pageOf(t *testing.T, dir string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(dir, "nightly.html"))
	if err != nil {
		t.Fatal(err)
	}
	return aboutNight.ReplaceAllString(string(page), "")
}

// TestShards runs a night on one machine and on eight. Two of the eight are killed and repeated, one in the same folder
// and one in a new one. The merged page must be the same, with every run counted once.
func TestShards(t *testing.T) {
	r, cases := manyTests(t)
	const all = 1 << 20
	whole, merged, parts := t.TempDir(), t.TempDir(), t.TempDir()
	play(t, r, cases, Options{Out: whole, Runs: 5}, all)
	var dirs []string
	for i := 1; i <= 8; i++ {
		o := Options{Out: filepath.Join(parts, strconv.Itoa(i)), Runs: 5, Shard: strconv.Itoa(i) + "/8"}
		dirs = append(dirs, o.Out)
		switch i {
		case 3:
			play(t, r, cases, o, 4)
		case 6:
			play(t, r, cases, o, 4)
			o.Out += "-again"
			dirs = append(dirs, o.Out)
		}
		play(t, r, cases, o, all)
	}
	judged, err := Merge(dirs, merged)
	if err != nil {
		t.Fatal(err)
	}
	if pageOf(t, merged) != pageOf(t, whole) {
		t.Errorf("the merged page differs:\n%s\nfrom that of one machine:\n%s", pageOf(t, merged), pageOf(t, whole))
	}
	history, err := nights.Read(filepath.Join(merged, nightdir.HistoryFile))
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, r := range history {
		seen[r.Cell+strconv.FormatUint(r.Seed, 10)] = true
	}
	if len(history) != len(seen) || len(seen) < len(cases)*4 {
		t.Errorf("the merged history has %d lines for %d runs of %d test cases", len(history), len(seen), len(cases))
	}
	if judged.Exit != exitcode.Violation {
		t.Errorf("exit code %d with new failures", judged.Exit)
	}

	// without one of the parts it is no night
	var said bytes.Buffer
	judged, err = Merge(dirs[1:], t.TempDir())
	if err := errors.Join(err, seriesreport.NightText(&said, judged, "", layout.TextOptions{})); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(said.String(), "1 shard is missing") || !strings.Contains(said.String(), "Missing shards: 1/8") {
		t.Errorf("a part is missing, and it says:\n%s", said.String())
	}
}

func TestParseShard(t *testing.T) {
	kubernetes := map[string]string{"JOB_COMPLETION_INDEX": "0", "JOB_COMPLETIONS": "8"}
	gitlab := map[string]string{"CI_NODE_INDEX": "8", "CI_NODE_TOTAL": "8"}
	for _, test := range []struct {
		text         string
		env          map[string]string
		index, count int // 0 if it is an error
	}{
		{"", nil, 1, 1}, {"3/8", nil, 3, 8}, {"8/8", kubernetes, 8, 8}, {ShardFromJob, kubernetes, 1, 8}, {ShardFromJob, gitlab, 8, 8},
		{ShardFromJob, nil, 0, 0}, {"0/8", nil, 0, 0}, {"9/8", nil, 0, 0}, {"3", nil, 0, 0}, {"3/8x", nil, 0, 0},
		{ShardFromJob, map[string]string{"JOB_COMPLETION_INDEX": "0"}, 0, 0},
	} {
		index, count, err := parseShard(test.text, func(name string) string { return test.env[name] })
		if index != test.index || count != test.count || (err == nil) != (test.count > 0) {
			t.Errorf("%q with %v: %d/%d, %v", test.text, test.env, index, count, err)
		}
	}
}

// TestKnownBugsCanBeFound: a plan that cannot find the planted bug of one of its targets is completed with what finds
// it.
func TestKnownBugsCanBeFound(t *testing.T) {
	r := runnertest.New(t)
	path := filepath.Join(t.TempDir(), "plan.yaml")
	for text, added := range map[string]string{
		"targets: [raft, raft/lost-update]\nfaults: [kill]":                                        "raft/lost-update --runtime simulation",
		"targets: [raft/lost-update]\nfaults: [kill]\ntime_limit: 3s\nruntime: simulation":         "raft/lost-update --runtime simulation",
		"targets: [raft/lost-update, raft]":                                                        "",
		"targets: [raft]\nfaults: [kill]":                                                          "",
		"targets: [raft/lost-update]\nfaults: [kill]\nexpect: violation\nworkloads: [list-append]": "",
	} {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		cases, err := readTests(t, r, []string{path})
		if err != nil {
			t.Fatal(err)
		}
		found := ""
		for _, c := range cases {
			if c.added {
				found += c.Name
			}
		}
		if found != added {
			t.Errorf("%s\n: added %q, expected %q", text, found, added)
		}
	}
}

// TestNightsSearch: what a plan leaves open is searched in virtual time, and what it says stays as it is.
func TestNightsSearch(t *testing.T) {
	r := runnertest.New(t)
	path := filepath.Join(t.TempDir(), "plan.yaml")
	for text, want := range map[string]string{
		"targets: [raft, etcd]": "raft --nemesis swarm --runtime simulation, raft --rate 200 --time-limit 10s --runtime simulation, etcd",
		"targets: [raft]\nnodes: 3\nworkloads: [set]\nrate: 50": "raft --workload set --nemesis swarm --nodes 3 --rate 50 --runtime simulation, " +
			"raft --workload set --nodes 3 --rate 50 --time-limit 10s --runtime simulation",
		"targets: [raft/lease]":                   "raft/lease --runtime simulation",
		"targets: [raft]\nexpect: violation":      "raft --runtime simulation",
		"targets: [raft]\nruntime: local":         "raft",
		"targets: [raft]\nruntime: simulation":    "raft --runtime simulation",
		"targets: [raft]\nfaults: [kill]":         "raft --nemesis kill",
		"targets: [raft]\nfaults: [swarm]":        "raft --nemesis swarm",
		"targets: [raft]\ninterval: 2s":           "raft --interval 2s",
		"targets: [raft]\nrequire: [recovery=5s]": "raft --require recovery=5s",
	} {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		cases, err := readTests(t, r, []string{path})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(slice.Map(cases, func(c Test) string { return c.Name }), ", "); got != want {
			t.Errorf("%s\n: %s\nexpected %s", text, got, want)
		}
	}
	cases, err := readTests(t, r, nil)
	if err != nil {
		t.Fatal(err)
	}
	n, err := openNight(cases, Options{Out: t.TempDir(), Budget: time.Hour, FailOn: FailOnNew, Runs: 20}, r.Display)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.begin(time.Now()); err != nil {
		t.Fatal(err)
	}
	nodes, loads := map[int]bool{}, map[string]bool{}
	for {
		j, ok := n.next()
		if !ok {
			break
		}
		run, err := r.Resolve(j.Plan)
		test, p := run.Test, run.Plan
		if err != nil {
			t.Fatal(err)
		}
		if p.Nemesis == "swarm" && p.Target == "raft" {
			nodes[test.Nodes], loads[p.Workload+strconv.Itoa(int(test.Rate))] = true, true
		}
		if err := n.end(pool.Result{Job: j, Results: harness.Results{Verdict: harness.Valid}, Took: time.Second}); err != nil {
			t.Fatal(err)
		}
	}
	if len(nodes) < 2 || len(loads) < 4 {
		t.Errorf("the seeds of a swarm draw nodes %v and loads %v", nodes, loads)
	}
}

// TestCampaignErrors checks that a mistake in a plan is shown with its place and the nearest word.
func TestCampaignErrors(t *testing.T) {
	r := runnertest.New(t)
	r.Parts.Targets = []harness.Target{named{name: "advised"}}
	path := filepath.Join(t.TempDir(), "plan.yaml")
	for text, want := range map[string]string{
		"targts: [advised]":                               `:1:1: unknown key "targts" (did you mean "targets"?)`,
		"targets: [advised, advisd]":                      `:1:20: unknown target "advisd" (did you mean "advised"?)`,
		"targets: [advised]\nfaults: [pause, kil]":        `:2:17: unknown fault "kil" (did you mean "kill"?)`,
		"targets: [advised]\nsettings: [{nods: 3}]":       `:2:13: unknown key "nods" (did you mean "nodes"?)`,
		"targets: [advised]\ntime_limit: soon":            `:2:13: invalid value "soon" for time_limit`,
		"targets: [advised]\nexpect: nothing":             `:2:9: invalid value "nothing" for expect: must be "violation"`,
		"targets: [advised]\nrequire: [durabel]":          `:2:11: unknown guarantee "durabel" (did you mean "durable"?)`,
		"targets: [advised\nnodes: 3":                     `:2:6: did not find expected ',' or ']'`,
		"targets: []":                                     `:1:10: the list is empty`,
		"- advised":                                       `:1:1: expected key-value pairs`,
		"targets: [advised]\nrequire: snapshot-isolation": `: advised: the workload register cannot check snapshot-isolation`,
	} {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		_, err := readTests(t, r, []string{path})
		if err == nil || !strings.HasPrefix(err.Error(), path+want) {
			t.Errorf("%s\n: %v\nexpected %s", text, err, want)
		}
	}
}

// As on a CI matrix, no shard has any history.
func TestShardsOfASwarmNeverRepeatASeed(t *testing.T) {
	r := runnertest.New(t)
	cases, err := readTests(t, r, []string{"raft"})
	if err != nil {
		t.Fatal(err)
	}

	const shards, runs = 4, 25
	jobs := map[string]bool{}
	for day := range 2 {
		for shard := range shards {
			o := Options{Out: t.TempDir(), Budget: time.Hour, FailOn: FailOnNew, Shard: fmt.Sprintf("%d/%d", shard+1, shards)}
			n, err := openNight(cases[:1], o, r.Display)
			if err != nil {
				t.Fatal(err)
			}
			if err := n.begin(time.Now().AddDate(0, 0, day)); err != nil {
				t.Fatal(err)
			}
			for range runs {
				if job, ok := n.next(); ok {
					jobs[job.Name] = true
				}
			}
		}
	}
	if len(jobs) != 2*shards*runs {
		t.Errorf("%d different runs, want %d", len(jobs), 2*shards*runs)
	}
}

func readTests(t *testing.T, r *runner.Runner, args []string) ([]Test, error) {
	repeated, err := Read(t.Context(), r, args, plans.Plan{})
	if err != nil {
		return nil, err
	}
	return Tests(t.Context(), r, repeated)
}

func TestARunWithoutResultsIsAnErrorAndHasNoOutcome(t *testing.T) {
	job := pool.Job{Plan: plans.Plan{Seed: new(uint64(1))}}
	r := runLine(pool.Result{Job: job, Err: errors.New("the worker crashed"), Exit: exitcode.Environment}, Test{})
	if r.Verdict != harness.Error || len(r.Observations()) > 0 {
		t.Errorf("the verdict is %s, and the outcomes are %v", r.Verdict, r.Observations())
	}
}
