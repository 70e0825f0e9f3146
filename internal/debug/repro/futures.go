package repro

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// reproFutures tests the current build with futures of a stored run.
func (rp *Repeater) reproFutures(ctx context.Context, ref string, r Options) (exit int, err error) {
	run, err := rp.SimulatedRun(ref, r.Out, "capsize repro --futures")
	if err != nil {
		return 0, err
	}
	request := investigate.Request{Violation: r.Violation, Jobs: r.Jobs, Futures: &investigate.FuturesOptions{Runs: r.Runs}}
	if err := r.Settings.applyToRun(&run, &request); err != nil {
		return 0, err
	}
	response, err := rp.Investigate(ctx, run, request)
	if err != nil {
		return 0, err
	}

	result := response.Futures
	printFutures(rp.Stdout, result, run)

	recurred := result.Rate.Hits > 0 || result.ReplayViolation == result.Violation
	switch verdict := result.Verdict(); {
	case verdict == harness.Valid:
		exit = exitcode.Valid
	case r.Bisect && !recurred:
		exit = exitcode.SkipCommit
	case verdict == harness.Invalid:
		exit = exitcode.Violation
	default:
		exit = exitcode.Unknown
	}
	return exit, nil
}

func printFutures(w io.Writer, r *investigate.FuturesResult, run SimulatedRun) {
	mark := map[harness.Validity]string{harness.Valid: "✓ ", harness.Invalid: "✗ ", harness.Unknown: "? "}[r.Verdict()]
	headline := fmt.Sprintf("%d of %s from %s had the violation: %s", r.Rate.Hits, prose.Counted(r.Rate.Runs, "future"), prose.At(r.From),
		r.Violation)
	fmt.Fprintln(w, console.Hanging(mark, console.OneLine(headline), console.Width(w)))

	line := func(label, text string) {
		fmt.Fprintln(w, console.Hanging(fmt.Sprintf("  %-9s", label), console.OneLine(text), console.Width(w)))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Others)) {
		line("other", prose.Counted(r.Others[name], "future")+" had a different violation: "+name)
	}
	if silent := r.Started - r.Rate.Runs; silent > 0 {
		line("other", prose.Counted(silent, "additional future")+" produced no verdict")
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
		fmt.Fprintf(w, "  do       %s\n           tries other seeds\n", run.searchCommand())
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
		return "the history changed before the decisive moment at " + prose.At(*r.Moment) + ", so the futures may have missed the bug by luck"
	case r.Before.Exceeds(r.Rate):
		return "too many futures produced no verdict"
	}
	return "too few futures failed before, or were run now, to tell a fix from luck"
}
