package nodes

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// WithUpgrade returns the Spec for nodes that can be upgraded to a version, which next describes. Only its processes, its image and
// its shown files count: capsize talks to both versions in the same way.
func (s Spec) WithUpgrade(version string, next Spec) Spec {
	old := s.Processes
	s.Processes = func(m Member) []Process {
		if !m.Upgraded {
			return old(m)
		}
		m.Upgraded = false // next has only one version
		m.Version = next.SelectedVersion
		return next.Processes(m)
	}
	s.UpgradeTo = version
	s.UpgradeImage = next.Image

	added := slices.DeleteFunc(slices.Clone(next.Shown), func(path string) bool { return slices.Contains(s.Shown, path) })
	s.Shown = slices.Concat(s.Shown, added)
	return s
}

// NextVersion returns Spec.UpgradeTo, and whether the node has been upgraded.
func (n *Node) NextVersion() (version string, upgraded bool) {
	return n.cluster.spec.UpgradeTo, n.upgraded.Load()
}

// tempKeeper is a host that can replace a process without emptying the node's temporary directory.
type tempKeeper interface {
	// RetireProcess is Host.RemoveProcess, except that it keeps the temporary files.
	RetireProcess(ctx context.Context, id string) error
}

// Upgrade replaces the processes of a node that is down with those of the new version. It does nothing if it has done so before.
func (n *Node) Upgrade(ctx context.Context) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	switch version, upgraded := n.NextVersion(); {
	case upgraded:
		return nil
	case version == "":
		return fmt.Errorf("cannot upgrade %s: the cluster was started without a second version", n.name)
	case !n.down.Load():
		return fmt.Errorf("cannot upgrade %s: the node must be stopped first", n.name)
	}

	remove := n.cluster.host.RemoveProcess
	if host, keeps := n.cluster.host.(tempKeeper); keeps {
		remove = host.RetireProcess
	}
	n.logs.keep(ctx)
	old := n.made()
	n.mu.Lock()
	n.processes = nil // so that nobody asks for the state of a process that is being removed
	n.mu.Unlock()
	if err := inParallel(old, func(p process) error { return remove(ctx, p.id) }); err != nil {
		return fmt.Errorf("cannot remove the old version from %s: %w", n.name, err)
	}

	n.markUpgraded()
	return n.create(ctx, withoutFilesIn(n.cluster.spec.Data, n.describeProcesses()))
}

func (n *Node) markUpgraded() {
	n.upgraded.Store(true)
	n.cluster.env.Event(harness.Event{Kind: harness.NodeUpgraded, Node: n.name, Text: n.cluster.spec.UpgradeTo})
}

// withoutFilesIn leaves out the files on a disk that already has them. The server may have changed them, as Redis Sentinel does.
func withoutFilesIn(disk string, processes []Process) []Process {
	if disk == "" {
		return processes
	}
	for i := range processes {
		files := maps.Clone(processes[i].Files)
		maps.DeleteFunc(files, func(path, _ string) bool { return strings.HasPrefix(path, disk+"/") })
		processes[i].Files = files
	}
	return processes
}

// upgradeIfLast upgrades a node that is about to join if all others have the new version. Without the node, the cluster has
// completed its upgrade, and may rightly reject a member with the old version.
func (n *Node) upgradeIfLast() {
	isOld := func(other *Node) bool { return other != n && !other.upgraded.Load() }
	if len(n.cluster.nodes) > 1 && !n.upgraded.Load() && !slices.ContainsFunc(n.cluster.nodes, isOld) {
		n.markUpgraded()
	}
}

// Serving returns nil if Spec.Ready does, with the version that Spec.Version reports, if any.
func (n *Node) Serving(ctx context.Context) (version string, err error) {
	spec := n.cluster.spec
	if spec.Ready != nil {
		err = spec.Ready(ctx, n)
	}
	if err == nil && spec.Version != nil {
		_, version, _ = spec.Version(ctx, n) // it only adds to the evidence
	}
	return version, err
}
