package nodes

import (
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file keeps the load from testing a Compose project that its jobs have only half set up.

// awaitJob waits until a job has finished. It gives up if a member has exited, for which the job may be waiting.
func (l *lifecycle) awaitJob(ctx context.Context) error {
	n := l.node
	for {
		now, hasEnded := l.finalState(ctx)
		switch {
		case hasEnded && now.ExitCode == 0:
			return nil
		case hasEnded:
			err := withLog{fmt.Errorf("the job %s has failed with %s", n.name, now.exitReason(true)), n.logs.tails(ctx)}
			return advice.Error{Err: err}.Try("correct the job; if it needs a server to be ready, let it wait for that server's health check")
		}
		for _, member := range n.cluster.allNodes {
			if err := member.checkCrashed(ctx); err != nil {
				return err
			}
		}

		n.cluster.deployment.env.Progress("waiting for the job " + n.name + " to finish")
		if !harness.Wait(ctx, containerPollInterval) {
			return withLog{fmt.Errorf("the job %s did not finish in time", n.name), n.logs.tails(ctx)}
		}
	}
}

// finalState returns the state of a container, and whether it has exited and will not start again.
func (l *lifecycle) finalState(ctx context.Context) (now State, hasEnded bool) {
	n := l.node
	now, err := n.cluster.host.State(ctx, n.made()[0].id)
	return now, err == nil && !now.Running && !n.restarts.follows(now)
}

// watchForLateJob is for a container that neither listens nor has finished, and for which the start waits no longer. If it is left alone
// and exits after all, it was probably a job. The run then ends, because it has not tested the finished project.
func (l *lifecycle) watchForLateJob() {
	if l.node.container().IsMember {
		return
	}
	d := l.node.cluster.deployment
	d.watching.Go(func() {
		for harness.Wait(d.watched, time.Second) && !l.listens(d.watched) {
			now, hasEnded := l.finalState(d.watched)
			if !hasEnded {
				continue
			}
			if now.ExitCode != 0 || d.roles[0].hasStarted.Load() {
				d.env.Lost(l.lateJobError(now))
			}
			return
		}
	})
}

func (l *lifecycle) lateJobError(exit State) error {
	service := l.node.container().Service
	err := fmt.Errorf("%s has exited during the run with %s, so it may be a job that had not finished setting up the cluster",
		l.node.name, exit.exitReason(true))
	return advice.Error{Err: err}.Tryf(`if it is a job, add %s; if it tests a rule, move that to "checks"; otherwise leave it out with %s`,
		remedy.Set("wait-for", service), remedy.Set("omit", service))
}
