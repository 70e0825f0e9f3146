package nemesis

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// counter is a number that each node keeps and that only grows. Its growth is the evidence of a fault.
type counter struct {
	unit     string // what is counted, in the singular
	sentence string // the evidence, with %s for the counts
	read     func(context.Context, harness.Node) (int64, error)
}

// tally holds the values of a counter at the time of an injection.
type tally struct {
	counter
	nodes  []harness.Node
	before []int64
}

func (c counter) start(ctx context.Context, nodes []harness.Node) (tally, error) {
	before, err := c.values(ctx, nodes)
	return tally{c, nodes, before}, err
}

func (c counter) values(ctx context.Context, nodes []harness.Node) ([]int64, error) {
	return asked(nodes, c.unit+" count", func(n harness.Node) (int64, error) { return c.read(ctx, n) })
}

// growth returns by how much the counter of each node has grown since the injection.
func (t tally) growth(ctx context.Context) ([]int64, error) {
	counts, err := t.values(ctx, t.nodes)
	if err != nil {
		return nil, err
	}
	for i := range counts {
		counts[i] -= t.before[i]
	}
	return counts, nil
}

func (t tally) evidence(ctx context.Context) (harness.Evidence, error) {
	counts, err := t.growth(ctx)
	if err != nil {
		return harness.Evidence{}, err
	}

	var proof harness.Evidence
	parts := make([]string, len(counts))
	for i, count := range counts {
		proof.TookEffect = proof.TookEffect || count > 0
		parts[i] = fmt.Sprintf("%s on %s", prose.CountOrNo(int(count), t.unit), t.nodes[i].Name())
	}
	proof.Text = fmt.Sprintf(t.sentence, prose.And(parts))
	return proof, nil
}
