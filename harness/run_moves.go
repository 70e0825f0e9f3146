package harness

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/contain"
)

// This file finds the nodes that keep using the old address of a node that has moved.

// latestMove has the counters of the links when the latest move was healed.
type latestMove struct {
	nodes   []string
	traffic map[Link]Traffic // nil if there was no move, or if the counters could not be read
}

// observeHeal is called after each heal.
func (l *lanes) observeHeal(ctx context.Context, id int) {
	s := l.snapshot()[id]
	if !s.Effects.Moves {
		return
	}
	move := latestMove{s.Nodes, trafficOf(context.WithoutCancel(ctx), l.cluster)}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.moved = move
}

// trafficOf returns nil if the cluster has no counters, or does not tell them in time.
func trafficOf(ctx context.Context, cluster Cluster) map[Link]Traffic {
	network, hasCounters := cluster.(Network)
	if !hasCounters {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, evidenceLimit)
	defer cancel()
	traffic, _ := contain.Call(ctx, callGrace, network.Traffic)
	return traffic
}

// recordOldAddresses records the nodes that had reached those of the latest move, and have reached none of them since.
func (r *run) recordOldAddresses(ctx context.Context) {
	r.lanes.mu.Lock()
	move := r.lanes.moved
	r.lanes.mu.Unlock()
	if move.traffic == nil {
		return
	}

	now := trafficOf(ctx, r.cluster)
	for _, from := range r.info.Nodes {
		var before, total int64
		for _, to := range move.nodes {
			if onlyResponds := r.isDependency(from) && !r.isDependency(to); !onlyResponds {
				before += move.traffic[Link{From: from, To: to}].Passed
				total += now[Link{From: from, To: to}].Passed
			}
		}
		if before > 0 && total == before {
			r.info.Aftermath.KeptOldAddress = append(r.info.Aftermath.KeptOldAddress, from)
		}
	}
}

func (r *run) isDependency(node string) bool {
	application := r.info.Application
	return application != nil && slices.Contains(application.Dependencies, r.info.Roles.Of(node).Name)
}
