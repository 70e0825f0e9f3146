package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// cutter is a way to cut links: it holds what is sent, or refuses it.
type cutter struct {
	cut, mend func(context.Context, []harness.Link) error
	traffic   func(context.Context) (map[harness.Link]harness.Traffic, error)

	verb, undo string // for errors: cut, restore
	kept       string // blocked, refused: what the fault did to the bytes that did not arrive
}

// inject cuts the links of a plan.
func (c cutter) inject(ctx context.Context, cluster harness.Cluster, planned cut) (harness.Injection, error) {
	before, err := c.traffic(ctx)
	if err != nil {
		return harness.Injection{}, fmt.Errorf("cannot read link traffic counters: %w", err)
	}
	if err := onLinks(ctx, c.verb, planned.links, c.cut); err != nil {
		return harness.Injection{}, err
	}
	return harness.Injection{
		Nodes:         planned.affected,
		Sides:         planned.sides,
		OneWay:        withoutWayBack(planned.links),
		Detail:        planned.detail,
		Effects:       history.Effects{Shape: string(planned.chosen)},
		Prerequisites: onWrites,
		Heal:          func(ctx context.Context) error { return onLinks(ctx, c.undo, planned.links, c.mend) },
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			return c.evidence(ctx, cluster, before, planned)
		},
	}, nil
}

// withoutWayBack returns the links whose opposite is not among them.
func withoutWayBack(links []harness.Link) (ends [][2]string) {
	for _, l := range links {
		if !slices.Contains(links, harness.Link{From: l.To, To: l.From}) {
			ends = append(ends, [2]string{l.From, l.To})
		}
	}
	return ends
}

// onLinks calls do for links. verb is for the error: "block".
func onLinks(ctx context.Context, verb string, links []harness.Link, do func(context.Context, []harness.Link) error) error {
	if err := do(ctx, links); err != nil {
		return fmt.Errorf("%s %s: %w", verb, prose.Counted(len(links), "link"), err)
	}
	return nil
}

// evidence returns how many bytes did not arrive since the cut, and the result of probes. It reads the counters before
// it sends probes, so that they count only the traffic of the system.
func (c cutter) evidence(ctx context.Context, cluster harness.Cluster, before map[harness.Link]harness.Traffic,
	planned cut,
) (harness.Evidence, error) {
	now, err := c.traffic(ctx)
	if err != nil {
		return harness.Evidence{}, fmt.Errorf("cannot read link traffic counters: %w", err)
	}
	return probed(ctx, cluster, planned.links, heldSince(before, now, planned, c.kept)), nil
}

// heldSince returns the evidence of a cut: the number of bytes that did not arrive, in total and from each side.
func heldSince(before, now map[harness.Link]harness.Traffic, c cut, kept string) harness.Evidence {
	sum := func(links []harness.Link) (held int64, on int) {
		for _, l := range links {
			if h := now[l].Held - before[l].Held; h > 0 {
				held, on = held+h, on+1
			}
		}
		return held, on
	}
	held, on := sum(c.links)
	if held == 0 {
		return harness.Evidence{Text: fmt.Sprintf("The fault %s no traffic on %s.", kept, prose.Counted(len(c.links), "partitioned link"))}
	}

	text := fmt.Sprintf("The fault %s %s of traffic on %s.", kept, prose.Size(held), prose.SomeOf(on, len(c.links), "partitioned link"))
	if len(c.flows) > 1 {
		var senders []string
		for _, f := range c.flows {
			if from, _ := sum(f.links); from > 0 {
				senders = append(senders, fmt.Sprintf("%s came from %s", prose.Size(from), f.from))
			}
		}
		text += " Of the " + kept + " traffic, " + strings.Join(senders, ", and ") + "."
	}
	return harness.Evidence{TookEffect: true, Text: text}
}
