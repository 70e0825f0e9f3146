package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// readJobs reads "wait_for". The members must have been read.
func (c *Choices) readJobs(entries []string) (jobs []string, err error) {
	for _, name := range plans.SplitNames(entries) {
		named, err := c.nodesOf("wait-for", name)
		if err != nil {
			return nil, err
		}
		jobs = append(jobs, named...)
	}

	for _, node := range jobs {
		if c.names(node) || c.project.Container(node).Restart.AfterSuccess {
			return nil, advice.Refuse("%s never finishes, because it is a member or is always restarted", node).
				Tryf("remove it from %s", remedy.Set("wait-for"))
		}
	}
	return c.inOrder(jobs), nil
}

// names reports whether the choices make a node a member.
func (c Choices) names(node string) bool {
	return slices.Contains(c.Connect, node) || slices.Contains(c.Members, node)
}

func (s *server) hasFinished() bool { return s.seen.HasExited && s.seen.ExitCode == 0 }

// isAwaited reports whether the plan says that a server is a job.
func (in *inspection) isAwaited(s *server) bool { return slices.Contains(in.Choices.Jobs, s.Node) }

// mayBeJob reports whether a server is running, and nothing shows that it is meant to keep running.
func (in *inspection) mayBeJob(s *server) bool {
	isLasting := len(s.seen.Ports) > 0 || s.Restart.AfterSuccess || isIdle(s.Container) || in.Choices.names(s.Node)
	isLasting = isLasting || in.Choices.runsTests(s.Node) || in.Choices.awaitsSetup()
	isWorker := looksLikeWorker(s.Container) && slices.ContainsFunc(in.servers, in.isWebService)
	return !s.seen.HasExited && !isLasting && !isWorker && !in.isIgnored(s)
}

// forgetFacts makes the inspection ask the datastores again, because a job may have changed their logins, topology or directories.
func (in *inspection) forgetFacts() {
	for _, s := range in.servers {
		s.facts = nil
		s.identified = time.Now()
	}
}

// hasFailed reports whether a service that others may need has failed for good. A plan that leaves nothing open, as a stored one does,
// needs only the services that it names.
func (in *inspection) hasFailed(s *server) bool {
	isNeeded := in.isAwaited(s) || !in.isIgnored(s) && !(in.Choices.IsComplete() && in.isExcluded(s))
	return s.seen.HasExited && s.seen.ExitCode != 0 && isNeeded && !in.Choices.isTheTest(s.Node)
}

// checkNoneFailed returns an error if a service has failed, or if a job is unfinished. What is left would be another cluster than the one
// that the user means.
func (in *inspection) checkNoneFailed(ctx context.Context) error {
	if failed := in.where(in.hasFailed); len(failed) > 0 {
		return in.notServing(ctx, failed[0], errors.New("it has exited"))
	}
	for _, s := range in.servers {
		switch {
		case in.mayBeJob(s) && s.keepsExiting(): // its restart policy hides that it keeps failing
			return in.notServing(ctx, s, errors.New(describeListeners(s)))
		case in.isAwaited(s) && !s.seen.HasExited:
			return advice.Error{Err: s.node.Explain(ctx, fmt.Errorf("the job %s did not finish in time", s.Node))}.
				Tryf("if it is only slow, raise %s", remedy.Set("start-timeout"))
		}
	}
	return nil
}

// jobNotes point out the services for which the load will not wait, although they may be jobs.
func (in *inspection) jobNotes() (notes []string) {
	for _, s := range in.where(in.mayBeJob) {
		notes = append(notes, s.Node+` neither listens nor has finished; if it sets up the cluster, name it in "wait_for"`)
	}
	return notes
}
