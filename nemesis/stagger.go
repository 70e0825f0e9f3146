package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// staggerSteps are about how long [Stagger] waits from one link to the next.
var staggerSteps = []time.Duration{10 * time.Millisecond, 50 * time.Millisecond, 150 * time.Millisecond}

// Stagger cuts nodes off from all others at once, and mends their links one after another, in a random order and at a random pace.
// Each link holds what is sent, as [Partition] does, or refuses it, as [Refuse] does. So a node hears from one part of the cluster
// before it hears from the other, and gets old messages after newer ones. It needs harness.Network. The evidence is that of
// [Partition].
func Stagger(targets Targets) harness.Fault { return stagger{targets} }

type stagger struct{ targets Targets }

func (s stagger) Name() string { return "stagger:" + string(s.targets) }

func (s stagger) Supports(cluster harness.Cluster) error {
	return cmp.Or(need[harness.Network](s.Name(), cluster), needSize(s.Name(), 2, cluster), s.targets.supports(s.Name(), cluster))
}

func (s stagger) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	selecting, candidates := exposed(ctx, cluster, exemption.Network, string(s.targets))
	all := nodeNames(candidates)
	victims, err := chosenNames(selecting, s.targets, candidates, rng, len(all))
	if err != nil {
		return harness.Injection{}, err
	}
	network := cluster.(harness.Network)
	planned := isolated(all, victims)
	steps := linkByLink(cluster, planned.links, rng)
	planned.detail += ", links restored in this order:"
	for _, step := range steps {
		planned.detail += fmt.Sprintf(" %s-%s (%s)", step.links[0].From, step.links[0].To, step.kept)
	}
	pace := replay.Rand(rng.Uint64(), rng.Uint64()) // the rng of Inject must not be used after it returns
	inSteps := cutter{
		cut: func(ctx context.Context, _ []harness.Link) error {
			for i, step := range steps {
				if err := step.cut(ctx, step.links); err != nil {
					return undone(ctx, err, func(ctx context.Context) error { return mendLinkByLink(ctx, steps[:i], 0, pace) })
				}
			}
			return nil
		},
		mend: func(ctx context.Context, _ []harness.Link) error {
			return mendLinkByLink(ctx, steps, min(draw(pace, staggerSteps), swizzleAll/time.Duration(len(steps))), pace)
		},
		traffic: network.Traffic, verb: "block", undo: "restore", kept: "blocked or refused",
	}
	return inSteps.inject(ctx, cluster, planned)
}

// linkCut is both directions of a link, with the way in which it is cut.
type linkCut struct {
	links     []harness.Link
	cut, mend func(context.Context, []harness.Link) error
	kept      string // held, refused
}

// linkByLink returns the links in a random order. Each holds what is sent or refuses it, if the cluster can do both.
func linkByLink(cluster harness.Cluster, links []harness.Link, rng *rand.Rand) (steps []linkCut) {
	network := cluster.(harness.Network)
	refuser, refuses := cluster.(harness.Refuser)
	for _, i := range rng.Perm(len(links)) {
		link := links[i]
		if link.From > link.To {
			continue // the other direction has its turn
		}
		step := linkCut{[]harness.Link{link, {From: link.To, To: link.From}}, network.Cut, network.Mend, "held"}
		if refuses && rng.IntN(2) == 0 {
			step.cut, step.mend, step.kept = refuser.Refuse, refuser.Admit, "refused"
		}
		steps = append(steps, step)
	}
	return steps
}

// mendLinkByLink continues after an error, and no longer waits when ctx has ended.
func mendLinkByLink(ctx context.Context, steps []linkCut, wait time.Duration, pace *rand.Rand) error {
	var failed []error
	for i, step := range steps {
		if i > 0 && wait > 0 {
			harness.Wait(ctx, jittered(pace, wait))
		}
		failed = append(failed, step.mend(ctx, step.links))
	}
	return errors.Join(failed...)
}
