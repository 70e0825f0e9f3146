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
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// How long the evidence waits for an upgraded node to serve, and the pause between two attempts. The next strike of the lane waits
// too, as in an operator's rolling upgrade, but not for long: another fault may be keeping the node from serving.
const (
	servingTimeout  = 2 * time.Second
	servingInterval = 50 * time.Millisecond
)

// Upgrade stops nodes as [Stop] does, and the heal restarts them on the same disks with the new version of their server. It selects
// among the nodes that still run the old version; if the leader does not, a selector for the leader takes one of the others. It
// needs harness.Upgrader, and a target that has been given a version: see harness.Upgradable. The evidence is that the old process
// has exited and the new version has started.
func Upgrade(targets Targets) harness.Fault { return upgrade{targets} }

type upgrade struct{ targets Targets }

// IsUpgrade reports whether a fault is an [Upgrade].
func IsUpgrade(fault harness.Fault) bool {
	_, is := fault.(upgrade)
	return is
}

func (u upgrade) Name() string { return "upgrade:" + string(u.targets) }

func (upgrade) requirement() requirement { return nodeRequirement[harness.Upgrader](nil) }

const lacksUpgrade = `there is no version to upgrade to; add "upgrade_to:" to the plan (or --upgrade-to)`

func (upgrade) checkTarget(about harness.About) error {
	if len(about.Upgrades) == 0 {
		return errors.New(lacksUpgrade)
	}
	return nil
}

func (u upgrade) Supports(cluster harness.Cluster) error {
	name := u.Name()
	err := cmp.Or(checkRequirement(u, cluster), needNodes[harness.Stopper](name, cluster), needNodes[harness.Killer](name, cluster),
		u.targets.supports(name, cluster))
	if err != nil {
		return err
	}

	hasVersion := func(n harness.Node) bool {
		version, _ := n.(harness.Upgrader).NextVersion()
		return version != ""
	}
	if !slices.ContainsFunc(u.targets.scope(cluster).Nodes(), hasVersion) {
		return unsupported(name, errors.New(lacksUpgrade))
	}
	return nil
}

// isOld reports whether a node has still to be upgraded.
func isOld(n harness.Node) bool {
	version, upgraded := n.(harness.Upgrader).NextVersion()
	return version != "" && !upgraded
}

// choose returns running nodes that have the old version.
func (u upgrade) choose(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) ([]harness.Node, error) {
	old := slices.DeleteFunc(slices.Clone(u.targets.scope(cluster).Nodes()), func(n harness.Node) bool { return !isOld(n) })
	if len(old) == 0 {
		return nil, harness.ErrNothingLeft
	}

	targets := u.targets
	if word := targets[strings.LastIndexByte(string(targets), '.')+1:]; word == Leader || word == LeaderOrOne {
		leaders, err := targets.choose(ctx, cluster, rng, 1)
		if err != nil && !errors.Is(err, harness.ErrNoCandidate) {
			return nil, err
		}
		if err == nil && isOld(leaders[0]) {
			return leaders, nil
		}
		targets = One // of the selected role, to which the scope has limited the old nodes
	}
	if named := targets.named(); named != nil && len(rolesOf(cluster)) == 0 && len(among(named, names(old))) == 0 {
		return nil, harness.ErrNothingLeft
	}

	roles := slices.DeleteFunc(slices.Clone(rolesOf(cluster)), func(r harness.Role) bool { return len(among(r.Nodes, names(old))) == 0 })
	return targets.choose(ctx, newView(cluster, old, roles), rng, len(old))
}

func (u upgrade) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := u.choose(ctx, cluster, rng)
	if err != nil {
		return harness.Injection{}, err
	}
	stopped, err := affect(ctx, chosen, "stop", func(n harness.Node) error { return stopForUpgrade(ctx, n) }, restart)
	if err != nil {
		return harness.Injection{}, err
	}

	injection := ended(stopped, "stopped")
	injection.Detail = describeStop(ctx, stopped) + ", then upgraded to " + nextVersions(chosen)
	injection.Effects.Upgrades = true
	injection.Heal = func(ctx context.Context) error {
		err := each(stopped, "upgrade", func(n harness.Node) error { return n.(harness.Upgrader).Upgrade(ctx) })
		return errors.Join(err, restart(ctx, stopped))
	}
	injection.EvidenceAfterHeal = func(ctx context.Context) (harness.Evidence, error) { return upgradeEvidence(ctx, stopped), nil }
	return injection, nil
}

// overlapStopTimeout limits a graceful stop while another fault is active. The server may be waiting for that fault to end, for
// example to hand over its leadership, but no fault can be healed during an Inject.
const overlapStopTimeout = 2 * time.Second

func stopForUpgrade(ctx context.Context, n harness.Node) error {
	if !harness.Overlaps(ctx) {
		return n.(harness.Stopper).Terminate(ctx)
	}

	limited, cancel := context.WithTimeout(ctx, overlapStopTimeout)
	defer cancel()
	err := n.(harness.Stopper).Terminate(limited)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return n.(harness.Killer).Kill(ctx)
	}
	return err
}

func nextVersions(nodes []harness.Node) string {
	var versions []string
	for _, n := range nodes {
		if version, _ := n.(harness.Upgrader).NextVersion(); !slices.Contains(versions, version) {
			versions = append(versions, version)
		}
	}
	return prose.And(versions)
}

// upgradeEvidence says how the new version fared on each node. A version that exits at once was still started, and its exit is a finding.
func upgradeEvidence(ctx context.Context, victims []victim) harness.Evidence {
	ctx, cancel := context.WithTimeout(ctx, servingTimeout)
	defer cancel()

	sentences := make([]string, len(victims))
	_ = harness.AtOnce(len(victims), func(i int) error {
		sentences[i] = awaitNewVersion(ctx, victims[i])
		return nil
	})
	stillOld := slices.ContainsFunc(victims, func(v victim) bool { return isOld(v.Node) })
	return harness.Evidence{TookEffect: !stillOld, Text: strings.Join(sentences, " ")}
}

// awaitNewVersion waits until a node serves or exits, or ctx ends, and says which.
func awaitNewVersion(ctx context.Context, v victim) string {
	node := v.Node.(harness.Upgrader)
	version, upgraded := node.NextVersion()
	if !upgraded {
		return fmt.Sprintf("Node %s still had the old version after the heal.", v.Name())
	}

	started := fmt.Sprintf("Node %s restarted with %s", v.Name(), version)
	for {
		switch reported, err := node.Serving(ctx); {
		case err == nil && reported != "":
			return fmt.Sprintf("%s and was ready; its server reported the version %s.", started, firstLine(reported))
		case err == nil:
			return started + " and was ready."
		}
		if now, _, err := processState(ctx, v.Node); err == nil && now.State == harness.Dead && now.ByItself {
			return fmt.Sprintf("%s and exited with the status %q.", started, now.How)
		}
		if !harness.Wait(ctx, servingInterval) {
			return fmt.Sprintf("%s and was not ready within %s.", started, prose.HowLong(servingTimeout))
		}
	}
}
