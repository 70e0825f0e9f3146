package nodes

import (
	"context"
	"errors"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// Role is a group of nodes that have the same [Spec]. A cluster without roles is one Role whose name is empty.
type Role struct {
	Name          string
	Nodes         []string // their names, which no other role has; see [RoleNodes]
	Spec          Spec     // needs Dial only if the role serves clients
	ServesClients bool
	Image         string // replaces the images of the Spec, as harness.Env.Image does
}

// RoleNodes returns the names of the nodes of a role: db if it has one node, and otherwise db1, db2 and so on.
func RoleNodes(role string, count int) []string {
	if count == 1 {
		return []string{role}
	}
	return numbered(role, count)
}

// StartRoles is [Start] for nodes that run different servers in one network. Each role starts when the one before it is ready. With
// several roles, the result implements harness.Leaders if any role has leaders, and does not implement harness.Members.
func StartRoles(ctx context.Context, h Host, env harness.Env, roles []Role) (harness.Cluster, error) {
	if len(roles) == 0 || slices.ContainsFunc(roles, func(r Role) bool { return len(r.Nodes) == 0 }) {
		return nil, errors.New("a cluster needs at least one role, and each role needs at least one node")
	}
	if err := checkSizes(roles); err != nil {
		return nil, err
	}

	d, job := newDeployment(h, env, roles)
	if err := d.deploy(ctx, job); err != nil {
		err = h.Explain(ctx, d.explainOptions(ctx, err))
		d.reportStartupFailures(context.WithoutCancel(ctx))
		d.ReadAssertions(context.WithoutCancel(ctx), true)
		return nil, errors.Join(err, d.Stop(context.WithoutCancel(ctx)))
	}

	switch {
	case len(d.roles) == 1:
		return d.roles[0].withCapabilities(), nil
	case slices.ContainsFunc(d.roles, func(c *Cluster) bool { return c.led }):
		return ledRoles{severalRoles{d}}, nil
	}
	return severalRoles{d}, nil
}

// RoleError says which role did not start or did not recover.
type RoleError struct {
	Role string
	Err  error
}

func (e RoleError) Error() string { return "role " + e.Role + ": " + e.Err.Error() }

// Unwrap returns the role's own error.
func (e RoleError) Unwrap() error { return e.Err }

// blame adds the cluster's role to an error, if it has one.
func (c *Cluster) blame(err error) error {
	if c.role == "" {
		return err
	}
	return RoleError{c.role, err}
}

// severalRoles is the harness.Cluster of a deployment with more than one role.
type severalRoles struct{ *deployment }

// Recovered waits for the roles in the order in which they started, so that an error names the cause and not what depends on it.
func (s severalRoles) Recovered(ctx context.Context) error {
	for _, c := range s.roles {
		if err := c.Recovered(ctx); err != nil {
			return c.blame(err)
		}
	}
	return nil
}

// ledRoles is the harness.Cluster of several roles of which at least one has leaders.
type ledRoles struct{ severalRoles }

// Leaders returns the leaders of all roles, in the order of the roles.
func (l ledRoles) Leaders(ctx context.Context) ([]string, error) {
	leaders := make([][]string, len(l.roles))
	err := harness.AtOnce(len(l.roles), func(i int) (err error) {
		if c := l.roles[i]; c.led {
			leaders[i], err = c.leaders(ctx)
		}
		return err
	})
	return slices.Concat(leaders...), err
}

// Role returns the node's role, or the zero value in a cluster without roles.
func (n *Node) Role() harness.Role {
	c := n.cluster
	if c.role == "" {
		return harness.Role{}
	}
	return harness.Role{Name: c.role, Nodes: c.names, ServesClients: c.servesClients, HasLeader: c.led}
}

// Member describes the node as it first started.
func (n *Node) Member() Member {
	c := n.cluster
	return Member{
		Name: n.name, Names: c.names, Offset: c.offset, Cluster: c.id, Tuning: c.env.Tuning, Options: c.spec.Options,
		Version: c.spec.SelectedVersion, IsSimulated: c.env.Runtime == harness.VirtualRuntime,
	}
}

// RoleOf returns the role of one of the job's nodes.
func (j Job) RoleOf(node string) Role {
	return j.Roles[slices.IndexFunc(j.Roles, func(r Role) bool { return slices.Contains(r.Nodes, node) })]
}

// Shown returns the Spec.Shown of all roles.
func (j Job) Shown() []string {
	var all []string
	for _, role := range j.Roles {
		all = append(all, role.Spec.Shown...)
	}
	return all
}
