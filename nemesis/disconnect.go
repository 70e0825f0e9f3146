package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Disconnect ends connections that other nodes have opened to the selected ones, while those respond on them. The request has then been
// received, and both ends keep running. Resets alternate with orderly closes in the middle of a response, and about one segment in five is
// hit. The evidence is the number of connections that ended in each way.
func Disconnect(targets Targets) harness.Fault { return disconnection{targets: targets} }

type disconnection struct {
	targets Targets
	only    disconnect.Ending // "" for both
}

func parseEnding(text string) (disconnect.Ending, error) {
	if ending := disconnect.Ending(text); ending == disconnect.Reset || ending == disconnect.Close {
		return ending, nil
	}
	return "", fmt.Errorf("invalid ending %q: expected %s or %s", text, disconnect.Reset, disconnect.Close)
}

func (d disconnection) Name() string { return withAmount("disconnect", d.targets, string(d.only), "") }

func (disconnection) requirement() requirement { return clusterRequirement[disconnect.Network]() }

func (d disconnection) Supports(cluster harness.Cluster) error {
	if err := checkRequirement(d, cluster); err != nil {
		return err
	}
	return cmp.Or(
		unsupported(d.Name(), cluster.(disconnect.Network).CanDisconnect()),
		needSize(d.Name(), 2, cluster),
		d.targets.supports(d.Name(), cluster),
	)
}

func (d disconnection) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	hit, err := linksOf(ctx, cluster, rng, d.targets)
	nodes := hit.nodes
	if err != nil {
		return harness.Injection{}, err
	}
	endings := []disconnect.Ending{disconnect.Reset, disconnect.Close}
	if d.only != "" {
		endings = []disconnect.Ending{d.only}
	}

	var stops []func(context.Context) (disconnect.Counts, error)
	total := disconnect.Counts{}
	heal := func(ctx context.Context) (failed error) {
		for _, stop := range stops {
			counts, err := stop(ctx)
			failed = errors.Join(failed, err)
			for ending, count := range counts {
				total[ending] += count
			}
		}
		return failed
	}
	for _, node := range nodes {
		stop, err := cluster.(disconnect.Network).Disconnect(ctx, node, disconnect.Plan{Endings: endings, Seed: rng.Uint64()})
		if errors.Is(err, disconnect.ErrBusy) {
			err = fmt.Errorf("%w: %w", harness.ErrNoCandidate, err)
		}
		if err != nil {
			return harness.Injection{}, undone(ctx, fmt.Errorf("disconnect %s: %w", node, err), heal)
		}
		stops = append(stops, stop)
	}

	return harness.Injection{
		Nodes:             nodes,
		Detail:            "connections to " + prose.And(nodes) + " ended during responses",
		Prerequisites:     onWrites,
		Heal:              heal,
		EvidenceAfterHeal: func(context.Context) (harness.Evidence, error) { return endedConnections(total), nil },
	}, nil
}

func endedConnections(counts disconnect.Counts) harness.Evidence {
	resets, closes := counts[disconnect.Reset], counts[disconnect.Close]
	if resets+closes == 0 {
		return harness.Evidence{Text: "The fault ended no connection, because no other node was sent a response."}
	}
	return harness.Evidence{
		TookEffect: true,
		Text: fmt.Sprintf("The fault reset %s in place of a response, and closed %s in the middle of one.",
			prose.CountOrNo(resets, "connection"), prose.CountOrNo(closes, "connection")),
	}
}
