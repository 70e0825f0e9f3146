package harness

import (
	"cmp"
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// finish ends the record: run.json says how the run ended. It returns what failed, unless the user interrupted the run.
func (r *run) finish(ctx context.Context, failure error) error {
	failure = errors.Join(failure, r.events.close())
	r.info.Status = "done"
	interrupted := ctx.Err() != nil
	switch {
	case failure != nil && (!interrupted || !errors.Is(failure, context.Canceled)):
		recordFailure(&r.info, failure)
	case interrupted:
		r.info.Status, failure = "interrupted", nil
	}
	return errors.Join(failure, r.folder.WriteJSON(store.RunFile, r.info))
}

// interruptedTime is how long the record may be judged after the user interrupted the run.
const interruptedTime = 20 * time.Second

// judge is step 6 of [Run]: what is on disk is read back and judged, whatever happened before. A cluster that could not
// be stopped is a note beside the verdict.
func (r *run) judge(ctx context.Context, failure error, stopped func() error) (Results, error) {
	failure = r.finish(ctx, failure)
	recorded, err := Open(r.folder.Dir)
	failure = errors.Join(failure, err)
	if failure != nil { // run.json may be what could not be written
		recordFailure(&r.info, failure)
		recorded.Info = r.info
	}
	r.watcher.phase(PhaseCheck, r.test.Workload.Name, cmp.Or(r.test.Budget.Time, checking.DefaultTimeout))
	checking, cancel := outliving(ctx, interruptedTime)
	defer cancel()
	options := consistency.CheckOptionsOf(ctx)
	options.Progress, options.Found = r.watcher.progress, func() { r.found.Store(true) }
	results := Judge(options.With(checking), recorded, r.test.Workload.Checker, r.test.Budget)
	r.final.decide(ctx, &results)
	r.watcher.phase(PhaseStop, "", stoppedBy)
	if err := stopped(); err != nil && r.lost.Err() == nil {
		r.test.Log.Warn("could not stop the cluster", "error", err)
		results.Notes = append(results.Notes, "the cluster could not be stopped: "+err.Error())
	}
	r.watcher.phase(PhaseReport, "", 0)
	results.RecognizeBugs(r.test.Target, r.folder)
	r.final.keep(&results, r.folder)
	err = wiretap.Keep(r.folder, facts.ProofIndexes(results.Findings))
	if err := cmp.Or(results.Save(r.folder), err); err != nil {
		failure = errors.Join(failure, err)
		results.fail(failure)
	}
	r.watcher.phase(PhaseDone, "", 0)
	if results.Verdict == Invalid && errors.Is(failure, ErrRefused) { // a crash broke the contract, so the test is not at fault
		failure = remedy.Errorf("%v", failure)
	}
	return results, failure
}

// outliving returns a context that ends by itself, but not before its parent has been over for d.
func outliving(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() {
		Wait(ctx, d)
		cancel()
	})
	return ctx, func() {
		stop()
		cancel()
	}
}

// recordFailure records that the run itself failed.
func recordFailure(info *RunInfo, err error) {
	info.Status = "error"
	info.Error = err.Error()
	info.ErrorParts = remedy.Describe(err)
	info.ErrorKind = ErrorKindOf(err)
}

// ErrorKindOf classifies the error of a run.
func ErrorKindOf(err error) record.ErrorKind {
	switch {
	case errors.Is(err, syscall.ENOSPC):
		return record.ErrorDiskFull
	case errors.Is(err, ErrRefused):
		return record.ErrorRefused
	case remedy.QuotesLog(err):
		return record.ErrorWithLog
	}
	return ""
}
