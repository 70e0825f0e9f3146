package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Flip stops nodes and inverts one bit in one of the files of each. The heal restarts them, but the damage stays: see
// [harness.DetectsDamage] for what a system must do then. It needs harness.DiskDamager, harness.Stopper and harness.Killer.
//
// The pattern selects the files as in [harness.Damage]. All damaging faults of a run together affect at most a minority of the nodes
// of each role. Once that limit is reached, they choose among the nodes that are damaged already.
//
// The stop is graceful because many servers then take a snapshot. After a crash they would replay their log over the damage.
//
// A run can be valid merely because the damaged byte was unused. If a healthy node may have forwarded reads to the damaged one, and the
// final reads without that node are correct, earlier wrong reads count only against DetectsDamage, even if an unrelated bug caused them.
// Repeat the run without damage to find out.
func Flip(targets Targets, pattern string) harness.Fault {
	return damage{targets, harness.Damage{Pattern: pattern}}
}

// Truncate is like [Flip], but cuts off the end of a file.
func Truncate(targets Targets, pattern string) harness.Fault {
	return damage{targets, harness.Damage{Pattern: pattern, Truncate: true}}
}

type damage struct {
	targets Targets
	what    harness.Damage
}

// leastDamageable is the smallest number of nodes of which one is a minority.
const leastDamageable = 3

// onFiles reads TARGETS or TARGETS:PATTERN.
func onFiles(fault func(Targets, string) harness.Fault) func(string) (harness.Fault, error) {
	parse := onAmount(fault, func(pattern string) (string, error) { return pattern, nil })
	return func(arg string) (harness.Fault, error) {
		parsed, err := parse(arg)
		if err != nil {
			return nil, err
		}
		return parsed, parsed.(damage).check()
	}
}

// check returns an error if the fault is invalid in every cluster.
func (d damage) check() error {
	for selector := range strings.SplitSeq(string(d.targets), "+") {
		if word := selector[strings.LastIndex(selector, ".")+1:]; word == Majority || word == string(AllNodes) {
			return fmt.Errorf("only a minority of the nodes may be damaged: use one, minority, leader or a node's name instead of %q", word)
		}
	}

	pattern := d.what.Pattern
	if _, err := path.Match(pattern, ""); err != nil {
		return fmt.Errorf("invalid file pattern %q: expected the end of a path, such as *.wal or msgs/*.blk", pattern)
	}
	if path.IsAbs(pattern) || slices.Contains(strings.Split(pattern, "/"), "..") {
		return fmt.Errorf("invalid file pattern %q: must be relative to the data directory, such as *.wal or msgs/*.blk", pattern)
	}
	return nil
}

func (d damage) Name() string {
	name := "flip:"
	if d.what.Truncate {
		name = "truncate:"
	}
	name += string(d.targets)
	if d.what.Pattern != "" {
		name += ":" + d.what.Pattern
	}
	return name
}

func (damage) Prepare(env *harness.Env) { env.DisksDamaged = true }

func (damage) requirement() requirement { return nodeRequirement(harness.DiskDamager.CanDamage) }

func (d damage) Supports(cluster harness.Cluster) error {
	if err := cmp.Or(
		checkRequirement(d, d.targets.scope(cluster)),
		needNodes[harness.Killer](d.Name(), cluster),
		needNodes[harness.Stopper](d.Name(), cluster),
		unsupported(d.Name(), d.check()),
		needSize(d.Name(), leastDamageable, cluster),
		d.targets.supports(d.Name(), cluster),
	); err != nil {
		return err
	}
	return unsupported(d.Name(), d.checkMinority(cluster))
}

// checkMinority returns an error if the targets insist on more than a minority of a role, or can select no node.
func (d damage) checkMinority(cluster harness.Cluster) error {
	scope := nodeNames(d.targets.scope(cluster))
	fixed := names(d.targets.fixedNodes(cluster))
	possible := false
	for _, group := range replicaGroups(cluster) {
		if named := among(fixed, group); len(named) > minorityOf(group) {
			return fmt.Errorf("it selects %s, but only a minority of %s may be damaged", prose.And(named), prose.And(group))
		}
		possible = possible || len(among(scope, group)) > 0 && minorityOf(group) > 0
	}
	if !possible {
		return fmt.Errorf("it needs a role with at least %d nodes, because only a minority of a role may be damaged", leastDamageable)
	}
	return nil
}

// replicaGroups returns the names of the nodes of each role, or those of all nodes.
func replicaGroups(cluster harness.Cluster) [][]string {
	var groups [][]string
	for _, role := range rolesOf(cluster) {
		groups = append(groups, role.Nodes)
	}
	if groups == nil {
		return [][]string{nodeNames(cluster)}
	}
	return groups
}

