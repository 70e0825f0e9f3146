package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/contain"
)

// MaxFailoverTime is how long [Test].MeasureFailover waits for the writes to resume.
const MaxFailoverTime = 40 * time.Second

const (
	// writeAttemptInterval is the resolution of the measurement. The attempts overlap, because one that began too early may block until its
	// timeout.
	writeAttemptInterval = 200 * time.Millisecond
	// clearOutage is long enough to show that a node was the leader, so that the remaining nodes need not be tried.
	clearOutage = time.Second
)

// measureFailover does not rely on a reported leader, because many servers name none.
func (r *run) measureFailover(ctx context.Context) error {
	network, canCut := r.cluster.(Network)
	if !canCut || r.test.Workload.Contract == nil || len(r.serving) < 2 {
		return nil
	}

	var longest time.Duration
	for _, isolated := range r.serving {
		r.watcher.detail("measuring the failover time: " + isolated.Name() + " is partitioned")
		if r.timeUntilWrite(ctx, r.serving, contractTimeout) == contractTimeout {
			return ctx.Err() // the cluster accepts no writes even without a fault
		}
		outage, err := r.outageWithout(ctx, network, isolated)
		if err != nil {
			return fmt.Errorf("measure the failover time: %w", err)
		}
		longest = max(longest, outage)
		if outage >= clearOutage {
			break
		}
	}
	r.info.FailoverTime, r.info.StartupTime = longest, r.startTime
	return nil
}

// outageWithout returns how long the other nodes accept no write while one is partitioned.
func (r *run) outageWithout(ctx context.Context, network Network, isolated Node) (time.Duration, error) {
	heal, err := r.isolate(ctx, network, isolated.Name())
	if err != nil {
		return 0, err
	}
	others := slices.DeleteFunc(slices.Clone(r.serving), func(n Node) bool { return n.Name() == isolated.Name() })
	outage := r.timeUntilWrite(ctx, others, MaxFailoverTime)
	return outage, errors.Join(ctx.Err(), heal(context.WithoutCancel(ctx)))
}

// isolate partitions a node from the other nodes, and from all clients if the cluster can do that. Otherwise a client that is sent on to the
// old leader could still write there.
func (r *run) isolate(ctx context.Context, network Network, node string) (heal func(context.Context) error, err error) {
	var links []Link
	for _, n := range r.nodes {
		if n.Name() != node {
			links = append(links, Link{From: n.Name(), To: node}, Link{From: node, To: n.Name()})
		}
	}
	clients, hasClientNetwork := r.cluster.(ClientNetwork)
	limited := func(ctx context.Context, do func(context.Context) error) error {
		ctx, cancel := context.WithTimeout(ctx, healedBy)
		defer cancel()
		return contain.Do(ctx, callGrace, do)
	}

	cut := func(ctx context.Context) error {
		if err := network.Cut(ctx, links); err != nil || !hasClientNetwork {
			return err
		}
		return clients.CutClients(ctx, []string{node})
	}
	mend := func(ctx context.Context) error {
		if err := network.Mend(ctx, links); err != nil || !hasClientNetwork {
			return err
		}
		return clients.MendClients(ctx, []string{node})
	}
	return func(ctx context.Context) error { return limited(ctx, mend) }, limited(ctx, cut)
}

// timeUntilWrite returns how long it takes until one of the nodes responds to a write, or the limit.
func (r *run) timeUntilWrite(ctx context.Context, nodes []Node, limit time.Duration) time.Duration {
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, limit)
	var attempts sync.WaitGroup
	defer attempts.Wait()
	defer cancel()

	elapsed := make(chan time.Duration, 1)
	for {
		for _, n := range nodes {
			attempts.Go(func() {
				if _, err := FirstWritable(ctx, r.test.Workload, []Node{n}, r.test.OpTimeout); err != nil {
					return
				}
				select {
				case elapsed <- max(time.Since(start), time.Nanosecond):
				default: // another attempt was first
				}
			})
		}

		select {
		case took := <-elapsed:
			return took
		case <-ctx.Done():
			return limit
		case <-time.After(writeAttemptInterval):
		}
	}
}
