package inspect

import (
	"cmp"
	"fmt"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Choices say how a project is tested. They are the keys connect, members, wait_for, data and tests of a plan, by node.
type Choices struct {
	project *project.Project

	Connect []string       // the nodes to which clients connect
	Ports   map[string]int // of those; 0 if it is not known yet
	Members []string       // the nodes that faults may hit; they include Connect, unless they are not known yet
	Jobs    []string       // the nodes that must have finished before the load
	// Data has the directories that are on a node's disk although they are not volumes. The key "" stands for the nodes of Connect.
	Data map[string][]string
	// Listeners has the ports of the members to which no clients connect, as far as they are known.
	Listeners []Listener
	// Tests are the project's own commands. With them, Connect is empty.
	Tests []testcommand.Command

	entrypoint []string // that replaces the one of the nodes of Connect
}

// ReadChoices returns what a plan says about its project.
func ReadChoices(p plans.Plan, of *project.Project) (c Choices, err error) {
	c = Choices{project: of, Ports: map[string]int{}, Data: map[string][]string{}, entrypoint: p.Entrypoint}
	for _, entry := range plans.SplitNames(p.Connect) {
		if err := c.readConnect(entry, p.Port); err != nil {
			return c, err
		}
	}
	for _, entry := range plans.SplitNames(p.Members) {
		if err := c.readMember(entry); err != nil {
			return c, err
		}
	}
	for _, entry := range p.Data {
		if err := c.readData(entry); err != nil {
			return c, err
		}
	}

	c.Connect = c.inOrder(c.Connect)
	if len(c.Members) > 0 {
		c.Members = c.inOrder(c.Members, c.Connect)
	}
	if c.Jobs, err = c.readJobs(p.WaitFor); err != nil {
		return c, err
	}
	if c.Tests, err = c.readTests(p.Tests); err != nil {
		return c, err
	}
	return c, checkManualRecovery(p.ManualRecovery)
}

// readConnect reads SERVICE[:PORT].
func (c *Choices) readConnect(entry string, port int) (err error) {
	name, portText, hasPort := strings.Cut(entry, ":")
	if hasPort {
		if port, err = parsePort("connect", name, portText); err != nil {
			return err
		}
	}
	named, err := c.nodesOf("connect", name)
	for _, node := range named {
		c.Connect = append(c.Connect, node)
		c.Ports[node] = port
	}
	return err
}

func parsePort(key, service, text string) (int, error) {
	port, _ := strconv.Atoi(text)
	if port < 1 || port > math.MaxUint16 {
		return 0, advice.Refuse("invalid port %q for the service %s", text, service).Tryf("%s", remedy.Set(key, service+":8080"))
	}
	return port, nil
}

// readData reads [SERVICE:]DIRECTORY.
func (c *Choices) readData(entry string) (err error) {
	named, dir := []string{""}, entry
	if name, rest, hasService := strings.Cut(entry, ":"); hasService && !path.IsAbs(entry) {
		if named, err = c.nodesOf("data", name); err != nil {
			return err
		}
		dir = rest
	}
	if err := CheckDataDir(dir); err != nil {
		return err
	}
	for _, node := range named {
		c.Data[node] = append(c.Data[node], path.Clean(dir))
	}
	return nil
}

// CheckDataDir returns an error if a directory of the key "data" cannot be mounted.
func CheckDataDir(dir string) error {
	if !path.IsAbs(dir) || path.Clean(dir) == "/" {
		return advice.Refuse("invalid data directory %q: must be an absolute path in the container, other than /", dir).
			Tryf("%s", remedy.Set("data", "/var/lib/server"))
	}
	return nil
}

// nodesOf returns the nodes of a service, or a single replica, or else the group of services with this stem.
func (c *Choices) nodesOf(key, name string) ([]string, error) {
	tests := []func(*project.Container) bool{
		func(container *project.Container) bool { return container.Service == name || container.Node == name },
		func(container *project.Container) bool { return project.Stem(container.Service) == name },
	}
	var named, known []string
	for _, matches := range tests {
		for _, container := range c.project.Containers {
			known = append(known, container.Service)
			if matches(container) {
				named = append(named, container.Node)
			}
		}
		if len(named) > 0 {
			return named, nil
		}
	}
	return nil, advice.Refuse("%s: %v", remedy.Set(key), prose.NoSuch("unknown service", name, slices.Compact(slices.Sorted(slices.Values(known)))))
}

// inOrder returns the nodes of some lists in the order of the project, each once.
func (c Choices) inOrder(lists ...[]string) (ordered []string) {
	all := slices.Concat(lists...)
	for _, container := range c.project.Containers {
		if slices.Contains(all, container.Node) {
			ordered = append(ordered, container.Node)
		}
	}
	return ordered
}

// IsComplete reports whether the members and their ports are known.
func (c Choices) IsComplete() bool {
	return len(c.Connect) > 0 && len(c.Members) > 0 && !slices.ContainsFunc(c.Connect, func(node string) bool { return c.Ports[node] == 0 })
}

// ApplyTo records the choices in a clone of the project, whose images have been prepared.
func (c Choices) ApplyTo(p *project.Project) {
	p.AwaitsSetup = c.awaitsSetup()
	for _, container := range p.Containers {
		container.IsMember = slices.Contains(c.Members, container.Node)
		container.IsJob = slices.Contains(c.Jobs, container.Node)
		container.RunsTests = c.runsTests(container.Node)
		container.SparedBy = c.SparedBy(container.Node)
	}
	for _, container := range p.Containers {
		dirs := c.Data[container.Node]
		if slices.Contains(c.Connect, container.Node) {
			container.ClientPort = c.Ports[container.Node]
			dirs = slices.Concat(dirs, c.Data[""])
			if c.entrypoint != nil {
				container.Entrypoint = c.entrypoint
			}
		}
		for _, dir := range dirs {
			p.AddDataDir(container, dir)
		}
	}
}

// Roles groups the members. The first role has the nodes of Connect, and each other one has the services with one stem.
func (c Choices) Roles() harness.Roles {
	roles := c.groupMembers(haveOneStem)
	for i := range roles {
		roles[i].Name = c.roleName(roles[i].Nodes, roles[:i])
	}
	return roles
}

// groupMembers returns roles without names, of which the first has the nodes of Connect, if there are any.
func (c Choices) groupMembers(belongTogether func(a, b string) bool) (roles harness.Roles) {
	if len(c.Connect) > 0 {
		roles = harness.Roles{{Nodes: c.Connect, ServesClients: true}}
	}
	for _, node := range c.Members {
		if slices.Contains(c.Connect, node) {
			continue
		}
		others := roles[min(len(c.Connect), 1):]
		if i := slices.IndexFunc(others, func(role harness.Role) bool { return belongTogether(role.Nodes[0], node) }); i >= 0 {
			others[i].Nodes = append(others[i].Nodes, node)
		} else {
			roles = append(roles, harness.Role{Nodes: []string{node}, HasLeader: c.ListenerOf(node).Protocol != ""})
		}
	}
	return roles
}

// roleName returns a name that means nothing else in a fault.
func (c Choices) roleName(nodeNames []string, earlier harness.Roles) string {
	if len(nodeNames) == 1 {
		return nodeNames[0]
	}
	stem := project.Stem(nodeNames[0])
	isShared := !slices.ContainsFunc(nodeNames, func(node string) bool { return project.Stem(node) != stem })
	if !isShared || plans.CheckRoleName(stem) != nil {
		stem = cmp.Or(c.ListenerOf(nodeNames[0]).Protocol, "servers")
	}

	name := stem
	for n := 1; ; n++ {
		if _, isTaken := earlier.Named(name); !isTaken && c.project.Container(name) == nil {
			return name
		}
		name = stem + "-nodes"
		if n > 1 {
			name += strconv.Itoa(n)
		}
	}
}

// addTo writes the choices as the keys of a plan.
func (c Choices) addTo(p *plans.Plan) {
	p.WaitFor = c.Jobs
	for _, node := range c.Connect {
		p.Connect = append(p.Connect, fmt.Sprint(node, ":", c.Ports[node]))
	}
	p.Data = slices.Clone(c.Data[""])
	for _, node := range c.Members {
		p.Members = append(p.Members, c.ListenerOf(node).String())
		for _, dir := range c.Data[node] {
			p.Data = append(p.Data, node+":"+dir)
		}
	}
}
