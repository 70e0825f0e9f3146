package clients

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// This file tests that the members of a role form one cluster. It does not ask them for the cluster's ID: unrelated etcd
// servers with the same defaults have the same one.

const (
	// joinTimeout is how long members that serve may still take to join each other, as they do by a script.
	joinTimeout = 20 * time.Second
	// visibilityTimeout is how long a write may take to reach another member, before a new one is tried.
	visibilityTimeout = 2 * time.Second
	// catchUpTimeout is how long the load waits for the replicas' first synchronization.
	catchUpTimeout = 30 * time.Second
)

// CheckCluster returns an error if the members that serve clients form separate clusters, or if their replicas do not catch up.
func (cl *Clients) CheckCluster(ctx context.Context, role *nodes.Cluster, spec nodes.Spec, progress func(string)) error {
	members := role.Members()
	if len(members) == 1 {
		return nil
	}

	// The replicas of an application share their dependencies. If one shows a write late or never, that is for the load to find.
	if !cl.plan.NoContract && !cl.IsApplication {
		progress("checking that the members form one cluster")
		trial := linkTrial{test: harness.Test{Workload: cl.probeWorkload(members[0]), OpTimeout: harness.DefaultOpTimeout}}
		if groups := trial.awaitOneCluster(ctx, members); len(groups) > 1 && ctx.Err() == nil {
			return refuseSeparate(groups)
		}
	}
	if spec.Current == nil {
		return ctx.Err()
	}

	progress("waiting for the replicas to catch up")
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	if err := role.Recovered(ctx); err != nil {
		return fmt.Errorf("the replicas did not catch up, even without a fault: %w", err)
	}
	return nil
}

// refuseSeparate advises the largest groups, because a server on its own tends to be the monitor or the witness of the others.
func refuseSeparate(groups [][]string) error {
	largest := slices.MaxFunc(groups, func(a, b []string) int { return len(a) - len(b) })
	var texts []string
	var options remedy.Text
	for _, names := range groups {
		texts = append(texts, "{"+strings.Join(names, ", ")+"}")
		if len(names) < len(largest) {
			continue
		}
		if options != nil {
			options = remedy.Textf("%s or ", options)
		}
		options = remedy.Textf("%s%s", options, remedy.Set("connect", strings.Join(names, ",")))
	}

	refusal := advice.Refuse("the members form %d separate clusters: %s", len(groups), prose.And(texts))
	refusal.Why = "what is written through one of them cannot be read through another"
	return refusal.Tryf("configure the servers to join each other, or test only the cluster that has your data, with %s", options)
}

// linkTrial finds out which members share their data.
type linkTrial struct {
	test harness.Test
	keys atomic.Int64 // how many it has used
}

// awaitOneCluster returns the groups of members that share their data, as soon as there is only one, or else after joinTimeout.
func (l *linkTrial) awaitOneCluster(ctx context.Context, members []*nodes.Node) [][]string {
	for deadline := time.Now().Add(joinTimeout); ; {
		groups := l.groupsOf(ctx, members)
		if len(groups) == 1 || time.Now().After(deadline) || ctx.Err() != nil {
			return groups
		}
	}
}

func (l *linkTrial) groupsOf(ctx context.Context, members []*nodes.Node) (groups [][]string) {
	for len(members) > 0 {
		isApart := make([]bool, len(members))
		_ = harness.AtOnce(len(members), func(i int) error {
			isApart[i] = i > 0 && l.areApart(ctx, members[0], members[i])
			return nil
		})

		var group []string
		var rest []*nodes.Node
		for i, n := range members {
			if isApart[i] {
				rest = append(rest, n)
			} else {
				group = append(group, n.Name())
			}
		}
		groups = append(groups, group)
		members = rest
	}
	return groups
}

// areApart reports whether a member responds without a write that the other has acknowledged, and no write gets across in either direction.
// Members that only reject requests are not apart: the load will show what they do.
func (l *linkTrial) areApart(ctx context.Context, a, b *nodes.Node) bool {
	there := l.send(ctx, a, b)
	if there == changed {
		return false
	}
	back := l.send(ctx, b, a)
	return back != changed && slices.Contains([]keyState{there, back}, unchanged)
}

// send writes a new key through one member, and returns what another member shows of it.
func (l *linkTrial) send(ctx context.Context, from, to *nodes.Node) keyState {
	contract := l.test.Workload.Contract(fmt.Sprintf("%s-link-%d", ReservedKey, l.keys.Add(1)))
	writer, reader := harness.NewExaminer(l.test, from), harness.NewExaminer(l.test, to)
	defer writer.Close()
	defer reader.Close()
	if !writeTwice(ctx, writer, contract[1], contract[1]) {
		return unobserved
	}

	for deadline := time.Now().Add(visibilityTimeout); ; {
		state := observe(ctx, reader, contract)
		if state == changed {
			return changed
		}
		if time.Now().After(deadline) || !harness.Wait(ctx, effectInterval) {
			if state == unchanged && observe(ctx, writer, contract) != changed { // the write or the read is broken, and not the cluster
				return unobserved
			}
			return state
		}
	}
}
