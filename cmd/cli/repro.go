package cli

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/cmd/cli/internal/stats"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/shell"
)

// repro is the options for repeating a run.
type repro struct {
	out        string
	runs       int
	given      bool // the user has said how many runs
	jobs       int
	untilFail  bool
	bisect     bool
	violation  string // "" means the worst of the run
	otherSeeds bool   // each run has another seed
}

// defaultAttempts is how often a run is repeated. A violation that shows in one run of seven is then met with 95 %
// certainty.
const defaultAttempts = 20

func (a *app) reproCommand() *cobra.Command {
	var r repro
	c := &cobra.Command{
		Use:   "repro RUN|PLAN|ZIP",
		Short: "repeat a run and measure how often its violation recurs",
		Long: `repro repeats RUN many times with the same operations and faults, and reports
how often the original violation recurs. Any other violations are listed
separately. If you pass a PLAN instead of a RUN, repro takes the first violation
that it finds and reports how often that violation recurs. ZIP is an archive of
a run, created with "capsize export RUN --to zip".

With --bisect, repro uses the exit codes that git bisect run expects. The exit
code is 1 (bad) as soon as the violation recurs, and 0 (good) if no run
reproduces it. If too many runs are inconclusive, the exit code is 125, which
makes git skip the commit. This example rebuilds capsize at each commit and
skips commits that do not compile:

  git bisect run sh -c 'go build -o /tmp/capsize ./cmd/capsize || exit 125
    /tmp/capsize repro /tmp/bug.zip --bisect --runs 12'

Exit codes:

  0    no violation was found
  1    a violation was found
  2    usage error
  3    the runs were inconclusive
  130  interrupted

Exit codes 4, 5 and 6 mean the same as for capsize run. If the runs have
different exit codes, repro uses the one that comes first in this list: 1, 4, 3,
5, 6, 0.`,
		Example: `  capsize repro latest-failed
  capsize repro latest-failed --runs 50 --jobs 2
  capsize repro bug.zip --until-fail`,
		Args: takes(1, 1, "takes one run", "capsize repro latest-failed"),
		RunE: func(c *cobra.Command, args []string) error {
			if r.runs < 1 || r.jobs < 0 {
				return advice.Refuse("--runs must be at least 1, and --jobs cannot be negative")
			}
			if r.untilFail && !c.Flags().Changed("runs") {
				r.runs = 1_000_000
			}
			r.given = c.Flags().Changed("runs")
			err := a.repro(c.Context(), args[0], r)
			if err != nil && r.bisect { // git would take any other code for a verdict on the commit
				advise(a.stderr, "! %s\n  exit %d\n", report.Printable(err.Error()), cannotTell)
				a.exit, err = cannotTell, nil
			}
			return err
		},
		ValidArgsFunction: a.completeRuns(&output{out: store.DefaultOut}),
	}
	c.Flags().StringVar(&r.out, "out", store.DefaultOut, outUsage)
	c.Flags().IntVar(&r.runs, "runs", defaultAttempts, "number of runs")
	c.Flags().IntVar(&r.jobs, "jobs", 0, jobsUsage)
	c.Flags().StringVar(&r.violation, "violation", "", violationUsage)
	c.Flags().BoolVar(&r.untilFail, "until-fail", false, "repeat until the violation recurs (use --runs to set a limit)")
	c.Flags().BoolVar(&r.bisect, "bisect", false, "use the exit codes of git bisect run: 0 (good), 1 (bad) or 125 (skip)")
	return c
}

const violationUsage = `name of the violation to look for, such as "stale read" (default: the run's most severe violation)`

const jobsUsage = "number of concurrent runs (default: as many as the host can handle)"

// violations returns what went wrong in a run, the worst first. The faults are left out: they are those of the plan.
func violations(res harness.Results) []nights.Fingerprint {
	var all []nights.Fingerprint
	for ; len(res.Findings) > 0; res.Findings = res.Findings[1:] {
		all = append(all, nights.FingerprintOf(res, ""))
	}
	return all
}

