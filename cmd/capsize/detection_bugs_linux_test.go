package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/workloads"
)

// This file lists the bugs of TestDetection.

// subject is what a blind search is given: the name of a target, or the text of a plan for one of the servers in
// replicatedServers. The plan names no fault.
type subject struct {
	target, plan string
	dir          string // of the plan, below replicatedServers
	variable     string // NAME=VALUE for the nodes, or ""
	requirement  string // a package from PyPI, or ""
}

const replicatedServers = "internal/servers/testdata/replicated"

// hiddenBug is a bug that a search of a subject should find.
type hiddenBug struct {
	name string
	subject
	signature
	isHeldOut bool
}

// signature tells the runs that show a bug from those with other bugs of the subject. It is a heuristic: a run is not
// repeated on the fixed version. The zero value matches any violation.
type signature struct {
	anomalies []string // one of them
	// These are regular expressions. The run's kinds of fault must match with, and must not match without.
	with, without string
	text          string // for the run's summary
}

func (s signature) matches(r nights.Run) bool {
	has := func(pattern, text string) bool { return regexp.MustCompile(pattern).MatchString(text) }
	isWanted := func(anomaly string) bool { return slices.Contains(s.anomalies, anomaly) }
	switch {
	case !r.Found(), s.without != "" && has(s.without, string(r.Injected)):
		return false
	case s.anomalies == nil:
		return r.Failed()
	}
	return slices.ContainsFunc(r.Anomalies.List(), isWanted) && has(s.with, string(r.Injected)) && has(s.text, r.What)
}

// publishedSignatures adds to the anomalies of the scoreboard, which several bugs of one version share.
var publishedSignatures = map[string]signature{
	"etcd#13766":      {with: "kill|interrupt", without: "unplug|admin"},
	"etcd#14110":      {text: "unexpected error during txn|context canceled|deadline exceeded"},
	"etcd#14370":      {with: "unplug", without: "admin|interrupt"},
	"etcd#14685":      {with: "interrupt|admin"},
	"etcd#17780":      {with: "interrupt|admin"},
	"etcd#18055":      {text: "snapshot", without: "unplug|flip|truncate"},
	"etcd#18089":      {with: "admin|interrupt", without: "unplug"},
	"etcd#18667":      {with: "admin|interrupt"},
	"etcd#18810":      {with: "fill|eio", text: "nil pointer"},
	"etcd#19179":      {with: "interrupt", without: "unplug"},
	"etcd#20271":      {with: "admin|interrupt", without: "unplug"},
	"etcd#20418":      {with: "pause|hang|stall", without: "unplug"},
	"nats#7549":       {with: "flip|truncate"},
	"nats#7556":       {with: "flip|truncate"},
	"nats#7567":       {with: "unplug"},
	"nats-lazy-fsync": {with: "unplug"},
}

// hiddenBugs returns the published bugs, the mistakes in Raft and the bugs of users' servers. Every other one is held
// out, so add new ones at the end.
func hiddenBugs(t *testing.T) []hiddenBug {
	var all []hiddenBug
	for _, m := range mistakes {
		all = append(all, hiddenBug{name: m.name, target: "raft", variable: mistakeVariable + "=" + m.name})
	}

	parts := plans.Parts{Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All()}
	scoreboard, err := parts.ReadManyUnder(plans.Plan{}, []string{"../../results/plans/published.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range scoreboard {
		if bug := entry.Published.Bug; !entry.Published.Fixed && bug.NotFound == "" {
			s := publishedSignatures[bug.Name]
			s.anomalies = bug.Anomalies
			all = append(all, hiddenBug{name: bug.Name, target: bug.Target, signature: s})
		}
	}

	python := func(script string) string {
		return "run: /usr/bin/python3 {here}/" + script + " {name} {others-spaced:{name}}\nspeaks: http\n"
	}
	const snapshots = "run: go run . -local {name} {all:{name}}\nspeaks: http\nworkload: set\n" +
		"promises: converges\nleader: GET /leader\n"
	const syncObj = "run: /usr/bin/python3 {here}/syncobj.py {name}:7000 {others-spaced:{name}:7000}\nspeaks: http\n" +
		"workload: set\n"
	all = append(all, []hiddenBug{
		{name: "no-fsync", plan: python("primary.py"), variable: "BUG=no-fsync"},
		{name: "damaged-follower", plan: snapshots, dir: "snapshots", anomalies: []string{consistency.Divergence}},
		{name: "leader-reads", plan: python("raft.py"), variable: "BUG=leader-reads"},
		{name: "no-write-back", plan: python("quorum.py"), variable: "BUG=no-write-back"},
		{name: "token-restarts", plan: python("locks.py") + "workload: fenced-lock\n", variable: "BUG=token-restarts"},
		{name: "learner-restart", target: "etcd@3.6.0", anomalies: []string{"crash"}, with: "leave", without: "unplug"},
		{name: "journal-masks", plan: syncObj, requirement: "pysyncobj==0.3.15", anomalies: []string{"no recovery"}},
	}...)

	for i := range all {
		all[i].isHeldOut = i%2 == 1
	}
	return all
}

// prepare returns a new directory with the subject's files.
func (s subject) prepare(t *testing.T) (dir string) {
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(replicatedServers, s.dir))); err != nil {
		t.Fatal(err)
	}
	if s.requirement != "" {
		install := exec.Command("python3", "-m", "pip", "install", "--target", dir, s.requirement)
		if said, err := install.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", install, err, said)
		}
	}
	return dir
}

// writePlan writes the subject's plan, with the first seed of a search.
func (s subject) writePlan(t *testing.T, dir string, seed int) {
	text := cmp.Or(s.plan, fmt.Sprintf("target: %q\n", s.target)) + fmt.Sprintf("runtime: simulation\nseed: %d\n", seed)
	if s.variable != "" {
		text += "env: [" + s.variable + "]\n"
	}
	if err := os.WriteFile(filepath.Join(dir, "capsize.yaml"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
