package nodes

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// AdminCommand is something that an operator asks a running server to do. The faults admin and interrupt run it.
type AdminCommand struct {
	Name string // lowercase words joined by dashes, such as transfer-leadership; not "any"
	Doc  string // one line
	// Discards is set if the command may discard old records of a log, as a compaction does. A subscription may then start after them.
	Discards bool
	// NeedsPeers is set if a cluster of one node rejects the command. A swarm then leaves it out.
	NeedsPeers bool
	// Run sends the command to the node as a client does, through [Node.DialPort], so that it also works in simulation. It must
	// return when ctx ends or the node is killed, and it may be called for any node: a command for the leader has to find it. did
	// is a clause for the report, such as "compacted the history up to revision 812", or "". The error should wrap
	// harness.ErrNotApplied if the command certainly had no effect.
	Run func(ctx context.Context, n *Node) (did string, err error)
}

// AdminCommands returns the names of Spec.Admin, for harness.About.
func (s Spec) AdminCommands() []string {
	var names []string
	for _, command := range s.Admin {
		names = append(names, command.Name)
	}
	return names
}

// AdminCommands returns the names of the commands in the node's Spec.
func (n *Node) AdminCommands() []string { return n.cluster.spec.AdminCommands() }

// Discards returns AdminCommand.Discards of a command.
func (n *Node) Discards(command string) bool {
	return slices.ContainsFunc(n.cluster.spec.Admin, func(c AdminCommand) bool { return c.Name == command && c.Discards })
}

// Administer runs a command of the node's Spec.
func (n *Node) Administer(ctx context.Context, command string) (did string, err error) {
	names := n.AdminCommands()
	i := slices.Index(names, command)
	if i < 0 {
		return "", harness.NotApplied(prose.NoSuch("unknown admin command", command, names))
	}
	if did, err = n.cluster.spec.Admin[i].Run(ctx, n); err == nil {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.administered = append(n.administered, command)
	}
	return did, err
}

// RepeatedCommands returns the commands that have succeeded more than once on this node, in any order.
func (n *Node) RepeatedCommands() (repeated []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i, command := range n.administered {
		if slices.Contains(n.administered[:i], command) {
			repeated = append(repeated, command)
		}
	}
	return repeated
}
