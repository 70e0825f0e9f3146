package repro

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// inRuntime returns the plan of a run for another runtime.
func inRuntime(p plans.Plan, runtime string) plans.Plan {
	p.Runtime = runtime
	p.Program = ""
	if runtime != harness.VirtualRuntime && p.Tuning == replay.OrderedJournal { // the default of a simulated application
		p.Tuning = ""
	}
	if runtime == harness.VirtualRuntime && p.Rate == 0 { // a simulation without a limit takes far longer, so it gets its default
		p.Given = maps.Clone(p.Given)
		delete(p.Given, "rate")
	}
	return p
}

// sameFaultRuns is how many runs of a search in simulation have the schedule of the real run. The others keep only its kinds of faults,
// because simulated servers have another timing.
const sameFaultRuns = 10

// Found is a simulated run with the violation of a real one.
type Found struct {
	Dir     string
	Seed    uint64
	Anomaly string // the name of the violation, which need not be in the run's headline
}

// FindInSimulation searches for the violation of a real run until a deadline. If it finds none, it writes why to w, and Dir is "".
func (rp *Repeater) FindInSimulation(ctx context.Context, w io.Writer, ref string, o Options, deadline time.Time) (found Found, err error) {
	defer func(stdout io.Writer) { rp.Stdout = stdout }(rp.Stdout)
	rp.Stdout = w

	o.Runtime = harness.VirtualRuntime
	o.until = deadline
	o.onFound = func(f Found) { found = f }
	_, err = rp.Repeat(ctx, ref, o)
	return found, err
}

// searchSimulation makes the repetition look for one simulated run with the violation of a real one.
func (r *repetition) searchSimulation() {
	r.isSearch = true
	r.Narrow()
	r.otherSeeds = true
	r.UntilFail = true
	if !r.HasRuns {
		r.Runs = plans.OtherSeeds
	}
	fmt.Fprintf(r.Stderr, "searching up to %s for: %s\n", prose.Counted(r.Runs, "simulated run"), layout.Printable(r.Anomaly()))
}

// withOtherSchedule returns a plan whose seed chooses when the faults of its schedule are injected.
func withOtherSchedule(p plans.Plan) plans.Plan {
	var faults []string
	for _, line := range p.Schedule {
		if !slices.Contains(faults, line.Fault) {
			faults = append(faults, line.Fault)
		}
	}
	if len(faults) == 0 || p.Schedule[0].Paced { // paced faults follow the simulated servers by themselves
		return p
	}

	p.Interval = p.TimeLimit / time.Duration(len(p.Schedule)+1)
	p.Schedule = nil
	p.Nemesis = strings.Join(faults, ",")
	return p
}

// tellSearch prints the result of a search in simulation that has had a run with a verdict.
func (r *repetition) tellSearch() {
	width := console.Width(r.Stdout)
	anomaly := layout.Printable(r.Anomaly())
	if r.rate.Hits == 0 {
		text := fmt.Sprintf("the violation did not occur in %s: %s", prose.Counted(r.rate.Runs, "simulated run"), anomaly)
		fmt.Fprintln(r.Stdout, console.Hanging("? ", text, width))
		r.tellOthers()
		console.PrintSteps(r.Stdout, r.Records.Replay("shrink", r.Name, r.Plan).Typed())
		return
	}

	if r.onFound != nil {
		r.onFound(Found{Dir: r.shown, Seed: r.shownSeed, Anomaly: r.Want.Anomaly})
		return
	}
	text := fmt.Sprintf("the violation occurred in simulation with seed %d: %s", r.shownSeed, anomaly)
	fmt.Fprintln(r.Stdout, console.Hanging("✗ ", text, width))
	why := r.Records.Replay("why", r.shown, r.Plan)
	if r.shownAnomaly != r.Want.Anomaly { // they would take that of the headline
		why = why.With("violation", r.Want.Anomaly)
	}
	console.PrintSteps(r.Stdout, why.Typed(), why.As("shrink").Typed(), why.As("debug").Typed())
}
