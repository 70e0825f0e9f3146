package nodes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// reportWait is how long the nodes have to report their leaders. It is less than leaderWait, which is also how long the harness waits
// for the result, so that a paused node does not void the other reports.
const reportWait = 800 * time.Millisecond

// LeaderError means that a cluster with Spec.Leaders did not name a leader when it started or recovered.
type LeaderError struct{ Err error }

func (e LeaderError) Error() string { return "no node named a leader: " + e.Err.Error() }

// Unwrap returns what a node responded.
func (e LeaderError) Unwrap() error { return e.Err }

// reportedLeaders asks all nodes that are up. If no node names a leader, the error says why.
func (c *Cluster) reportedLeaders(ctx context.Context, timeout time.Duration) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	type report struct {
		names []string
		err   error
	}
	reports := make(chan report, len(c.nodes))
	asked := slices.DeleteFunc(slices.Clone(c.nodes), func(n *Node) bool { return n.down.Load() })
	for _, n := range asked {
		go func() {
			names, err := c.leadersKnownTo(ctx, n)
			if err != nil {
				reports <- report{err: fmt.Errorf("%s: %w", n.name, err)}
				return
			}
			reports <- report{names: slices.Compact(slices.Sorted(slices.Values(names)))}
		}()
	}

	var answers [][]string
	var failure error
	identical := map[string]int{}
	for waiting := len(asked); waiting > 0; waiting-- {
		select {
		case <-ctx.Done():
			failure = cmp.Or(failure, ctx.Err())
			waiting = 0
		case r := <-reports:
			failure = cmp.Or(failure, r.err)
			if len(r.names) == 0 {
				continue
			}
			answers = append(answers, r.names)
			answer := strings.Join(r.names, " ")
			identical[answer]++
			if identical[answer] > len(c.nodes)/2 {
				waiting = 0 // the remaining nodes cannot change the result
			}
		}
	}

	if len(answers) == 0 {
		return nil, cmp.Or(failure, errors.New("every response was empty"))
	}
	return elect(c.names, answers), nil
}

func (c *Cluster) leadersKnownTo(ctx context.Context, n *Node) ([]string, error) {
	if c.spec.Leaders != nil {
		return c.spec.Leaders(ctx, n)
	}
	name, err := c.spec.Leader(ctx, n)
	return strings.Fields(name), err
}

// hasReplicasInProject reports whether the nodes are a known datastore in a Compose project, and each names its own primary.
func (c *Cluster) hasReplicasInProject() bool {
	return c.spec.Project != nil && c.spec.Current != nil && c.spec.Routed != 0 && c.spec.Leaders == nil
}

// findPrimary decides whether the cluster has a leader. That holds for the whole run, so it waits for every node's response: an
// entrypoint may restart a server that has been ready.
func (c *Cluster) findPrimary(ctx context.Context) error {
	votes := map[string]int{}
	for _, n := range c.nodes {
		var primary string
		err := n.Until(ctx, func(ctx context.Context, n *Node) (err error) {
			primary, err = c.spec.Leader(ctx, n)
			return err
		})
		if err != nil {
			return err
		}
		votes[primary]++
		c.led = c.led || votes[primary] > len(c.nodes)/2
	}
	return nil
}

// elect returns the nodes that more than half of the answers name. If there are none, as when each primary names only itself, it
// returns those that are named most often.
func elect(nodes []string, answers [][]string) []string {
	votes := map[string]int{}
	for _, name := range slices.Concat(answers...) {
		votes[name]++
	}
	needed := min(len(answers)/2+1, slices.Max(slices.Collect(maps.Values(votes))))
	return slices.DeleteFunc(slices.Clone(nodes), func(name string) bool { return votes[name] < needed })
}

// awaitReportedLeader waits until a node names a leader.
func (c *Cluster) awaitReportedLeader(ctx context.Context) error {
	var why error
	told := time.Now()
	for timeout := reportWait; ; timeout = min(2*timeout, longestAsk) {
		_, err := c.reportedLeaders(ctx, timeout)
		if err == nil {
			return nil
		}
		if why == nil || ctx.Err() == nil { // an attempt that was cut short says nothing
			why = err
		}
		if time.Since(told) > patience {
			first, _, _ := strings.Cut(printable(why.Error()), "\n")
			c.env.Progress("waiting for a leader: " + first)
			told = time.Now()
		}
		if !harness.Wait(ctx, readyPace) {
			return LeaderError{why}
		}
	}
}

// KnownLeaders returns the nodes that this node takes for leaders. It is not supported for a known datastore, whose
// replicas the Spec compares.
func (n *Node) KnownLeaders(ctx context.Context) ([]string, error) {
	c := n.cluster
	if !c.led || c.spec.Current != nil || c.spec.Rejoined != nil {
		return nil, errors.ErrUnsupported
	}
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	names, err := c.leadersKnownTo(ctx, n)
	if err != nil {
		return nil, errors.New(err.Error()) // a server's own "unsupported" says nothing about the Spec
	}
	return slices.Compact(slices.Sorted(slices.Values(names))), nil
}
