package yamlfile

import (
	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
)

// maxDepth limits the nesting of lists and mappings. The time that compose-go takes grows with the square of the depth.
const maxDepth = 64

// checkExtent refuses the documents of a file if they are too deep, or small only because of their aliases.
func checkExtent(name string, documents []*yaml.Node) error {
	known := extents{}
	size := 0
	for _, root := range documents {
		e := known.of(root)
		size += e.size
		if e.depth > maxDepth {
			return advice.Refuse("%s is nested %d levels deep, but the limit is %d", name, e.depth, maxDepth).Try("nest fewer lists and mappings")
		}
		if size > inputfile.MaxSize {
			return advice.Refuse("with its aliases expanded, %s is larger than the limit of %d MB", name, inputfile.MaxSize>>20).
				Try("use fewer aliases")
		}
	}
	return nil
}

// CountValues returns how many values a document from [ParseAll] has with its aliases expanded.
func CountValues(root *yaml.Node) int { return extents{}.of(root).values }

// extent measures a node with its aliases expanded.
type extent struct {
	size   int // approximate, in bytes; counting stops above the limit
	depth  int
	values int // all nodes except the keys of mappings
}

// extents remembers the anchored nodes, so that each is measured once and a cycle ends.
type extents map[*yaml.Node]extent

func (known extents) of(n *yaml.Node) extent {
	if n.Alias != nil {
		return known.of(n.Alias)
	}
	if e, isKnown := known[n]; isKnown {
		return e
	}

	e := extent{size: max(len(n.Value), 1), values: 1}
	if n.Kind == yaml.MappingNode {
		e.values -= len(n.Content) / 2
	}
	if n.Anchor != "" {
		known[n] = e
	}
	for _, child := range n.Content {
		inner := known.of(child)
		e.size = min(e.size+inner.size, inputfile.MaxSize+1)
		e.values += inner.values
		e.depth = max(e.depth, inner.depth+1)
	}
	if n.Anchor != "" {
		known[n] = e
	}
	return e
}
