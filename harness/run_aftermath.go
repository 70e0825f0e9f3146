package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file tests that a user's system is as it was before its faults, in the ways that its clients do not notice.
// The targets in Go do that in their own [Recoverer].

// mustBeAsBefore reports whether the run has had faults from which a user's system must recover fully.
func (r *run) mustBeAsBefore() bool {
	h := r.strikesSoFar()
	_, isHealed := facts.LastHeal(h)
	return r.info.Command != "" && isHealed && len(facts.DamageIn(h.Strikes)) == 0
}

// awaitAsBefore repeats a probe until it returns nil. If it never does before the deadline, the last result is
// recorded.
func (r *run) awaitAsBefore(ctx context.Context, deadline time.Time, probe func() *record.Relapse) {
	defer r.postponeDeadlines(settledBy)
	from := time.Since(r.info.Origin)
	deadline = later(deadline, time.Now().Add(facts.MinOutage))
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		relapse := probe()
		if relapse == nil || ctx.Err() != nil || r.lost.Err() != nil {
			return
		}
		if time.Now().After(deadline) {
			relapse.From, relapse.To = from, time.Since(r.info.Origin)
			r.info.Aftermath.Relapses = append(r.info.Aftermath.Relapses, *relapse)
			return
		}
		r.watcher.detail("waiting for the recovery: " + relapse.Subject)
		Wait(ctx, pause)
	}
}

// observeReadiness records or forgets a member that is not ready, given the result of a wait for the [Recoverer]. The
// members of an application are followed under its load instead.
func (r *run) observeReadiness(ctx context.Context, began time.Time, err error) {
	relapse := record.Relapse{From: began.Sub(r.info.Origin), To: time.Since(r.info.Origin)}
	earlier := r.info.Aftermath.Relapses // nothing else is probed until the last of these waits
	r.info.Aftermath.Relapses = nil
	member, isMember := errors.AsType[unreadyMember](err)
	if !isMember || ctx.Err() != nil || r.info.Application != nil || !r.mustBeAsBefore() {
		return
	}

	relapse.Node = member.UnreadyNode()
	if len(earlier) > 0 { // if several are not ready, the error names any of them
		relapse.From = earlier[0].From
	}
	relapse.Subject = relapse.Node + " was still not ready"
	relapse.Error = r.summaryOf(member.Unwrap())
	relapse.Before = relapse.Node + " had been ready before the faults"
	relapse.Log = r.endOfLog(ctx, relapse.Node)
	r.info.Aftermath.Relapses = []record.Relapse{relapse}
}

func (r *run) summaryOf(err error) string {
	first, _, _ := strings.Cut(r.secrets.Redact(err.Error()), "\n")
	return prose.OneLine(first)
}

// leaderWitness is a node that can be asked which nodes lead. The error wraps [errors.ErrUnsupported] if its cluster's
// [Recoverer] compares the nodes' answers itself.
type leaderWitness interface {
	KnownLeaders(context.Context) ([]string, error)
}

// testLeaders waits until each role that had one leader before the first fault has exactly one again.
func (r *run) testLeaders(ctx context.Context) {
	firstFault := r.info.Origin.Add(latency.FirstFault(r.strikesSoFar()))
	leaders := r.happened.leadersBefore(firstFault)
	for _, leader := range leaders {
		isPeer := func(node string) bool { return r.info.Roles.Of(node).Name == r.info.Roles.Of(leader).Name }
		if slices.ContainsFunc(leaders, func(other string) bool { return other != leader && isPeer(other) }) {
			continue // each shard may have its own
		}
		role := slices.DeleteFunc(slices.Clone(r.nodes), func(n Node) bool { return !isPeer(n.Name()) })
		r.awaitAsBefore(ctx, r.recoverBy, func() *record.Relapse {
			if problem := leadershipProblem(ctx, role); problem != "" {
				return &record.Relapse{Subject: problem, Before: leader + " had been the only leader before the faults"}
			}
			return nil
		})
	}
}

