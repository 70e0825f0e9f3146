package harness

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/internal/contain"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/logs/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

const (
	// settlingTime is how long after the load an invariant must still hold, because duplicates arrive late. A simulation can afford the
	// whole redeliveryTime.
	settlingTime = 30 * time.Second
	// longestSettling ends the wait for work that keeps making progress.
	longestSettling = 6 * time.Minute

	// invariantInterval is odd so that the evaluations do not keep step with a periodic job.
	invariantInterval = 7100 * time.Millisecond
	invariantTimeout  = time.Minute
	// invariantRetryTime is how long an invariant that cannot be evaluated is retried.
	invariantRetryTime = 10 * time.Second
)

// tryInvariants evaluates the invariants before the load. It returns false if one has a mistake, so that the run could never be valid.
func (r *run) tryInvariants(ctx context.Context) (areRunnable bool) {
	areRunnable = true
	deadline := time.Now().Add(invariantRetryTime) // a server may still be creating its users and its schema
	for i := range r.info.Invariants {
		r.watcher.detail("trying the checks")
		rule := AboutOf(r.test.Target).Invariants[i]
		failure, err := r.evaluate(ctx, rule)
		for err != nil && time.Now().Before(deadline) && Wait(ctx, time.Second) {
			failure, err = r.evaluate(ctx, rule)
		}

		result := &r.info.Invariants[i]
		result.Text = r.secrets.Redact(rule.Text)
		result.FailedBeforeLoad = failure != nil
		switch {
		case err == nil || ctx.Err() != nil:
		case errors.As(err, new(invariant.Mistake)):
			result.Reason = "cannot run, so the load was not started: " + r.describe(err)
			areRunnable = false
		default: // the load may create a missing table
			warning := `the check "` + rule.Name + `" cannot run yet, and will be tried again after the load: ` + r.describe(err)
			r.test.Log.Warn(warning)
			r.watcher.update(func(s *Status) { s.Warning = warning })
		}
	}
	return areRunnable
}

// unevaluated returns the results of a run that has not reached its invariants.
func unevaluated(rules []Invariant) (results []InvariantResult) {
	for _, rule := range rules {
		results = append(results, InvariantResult{Name: rule.Name})
	}
	return results
}

// evaluateInvariants is the last step with a running cluster.
func (r *run) evaluateInvariants(ctx context.Context) {
	if r.info.Application == nil && len(r.info.Invariants) == 0 {
		return
	}
	defer r.postponeDeadlines(settledBy)
	if len(r.info.Invariants) > 0 {
		r.settleInvariants(ctx)
	}
	r.reportFailedServices(ctx)
}

// settleInvariants repeats all invariants until each is decided, because the work that one waits for may break another.
func (r *run) settleInvariants(ctx context.Context) {
	loadEnd := r.info.Origin.Add(r.info.LastLoadTime())
	settled := loadEnd.Add(settlingTime)
	if r.test.Runtime == VirtualRuntime {
		settled = loadEnd.Add(redeliveryTime)
	}
	deadline := time.Now().Add(longestSettling)
	rules := AboutOf(r.test.Target).Invariants
	trends := make([]invariantTrend, len(rules))

	for {
		began := time.Now()
		for i, rule := range rules {
			failure, err := r.evaluate(ctx, rule)
			if ctx.Err() != nil || r.lost.Err() != nil {
				return
			}
			trends[i].observe(failure, err)
			r.recordInvariant(&r.info.Invariants[i], trends[i], loadEnd)
		}

		pause := time.Until(settled)
		waitingFor := "the work to settle before the checks"
		open := slices.IndexFunc(trends, func(t invariantTrend) bool { return !t.isDecided })
		switch {
		case open < 0 && !began.Before(settled), time.Now().After(deadline):
			r.concludeInvariants(trends)
			return
		case open >= 0:
			pause = invariantInterval
			waitingFor = `the check "` + rules[open].Name + `" to pass`
		}
		r.watcher.phase(PhaseFinal, "waiting for "+waitingFor, 0)
		if pause > 0 && !Wait(ctx, pause) {
			return
		}
	}
}

// recordInvariant stores what is certain even if the run is interrupted.
func (r *run) recordInvariant(result *InvariantResult, t invariantTrend, loadEnd time.Time) {
	result.Waited = time.Since(loadEnd)
	result.Failure = nil
	result.Verdict = Unknown
	result.Reason = ""
	if t.err != nil {
		result.Reason = "could not run: " + r.describe(t.err)
		return
	}
	if t.failure == nil {
		return
	}
	result.Failure = r.excerptOf(*t.failure)
	if t.isDecided {
		result.Verdict = Invalid
	}
}

func (r *run) concludeInvariants(trends []invariantTrend) {
	for i, t := range trends {
		switch result := &r.info.Invariants[i]; {
		case t.err != nil:
		case t.failure == nil:
			result.Verdict = Valid
		case !t.isDecided:
			result.Reason = "still failed " + HowLong(result.Waited) + " after the load, but its result kept changing, so work may be pending"
		}
	}
}

// evaluate evaluates an invariant once.
func (r *run) evaluate(ctx context.Context, rule Invariant) (*InvariantFailure, error) {
	ctx, cancel := context.WithTimeout(ctx, invariantTimeout)
	defer cancel()
	failure, err := contain.Call(ctx, callGrace, func(ctx context.Context) (*InvariantFailure, error) { return rule.Evaluate(ctx, r.cluster) })
	if ctx.Err() != nil {
		return nil, errors.New("it did not finish within " + HowLong(invariantTimeout))
	}
	return failure, err
}

// excerptOf limits the size of a failure. It redacts first, because a secret cannot be recognized once it has been cut.
func (r *run) excerptOf(f InvariantFailure) *InvariantFailure {
	const maxRows, maxColumns, maxLines = 20, 30, 40
	shorten := func(cells []string) (short []string) {
		for _, cell := range cells[:min(len(cells), maxColumns)] {
			short = append(short, prose.OneLine(r.secrets.Redact(cell)))
		}
		return short
	}

	f.Columns = shorten(f.Columns)
	f.Rows = slices.Clone(f.Rows[:min(len(f.Rows), maxRows)])
	for i, row := range f.Rows {
		f.Rows[i] = shorten(row)
	}
	if output := strings.TrimRight(r.secrets.RedactLog(f.Output), " \r\n"); f.Output != "" {
		f.OutputLines = max(f.OutputLines, strings.Count(output, "\n")+1)
		f.Output = quoted(strings.Split(nodelog.LastLines(output, maxLines), "\n"))
	}
	return &f
}

// describe returns the error of an invariant in one line of limited length.
func (r *run) describe(err error) string {
	return quoted([]string{strings.Join(strings.Fields(r.secrets.Redact(err.Error())), " ")})
}

// reportFailedServices keeps an application from being valid if a service without faults has failed for good. Such a service may be the
// project's own check of an invariant, or just a broken tool.
func (r *run) reportFailedServices(ctx context.Context) {
	project, isProject := r.cluster.(interface {
		FailedServices(context.Context) []string
	})
	if !isProject || ctx.Err() != nil {
		return
	}
	for _, failure := range project.FailedServices(ctx) {
		r.event(Event{Kind: StepOmitted, Text: failure + `; if it tests a rule, move that to "checks", and otherwise name it in "members" or "omit"`})
	}
}