// knownViolation is a recorded run with a violation, or a plan that may show one.
type knownViolation struct {
	name    string
	plan    plans.Plan
	want    nights.Fingerprint // the zero value if any counts
	results harness.Results
}

// anomaly names the violation.
func (s knownViolation) anomaly() string { return cmp.Or(s.want.Anomaly, "any violation") }

// knownViolation reads the run, the zip or the plan that ref names.
func (a *app) knownViolation(ctx context.Context, ref, out string) (knownViolation, error) {
	beside := filepath.Join(filepath.Dir(ref), store.RunFile)
	if _, err := os.Stat(beside); plans.IsFile(ref) && err != nil {
		p, err := a.readPlan(ref)
		return knownViolation{name: ref, plan: p}, err
	} else if plans.IsFile(ref) {
		ref = filepath.Dir(ref) // the plan of a run
	}
	folder, err := a.folderOf(out, ref)
	if err != nil {
		return knownViolation{}, err
	}
	s := knownViolation{name: folder.Dir} // latest will soon be another run
	if isZip(ref) {
		s.name = ref
	}
	if s.results, err = a.resultsOf(ctx, folder); err != nil {
		return s, advice.Refuse("%v", err).Try(checkAndSave(ref, folder))
	}
	var info harness.RunInfo
	if err := folder.ReadJSON(store.RunFile, &info); err != nil {
		return s, advice.Refuse("%v", err)
	}
	if len(s.results.Findings) == 0 {
		return s, refuseRunWithoutFindings(ref, folder, info, s.results)
	}
	s.want = violations(s.results)[0]
	if info.FromGoTest() {
		return s, advice.Refuse("run %s was created by a Go test, and only that test can repeat it", info.ID).
			Try(oneLine(info.Repro) + "\n         add -capsize.time=5s for a shorter run; edit the test to change other options")
	}
	if s.plan, err = plans.Read(folder.Path(store.ReproFile)); err != nil {
		return s, err
	}
	if _, err := a.parts().Target(s.plan.Target); err != nil && !s.plan.IsProgram() && len(info.Argv) > 0 {
		return s, advice.Refuse("run %s uses the target %s, which is not built into this executable", info.ID, s.plan.Target).
			Try("repeat this command with the executable that recorded the run: " + oneLine(filepath.Base(info.Argv[0])))
	}
	s.plan.File = "" // each run has a plan of its own
	return s, a.admit(s.plan, ref)
}

// refuseRunWithoutFindings explains why a run has no violation to look for, and how to repeat it anyway.
func refuseRunWithoutFindings(ref string, folder store.Folder, info harness.RunInfo, res harness.Results) error {
	refusal := advice.Refuse("run %s found no anomalies, so there is nothing to reproduce", folder.ID())
	if len(res.Unconfirmed) > 0 && len(res.Unsimulated) > 0 {
		refusal = advice.Refuse("run %s has no confirmed finding, so there is nothing to reproduce", folder.ID())
		refusal.Why = oneLine(res.Unsimulated[0].Text)
	}
	if isZip(ref) || info.FromGoTest() { // there is no plan to name
		return refusal
	}

	command := "capsize run " + shell.Path(folder.Path(store.ReproFile))
	if info.Command != "" {
		command += report.AllowCommand
	}
	return refusal.Try(command)
}

// lookFor chooses another violation of the run than the worst one.
func (s *knownViolation) lookFor(name string) error {
	if name == "" {
		return nil
	}
	var names []string
	for i, v := range violations(s.results) {
		if v.Anomaly == name {
			s.want = v
			s.results.Findings = slices.Concat(s.results.Findings[i:], s.results.Findings[:i]) // it comes first
			return nil
		}
		names = append(names, strconv.Quote(v.Anomaly))
	}
	return advice.Refuse("%s does not contain a violation named %q", s.name, name).Try("--violation " + strings.Join(names, ", or "))
}

