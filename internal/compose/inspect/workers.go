package inspect

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file tells a job from a service that should keep running, but exits with code 0 at its start. A test without that service could
// pass although no work was done.

var (
	// jobWord matches a word in the name of a service that prepares something for others, as in worker-init.
	jobWord = regexp.MustCompile(`^(init|initiali[sz]er?|setup|bootstrap|migrat.*|seed.*|fixtures?|create|creator|install|provision.*|` +
		`config|configure|configurator|certs?|once|oneshot)$`)
	// workerCommand matches the commands of common job queues, and a program whose name is worker.
	workerCommand = regexp.MustCompile(`\bcelery\b[^;&|]*\s(worker|beat)\b|\b(sidekiq|rqworker|dramatiq|queue:work|messenger:consume)(\s|$)|` +
		`(\brq|\brun|\.py|\.js)\s+worker(\s|$)|\bworker\.(py|js|ts|rb|php)\s*$|^\S*\bworker(\s|$)`)
	// drainOption matches the options with which such a worker exits when its queue is empty.
	drainOption = regexp.MustCompile(`\s--(burst|once|stop-when-empty)\b`)
)

// reasonToStayUp returns what shows that a server is not a job, or "".
func (in *inspection) reasonToStayUp(s *server) string {
	words := project.Words(s.Service)
	switch {
	case in.Choices.names(s.Node):
		return "the plan makes it a member"
	case s.Restart.AfterSuccess && !in.isExcluded(s):
		return "its restart policy is meant to keep it running"
	case in.isAwaited(s), in.dependentOf(s, project.Completed) != "", slices.ContainsFunc(words, jobWord.MatchString):
		return ""
	case looksLikeWorker(s.Container), hasWorkerName(words), runsWorker(s.Container):
		return "its name or its command is that of a worker"
	}

	if dependent := in.dependentOf(s, project.Healthy); dependent != "" {
		return dependent + " waits for it to be healthy"
	}
	for _, user := range in.servers {
		isConfigured := slices.ContainsFunc(in.references.hosts[user.Service], s.HasName)
		if isConfigured && user.Service != s.Service && len(declaredPorts(s.Container)) > 0 {
			return user.Service + " is configured to connect to it"
		}
	}
	return ""
}

// hasWorkerName adds names such as worker-mail and celeryworker to those of [looksLikeWorker]. They are too weak a hint to shorten the
// wait for a possible job.
func hasWorkerName(words []string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.HasSuffix(word, "worker") || strings.HasPrefix(word, "celery") })
}

func runsWorker(c *project.Container) bool {
	entrypoint, command := c.Args()
	line := strings.Join(slices.Concat(entrypoint, command), " ")
	return workerCommand.MatchString(line) && !drainOption.MatchString(line)
}

// dependentOf returns a service that waits for a server to meet a condition, or "". A service waits for its pre_start hooks to complete.
func (in *inspection) dependentOf(s *server, condition project.Condition) string {
	isMatch := func(d project.Dependency) bool { return d.Service == s.Service && d.Condition == condition }
	for _, other := range in.servers {
		if slices.ContainsFunc(other.DependsOn, isMatch) {
			return other.Service
		}
	}
	return ""
}

// mustStayUp reports whether the test needs a server to keep running. That of a datastore alone needs only its members.
func (in *inspection) mustStayUp(s *server) bool {
	if slices.Contains(in.Choices.Connect, s.Node) {
		return false // it gets the error of a server that does not serve
	}
	isOtherEntry := func(entry *server) bool {
		return slices.Contains(in.Choices.Connect, entry.Node) && entry.datastore == nil
	}
	testsDatastore := in.isDatastoreProtocol(in.Speaks) || len(in.Choices.Connect) > 0 && !slices.ContainsFunc(in.servers, isOtherEntry)
	isNeeded := in.Choices.names(s.Node) || !testsDatastore && !in.isIgnored(s) && !isIdle(s.Container)
	return isNeeded && in.reasonToStayUp(s) != ""
}

// restartInterval is how long after a restart a server may still be in a loop of them. It allows for the policy's longest delay.
const restartInterval = quietTime + 2*time.Second

// keepsFinishing reports whether a server's policy has just restarted it, although it has never failed.
func (s *server) keepsFinishing() bool {
	return s.Restart.AfterSuccess && !s.hasEverFailed && len(s.seen.Ports) == 0 && time.Since(s.restarted) < restartInterval
}

// isInRestartLoop reports whether a server keeps finishing long after the others have come up. Until then, it may be waiting for them.
func (in *inspection) isInRestartLoop(s *server) bool {
	isRecent := func(t time.Time) bool { return s.restarted.Sub(t) < listenTimeout }
	hasJustChanged := func(other *server) bool { return other != s && (isRecent(other.changed) || isRecent(other.identified)) }
	return s.keepsFinishing() && !isRecent(in.started) && !slices.ContainsFunc(in.servers, hasJustChanged)
}

// mayEnterRestartLoop reports whether it is worth waiting to see if a server stays up.
func (in *inspection) mayEnterRestartLoop(s *server) bool {
	return s.keepsFinishing() && in.mustStayUp(s) && !in.isInRestartLoop(s) && in.sinceDependencies(s) < portTimeout
}

// checkWorkersRun returns an error, with the end of the log, if a server that must stay up exits with code 0.
func (in *inspection) checkWorkersRun(ctx context.Context) error {
	for _, s := range in.servers {
		if !s.hasFinished() && !in.isInRestartLoop(s) || !in.mustStayUp(s) {
			continue
		}

		err := fmt.Errorf("%s has exited with code 0 at its start", s.Node)
		asJob := remedy.Textf("add %s", remedy.Set("wait-for", s.Service))
		switch {
		case s.Restart.AfterSuccess:
			err = fmt.Errorf("%s keeps exiting with code 0 at its start (%s)", s.Node, prose.Counted(s.seen.Restarts, "restart"))
			asJob = remedy.Textf(`give it restart: "no" and %s`, asJob)
		case in.Choices.names(s.Node):
			asJob = remedy.Textf("remove it from %s and %s", remedy.Set("members"), asJob)
		}
		failure := advice.Error{Err: s.node.Explain(ctx, err), Why: s.Node + " does not seem to be a job: " + in.reasonToStayUp(s)}
		return failure.Tryf("correct the service; if it is a job, %s; to test without it, add %s", asJob, remedy.Set("omit", s.Service))
	}
	return nil
}
