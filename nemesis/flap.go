package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// FlapPeriod is the default time from one cut to the next of [Flap].
const FlapPeriod = 500 * time.Millisecond

// The limits of a period. If it were shorter than the time to apply a cut, links would never be whole.
const (
	leastPeriod = 20 * time.Millisecond
	mostPeriod  = time.Minute
)

// flapLimit is the timeout for one cut or mend.
const flapLimit = 5 * time.Second

// Flap repeatedly cuts and mends all links of the nodes until the heal. In each period the links are cut for about half
// of the time, varied by up to 30 percent. A period of 0 means [FlapPeriod]; others are limited to between 20 ms and a
// minute. It needs harness.Network. The evidence is the number of cuts and of bytes held.
func Flap(targets Targets, period time.Duration) harness.Fault {
	if period <= 0 {
		period = FlapPeriod
	}
	return flap{targets, min(max(period, leastPeriod), mostPeriod)}
}

type flap struct {
	targets Targets
	period  time.Duration
}

func (f flap) Name() string {
	return withAmount("flap", f.targets, f.period.String(), FlapPeriod.String())
}

func (f flap) Supports(cluster harness.Cluster) error {
	return cmp.Or(
		need[harness.Network](f.Name(), cluster),
		needSize(f.Name(), 2, cluster),
		f.targets.supports(f.Name(), cluster),
	)
}

func (f flap) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	network := cluster.(harness.Network)
	hit, err := linksOf(ctx, cluster, rng, f.targets)
	if err != nil {
		return harness.Injection{}, err
	}
	victims, links := hit.nodes, hit.links
	before, err := network.Traffic(ctx)
	if err != nil {
		return harness.Injection{}, fmt.Errorf("cannot read link traffic counters: %w", err)
	}
	if err := onLinks(ctx, "block", links, network.Cut); err != nil {
		return harness.Injection{}, err
	}
	going := startFlapping(ctx, network, links, f.period/2, rng)
	return harness.Injection{
		Nodes:         victims,
		Detail:        fmt.Sprintf("%s isolated and reconnected every %s", prose.And(victims), prose.HowLong(f.period)),
		Prerequisites: onWrites,
		Heal:          going.heal,
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			now, err := network.Traffic(ctx)
			proof := heldSince(before, now, cut{links: links}, "blocked")
			proof.Text = fmt.Sprintf("The links were partitioned %s. %s", prose.Times(int(going.cuts.Load())), proof.Text)
			return proof, err
		},
	}, nil
}

// flapping mends and cuts links in the background.
type flapping struct {
	mend func(context.Context) error
	cuts atomic.Int64 // so far
	end  context.CancelFunc

	done   chan struct{} // closed when the goroutine has ended; until then only that uses the fields below
	isCut  bool          // the links are cut now
	failed error
}

// startFlapping starts a goroutine that mends and cuts links, which are cut at first, until heal is called or one of both
// fails.
func startFlapping(ctx context.Context, network harness.Network, links []harness.Link, half time.Duration, rng *rand.Rand,
) *flapping {
	f := &flapping{done: make(chan struct{}), isCut: true}
	f.mend = func(ctx context.Context) error { return onLinks(ctx, "restore", links, network.Mend) }
	f.cuts.Add(1)
	ctx = context.WithoutCancel(ctx)
	going, end := context.WithCancel(ctx)
	f.end = end
	pace := replay.Rand(rng.Uint64(), rng.Uint64()) // the rng of Inject must not be used after it returns
	go func() {
		defer close(f.done)
		for f.failed == nil && harness.Wait(going, jittered(pace, half)) {
			// not canceled by heal, because it is unknown which links an interrupted cut has reached
			acting, cancel := context.WithTimeout(ctx, flapLimit)
			if f.isCut {
				f.failed = f.mend(acting)
			} else if f.failed = onLinks(acting, "block", links, network.Cut); f.failed == nil {
				f.cuts.Add(1)
			}
			cancel()
			if f.failed == nil {
				f.isCut = !f.isCut
			}
		}
	}()
	return f
}

// heal ends the goroutine and mends the links. It also returns an error that occurred since Inject.
func (f *flapping) heal(ctx context.Context) error {
	f.end()
	select {
	case <-f.done:
	case <-ctx.Done():
		return fmt.Errorf("the links did not stop flapping: %w", ctx.Err())
	}
	if f.isCut {
		return errors.Join(f.failed, f.mend(ctx))
	}
	return f.failed
}

func parsePeriod(text string) (time.Duration, error) {
	period, err := time.ParseDuration(text)
	if err != nil || period < leastPeriod || period > mostPeriod {
		return 0, fmt.Errorf("invalid period %q: must be from 20ms to 1m, such as 300ms", text)
	}
	return period, nil
}
