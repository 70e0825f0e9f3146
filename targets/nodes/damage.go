package nodes

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/damage"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// CanDamage returns an error if the node has no files that could be damaged.
func (s *storage) CanDamage() error {
	if _, ok := s.node.cluster.host.(injector.Damager); !ok {
		return errors.New("its runtime cannot damage files")
	}
	if s.dataDirs() != "" {
		return nil
	}
	if shared := s.sharedMounts(); len(shared) > 0 {
		return fmt.Errorf("it has no data directory of its own, and %s is %s", shared[0].Target, s.explainShared(shared[0].Target))
	}
	return errors.New("it has no data directory")
}

// dataDirs names the directories on the node's disk, or returns "".
func (s *storage) dataDirs() string {
	n := s.node
	if c := n.container(); c != nil {
		return prose.And(n.cluster.spec.Project.OnDisk(c))
	}
	return n.cluster.spec.Data
}

// DamageDisk damages a file in the data directory of a node that is down. It spares the Files of the node's processes.
func (s *storage) DamageDisk(ctx context.Context, d harness.Damage) (did string, err error) {
	n := s.node
	if err := s.CanDamage(); err != nil {
		return "", fmt.Errorf("cannot damage %s: %w", n.name, err)
	}
	n.acting.Lock()
	defer n.acting.Unlock()
	if !n.down.Load() {
		return "", fmt.Errorf("cannot damage %s: the node must be stopped first", n.name)
	}

	n.logs.reportEarlierFailures(ctx)
	request := damage.Request{Truncate: d.Truncate, Pattern: d.Pattern, Seed: d.Seed, Spare: s.configFiles()}
	result, err := n.cluster.host.(injector.Damager).DamageDisk(ctx, n.name, request)
	switch {
	case err != nil:
		n.cluster.damaged.Store(n.name, true) // the error, such as a timeout, may have come after the change
		return "", fmt.Errorf("cannot damage a file of %s: %w", n.name, err)
	case result.File == "" && d.Pattern == "":
		return "", fmt.Errorf("%w: %s has no file with data in %s%s", harness.ErrNoCandidate, n.name, s.dataDirs(), n.surveys.explainNoFile())
	case result.File == "":
		return "", fmt.Errorf("%w: no file with data in %s on %s matches %q", harness.ErrNoCandidate, s.dataDirs(), n.name, d.Pattern)
	}
	n.cluster.damaged.Store(n.name, true)

	// Otherwise a later power loss would repair the file.
	if err := s.sync(ctx); err != nil {
		n.note("the damage to %s may not survive a power loss: %v", n.name, err)
	}
	if d.Truncate {
		return fmt.Sprintf("truncated %s from %d to %d bytes", printable(result.File), result.Size, result.Offset), nil
	}
	return fmt.Sprintf("flipped bit %d of byte %d in %s", result.Bit, result.Offset, printable(result.File)), nil
}

// Damaged reports whether a file of the node has been or may have been damaged since the cluster started.
func (s *storage) Damaged() bool {
	_, damaged := s.node.cluster.damaged.Load(s.node.name)
	return damaged
}

// configFiles returns the files that capsize wrote into the data directory, relative to it.
func (s *storage) configFiles() []string {
	n := s.node
	var names []string
	for _, p := range n.cluster.spec.Processes(n.Member()) {
		for file := range p.Files {
			if name, inside := strings.CutPrefix(path.Clean(file), path.Clean(n.cluster.spec.Data)+"/"); inside {
				names = append(names, name)
			}
		}
	}
	return names
}

// damagedGrace is how long recovery waits for a damaged node that runs. Most damage is harmless or is repaired, and then the final
// reads should not find the node behind merely because it was restarted.
const damagedGrace = 5 * time.Second

// recoveredWithDamage is [Cluster.Recovered] for a cluster with damaged nodes, which may never recover.
func (c *Cluster) recoveredWithDamage(ctx context.Context) error {
	intact := *c
	intact.nodes = slices.DeleteFunc(slices.Clone(c.nodes), (*Node).Damaged)
	if err := inParallel(intact.nodes, func(n *Node) error { return n.Until(ctx, c.checkReadyAgain) }); err != nil {
		return err
	}

	giveUpOnDamaged := time.Now().Add(damagedGrace)
	return c.poll(ctx, func(ctx context.Context) error {
		running := *c
		running.nodes = slices.DeleteFunc(slices.Clone(c.nodes), func(n *Node) bool { return n.Damaged() && n.hasExited(ctx) })
		if err := c.checkLeaderAmong(ctx, running.nodes); err != nil {
			return err
		}

		// The damaged nodes come first even after their grace period, because one of them may be the leader.
		asking, cancel := context.WithTimeout(ctx, c.currentTimeout()/2)
		defer cancel()
		err := running.checkCurrent(asking)
		if err == nil || time.Now().Before(giveUpOnDamaged) {
			return err
		}
		return intact.checkCurrent(ctx)
	})
}

// checkLeaderAmong returns an error unless one of the nodes leads, or the datastore has no leaders.
func (c *Cluster) checkLeaderAmong(ctx context.Context, nodes []*Node) error {
	if !c.led {
		return nil
	}
	leaders, err := c.leaders(ctx)
	if err == nil && !slices.ContainsFunc(leaders, func(name string) bool { return named(nodes, name) != nil }) {
		return errors.New("the nodes did not agree on a leader that is running")
	}
	return err
}

// checkCurrent returns an error unless the damaged nodes are ready, and all replicas have the same data.
func (c *Cluster) checkCurrent(ctx context.Context) error {
	for _, n := range c.nodes {
		if !n.Damaged() {
			continue
		}
		if err := c.checkReady(ctx, n); err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
	}
	if c.spec.Current == nil {
		return nil
	}
	return c.spec.Current(ctx, c)
}
