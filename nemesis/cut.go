package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
)

// plan chooses the links to cut.
func (s Shape) plan(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (cut, error) {
	ctx, cluster = exposed(ctx, cluster, exemption.Network, string(s))
	if Targets(s).isRegion(cluster) {
		return isolateRegion(ctx, Targets(s), cluster, rng)
	}
	roles := rolesOf(cluster)
	if len(roles) > 1 || len(roles) == 1 && !slices.Contains(shapeWords, string(s)) {
		return s.planByRole(ctx, cluster, rng)
	}
	return s.planPlain(ctx, cluster, rng)
}

// planPlain is plan for a shape that treats all nodes alike.
func (s Shape) planPlain(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (cut, error) {
	all := nodeNames(cluster)
	up, err := running(ctx, cluster)
	if err != nil {
		return cut{}, err
	}
	if len(up) < 2 {
		return cut{}, tooFewToPartition(len(up))
	}
	switch s {
	case One, Minority, Leader, LeaderOrOne:
		victims, err := chosenNames(ctx, Targets(s), cluster, rng, len(up)-1)
		return apart(len(all), victims, without(all, victims)), err
	case Majority:
		order := shuffled(rng, all)
		minor := without(all, order[:len(all)/2+1])
		return apart(len(all), minor, without(all, minor)), nil
	case MajoritiesRing:
		return ring(shuffled(rng, all)), nil
	case Bridge:
		return bridge(followerFirst(ctx, cluster, shuffled(rng, all))), nil
	case OneWay:
		victims, err := oneWayVictims(ctx, cluster, rng, len(up)-1)
		return oneWay(victims, without(all, victims), rng.IntN(2) == 0), err
	case Mixed:
		return planMixed(ctx, cluster, rng)
	}
	if groups := s.groups(); groups != nil {
		return apart(len(all), groups...), nil
	}
	return isolate(ctx, Targets(s), cluster, rng)
}

// isolate cuts the targets off from all other nodes. They are the first side.
func isolate(ctx context.Context, t Targets, cluster harness.Cluster, rng *rand.Rand) (cut, error) {
	all := nodeNames(cluster)
	victims, err := chosenNames(ctx, t, cluster, rng, len(all)-1)
	if err != nil {
		return cut{}, err
	}

	up, err := running(ctx, cluster)
	if err == nil && len(without(names(up), victims)) == 0 {
		err = fmt.Errorf("%w: no node is running on the other side of the partition", harness.ErrNoCandidate)
	}
	return apart(len(all), victims, without(all, victims)), err
}

// planMixed picks a random shape that the cluster supports, and [Leader] for the first fault of a run. If there is no
// leader, it uses [One].
func planMixed(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (cut, error) {
	var able []Shape
	for _, s := range []Shape{One, Minority, Majority, Leader, MajoritiesRing, Bridge, OneWay} {
		if s.supports("", cluster) == nil {
			able = append(able, s)
		}
	}
	if len(able) == 0 {
		return cut{}, needSize(string(Mixed), 2, cluster)
	}
	shape := able[rng.IntN(len(able))]
	if len(harness.Victims(ctx)) == 0 && slices.Contains(able, Leader) {
		shape = Leader
	}
	planned, err := shape.plan(ctx, cluster, rng)
	if shape == Leader && errors.Is(err, harness.ErrNoCandidate) {
		shape = One
		planned, err = shape.plan(ctx, cluster, rng)
	}
	return planned.chosenAs(shape), err
}

// chosenAs notes which shape a [Mixed] partition chose.
func (c cut) chosenAs(shape Shape) cut {
	c.chosen = shape
	c.detail = string(shape) + ": " + c.detail
	return c
}

// oneWayVictims returns the leader in half of the cases, and otherwise a random minority.
func oneWayVictims(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, most int) ([]string, error) {
	_, hasLeaders := cluster.(harness.Leaders)
	if rng.IntN(2) == 0 && hasLeaders {
		victims, err := chosenNames(ctx, Leader, cluster, rng, most)
		if !errors.Is(err, harness.ErrNoCandidate) {
			return victims, err
		}
	}
	return chosenNames(ctx, Minority, cluster, rng, most)
}

// followerFirst moves a follower to the front of order. In many systems only the leader talks to all other nodes, so a
// bridge over the leader would cut no link that is in use.
func followerFirst(ctx context.Context, cluster harness.Cluster, order []string) []string {
	led, ok := cluster.(harness.Leaders)
	if !ok {
		return order
	}
	ctx, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	leaders, err := led.Leaders(ctx)
	follower := slices.IndexFunc(order, func(name string) bool { return !slices.Contains(leaders, name) })
	if err == nil && follower > 0 {
		order[0], order[follower] = order[follower], order[0]
	}
	return order
}

func chosenNames(ctx context.Context, t Targets, cluster harness.Cluster, rng *rand.Rand, most int) ([]string, error) {
	nodes, err := t.choose(ctx, cluster, rng, most)
	if err != nil {
		return nil, err
	}
	return names(nodes), nil
}

func shuffled(rng *rand.Rand, names []string) []string {
	order := make([]string, len(names))
	for i, at := range rng.Perm(len(names)) {
		order[i] = names[at]
	}
	return order
}

// tooFewToPartition returns the error for a cluster with fewer than two running nodes.
func tooFewToPartition(running int) error {
	state := "only 1 node is running"
	if running == 0 {
		state = "no nodes are running"
	}
	return fmt.Errorf("%w: %s, but a partition needs at least 2 running nodes", harness.ErrNoCandidate, state)
}