// leadershipProblem returns a clause if no node knows a leader, or if several each name only themselves. Nodes that
// name several leaders together have shards.
func leadershipProblem(ctx context.Context, role []Node) string {
	ctx, cancel := context.WithTimeout(ctx, evidenceLimit)
	defer cancel()
	var rivals []string
	isLed := false
	for _, n := range role {
		witness, canTell := n.(leaderWitness)
		if !canTell {
			return ""
		}
		known, err := contain.Call(ctx, callGrace, witness.KnownLeaders)
		if errors.Is(err, errors.ErrUnsupported) {
			return ""
		}
		isLed = isLed || len(known) > 0
		if slices.Equal(known, []string{n.Name()}) {
			rivals = append(rivals, n.Name())
		}
	}
	switch {
	case len(rivals) > 1:
		return prose.And(rivals) + " each still claimed to be the leader"
	case !isLed:
		return "there was still no leader"
	}
	return ""
}

// repeatingNode knows which of its commands have succeeded more than once. Any other may work only once, as a join
// does.
type repeatingNode interface {
	Administrable
	RepeatedCommands() []string
}

// testCommands waits until each command that an operator could repeat during the run succeeds again. Any node will do,
// because the command may need the leader.
func (r *run) testCommands(ctx context.Context) {
	var commands []string
	for _, n := range r.nodes {
		if repeating, ok := n.(repeatingNode); ok {
			commands = append(commands, repeating.RepeatedCommands()...)
		}
	}
	slices.Sort(commands)
	for _, command := range slices.Compact(commands) {
		r.awaitAsBefore(ctx, r.recoveryDeadline(), func() *record.Relapse {
			if err := r.administerAnywhere(ctx, command); err != nil {
				return &record.Relapse{
					Subject: "the command " + command + " still failed on every node", Error: r.summaryOf(err),
					Before: "the command had succeeded repeatedly during the run",
				}
			}
			return nil
		})
	}
}

func (r *run) administerAnywhere(ctx context.Context, command string) (failure error) {
	if r.canWriteBesideLoad() { // a compaction, for one, needs something new
		_, _ = FirstWritable(ctx, r.test.Workload, r.serving, r.test.OpTimeout)
	}
	for _, n := range r.nodes {
		node, isAdministrable := n.(Administrable)
		if !isAdministrable || !slices.Contains(node.AdminCommands(), command) {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, healLimit)
		_, err := contain.Call(limited, callGrace, func(ctx context.Context) (string, error) {
			return node.Administer(ctx, command)
		})
		cancel()
		if err == nil {
			return nil
		}
		failure = fmt.Errorf("%s: %w", n.Name(), err)
	}
	return failure
}

// canWriteBesideLoad reports whether [FirstWritable] can be used.
func (r *run) canWriteBesideLoad() bool {
	return r.test.Workload.Contract != nil && !AboutOf(r.test.Target).NoContract
}

// examineAftermath is the last step with a running cluster. It may leave the cluster in the middle of an election.
func (r *run) examineAftermath(ctx context.Context, hasFinalReads bool) {
	if r.mustBeAsBefore() {
		r.testLeaders(ctx)
		if r.info.Recovered { // otherwise the commands may only lack a member
			r.testCommands(ctx)
		}
	}
	if hasFinalReads {
		r.examineReplicas(ctx)
	}
}

// recordDependencies lets the target of an application describe the settings of its datastores. It does so after the
// load, which the requests could otherwise affect.
func (r *run) recordDependencies(ctx context.Context) {
	target, canDescribe := r.test.Target.(interface {
		DescribeDependencies(context.Context, Cluster, func(Event))
	})
	if canDescribe && r.info.Application != nil && ctx.Err() == nil && r.lost.Err() == nil {
		target.DescribeDependencies(ctx, r.cluster, r.event)
	}
}
