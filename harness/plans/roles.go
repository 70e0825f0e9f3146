package plans

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Role is a group of nodes that run the same server.
type Role struct {
	Name string
	// Plan describes the server, as Run, Target or Image, and how many Nodes run it. It has only the keys that describe a server.
	Plan Plan
	// Target is the target that Plan names. Only the roles that Parts.Program receives have it.
	Target harness.Target
}

// Speaks reports whether the role has a protocol or a client, so that the clients of the workload go to its nodes.
func (r Role) Speaks() bool { return r.Plan.Speaks != "" || len(r.Plan.Client)+len(r.Plan.Calls) > 0 }

// Roles is a mapping in a plan file, in which the order matters: roles start in that order.
type Roles []Role

// roleKeys are the keys of a plan that a role can have.
var roleKeys = namesOf(keysThat(plankey.Role))

// Speaking returns the plan of the role that speaks, or p itself if there is none.
func (p Plan) Speaking() Plan {
	if i := slices.IndexFunc(p.Roles, Role.Speaks); i >= 0 {
		return p.Roles[i].Plan
	}
	return p
}

// totalNodes returns the size of the cluster of a complete plan. With roles, Plan.Nodes counts only those of the role that speaks.
func (p Plan) totalNodes() int {
	if p.IsCompose() {
		return max(p.Nodes, len(SplitNames(p.Members)))
	}
	total := p.Nodes
	for _, role := range p.Roles {
		if !role.Speaks() {
			total += role.Plan.Nodes
		}
	}
	return total
}

// withNodes returns the roles with another number of nodes for one of them.
func (r Roles) withNodes(i, nodes int) Roles {
	r = slices.Clone(r)
	r[i].Plan.Nodes = nodes
	return r
}

// withSizesOf returns the roles with the number of nodes that a target gives to those that do not speak.
func (r Roles) withSizesOf(target harness.Target) Roles {
	for i, role := range r {
		if known, found := harness.AboutOf(target).Roles.Named(role.Name); found && !role.Speaks() {
			r = r.withNodes(i, len(known.Nodes))
		}
	}
	return r
}

// withNodesInRole moves Plan.Nodes into the role that speaks. In a file, it would override that role's own key unnoticed.
func (p Plan) withNodesInRole() Plan {
	if i := slices.IndexFunc(p.Roles, Role.Speaks); i >= 0 && p.Nodes != 0 {
		p.Roles = p.Roles.withNodes(i, p.Nodes)
		p.Nodes = 0
	}
	return p
}

// smallerRoles returns the plans in which one of the roles that do not speak has fewer nodes.
func (p Plan) smallerRoles() []Smaller {
	var all []Smaller
	for i, role := range p.Roles {
		if role.Speaks() || p.keeps("roles") {
			continue
		}
		for _, n := range fewer(role.Plan.Nodes, p.fewestNodesOfRole(i)) {
			q := p
			q.Roles = p.Roles.withNodes(i, n)
			all = append(all, Smaller{q, prose.Counted(n, role.Name+" node")})
		}
	}
	return all
}

// fewestNodesOfRole returns the smallest size at which role i still has the nodes that the schedule and other roles name, as in db1:6379. A
// smaller plan would only fail to start, or crash for a reason that the original run did not have.
func (p Plan) fewestNodesOfRole(i int) int {
	texts := p.scheduleTexts()
	for j, other := range p.Roles {
		if j == i {
			continue
		}
		for _, key := range keysThat(plankey.NamesNodes) {
			texts = append(texts, other.Plan.textsOf(key)...)
		}
	}
	if highest := highestNode(texts, p.Roles[i].Name, p.Roles[i].Plan.Nodes); highest > 0 {
		return max(highest, 2) // the only node of a role has no number
	}
	return 1
}

// fewestNodes returns the smallest value that is worth trying for Plan.Nodes.
func (p Plan) fewestNodes() int {
	if p.IsCompose() || p.keeps("nodes") || p.keeps("roles") || p.keeps("regions") {
		return p.Nodes
	}
	i := slices.IndexFunc(p.Roles, Role.Speaks)
	if i < 0 {
		return max(highestNode(p.scheduleTexts(), "n", p.Nodes), 1)
	}
	return p.withNodesInRole().fewestNodesOfRole(i)
}

