package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Targets says which nodes a fault affects: one of the constants, or [Only] the named nodes. A fault chooses among the
// nodes that run. If fewer run than it needs, it affects all of those. The leader is among the nodes of the first fault
// of a run. Later faults choose the nodes that were affected least so far, so that each node has its turn.
//
// In a cluster with roles, the name of a role means one of its nodes, and [InRole] applies a constant to the nodes of a role. [Only]
// can combine both with the names of nodes. [Minority] and [Majority] by themselves apply to a role of at least three nodes, if any.
//
// In a test with regions, "r2" means the nodes of the second region, and "region" means a region with a minority of the nodes,
// preferably the leader's. See [CheckRegions].
type Targets string

// These constants are [Targets] and, for a partition, also a [Shape].
const (
	One      = faultname.One      // one node
	Minority = faultname.Minority // a minority: from one node to as many as still leave a majority
	Majority = faultname.Majority // a majority, as small as possible
	Leader   = faultname.Leader   // the current leader; a random one if there are several
	// LeaderOrOne is the leader, or one node if the cluster has none or cannot say who leads.
	LeaderOrOne = faultname.LeaderOrOne
)

// AllNodes is all nodes that run.
const AllNodes Targets = faultname.All

// Only returns the named nodes.
func Only(nodes ...string) Targets { return Targets(strings.Join(nodes, "+")) }

var targetWords = faultname.Selectors()

// named returns the names given to [Only], and nil for the constants.
func (t Targets) named() []string {
	if slices.Contains(targetWords, string(t)) {
		return nil
	}
	return strings.Split(string(t), "+")
}

// supports returns an error if the cluster does not have such nodes.
func (t Targets) supports(fault string, cluster harness.Cluster) error {
	switch t {
	case Minority:
		return needSize(fault, 3, cluster)
	case Leader:
		return needLeader(fault, cluster)
	case One, Majority, LeaderOrOne, AllNodes:
		return needSize(fault, 1, cluster)
	}
	if t.isRegion(cluster) {
		return supportsRegion(fault)
	}
	if roles := rolesOf(cluster); len(roles) > 0 {
		return unsupported(fault, checkTargets(t, roles))
	}
	return needNamed(fault, t.named(), cluster)
}

// choose returns between one and most nodes that run, in the order of the cluster. If there is none, the error wraps
// harness.ErrNoCandidate.
func (t Targets) choose(
	ctx context.Context, cluster harness.Cluster, rng *rand.Rand, most int,
) ([]harness.Node, error) {
	ctx, cluster = exposed(ctx, cluster, exemption.Kill, string(t))
	if t.isRegion(cluster) {
		return t.chooseRegion(ctx, cluster, rng, most)
	}
	if len(rolesOf(cluster)) > 0 {
		return t.chooseByRole(ctx, cluster, rng, most)
	}
	if _, led := cluster.(harness.Leaders); t == Leader || t == LeaderOrOne && led {
		node, err := leader(ctx, cluster, rng)
		if t == Leader || !errors.Is(err, harness.ErrNoCandidate) {
			return []harness.Node{node}, err
		}
	}
	size := len(cluster.Nodes())
	wanted := size
	switch t {
	case One, LeaderOrOne:
		wanted = 1
	case Minority:
		wanted = 1 + rng.IntN(max((size-1)/2, 1))
	case Majority:
		wanted = size/2 + 1
	}
	up, err := running(ctx, cluster)
	if err != nil {
		return nil, err
	}
	if only := t.named(); only != nil {
		up = slices.DeleteFunc(up, func(n harness.Node) bool { return !slices.Contains(only, n.Name()) })
	}
	wanted = min(wanted, most, len(up))
	if wanted < 1 {
		return nil, fmt.Errorf("%w: none of the selected nodes is running", harness.ErrNoCandidate)
	}
	picked := inTurn(ctx, cluster, rng, up)[:wanted]
	slices.Sort(picked)
	chosen := make([]harness.Node, wanted)
	for i, p := range picked {
		chosen[i] = up[p]
	}
	return chosen, nil
}

// inTurn returns the indexes of the nodes in random order, but those first that earlier faults have affected least. In
// the first fault of a run that is the leader.
func inTurn(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, nodes []harness.Node) []int {
	order, turns := rng.Perm(len(nodes)), harness.Victims(ctx)
	if led, ok := cluster.(harness.Leaders); ok && len(turns) == 0 {
		leaders, _ := led.Leaders(ctx) // without an answer any node may be the first
		turns = map[string]int{}
		for _, name := range leaders {
			turns[name] = -1
		}
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Compare(turns[nodes[a].Name()], turns[nodes[b].Name()])
	})
	return order
}

// How long a fault waits for a leader that runs, and the pause between two attempts.
const (
	leaderPatience = 2 * time.Second
	leaderPause    = 50 * time.Millisecond
)

// leader returns a leader that runs, and waits for one if there is none yet. Just before a change of leader, it is the next one.
func leader(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Node, error) {
	leaders, ok := cluster.(harness.Leaders)
	if !ok {
		return nil, errors.New("the cluster does not report a leader")
	}
	patience, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	var last error
	for {
		names, err := leaders.Leaders(patience)
		if next := harness.NextLeader(ctx); slices.Contains(nodeNames(cluster), next) {
			names, err = []string{next}, nil
		}
		if err != nil && patience.Err() == nil {
			last = err
		}
		found, err := runningAmong(patience, cluster, names)
		if err != nil && patience.Err() == nil {
			return nil, err
		}
		if len(found) > 0 {
			return found[rng.IntN(len(found))], nil
		}
		select {
		case <-time.After(leaderPause):
			continue
		case <-patience.Done():
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if last != nil {
			return nil, fmt.Errorf("%w: no leader was found within %s (last error: %w)",
				harness.ErrNoCandidate, prose.HowLong(leaderPatience), last)
		}
		return nil, fmt.Errorf("%w: no leader was found within %s", harness.ErrNoCandidate, prose.HowLong(leaderPatience))
	}
}

func runningAmong(ctx context.Context, cluster harness.Cluster, names []string) ([]harness.Node, error) {
	if len(names) == 0 {
		return nil, nil
	}
	up, err := running(ctx, cluster)
	return slices.DeleteFunc(up, func(n harness.Node) bool { return !slices.Contains(names, n.Name()) }), err
}

// parseTargets reads the choice in the name of a fault. "" means [One].
func parseTargets(arg string) (Targets, error) {
	if arg == "" {
		return One, nil
	}
	if slices.Contains(targetWords, arg) {
		return Targets(arg), nil
	}
	for name := range strings.SplitSeq(arg, "+") {
		if !isNodeName(name) {
			return "", fmt.Errorf("invalid node selector %q: expected %s, or node names such as n3 or n1+n2",
				arg, strings.Join(targetWords, ", "))
		}
	}
	return Targets(arg), nil
}

// isNodeName reports whether a word can be the name of a node in the name of a fault, where some characters are
// separators.
func isNodeName(word string) bool {
	return word != "" && !strings.ContainsFunc(word, func(r rune) bool {
		return r <= ' ' || r == 0x7f || strings.ContainsRune("+,|:~", r)
	})
}
