package compose

import (
	"slices"

	"go.yaml.in/yaml/v4"
)

// entry is a key of a mapping with its value, which is never an alias.
type entry struct {
	key   string
	value *yaml.Node
}

// mapping has the entries of a YAML mapping in the order of the file.
type mapping []entry

func (m mapping) get(key string) *yaml.Node {
	if i := slices.IndexFunc(m, func(e entry) bool { return e.key == key }); i >= 0 {
		return m[i].value
	}
	return nil
}

// over returns the entries of m, followed by those of base whose keys m does not have.
func (m mapping) over(base mapping) mapping {
	has := map[string]bool{}
	for _, e := range m {
		has[e.key] = true
	}
	merged := slices.Clone(m)
	for _, e := range base {
		if !has[e.key] {
			merged = append(merged, e)
		}
	}
	return merged
}

// mappings remembers each mapping that was read, so that merge keys can neither recurse nor multiply the work.
type mappings map[*yaml.Node]mapping

// of returns the entries of a node, including those that it merges with <<. It returns nil if the node is not a mapping.
func (known mappings) of(n *yaml.Node) mapping {
	n = resolve(n)
	if n == nil || n.Kind != yaml.MappingNode {
		return nil
	}
	if m, ok := known[n]; ok {
		return m
	}

	known[n] = nil
	var own, merged mapping
	for pair := range slices.Chunk(n.Content, 2) {
		if pair[0].Value != "<<" {
			own = append(own, entry{text(pair[0]), resolve(pair[1])})
			continue
		}
		for _, base := range items(pair[1]) {
			merged = merged.over(known.of(base))
		}
	}
	known[n] = own.over(merged)
	return known[n]
}

func resolve(n *yaml.Node) *yaml.Node {
	if n != nil && n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

func isNull(n *yaml.Node) bool {
	return n == nil || n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null"
}

// text returns the value of a scalar, and "" for anything else.
func text(n *yaml.Node) string {
	if n = resolve(n); isNull(n) || n.Kind != yaml.ScalarNode {
		return ""
	}
	return n.Value
}

// items returns the elements of a list. Any other value counts as a list of one.
func items(n *yaml.Node) []*yaml.Node {
	n = resolve(n)
	switch {
	case isNull(n):
		return nil
	case n.Kind != yaml.SequenceNode:
		return []*yaml.Node{n}
	}
	all := make([]*yaml.Node, len(n.Content))
	for i, item := range n.Content {
		all[i] = resolve(item)
	}
	return all
}
