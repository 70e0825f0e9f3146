package virtualtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/coverage"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// pass is the outcome of recording a run once.
type pass struct {
	harness.Recorded
	supervisedRecord
	inexact    error // why the run is not deterministic
	failure    error // why the child has not recorded a complete run
	unreadable error // why there is no record at all
}

func (l launcher) recordPass(ctx context.Context) (p pass) {
	p.inexact, p.failure = l.record(ctx)
	p.supervisedRecord = takeSupervisedRecord(l.folder)
	nodes, _ := os.ReadDir(l.folder.Path(store.NodesDir))
	for _, node := range nodes {
		coverage.Take(ctx, filepath.Join(l.folder.Path(store.NodesDir), node.Name(), coverage.SamplesFile))
	}
	p.Recorded, p.unreadable = harness.Open(l.folder.Dir)
	return p
}

// recordPasses records the run until it is known when each strike before an event is due, and returns the last pass.
func (l launcher) recordPasses(ctx context.Context) pass {
	for final := false; ; {
		// A pass that finds out when an event happens must not stop early: the event may come after the violation.
		l.failFast = l.test.FailFast && (final || allDue(l.schedule))
		p := l.recordPass(ctx)
		if p.unreadable != nil || p.failure != nil || ctx.Err() != nil || l.failFast {
			return p
		}

		final = !p.Foresee(l.schedule)
		if final && !l.test.FailFast {
			return p
		}
	}
}

func (l launcher) secrets() *secret.Redactor {
	return secret.New(secret.NamesInRun(l.test.Target, l.test.Env)...)
}

// explainUnreadable returns the error of a pass that has left no record.
func (l launcher) explainUnreadable(ctx context.Context, p pass) error {
	if p.failure == nil && ctx.Err() != nil {
		return fmt.Errorf("the run ended before anything was recorded: %w", ctx.Err())
	}
	return l.secrets().Error(cmp.Or(p.failure, p.unreadable))
}

// complete adds to a pass what only this process knows, and returns the error of the run.
func (l launcher) complete(ctx context.Context, p *pass) error {
	secrets := l.secrets()
	redactErr := redact(l.folder, secrets, p.failure != nil || ctx.Err() != nil)
	failure := errors.Join(secrets.Error(recordCrash(l.folder, &p.Recorded, p.failure, secrets)), redactErr)

	info := &p.Info
	info.ID = l.folder.ID()
	info.Argv = l.test.Argv
	info.Repro = l.test.Repro
	info.GoTest = l.test.GoTest
	info.Checkout = l.test.Checkout
	info.Nemesis = l.test.Plan
	info.Env = l.env
	info.RedactInputs(secret.New().Redact)
	info.Require = l.test.Require
	info.Target = l.test.Target.Name() // only this process can resolve a version such as latest
	info.Versions["binary"] = BuildID()
	info.SetServers(l.test.Servers)
	return settleStatus(ctx, info, failure)
}

// redact removes secrets from the child's output. A child that ended early may not have redacted the nodes' logs either.
func redact(folder store.Folder, secrets *secret.Redactor, endedEarly bool) error {
	var err error
	if endedEarly {
		err = secrets.RedactFiles(folder.Path(store.NodesDir))
	}
	return errors.Join(err, secrets.RedactFiles(folder.Path(outputFile)))
}

// settleStatus combines what the child recorded in info with the failure that the parent saw, if any. It updates info, and
// returns the error of the run.
func settleStatus(ctx context.Context, info *harness.RunInfo, failure error) error {
	switch {
	case ctx.Err() != nil:
		info.Status = "interrupted"
		return nil
	case failure != nil:
		info.Status = "error"
		info.Error = failure.Error()
		info.ErrorParts = remedy.Describe(failure)
		info.ErrorKind = harness.ErrorKindOf(failure)
		return failure
	case info.ErrorKind == record.ErrorRefused:
		return advice.Refuse("%s", remedy.Stored(info.Error, info.ErrorParts))
	case info.Error != "":
		return remedy.Errorf("%s", remedy.Stored(info.Error, info.ErrorParts))
	}
	return nil
}
