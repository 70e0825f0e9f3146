package harness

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
