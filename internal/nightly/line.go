package nightly

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// runLine returns the line of the history for a run.
func runLine(e pool.Result, of Test) nights.Run {
	res := nights.BySeverity(e.Results)
	r := nights.Run{
		Cell: of.Name, Target: of.Target, Faults: of.Faults, Seed: *e.Plan.Seed, Virtual: of.Virtual, Bug: of.Bug,
		Verdict: res.Verdict, Version: versionOf(e.Dir), Took: e.Took.Round(time.Millisecond), Checkout: e.Checkout,
	}
	r.Slow = len(res.Missed) > 0 && !r.NoVerdict() && of.Supplements == "" // the figures were required of the simulation
	r.LeftOut = res.LeftOut.String()
	r.ErrorKind = res.ErrorKind
	r.Threads = res.Threads
	r.Supplements = of.Supplements
	r.SetWork(res)
	if of.Swarm && !e.Plan.IsSwarm() { // this seed of a search has the recommended faults
		r.Faults = of.series.Plan.Nemesis
	}
	if len(res.Unsimulated) > 0 {
		r.Unsimulated = res.Unsimulated[0].Text
	}
	if res.Divergence != "" {
		r.Unsimulated = "the run was not deterministic: in a repeat, " + res.Divergence
	}
	switch {
	case e.Err != nil:
		r.Verdict = harness.Error
		r.ErrorKind = cmp.Or(r.ErrorKind, harness.ErrorKindOf(e.Err))
		r.Refused = e.Refused()
		r.What = remedy.Describe(e.Err).Render(cmdline.StoredProgram, planflags.Naming{})
	case r.Verdict != harness.Valid:
		r.Failure = nights.FingerprintOf(res, r.Faults)
		r.What = runreport.Brief(res)
		if r.Verdict != harness.Allowed {
			r.What = cmp.Or(res.Inconclusive, r.What)
		}
		if r.Verdict == harness.Invalid {
			in, _ := runreport.Gather(res) // without the run's files, there is no clue
			r.Clue = runreport.Clue(in)
		}
		r.Command = rerunCommand(e)
		r.Undecided = res.IsUndecided()
		r.Cause = string(runcount.CauseOf(res))
		r.Anomalies = nights.AnomaliesOf(res)
		r.Unrelated = of.published != nil && r.Found() && !of.published.ShownBy(res.Findings)
	case r.Slow:
		r.What, r.Command = "did not meet "+strings.Join(res.Missed, ", "), rerunCommand(e)
	}

	res.Verdict = r.Verdict // a run that has left no results is not inconclusive
	r.SetObservations(res)
	if e.Dir != "" && r.Verdict != harness.Error {
		r.SetWarnings(warningsIn(e.Dir))
	}
	return r
}

// warningsIn returns the templates of the warnings and errors in the logs of a run's nodes.
func warningsIn(dir string) (templates []string) {
	nodes := os.DirFS(filepath.Join(dir, store.NodesDir))
	logs, _ := fs.Glob(nodes, "*/*.log") // the pattern is valid
	for _, name := range logs {
		if log, err := nodes.Open(name); err == nil {
			templates = crash.AppendWarnings(templates, log)
			_ = log.Close()
		}
	}
	return templates
}

// rerunCommand returns the command that repeats a run. That of a simulated server names its faults even if they are the recommended ones,
// because the bisect command adds --runs to it, which would turn most seeds into swarms.
func rerunCommand(e pool.Result) string {
	command, isReadable := cmdline.Parse(e.Results.Repro)
	isSimulatedServer := e.Plan.IsProgram() && e.Plan.Runtime == harness.VirtualRuntime
	if !isReadable || !isSimulatedServer || e.Plan.Nemesis == "" || command.Has("nemesis") || e.Results.Repro == runreport.ReproCommand {
		return e.Results.Repro
	}
	return command.With("nemesis", e.Plan.Nemesis).String()
}

// versionOf returns the version of the system under test: that of its server, or else the commit of this program.
func versionOf(dir string) string {
	info, err := harness.ReadInfo(dir)
	if dir == "" || err != nil {
		return ""
	}
	if server := info.Versions["server"]; server != "" {
		return server
	}
	if builds := buildsOf(info.Servers()); builds != "" {
		return builds
	}
	if info.Command != "" {
		return ""
	}
	if commit := info.Versions["revision"]; commit != "" {
		return "commit " + commit[:min(len(commit), 10)]
	}
	return ""
}

// buildsOf identifies built servers in a few characters each, as in "build 0123456789" or "app build 0123456789, db build 9876543210".
func buildsOf(servers harness.Servers) string {
	var builds []string
	for _, role := range slices.Sorted(maps.Keys(servers)) {
		hash := servers[role].SHA256
		builds = append(builds, strings.TrimSpace(role+" build "+hash[:min(len(hash), 10)]))
	}
	return strings.Join(builds, ", ")
}
