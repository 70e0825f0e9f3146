package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/shell"
)

func (a *app) shrinkCommand() *cobra.Command {
	var dir, wanted string
	var budget time.Duration
	var jobs int
	c := &cobra.Command{
		Use:   "shrink RUN",
		Short: "find the smallest plan that reproduces a run's violation",
		Long: `shrink repeats a run with fewer faults, nodes, clients and keys, and with a shorter
time limit. It keeps each reduction if the same violation still recurs about as
often. Each candidate plan is repeated until the result is statistically clear.

shrink stops when the plan cannot be reduced further or the time budget runs out.
It saves a run of the smallest plan as run/ in the --out directory. You can pass
that run to repro, explain and export. The file run/witness.jsonl contains the
counterexample: the few operations that prove the violation. To resume after an
interrupt or a crash, run the same command again.

Exit codes:

  0    a plan that reproduces the violation was found
  2    usage error
  3    the violation did not recur
  4    no run could be completed
  130  interrupted`,
		Example: `  capsize shrink latest-failed
  capsize shrink bug.zip --budget 30m --out small
  capsize explain small/run`,
		Args: takes(1, 1, "takes one run", "capsize shrink latest-failed"),
		RunE: func(c *cobra.Command, args []string) error {
			if budget <= 0 || jobs < 0 {
				return advice.Refuse("--budget must be a positive duration such as 10m, and --jobs cannot be negative")
			}
			return a.shrink(c.Context(), args[0], dir, wanted, budget, jobs)
		},
		ValidArgsFunction: a.completeRuns(&output{out: store.DefaultOut}),
	}
	c.Flags().StringVar(&dir, "out", "", "write the result to `DIR` (default: shrunk-XXXX, where XXXX is the end of the run's name)")
	c.Flags().DurationVar(&budget, "budget", 10*time.Minute, "time budget for the search")
	c.Flags().StringVar(&wanted, "violation", "", violationUsage)
	c.Flags().IntVar(&jobs, "jobs", 0, jobsUsage)
	return c
}

const (
	attemptsFile = "tries.jsonl"   // in the folder of a shrink: what each run showed
	runsDir      = "runs"          // in the same folder: runs that show the violation, until the end
	shrunkRun    = "run"           // in the same folder: a run of the smallest plan
	witnessFile  = "witness.jsonl" // in that run: the operations that prove the violation
)

// shrinker looks for the smallest plan. All that it knows is in its folder.
type shrinker struct {
	*app
	knownViolation
	dir      string
	jobs     int
	make     func(context.Context, batchOptions, func() (job, bool), func(jobResult)) error // batch
	deadline time.Time
	attempts map[string][]attempt // by plan
	runs     int                  // made by this process
	refused  map[string]bool      // the plans that make no sense, such as a partition of one node
	broken   error                // why the last run without a result had none
}

func (a *app) shrink(ctx context.Context, ref, dir, wanted string, budget time.Duration, jobs int) error {
	s, err := a.knownViolation(ctx, ref, store.DefaultOut)
	if err != nil {
		return err
	}
	if s.want == (nights.Fingerprint{}) {
		return advice.Refuse("%s is a plan, but shrink needs a recorded run with a violation", ref).
			Try("capsize run " + shell.Path(ref) + allowing(s.plan))
	}
	if err := s.lookFor(wanted); err != nil {
		return err
	}
	if err := a.checkPlan(s.plan); err != nil {
		return err
	}
	if dir == "" {
		dir = "shrunk-" + s.results.Run[max(0, len(s.results.Run)-4):]
	}
	sh := &shrinker{app: a, knownViolation: s, dir: dir, jobs: jobs, make: a.batch,
		deadline: time.Now().Add(budget), attempts: map[string][]attempt{}, refused: map[string]bool{}}
	return sh.search(ctx)
}

func (s *shrinker) search(ctx context.Context) error {
	if err := s.open(); err != nil {
		return err
	}
	began := time.Now()
	small, expected, err := s.begin(ctx)
	if err == nil && expected > 0 {
		small, err = s.reduce(ctx, small, expected)
	}
	if err != nil && !errors.Is(err, errSpent) && ctx.Err() == nil {
		return err
	}
	return s.finish(ctx, s.withSeed(small), err == nil, time.Since(began))
}

func never() bool { return false }

// errSpent ends the search when the budget is spent.
var errSpent = errors.New("the time budget ran out")

