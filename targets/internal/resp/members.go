package resp

import (
	"context"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// member is a line of CLUSTER NODES.
type member struct {
	address string
	myself  bool
	primary bool // it owns slots, and the cluster has not declared it failed
}

// parseMembers reads lines of the form "ID IP:PORT@BUS FLAGS PRIMARY PING PONG EPOCH LINK SLOTS...", and skips any other.
func parseMembers(text string) []member {
	var members []member
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		// Some servers omit the epoch, so the position of the link state varies.
		link := slices.IndexFunc(fields, func(field string) bool { return field == "connected" || field == "disconnected" })
		if link < 3 {
			continue
		}
		address, _, _ := strings.Cut(fields[1], "@")
		flags := strings.Split(fields[2], ",")
		members = append(members, member{
			address: address,
			myself:  slices.Contains(flags, "myself"),
			primary: slices.Contains(flags, "master") && !slices.Contains(flags, "fail") && len(fields) > link+1,
		})
	}
	return members
}

// Primaries returns the nodes that a node of a clustered server takes for the primaries.
func (s *Server) Primaries(ctx context.Context, n *nodes.Node) ([]string, error) {
	text, err := s.text(ctx, n.Port(s.port), "CLUSTER", "NODES")
	var names []string
	for _, m := range parseMembers(text) {
		name := n.Cluster().NameOf(m.address)
		if m.myself { // a node does not know its own address until it has met another
			name = n.Name()
		}
		if m.primary && name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names, err
}