func minorityOf(group []string) int { return (len(group) - 1) / 2 }

func isDamaged(n harness.Node) bool {
	damager, ok := n.(harness.DiskDamager)
	return ok && damager.Damaged()
}

func (d damage) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := d.choose(ctx, cluster, rng)
	if err != nil {
		return harness.Injection{}, err
	}
	stopped, err := affect(ctx, chosen, "stop", func(n harness.Node) error { return stopSoon(ctx, n) }, restart)
	if err != nil {
		return harness.Injection{}, err
	}

	damaged, details, err := d.damageAll(ctx, stopped, rng)
	if len(damaged) == 0 {
		return harness.Injection{}, undone(ctx, err, func(ctx context.Context) error { return restart(ctx, stopped) })
	}

	// Damage cannot be undone, so it must be recorded even if another node had nothing to damage.
	injection := ended(stopped, "")
	injection.Detail = strings.Join(details, "; ")
	injection.Effects.Damages = true
	injection.Damaged = damaged
	if errors.Is(err, errMayBeDamaged) {
		injection.Evidence = func(context.Context) (harness.Evidence, error) { return harness.Evidence{}, err }
	}
	injection.EvidenceAfterHeal = nil // a damaged node may refuse to start
	return injection, nil
}

// snapshotTime is how long a node may take to shut down before it is damaged. Some servers wait much longer for their clients to
// disconnect, and no other fault can be injected or healed meanwhile.
const snapshotTime = 2 * time.Second

// stopSoon stops a node gracefully, and kills it if that takes too long.
func stopSoon(ctx context.Context, n harness.Node) error {
	stopping, cancel := context.WithTimeout(ctx, snapshotTime)
	defer cancel()
	if err := n.(harness.Stopper).Terminate(stopping); err == nil || stopping.Err() == nil {
		return err
	}
	return n.(harness.Killer).Kill(ctx)
}

var errMayBeDamaged = errors.New("the damage is indeterminate")

// damageAll damages one file of each node. It returns the nodes that are or may be damaged, and a description for each node.
func (d damage) damageAll(ctx context.Context, stopped []victim, rng *rand.Rand) (damaged, details []string, err error) {
	ctx, cancel := uninterrupted(ctx)
	defer cancel()

	for _, v := range stopped {
		what := d.what
		what.Seed = rng.Uint64()
		did, failed := v.Node.(harness.DiskDamager).DamageDisk(ctx, what)
		switch {
		case failed == nil:
			damaged = append(damaged, v.Name())
			details = append(details, v.Name()+" damaged: "+did)
		case errors.Is(failed, harness.ErrNoCandidate) || !isDamaged(v.Node):
			err = errors.Join(err, failed)
			details = append(details, v.Name()+" stopped, but not damaged")
		default: // a crash of that node must not be blamed on its server
			err = errors.Join(err, fmt.Errorf("%w: %w", errMayBeDamaged, failed))
			damaged = append(damaged, v.Name())
			details = append(details, v.Name()+" possibly damaged")
		}
	}
	return damaged, details, err
}

// choose selects nodes within the limit of a minority for each role. The harness injects one fault at a time, so the limit also
// holds across lanes.
func (d damage) choose(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) ([]harness.Node, error) {
	wanted, err := d.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
	if err != nil {
		return nil, err
	}
	allowed := withinMinority(cluster, names(wanted))
	if len(allowed) > 0 {
		return nodesNamed(cluster, allowed), nil
	}

	// Unless the targets mean particular nodes, any other node in their scope will do.
	if d.targets.fixedNodes(cluster) == nil && !strings.HasSuffix("."+string(d.targets), "."+Leader) {
		up, err := running(ctx, d.targets.scope(cluster))
		if err != nil {
			return nil, err
		}
		rng.Shuffle(len(up), func(i, j int) { up[i], up[j] = up[j], up[i] })
		allowed = withinMinority(cluster, names(up))
	}
	if len(allowed) == 0 {
		return nil, fmt.Errorf("%w: damaging %s would exceed the limit of a minority of the nodes", harness.ErrNoCandidate, prose.And(names(wanted)))
	}
	return nodesNamed(cluster, allowed[:1]), nil
}

// withinMinority returns the candidates that are damaged already, and as many of the others as leave a majority of each role intact.
func withinMinority(cluster harness.Cluster, candidates []string) []string {
	damaged := names(slices.DeleteFunc(slices.Clone(cluster.Nodes()), func(n harness.Node) bool { return !isDamaged(n) }))
	for _, group := range replicaGroups(cluster) {
		room := max(minorityOf(group)-len(among(damaged, group)), 0)
		intact := without(among(candidates, group), damaged)
		candidates = without(candidates, intact[min(room, len(intact)):])
	}
	return candidates
}
