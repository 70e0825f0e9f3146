package yamlfile

import (
	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness/advice"
)

// checkExpandedSize refuses a document that is small only because of its aliases.
func checkExpandedSize(name string, root *yaml.Node) error {
	if ExpandedSize(root) <= MaxSize {
		return nil
	}
	return advice.Refuse("with its aliases expanded, %s is larger than the limit of %d MB", name, MaxSize>>20).Try("use fewer aliases")
}

// ExpandedSize returns about how many bytes a node would have without aliases. It stops counting above [MaxSize].
func ExpandedSize(n *yaml.Node) int { return sizes{}.of(n) }

// sizes remembers the anchored nodes, so that each is measured once and a cycle ends.
type sizes map[*yaml.Node]int

func (known sizes) of(n *yaml.Node) int {
	if n == nil {
		return 0
	}
	if n.Kind == yaml.AliasNode {
		return known.of(n.Alias)
	}
	if size, isKnown := known[n]; isKnown {
		return size
	}
	if n.Anchor != "" {
		known[n] = 1
	}

	size := max(len(n.Value), 1)
	for _, child := range n.Content {
		size = min(size+known.of(child), MaxSize+1)
	}
	if n.Anchor != "" {
		known[n] = size
	}
	return size
}
