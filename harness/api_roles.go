package harness

import (
	"fmt"
	"slices"
	"strings"
)

// Role is a group of nodes that run the same server, such as the instances of a service or the replicas of its database.
type Role struct {
	Name  string   `json:"name"`
	Nodes []string `json:"nodes"`
	// ServesClients is true if the workload's clients connect to these nodes. Dial is never called on other nodes.
	ServesClients bool `json:"serves_clients"`
	// HasLeader is true if the cluster's [Leaders] reports the leaders of this role.
	HasLeader bool `json:"has_leader,omitempty"`
}

// Roles are the roles of a cluster, in the order of its nodes. A cluster without roles has none, and all of its nodes serve clients.
type Roles []Role

// RoleMember is an optional interface of a [Node] in a cluster whose nodes run different servers.
type RoleMember interface {
	// Role returns the node's entry of [About].Roles, or the zero value if the cluster has no roles.
	Role() Role
}

// RolesOf returns the roles that the nodes report.
func RolesOf(nodes []Node) Roles {
	var roles Roles
	for _, n := range nodes {
		member, ok := n.(RoleMember)
		if !ok {
			continue
		}
		role := member.Role()
		if _, known := roles.Named(role.Name); role.Name != "" && !known {
			roles = append(roles, role)
		}
	}
	return roles
}

// Named returns the role with a name.
func (rs Roles) Named(name string) (Role, bool) {
	for _, r := range rs {
		if r.Name == name {
			return r, true
		}
	}
	return Role{}, false
}

// Of returns the role of a node, or the zero value if it has none.
func (rs Roles) Of(node string) Role {
	for _, r := range rs {
		if slices.Contains(r.Nodes, node) {
			return r
		}
	}
	return Role{}
}

// Nodes returns the names of the nodes of all roles.
func (rs Roles) Nodes() []string {
	var names []string
	for _, r := range rs {
		names = append(names, r.Nodes...)
	}
	return names
}

// Serves reports whether clients connect to a node.
func (rs Roles) Serves(node string) bool { return len(rs) == 0 || rs.Of(node).ServesClients }

// CountServing returns how many nodes serve clients, in a cluster with the given number of nodes. It is the n of a concurrency of "2n".
func (rs Roles) CountServing(nodes int) int {
	if len(rs) == 0 {
		return nodes
	}
	serving := 0
	for _, r := range rs {
		if r.ServesClients {
			serving += len(r.Nodes)
		}
	}
	return serving
}

// String returns the roles with their sizes: "1 db, 2 app".
func (rs Roles) String() string {
	parts := make([]string, len(rs))
	for i, r := range rs {
		parts[i] = fmt.Sprintf("%d %s", len(r.Nodes), r.Name)
	}
	return strings.Join(parts, ", ")
}
