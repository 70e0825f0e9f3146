package harness

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file gives each replica a turn as the leader. If reads go to the leader, nothing else shows a follower's data.
//
// No command is needed for that. An election cannot choose a node that lacks a committed write, so capsize lets a
// minority miss one, and then cuts off all the others except the node whose turn it is.

// examineReplicas repeats the final reads under each leader, and records the replicas that did not get their turn.
func (r *run) examineReplicas(ctx context.Context) {
	if !r.needsTurns() {
		return
	}
	first := r.soleLeader(ctx)
	if first == nil { // no node stands between the clients and the other replicas
		return
	}
	waiting := slices.DeleteFunc(slices.Clone(r.serving), func(n Node) bool { return n.Name() == first.Name() })
	waiting, err := r.giveTurns(ctx, waiting)
	r.postponeDeadlines(settledBy)
	if err != nil && ctx.Err() == nil {
		r.info.Aftermath.Unexamined = namesOf(waiting)
		r.info.Aftermath.WhyUnexamined = r.summaryOf(err)
	}
}

// needsTurns reports whether faults may have left a replica with other data than the final reads have shown. A search
// of a target in Go does without the turns, because its own [Recoverer] compares the replicas.
func (r *run) needsTurns() bool {
	h := r.strikesSoFar()
	_, isHealed := facts.LastHeal(h)
	hasRecovered := r.isServing && r.info.Recovered && len(r.info.Aftermath.Relapses) == 0
	isWhole := isHealed && hasRecovered && len(facts.DamageIn(h.Strikes)) == 0
	isReplicated := r.info.Application == nil && len(r.serving) > 1
	// If the nodes must converge, each has already been read.
	mayHideLoss := facts.IsHeldTo(r.info, r.test.Workload.Checker, Durable) &&
		!facts.MustConverge(r.info, r.test.Workload.Checker)
	return isWhole && isReplicated && mayHideLoss && (r.info.Command != "" || r.isPaced())
}

// giveTurns returns the nodes that are still waiting if there is an error.
func (r *run) giveTurns(ctx context.Context, waiting []Node) ([]Node, error) {
	network, canCut := r.cluster.(Network)
	switch {
	case r.info.FinalAdaptive || r.hasQueues():
		return waiting, errors.New("this workload's final reads cannot be repeated")
	case !canCut || !r.canWriteBesideLoad():
		return waiting, errors.New("capsize cannot cause an election in this cluster")
	}

	const failovers = 3 // the election may need a second round
	patience := failovers * max(AboutOf(r.test.Target).Failover, pacing.QuickFailover)
	lastStart := time.Now().Add(r.info.LastLoadTime()/3 - patience)
	for attempts := 2 * len(waiting); len(waiting) > 0; attempts-- {
		if r.test.Runtime != VirtualRuntime && time.Now().After(lastStart) { // virtual time without load is cheap
			return waiting, errors.New("the elections could have taken over a third as long as the load")
		}
		if attempts == 0 {
			return waiting, errors.New("other nodes won the elections")
		}
		r.info.Aftermath.TurnsFrom = cmp.Or(r.info.Aftermath.TurnsFrom, time.Since(r.info.Origin))
		r.watcher.detail("making " + waiting[0].Name() + " the leader, to read its data")
		examined, err := r.giveTurn(ctx, network, waiting, patience)
		if err != nil {
			return waiting, err
		}
		waiting = slices.DeleteFunc(waiting, func(n Node) bool { return n.Name() == examined })
	}
	return nil, nil
}

// giveTurn tries to make the first waiting node the leader. It returns the one whose data was read, or "".
func (r *run) giveTurn(ctx context.Context, network Network, waiting []Node, patience time.Duration) (
	examined string, err error,
) {
	isWaiting := func(n Node) bool { return slices.Contains(namesOf(waiting), n.Name()) }
	leader := r.awaitLeader(ctx, nil, patience)
	if leader == nil {
		return "", errors.New("there was no leader")
	}
	if !isWaiting(leader) {
		var heal func() error
		leader, heal, err = r.replaceLeader(ctx, network, leader, waiting[0], patience)
		defer func() { err = errors.Join(err, heal()) }()
		if err != nil || !isWaiting(leader) {
			return "", err
		}
	}

	for _, w := range r.lastRound.workers {
		w.node = leader
	}
	r.postponeDeadlines(settledBy)
	r.readOnce(ctx, &distinct{from: r.finalReadsAgain(), made: map[facts.FinalKey]bool{}})
	if r.lastRound.hadFailures.Load() {
		return "", errors.New("reads failed while " + leader.Name() + " was the leader")
	}
	return leader.Name(), nil
}

