package resp

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// member is a line of CLUSTER NODES.
type member struct {
	address string
	myself  bool
	primary bool   // it owns slots, and the cluster has not declared it failed
	healthy bool   // it has joined, and is not suspected of having failed
	role    string // its ID, the ID of its primary, and its slots
}

var unhealthyFlags = []string{"fail", "fail?", "handshake", "noaddr"}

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
			healthy: !slices.ContainsFunc(flags, func(flag string) bool { return slices.Contains(unhealthyFlags, flag) }),
			role:    fmt.Sprint(fields[0], " ", fields[3], " ", fields[link+1:]),
		})
	}
	return members
}

// Primaries returns the nodes that a node of a clustered server takes for the primaries.
func (s *Server) Primaries(ctx context.Context, n *nodes.Node) ([]string, error) {
	text, err := s.text(ctx, s.dialer(n), "CLUSTER", "NODES")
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

// ClusterInfo returns the fields of CLUSTER INFO. It is empty if the server lacks the command.
func (s *Server) ClusterInfo(ctx context.Context, n *nodes.Node) (map[string]string, error) {
	text, err := s.text(ctx, s.dialer(n), "CLUSTER", "INFO")
	return Fields(text), err
}

// TopologyOf returns the [Topology] that a node knows. It is empty if the server is not clustered.
func (s *Server) TopologyOf(ctx context.Context, n *nodes.Node) ([]string, error) {
	text, err := s.text(ctx, s.dialer(n), "CLUSTER", "NODES")
	if err != nil {
		return nil, err
	}
	return Topology(text)
}

// Topology reduces a reply to CLUSTER NODES to one entry for each node, so that nodes which agree about all roles and slots have equal
// results. It returns an error if any node is not a healthy member.
func Topology(text string) ([]string, error) {
	var roles []string
	for _, m := range parseMembers(text) {
		if !m.healthy {
			return nil, fmt.Errorf("the node at %s is considered unreachable", m.address)
		}
		roles = append(roles, m.role)
	}
	slices.Sort(roles)
	return roles, nil
}