// begin looks for a plan to begin with: the smallest one of a few that shows the violation nearly always, or else the
// one that shows it most often. It returns its rate, or 0 if none did.
func (s *shrinker) begin(ctx context.Context) (plans.Plan, float64, error) {
	first := append(s.plan.Boldest(s.results), plans.Smaller{Plan: s.plan, How: "the original plan"})
	best := s.plan
	for _, c := range first {
		kept, err := s.try(ctx, c, maxExpected)
		if s.rate(c.Plan).share() > s.rate(best).share() || kept {
			best = s.withSeed(c.Plan)
		}
		if err != nil || kept {
			return best, s.rate(best).expects(), err
		}
	}
	const rare, enough = 60, 5 // attempts of a rare violation, and hits that give an idea of its rate
	for r := s.rate(best); r.attempts < defaultAttempts || r.hits < enough && r.attempts < rare; r = s.rate(best) {
		if made, err := s.repeat(ctx, best, defaultAttempts/2, never); err != nil || made == 0 {
			return best, 0, err
		}
	}
	if s.rate(best).hits == 0 {
		return best, 0, nil
	}
	return best, s.rate(best).expects(), nil
}

// reduce leaves out one thing after another, until there is nothing without which the violation recurs as often as
// expected.
func (s *shrinker) reduce(ctx context.Context, small plans.Plan, expected float64) (plans.Plan, error) {
	for again := true; again; {
		again = false
		needed := map[string]bool{}
		for {
			all := small.Smaller()
			i := slices.IndexFunc(all, func(c plans.Smaller) bool { return !needed[c.How] })
			if i < 0 {
				break
			}
			kept, err := s.try(ctx, all[i], expected)
			if err != nil {
				return small, err
			}
			if !kept {
				needed[all[i].How] = true
				continue
			}
			small, again = s.withSeed(all[i].Plan), true
			atLeast, _ := s.rate(small).interval()
			expected = max(expected, atLeast)
		}
	}
	return small, nil
}

// try tests a plan, and tells the user.
func (s *shrinker) try(ctx context.Context, c plans.Smaller, expected float64) (kept bool, err error) {
	before := s.runs
	kept, err = s.test(ctx, c.Plan, expected)
	if r, mark := s.rate(c.Plan), "-"; err == nil && s.runs > before && r.attempts > 0 { // this plan was run just now
		if kept {
			mark = "✓"
		}
		fmt.Fprintf(s.stderr, "%s %-28s %2d of %2d  %s\n", mark, c.How, r.hits, r.attempts, c.Size())
	}
	return kept, err
}

// test repeats a plan until it is clear whether it shows the violation as often as expected.
func (s *shrinker) test(ctx context.Context, p plans.Plan, expected float64) (bool, error) {
	if p.Runtime == harness.VirtualRuntime {
		return s.testSeeds(ctx, p)
	}
	for {
		t := s.rateTest(p, expected)
		if kept, certain := t.decided(); certain {
			return kept, nil
		}
		made, err := s.repeat(ctx, p, t.enough(), func() bool {
			_, certain := s.rateTest(p, expected).decided()
			return certain
		})
		if err != nil || made == 0 {
			return false, err // a plan that is refused, such as too few nodes for its faults, shows nothing
		}
	}
}

// repeat makes so many runs of a plan, or fewer if that is enough, and returns how many gave a result.
func (s *shrinker) repeat(ctx context.Context, p plans.Plan, n int, enough func() bool) (made int, err error) {
	key, begun := s.key(p), 0
	if s.refused[key] {
		return 0, nil
	}
	if time.Now().After(s.deadline) {
		return 0, errSpent
	}
	before := uint64(len(s.attempts[key]))
	next := func() (job, bool) {
		q := p
		if p.Runtime == harness.VirtualRuntime {
			q.Seed = new(*p.Seed + before + uint64(begun))
		}
		begun++
		more := begun <= n && !s.refused[key] && !enough() && time.Now().Before(s.deadline)
		return job{name: p.Size(), plan: q}, more
	}
	var recordErr error
	err = s.make(ctx, batchOptions{out: filepath.Join(s.dir, runsDir), jobs: s.jobs, until: s.deadline}, next, func(e jobResult) {
		s.runs++
		s.refused[key] = s.refused[key] || e.exit == ExitUsage
		if e.err != nil || e.results.Error != "" || e.results.Interrupted {
			s.broken = cmp.Or(e.err, s.broken)
			_ = os.RemoveAll(e.dir)
			return
		}
		made++
		recordErr = cmp.Or(recordErr, s.record(key, e))
	})
	return made, cmp.Or(recordErr, err)
}

