package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

const (
	defaultWithin = 500 * time.Millisecond
	maxWithin     = 10 * time.Second // below the harness's timeout for Inject
	killTimeout   = 4 * time.Second  // below the time that the harness grants an Inject whose context has ended
	// delayRange is the ratio of the longest to the shortest delay. A command may take a millisecond and its background work a
	// second, so every order of magnitude is equally likely.
	delayRange = 1000
)

// Interrupt starts a command as [Admin] does, and kills the node during the command or the background work that follows it. The
// delay is chosen from the seed on a logarithmic scale, between a thousandth of within and within; 0 means 500 ms. With [AtSite], the
// node is killed at the call site instead. The heal restarts it. The evidence is that of [Kill], and that the command had not failed.
func Interrupt(targets Targets, command string, within time.Duration) harness.Fault {
	return interrupt{newAdmin(targets, command), min(max(within, 0), maxWithin)}
}

type interrupt struct {
	admin  admin
	within time.Duration
}

// parseInterrupt reads TARGETS[:COMMAND[:WITHIN]].
func parseInterrupt(arg string) (harness.Fault, error) {
	return onAmount(func(targets Targets, i interrupt) harness.Fault {
		return Interrupt(targets, i.admin.command, i.within)
	}, func(text string) (i interrupt, err error) {
		command, limit, hasLimit := strings.Cut(text, ":")
		if _, err := time.ParseDuration(command); err == nil {
			return i, fmt.Errorf("the delay must follow a command, as in interrupt:one:%s:%s", faultname.Any, command)
		}
		if i.admin.command, err = faultname.ParseCommand(command); err != nil || !hasLimit {
			return i, err
		}
		if i.within, err = time.ParseDuration(limit); err != nil || i.within <= 0 || i.within > maxWithin {
			return i, fmt.Errorf("invalid delay %q: must be positive and at most %v, such as 400ms", limit, maxWithin)
		}
		return i, nil
	})(arg)
}

func (i interrupt) Name() string {
	name := "interrupt:" + string(i.admin.targets)
	switch {
	case i.within > 0:
		return name + ":" + cmp.Or(i.admin.command, faultname.Any) + ":" + i.within.String()
	case i.admin.command != "":
		return name + ":" + i.admin.command
	}
	return name
}

func (i interrupt) requirement() requirement              { return i.admin.requirement() }
func (i interrupt) checkTarget(about harness.About) error { return i.admin.checkTarget(about) }

func (i interrupt) Supports(cluster harness.Cluster) error {
	return cmp.Or(i.admin.supports(i.Name(), cluster), needNodes[harness.Killer](i.Name(), cluster))
}

func (i interrupt) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	return i.injectAt(ctx, cluster, rng, nil)
}

func (i interrupt) injectAt(ctx context.Context, cluster harness.Cluster, rng *rand.Rand, at *breakpoint) (harness.Injection, error) {
	delay := i.drawDelay(rng) // before the nodes, like the command
	chosen, requests, err := i.admin.choose(ctx, cluster, rng)
	if err != nil {
		return harness.Injection{}, err
	}
	// A client that reconnects must not send its command again to the restarted node.
	defer requests.abandon()

	kills := make(map[*adminRequest]*interruption, len(requests))
	for _, r := range requests {
		kills[r] = &interruption{}
	}
	// A command cannot be taken back, so the end of ctx only brings the kill forward. An error would leave the command out of the
	// record, and the checker would not know that it may have discarded records.
	kill := at.then(ctx, rng, func(n harness.Node) error {
		r := requests.of(n)
		*kills[r] = interruption{killed: true, after: time.Since(r.sent), late: r.hasReturned()}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), killTimeout)
		defer cancel()
		return n.(harness.Killer).Kill(ctx)
	})
	began := time.Now()
	killed, err := affect(ctx, chosen, "interrupt", func(n harness.Node) error {
		requests.of(n).send(ctx)
		if at == nil {
			harness.Wait(ctx, delay)
		}
		return kill(n)
	}, restart)
	if err != nil {
		return harness.Injection{}, err
	}

	injection := ended(killed, "killed")
	injection.Effects.Administers = true
	injection.Discards = requests.discard()
	injection.Detail = requests.String() + ", killed"
	if at == nil {
		injection.Detail += " after " + precisely(min(delay, time.Since(began)))
	}
	injection.Evidence = allEvidence(func(ctx context.Context) (harness.Evidence, error) {
		return requests.evidence(ctx, func(r *adminRequest) harness.Evidence { return kills[r].evidence(r) }), nil
	}, injection.Evidence)
	return injection, nil
}

func (i interrupt) drawDelay(rng *rand.Rand) time.Duration {
	longest := float64(cmp.Or(i.within, defaultWithin))
	// Whole microseconds, so that the last bit of a floating-point result cannot change a simulation.
	return time.Duration(longest / math.Pow(delayRange, rng.Float64())).Round(time.Microsecond)
}

// interruption says when a node was killed, relative to its command.
type interruption struct {
	killed bool          // false if the node exited by itself first
	after  time.Duration // since the command was sent
	late   bool          // the command had returned
}

func (i interruption) evidence(r *adminRequest) harness.Evidence {
	node := r.node.Name()
	switch {
	case !i.killed:
		return harness.Evidence{Text: fmt.Sprintf("Node %s exited during the command %s, before it was killed.", node, r.command)}
	case i.late && r.err != nil:
		return r.failure()
	case i.late:
		return harness.Evidence{TookEffect: true, Text: fmt.Sprintf("Node %s was killed %s after the command %s had succeeded%s.",
			node, precisely(i.after-r.took), r.command, r.outcome())}
	case r.hasReturned() && errors.Is(r.err, harness.ErrNotApplied):
		return harness.Evidence{Text: fmt.Sprintf("Node %s was killed before it received the command %s.", node, r.command)}
	}
	return harness.Evidence{TookEffect: true, Text: fmt.Sprintf("Node %s was killed %s into the command %s, before its response.",
		node, precisely(i.after), r.command)}
}

// allEvidence combines measurements, which must all show an effect. It skips those that are nil.
func allEvidence(measurements ...func(context.Context) (harness.Evidence, error)) func(context.Context) (harness.Evidence, error) {
	return func(ctx context.Context) (harness.Evidence, error) {
		combined := harness.Evidence{TookEffect: true}
		for _, measure := range measurements {
			if measure == nil {
				continue
			}
			one, err := measure(ctx)
			if err != nil {
				return harness.Evidence{}, err
			}
			combined.TookEffect = combined.TookEffect && one.TookEffect
			combined.Text = strings.TrimSpace(combined.Text + " " + one.Text)
		}
		return combined, nil
	}
}
