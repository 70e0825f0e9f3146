package harness

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

const (
	invariantTimeout = time.Minute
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
		failure, err := r.evaluate(ctx, rule, nil)
		for err != nil && time.Now().Before(deadline) && Wait(ctx, time.Second) {
			failure, err = r.evaluate(ctx, rule, nil)
		}

		result := &r.info.Invariants[i]
		result.Text = r.secrets.Redact(rule.Text)
		result.FailedBeforeLoad = failure != nil && len(invariant.AcknowledgedCalls(rule.Text)) == 0 // without values, only a mistake shows
		switch {
		case err == nil || ctx.Err() != nil:
		case errors.As(err, new(invariant.Mistake)):
			result.Reason = "cannot run, so the load was not started: " + r.describe(err)
			areRunnable = false
		default: // the load may create a missing table
			warning := `the check "` + rule.Name + `" cannot run yet, and will be tried again later: ` + r.describe(err)
			r.test.Log.Warn(warning)
			r.watcher.update(func(s *Status) { s.Warning = warning })
		}
	}
	return areRunnable
}

// unevaluated returns the results of a run that has not reached its invariants.
func unevaluated(rules []Invariant) (results []record.InvariantResult) {
	for _, rule := range rules {
		results = append(results, record.InvariantResult{Name: rule.Name})
	}
	return results
}

// evaluateInvariants is the last step with a running cluster.
func (r *run) evaluateInvariants(ctx context.Context) {
	if r.info.Application == nil && len(r.info.Invariants) == 0 {
		return
	}
	defer r.postponeDeadlines(settledBy)
	if len(r.info.Invariants) > 0 && !r.invariants.isConcluded {
		r.settleInvariants(ctx)
	}
	r.reportFailedServices(ctx)
}

// settleInvariants decides the invariants after the load.
func (r *run) settleInvariants(ctx context.Context) {
	loadEnd := r.info.Origin.Add(r.info.LastLoadTime())
	settled := loadEnd.Add(invariant.SettlingTime)
	if r.test.Runtime == VirtualRuntime { // its time is cheap
		settled = loadEnd.Add(redeliveryTime)
	}

	r.watcher.phase(PhaseFinal, "running the checks", 0)
	w := r.invariants
	w.repairTime = r.repairTime() // it depends on how the load has ended
	w.beginPeriod(loadEnd, false)
	hasSettled := w.settle(ctx, w.all, settled)
	w.conclude(hasSettled)
	w.store()
}

// evaluate evaluates an invariant once.
func (r *run) evaluate(ctx context.Context, rule Invariant, values invariant.Acknowledged) (*InvariantFailure, error) {
	ctx, cancel := context.WithTimeout(invariant.WithAcknowledged(ctx, values), invariantTimeout)
	defer cancel()
	failure, err := contain.Call(ctx, callGrace, func(ctx context.Context) (*InvariantFailure, error) { return rule.Evaluate(ctx, r.cluster) })
	if ctx.Err() != nil {
		return nil, errors.New("it did not finish within " + prose.HowLong(invariantTimeout))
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