// finish leaves a run of the smallest plan in the folder, and prints the result.
func (s *shrinker) finish(ctx context.Context, small plans.Plan, minimal bool, took time.Duration) error {
	exact := small.Runtime == harness.VirtualRuntime
	if ctx.Err() == nil && !exact && s.rate(small).hits > 0 && s.rate(small).attempts < defaultAttempts {
		_, err := s.repeat(ctx, small, defaultAttempts-s.rate(small).attempts, never) // for the rate; what is left of the budget
		if err != nil && !errors.Is(err, errSpent) && ctx.Err() == nil {
			return err
		}
	}
	r := s.rate(small)
	switch {
	case ctx.Err() != nil:
		s.exit = ExitInterrupted
	case r.hits == 0 && r.attempts == 0:
		return fmt.Errorf("no run could be completed: %w", cmp.Or(s.broken, errSpent))
	case r.hits == 0:
		s.exit = ExitUnknown
	}
	if r.hits == 0 {
		fmt.Fprintf(s.stdout, "? the violation did not recur: %s found in %s\n", report.Printable(s.anomaly()), r)
		return nil
	}
	run, err := s.keep(ctx, small, r)
	if err == nil && minimal { // otherwise the next shrink may settle on a plan whose run is there
		err = os.RemoveAll(filepath.Join(s.dir, runsDir))
	}
	if err != nil {
		return err
	}
	left, often := "the plan cannot be reduced further", "in "+r.String()
	if !minimal {
		left = "run the same command again to continue shrinking"
	}
	if exact {
		often = fmt.Sprintf("every time with seed %d", *small.Seed)
	}
	fmt.Fprintf(s.stdout, "✓ %s:\n  the violation recurred %s: %s\n", small.Size(), often, report.Printable(s.anomaly()))
	fmt.Fprintf(s.stdout, "  before  %s\n  took    %s in %s; %s\n", s.plan.Size(), harness.Counted(s.runs, "run"),
		harness.HowLong(took), left)
	advise(s.stdout, "  plan    %s\n  do      capsize explain %s\n          capsize export %s --to gotest\n",
		filepath.Join(run, store.ReproFile), shell.Path(run), shell.Path(run)+allowing(small))
	return nil
}

// moveBest moves the best run of a plan to dir, unless an earlier shrink has done so.
func (s *shrinker) moveBest(p plans.Plan, dir string) error {
	key := s.key(p)
	if best, ok := bestHit(s.stored(key)); ok {
		return errors.Join(os.RemoveAll(dir), os.Rename(s.dirOf(best), dir))
	}

	var info harness.RunInfo
	err := store.Folder{Dir: dir}.ReadJSON(store.RunFile, &info)
	if err == nil && slices.ContainsFunc(s.attempts[key], func(t attempt) bool { return t.Run == info.ID }) {
		return nil
	}
	return advice.Refuse("%s no longer contains the smallest run that an earlier shrink found", s.dir).
		Try("choose another directory with --out to start over")
}

// keep makes the best run of the plan the result.
func (s *shrinker) keep(ctx context.Context, small plans.Plan, r rate) (dir string, err error) {
	dir = filepath.Join(s.dir, shrunkRun)
	if err := s.moveBest(small, dir); err != nil {
		return dir, err
	}
	folder := store.Folder{Dir: dir}
	comment := fmt.Sprintf("The smallest plan found that reproduces this violation: %s in %s.\nThe violation recurred in %s. To repeat it: capsize run %s",
		report.Printable(s.anomaly()), small.Target, r, store.ReproFile+allowing(small))
	if err := small.Save(folder, comment); err != nil {
		return dir, err
	}
	rec, err := harness.Open(folder)
	if err != nil {
		return dir, err
	}
	res, err := s.resultsOf(ctx, folder)
	if err != nil {
		return dir, err
	}
	proof, _ := witnessOf(rec.History, res.Findings[slices.Index(violations(res), s.want):][:1])
	err = replaceWith(context.WithoutCancel(ctx), folder.Path(witnessFile), func(w io.Writer) error {
		return history.Write(w, proof, history.FormatJSONL)
	})
	s.warn(report.Write(res)) // the commands in the reports name the directory, which has moved
	return dir, err
}
