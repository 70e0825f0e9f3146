package cli

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/investigate"
)

// reproFutures tests the current build with futures of a stored run.
func (a *app) reproFutures(ctx context.Context, ref string, r repro) error {
	run, err := a.simulatedRun(ref, r.out, "capsize repro --futures")
	if err != nil {
		return err
	}
	request := investigate.Request{Violation: r.violation, Jobs: r.jobs, Futures: &investigate.FuturesOptions{Runs: r.runs}}
	if err := r.settings.applyToRun(&run, &request); err != nil {
		return err
	}
	response, err := a.investigate(ctx, run, request)
	if err != nil {
		return err
	}

	result := response.Futures
	printFutures(a.stdout, result, run)

	recurred := result.Rate.Hits > 0 || result.ReplayViolation == result.Violation
	switch verdict := result.Verdict(); {
	case verdict == harness.Valid:
		a.exit = ExitValid
	case r.bisect && !recurred:
		a.exit = exitcode.SkipCommit
	case verdict == harness.Invalid:
		a.exit = ExitViolation
	default:
		a.exit = ExitUnknown
	}
	return nil
}

func printFutures(w io.Writer, r *investigate.FuturesResult, run simulatedRun) {
	mark := map[harness.Validity]string{harness.Valid: "✓ ", harness.Invalid: "✗ ", harness.Unknown: "? "}[r.Verdict()]
	headline := fmt.Sprintf("%d of %s from %s had the violation: %s", r.Rate.Hits, harness.Counted(r.Rate.Runs, "future"), harness.At(r.From),
		r.Violation)
	fmt.Fprintln(w, hanging(mark, oneLine(headline), width(w)))

	line := func(label, text string) {
		fmt.Fprintln(w, hanging(fmt.Sprintf("  %-9s", label), oneLine(text), width(w)))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Others)) {
		line("other", harness.Counted(r.Others[name], "future")+" had a different violation: "+name)
	}
	if silent := r.Started - r.Rate.Runs; silent > 0 {
		line("other", harness.Counted(silent, "additional future")+" produced no verdict")
	}
	if r.Before.Runs > 0 {
		line("before", fmt.Sprintf("%d of %d failed with the build that recorded the run", r.Before.Hits, r.Before.Runs))
	}
	line("history", historyText(r.Difference))
	if r.ReplayViolation != "" && (r.Rate.Hits == 0 || r.ReplayViolation != r.Violation) {
		line("replay", "a replay of the whole run has a violation: "+r.ReplayViolation)
	}

	if r.Verdict() == harness.Unknown {
		line("why", futuresDoubt(r))
		advise(w, "  do       %s\n           tries other seeds\n", run.searchCommand())
	}
}

// futuresDoubt says why futures that all passed do not show that the violation is gone.
func futuresDoubt(r *investigate.FuturesResult) string {
	switch {
	case r.ReplayDoubt != "":
		return "a replay of the whole run is inconclusive: " + r.ReplayDoubt
	case r.Moment == nil:
		return `the decisive moment is unknown; "capsize why" can find it only with the build that has the bug`
	case r.Before.Runs == 0:
		return "the history changed before the decisive moment at " + harness.At(*r.Moment) + ", so the futures may have missed the bug by luck"
	case r.Before.Exceeds(r.Rate):
		return "too many futures produced no verdict"
	}
	return "too few futures failed before, or were run now, to tell a fix from luck"
}
