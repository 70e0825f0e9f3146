package harness

import (
	"context"
	"io"

	"github.com/capsize-dev/capsize/harness/history"
)

// fileSurveyor is a cluster that finds out whether its servers keep their state where disk faults act, and otherwise reports
// [StateOutsideDisk]. Both methods have their own timeouts.
type fileSurveyor interface {
	SurveyBeforeFaults(ctx context.Context)
	SurveyAfterFaults(ctx context.Context, readAgain func(context.Context))
}

// surveyBeforeFaults lets the cluster look at its files while no fault has disturbed them. Only the first call does anything. The
// caller has the turn.
func (l *lanes) surveyBeforeFaults(ctx context.Context) {
	surveyor, ok := l.cluster.(fileSurveyor)
	if ok && !l.surveyed.Swap(true) {
		surveyor.SurveyBeforeFaults(context.WithoutCancel(ctx))
	}
}

// surveyAfterFaults lets the cluster report where its state is, unless the run has ended early.
func (r *run) surveyAfterFaults(ctx context.Context) {
	surveyor, ok := r.cluster.(fileSurveyor)
	if !ok || r.info.Recovery == nil || !r.lanes.surveyed.Load() || r.lost.Err() != nil || ctx.Err() != nil {
		return
	}
	surveyor.SurveyAfterFaults(ctx, r.readAgain)
	r.postponeDeadlines(readBy)
}

// readAgain repeats the final reads without recording them.
func (r *run) readAgain(ctx context.Context) {
	if r.finalReadsAgain == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, readBy-settledBy)
	defer cancel()

	round := r.nextRound(r.finalReadsAgain())
	round.meter = &meter{}
	round.wire = nil
	round.recorder = history.NewRecorder(io.Discard, round.origin)
	round.run(ctx)
	_ = round.recorder.Close() // it has written nothing
	round.closing.Wait()
}