// replaceLeader returns the successor, which is the candidate unless the cluster has an even size or other rules of
// election. The former leader stays cut off until heal is called, which is necessary even after an error.
func (r *run) replaceLeader(ctx context.Context, network Network, leader, candidate Node, patience time.Duration) (
	successor Node, heal func() error, err error,
) {
	others := slices.DeleteFunc(slices.Clone(r.serving), func(n Node) bool {
		return n.Name() == leader.Name() || n.Name() == candidate.Name()
	})
	minority := (len(r.serving) - 1) / 2
	behind := others[:minority]
	deposed := append([]Node{leader}, others[minority:][:max(minority-1, 0)]...)

	letBack, err := r.isolateAll(ctx, network, behind)
	if err == nil {
		r.awaitLeader(ctx, behind, patience) // its write is the one that they miss; without it, any node may win
		heal, err = r.isolateAll(ctx, network, deposed)
	} else {
		heal = func() error { return nil }
	}
	if err = errors.Join(err, letBack()); err != nil {
		return nil, heal, err
	}
	if successor = r.awaitLeader(ctx, deposed, patience); successor == nil {
		return nil, heal, errors.New("no other node became the leader within " + prose.HowLong(patience))
	}
	return successor, heal, nil
}

// isolateAll is [run.isolate] for each of some nodes. heal is never nil.
func (r *run) isolateAll(ctx context.Context, network Network, nodes []Node) (heal func() error, err error) {
	var mends []func(context.Context) error
	heal = func() (err error) {
		for _, mend := range mends {
			err = errors.Join(err, mend(context.WithoutCancel(ctx)))
		}
		return err
	}
	for _, n := range nodes {
		mend, err := r.isolate(ctx, network, n.Name())
		if err != nil {
			return heal, err
		}
		mends = append(mends, mend)
	}
	return heal, nil
}

// awaitLeader returns a leader that has acknowledged a write, and so has applied all earlier ones, or nil.
func (r *run) awaitLeader(ctx context.Context, except []Node, patience time.Duration) (leader Node) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	isFound := pollUntil(ctx, func() bool {
		leader = r.soleLeader(ctx)
		if leader == nil || slices.Contains(namesOf(except), leader.Name()) {
			return false
		}
		_, err := FirstWritable(ctx, r.test.Workload, []Node{leader}, r.test.OpTimeout)
		return err == nil
	})
	if !isFound {
		return nil
	}
	return leader
}

// soleLeader returns nil unless exactly one of the nodes with clients leads.
func (r *run) soleLeader(ctx context.Context) Node {
	cluster, isLed := r.cluster.(Leaders)
	if !isLed {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, evidenceLimit)
	defer cancel()
	names, _ := contain.Call(ctx, callGrace, cluster.Leaders) // an error leaves it unknown
	leaders := slices.DeleteFunc(slices.Clone(r.serving), func(n Node) bool {
		return !slices.Contains(names, n.Name())
	})
	if len(leaders) != 1 {
		return nil
	}
	return leaders[0]
}

func namesOf(nodes []Node) (names []string) {
	for _, n := range nodes {
		names = append(names, n.Name())
	}
	return names
}

// distinct leaves out the reads that another worker has already made.
type distinct struct {
	from Generator
	made map[facts.FinalKey]bool
}

func (d *distinct) Next(ask Ask) (Call, bool) {
	for {
		call, more := d.from.Next(ask)
		if !more {
			return call, false
		}
		if key := facts.FinalKeyOf(call.Key, call.Value); !d.made[key] {
			d.made[key] = true
			return call, true
		}
	}
}