// scheduleTexts returns the parts of the schedule that can name nodes.
func (p Plan) scheduleTexts() []string {
	var texts []string
	for _, line := range p.Schedule {
		texts = append(texts, line.Fault, line.When, line.Until)
	}
	return texts
}

// highestNode returns the highest number of the nodes with a prefix that some texts name, or 0.
func highestNode(texts []string, prefix string, nodes int) (highest int) {
	node := regexp.MustCompile(`\b` + regexp.QuoteMeta(prefix) + `(\d+)\b`)
	for _, found := range node.FindAllStringSubmatch(strings.Join(texts, " "), -1) {
		if number, _ := strconv.Atoi(found[1]); number <= nodes {
			highest = max(highest, number)
		}
	}
	return highest
}

// withTargets returns the roles with the targets that they name.
func (c Parts) withTargets(roles Roles) (Roles, error) {
	roles = slices.Clone(roles)
	for i, role := range roles {
		if role.Plan.Target == "" || len(role.Plan.Run) > 0 { // Parts.Program refuses a role with both
			continue
		}
		var err error
		if roles[i].Target, err = c.Target(role.Plan.Target); err != nil {
			return nil, fmt.Errorf("role %s: %w", role.Name, err)
		}
	}
	return roles, nil
}

// KeysForRoles returns the keys that the plan sets and that a role can have.
func (p Plan) KeysForRoles() []string {
	return namesOf(slices.DeleteFunc(keysThat(plankey.Role), func(key plankey.Key) bool { return !key.IsSetIn(&p) }))
}

// MarshalYAML writes the roles as a mapping, each with the keys that it sets.
func (r Roles) MarshalYAML() (any, error) {
	all := &yaml.Node{Kind: yaml.MappingNode}
	for _, role := range r {
		var whole yaml.Node
		if err := whole.Encode(role.Plan); err != nil {
			return nil, err
		}

		own := &yaml.Node{Kind: yaml.MappingNode}
		for pair := range slices.Chunk(whole.Content, 2) {
			isBlank := pair[1].Kind == yaml.ScalarNode && pair[1].Value == ""
			if slices.Contains(roleKeys, pair[0].Value) && !isBlank {
				own.Content = append(own.Content, pair...)
			}
		}
		all.Content = append(all.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: role.Name}, own)
	}
	return all, nil
}

// roles reads the mapping from the name of each role to its keys.
func (f planFile) roles(value *yaml.Node) (all Roles, err error) {
	const example = "app: {run: ./app, nodes: 2, speaks: http}"
	if value.Kind != yaml.MappingNode || len(value.Content) == 0 {
		return nil, f.errorf(value, "roles must map the name of each role to its keys").Try("indent a line for each role, such as " + example)
	}

	err = f.eachKey(value, func(name, described *yaml.Node) error {
		if described.Kind != yaml.MappingNode {
			return f.errorf(described, "the role %q must have keys", name.Value).Try("write it like " + example)
		}
		role := Role{Name: name.Value}
		err := f.eachKey(described, func(key, value *yaml.Node) error { return f.roleSetting(&role.Plan, key, value) })
		all = append(all, role)
		return err
	})
	return all, err
}

func (f planFile) roleSetting(p *Plan, key, value *yaml.Node) error {
	switch {
	case slices.Contains(roleKeys, key.Value):
		return f.setting(p, key, value)
	case key.Value == "options":
		return f.errorf(key, "a role has no key options").Try(`add them to the name of its built-in target: target: "NAME,OPTION=VALUE"`)
	case slices.Contains(namesOf(keys), key.Value):
		return f.errorf(key, "the key %q applies to the whole run, not to a role", key.Value).Try("move it to the top level of the plan")
	}
	unknown := f.unknownKey(key, roleKeys)
	return unknown.Try(cmp.Or(unknown.Do, "use "+strings.Join(roleKeys, ", ")))
}