// recurrence counts what runs have shown.
type recurrence struct {
	rate   stats.Rate           // of the violation, among the runs with a verdict
	silent int                  // runs without a verdict
	others []nights.Fingerprint // one for each run that showed only others
	shown  string               // the folder of the last run with the violation
	exits  []int
}

func (t *recurrence) add(e pool.Result, want nights.Fingerprint) (hit bool) {
	t.exits = append(t.exits, e.Exit)
	found := violations(e.Results)
	switch {
	case slices.Contains(found, want):
		t.shown, hit = e.Dir, true
	case len(found) > 0:
		t.others = append(t.others, found[0])
	case !answered(e):
		t.silent++
		return false
	}
	t.rate.Add(hit)
	return hit
}

// answered reports whether a run would have shown a violation that its plan is known to show. The run may be too small
// to show others, which makes its verdict unknown.
func answered(e pool.Result) bool {
	res := e.Results
	if e.Err != nil || res.Error != "" || res.Interrupted || res.Unfinished {
		return false
	}
	return !slices.ContainsFunc(res.Coverage, func(c harness.CoverageRule) bool { return !c.Met }) &&
		!slices.ContainsFunc(res.Checks, func(c harness.Check) bool { return c.Verdict == harness.Unknown })
}

// repetition repeats a run.
type repetition struct {
	*app
	knownViolation
	repro
	recurrence
	servers harness.Servers // as they are now
	exact   bool            // each run is the same, so one is enough
	begun   int
	why     error // why the first run without results had none
}

func (a *app) repro(ctx context.Context, ref string, r repro) error {
	s, err := a.knownViolation(ctx, ref, r.out)
	if err == nil {
		err = s.lookFor(r.violation)
	}
	if err != nil {
		return err
	}
	rep := &repetition{app: a, knownViolation: s, repro: r}
	if rep.servers, err = a.buildPlan(ctx, s.plan); err != nil {
		return err
	}
	if s.plan.Runtime == harness.VirtualRuntime {
		rep.chooseSeeds()
	}
	o := batchOptions{out: r.out, jobs: r.jobs, runs: rep.runs}
	if r.untilFail {
		o.runs = 0 // nobody knows
	}
	for more := true; more && err == nil; { // the batch ends when next has no run, and more may be needed after all
		before := rep.begun
		err = a.batch(ctx, o, rep.next, rep.done)
		more = rep.begun > before
	}
	switch {
	case err != nil:
		a.exit = ExitInterrupted
	case r.bisect:
		a.exit = rep.bisected(rep.runs)
	case rep.rate.Runs == 0 && rep.why != nil:
		return fmt.Errorf("no run produced a verdict: %w", rep.why)
	default:
		a.exit = report.WorstExit(rep.exits)
	}
	rep.tell()
	return nil
}

// next returns the next run to make, if there is one.
func (r *repetition) next() (pool.Job, bool) {
	enough := r.begun >= r.runs || r.exact && r.begun > 0
	if r.bisect { // a run without a verdict is repeated, but not for ever
		running := r.begun - len(r.exits)
		enough = r.rate.Runs+running >= r.runs || r.begun >= 2*r.runs
	}
	if enough || r.rate.Hits > 0 && (r.untilFail || r.bisect) {
		return pool.Job{}, false
	}
	p := r.plan
	if r.otherSeeds {
		p.Seed = new(*p.Seed + uint64(r.begun))
	}
	r.begun++
	return pool.Job{Name: fmt.Sprintf("%s, run %d", r.name, r.begun), Plan: p}, true
}

