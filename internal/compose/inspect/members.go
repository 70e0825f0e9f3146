package inspect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

// Listener is where a member to which no clients connect serves the other members.
type Listener struct {
	Node string
	Port int // 0 if none is known
	// Protocol is set if the member belongs to a replicated datastore, which can be asked for its leader.
	Protocol string
}

// String returns the entry of "members".
func (l Listener) String() string {
	switch {
	case l.Port == 0:
		return l.Node
	case l.Protocol == "":
		return fmt.Sprint(l.Node, ":", l.Port)
	}
	return fmt.Sprint(l.Node, ":", l.Port, "/", l.Protocol)
}

// readMember reads SERVICE[:PORT[/PROTOCOL]].
func (c *Choices) readMember(entry string) error {
	name, address, hasPort := strings.Cut(entry, ":")
	named, err := c.nodesOf("members", name)
	c.Members = append(c.Members, named...)
	if err != nil || !hasPort {
		return err
	}

	portText, protocol, _ := strings.Cut(address, "/")
	port, err := parsePort("members", name, portText)
	for _, node := range named {
		c.Listeners = append(c.Listeners, Listener{Node: node, Port: port, Protocol: protocol})
	}
	return err
}

// ListenerOf returns what is known about a member to which no clients connect.
func (c Choices) ListenerOf(node string) Listener {
	if i := slices.IndexFunc(c.Listeners, func(l Listener) bool { return l.Node == node }); i >= 0 {
		return c.Listeners[i]
	}
	return Listener{Node: node}
}

// ServiceRoles is [Choices.Roles] for an application. Each role is a service, the instances of one server, or a replicated datastore.
func (c Choices) ServiceRoles() harness.Roles {
	roles := c.groupMembers(c.belongTogether)
	for i, role := range roles {
		service := c.project.Container(role.Nodes[0]).Service
		_, isTaken := roles[:i].Named(service)
		isService := slices.Equal(c.containers(role.Nodes), c.project.Replicas(service))
		if isService && !isTaken && plans.CheckRoleName(service) == nil {
			roles[i].Name = service
		} else {
			roles[i].Name = c.roleName(role.Nodes, roles[:i])
		}
	}
	return roles
}

func (c Choices) belongTogether(a, b string) bool {
	protocol := c.ListenerOf(a).Protocol
	if protocol != c.ListenerOf(b).Protocol {
		return false
	}
	if protocol == "" {
		return areAlike(c.project.Container(a), c.project.Container(b))
	}

	// The names tell two clusters of one datastore apart, but a replica is never a cluster on its own.
	isAlone := func(node string) bool {
		return len(filter(c.Listeners, func(l Listener) bool { return l.Protocol == protocol && haveOneStem(l.Node, node) })) == 1
	}
	return haveOneStem(a, b) || isAlone(a) || isAlone(b)
}

func haveOneStem(a, b string) bool { return project.Stem(a) == project.Stem(b) }
