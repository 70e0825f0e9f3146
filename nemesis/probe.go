package nemesis

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// probeLimit is the time limit for probes.
const probeLimit = 5 * time.Second

// probed adds the result of probes to the evidence of a cut, if the cluster implements harness.Prober. A probe that
// arrives over a cut link disproves the cut. If no probe arrives over any cut link, but some arrive over others, that
// proves the cut even if the nodes sent nothing.
func probed(ctx context.Context, cluster harness.Cluster, cut []harness.Link, proof harness.Evidence) harness.Evidence {
	prober, ok := cluster.(harness.Prober)
	if !ok {
		return proof
	}
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	arrived, err := prober.Probe(ctx)
	if err != nil {
		proof.Text += fmt.Sprintf("; probing the links failed: %v", err)
		return proof
	}
	silent, through, open := 0, 0, 0
	for link, came := range arrived {
		switch isCut := slices.Contains(cut, link); {
		case isCut && came:
			through++
		case isCut:
			silent++
		case came:
			open++
		}
	}
	others := len(arrived) - silent - through
	switch {
	case through > 0:
		proof.TookEffect = false
	case silent == len(cut) && open > 0:
		proof.TookEffect = true
	}
	proof.Text += fmt.Sprintf("; probes were blocked on %d of %s", silent, harness.Counted(len(cut), "partitioned link"))
	if others > 0 {
		proof.Text += fmt.Sprintf(" and got through on %d of %s", open, harness.Counted(others, "other link"))
	}
	return proof
}