func (r *repetition) done(e pool.Result) {
	if r.want == (nights.Fingerprint{}) && len(e.Results.Findings) > 0 {
		r.want = violations(e.Results)[0]
	}
	if r.exact && e.Err == nil && r.results.Dir != "" && !sameHistory(r.results.Dir, e.Dir) {
		r.exact = false
		fmt.Fprintln(r.stderr, "the same seed produced a different history on this host; measuring how often the violation recurs instead")
	}
	hit := r.add(e, r.want)
	r.why = cmp.Or(r.why, e.Err)
	fmt.Fprintf(r.stderr, "  run %-3d %s\n", len(r.exits), whatHappened(e, hit))
}

// whatHappened describes the result of a run in a line.
func whatHappened(e pool.Result, hit bool) string {
	switch found := violations(e.Results); {
	case e.Err != nil:
		return report.Printable("! " + strings.SplitN(e.Err.Error(), "\n", 2)[0])
	case hit:
		return "✗ reproduced   " + e.Dir
	case len(found) > 0:
		return fmt.Sprintf("✗ different violation: %s   %s", report.Printable(found[0].Anomaly), e.Dir)
	}
	return fmt.Sprintf("- %s   %s", e.Results.Verdict, e.Dir)
}

// cannotTell tells git bisect to skip a commit.
const cannotTell = 125

// bisected returns the exit code for git bisect run.
func (t *recurrence) bisected(runs int) int {
	switch {
	case t.rate.Hits > 0:
		return ExitViolation
	case t.rate.Runs < runs:
		return cannotTell
	}
	return ExitValid
}

func (r *repetition) tell() {
	mark, what := "✓", fmt.Sprintf("the violation recurred in %s: %s", r.rate, r.anomaly())
	if r.rate.Hits > 0 {
		mark = "✗"
	}
	if r.exact {
		what = r.exactly()
	}
	if r.rate.Runs == 0 && !r.exact {
		fmt.Fprintf(r.stdout, "? cannot tell how often the violation recurs: %s produced no verdict\n",
			harness.Counted(len(r.exits), "run"))
		return
	}
	fmt.Fprintf(r.stdout, "%s %s\n", mark, report.Printable(what))
	counts := map[string]int{}
	for _, v := range r.others {
		counts[v.Anomaly]++
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		note := ""
		if slices.ContainsFunc(violations(r.results), func(v nights.Fingerprint) bool { return v.Anomaly == name }) {
			note = " (also in the original run; select it with --violation)"
		}
		fmt.Fprintf(r.stdout, "  %s found a different violation: %s%s\n", harness.Counted(counts[name], "run"), report.Printable(name), note)
	}
	if r.silent > 0 {
		fmt.Fprintf(r.stdout, "  %s produced no verdict\n", harness.Counted(r.silent, "additional run"))
	}
	if r.bisect {
		return
	}
	if r.rate.Hits > 0 {
		name, runs := shell.Path(r.name), fmt.Sprintf(" --runs %d", r.rate.RunsToRuleOut())
		if r.results.Dir == "" {
			name = shell.Path(r.shown) // of a plan, which cannot be shrunk
		}
		if r.plan.Runtime == harness.VirtualRuntime {
			runs = "" // other programs need other seeds, and more of them
		}
		name += allowing(r.plan)
		if r.violation != "" {
			name += " --violation " + report.Quoted(r.violation)
		}
		bisect := report.BisectCommand(name + runs)
		if r.plan.IsProgram() && len(r.servers) > 0 { // repro builds the server of each commit
			bisect = "git bisect run " + report.Advice("capsize repro ") + name + runs + " --bisect"
		} else if r.plan.IsProgram() { // it is the user's server that changes
			bisect = "git bisect run " + shell.Script(report.Advice("make || exit 125; capsize repro"), name+runs, "--bisect")
		}
		advise(r.stdout, "  do     capsize explain %s\n         capsize shrink %s\n         %s\n", shell.Path(r.shown), name, bisect)
	}
	if r.exact {
		r.adviseSeeds()
	}
}
