package nemesis

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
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
		proof.Text += fmt.Sprintf(" The links could not be probed: %v.", err)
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
	blocked := prose.SomeOf(silent, len(cut), "partitioned link")
	switch {
	case through > 0:
		proof.TookEffect = false
		proof.Text += fmt.Sprintf(" Probes were blocked on %s, so the partition was incomplete.", blocked)
	case silent == len(cut) && proof.TookEffect:
		proof.Text += fmt.Sprintf(" Probes confirmed the partition on %s.", prose.SomeOf(silent, len(cut), "link"))
	case silent == len(cut) && open > 0:
		proof.TookEffect = true
		proof.Text = fmt.Sprintf("Probes confirmed the partition on %s. The nodes sent no traffic of their own across the partition.",
			prose.SomeOf(silent, len(cut), "link"))
	default:
		proof.Text += fmt.Sprintf(" Probes were blocked on %s.", blocked)
	}

	switch {
	case others == 0:
	case open == others:
		proof.Text += fmt.Sprintf(" As expected, probes got through on %s outside the partition.", prose.SomeOf(open, others, "link"))
	default:
		proof.Text += fmt.Sprintf(" Probes were also lost on %s outside the partition, which can happen when a node is down or "+
			"another fault is active.", prose.SomeOf(others-open, others, "link"))
	}
	return proof
}
