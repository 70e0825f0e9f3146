package plans

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
)

// Role is a group of nodes that run the same server.
type Role struct {
	Name string
	// Plan describes the server, as Run, Target or Image, and how many Nodes run it. It has only the keys that describe a server.
	Plan Plan
}

// Roles is a mapping in a plan file, in which the order matters: roles start in that order.
type Roles []Role

// roleKeys are the keys of a plan that a role can have.
var roleKeys = []string{
	"run", "target", "image", "nodes", "port", "env", "files", "show", "empty", "formed", "ready", "leader", "stop_signal",
	"speaks", "client", "login", "calls", "headers", "empty_if", "mismatch_if", "failed_if",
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
			isEmpty := pair[1].Kind == yaml.ScalarNode && pair[1].Value == ""
			if slices.Contains(roleKeys, pair[0].Value) && !isEmpty {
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
	case slices.Contains(keys, key.Value):
		return f.errorf(key, "the key %q applies to the whole run, not to a role", key.Value).Try("move it to the top level of the plan")
	}
	return f.errorf(key, "unknown key %q%s", key.Value, harness.DidYouMean(key.Value, roleKeys)).Try("use " + strings.Join(roleKeys, ", "))
}
