package harnesstest_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// cutOff is a correct fault that cuts one node off from the others.
type cutOff struct{}

func (cutOff) Name() string { return "cut-off" }

func (cutOff) Supports(c harness.Cluster) error {
	if _, ok := c.(harness.Network); !ok {
		return errors.New("its cluster does not implement harness.Network")
	}
	return nil
}

func (cutOff) Inject(ctx context.Context, c harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	network, nodes := c.(harness.Network), c.Nodes()
	victim := nodes[rng.IntN(len(nodes))].Name()
	var links []harness.Link
	for _, n := range nodes {
		if n.Name() != victim {
			links = append(links, harness.Link{From: victim, To: n.Name()}, harness.Link{From: n.Name(), To: victim})
		}
	}
	if err := network.Cut(ctx, links); err != nil {
		return harness.Injection{}, err
	}
	return harness.Injection{
		Nodes: []string{victim}, Detail: victim + " | the others",
		Heal: func(ctx context.Context) error { return network.Mend(ctx, links) },
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			traffic, err := network.Traffic(ctx)
			var held int64
			for _, link := range links {
				held += traffic[link].Held
			}
			return harness.Evidence{TookEffect: held > 0, Text: fmt.Sprintf("%d bytes held", held)}, err
		},
	}, nil
}

// killOne is a correct fault that kills one node.
type killOne struct{}

func (killOne) Name() string { return "kill-one" }

func (killOne) Supports(c harness.Cluster) error {
	if _, ok := c.Nodes()[0].(harness.Killer); !ok {
		return errors.New("its nodes do not implement harness.Killer")
	}
	return nil
}

func (killOne) Inject(ctx context.Context, c harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	var alive []harness.Node
	for _, n := range c.Nodes() {
		v, err := n.(harness.ProcessInspector).ProcessState(ctx)
		if err != nil {
			return harness.Injection{}, err
		}
		if v.State == harness.Running {
			alive = append(alive, n)
		}
	}
	if len(alive) == 0 {
		return harness.Injection{}, harness.ErrNoCandidate
	}
	victim := alive[rng.IntN(len(alive))]
	if err := victim.(harness.Killer).Kill(ctx); err != nil {
		return harness.Injection{}, err
	}
	return harness.Injection{
		Nodes: []string{victim.Name()}, Detail: victim.Name(), Heal: victim.(harness.Killer).Restart,
		EvidenceAfterHeal: func(ctx context.Context) (harness.Evidence, error) {
			v, err := victim.(harness.ProcessInspector).ProcessState(ctx)
			return harness.Evidence{TookEffect: true, Text: fmt.Sprintf("the pid is now %d", v.PID)}, err
		},
	}, nil
}

// worse is a fault in which a test can replace methods by broken ones.
type worse struct {
	harness.Fault
	name     string
	supports func(harness.Cluster) error
	inject   func(context.Context, harness.Cluster, *rand.Rand) (harness.Injection, error)
	change   func(*harness.Injection)
}

func (w worse) Name() string {
	if w.name != "" {
		return w.name
	}
	return w.Fault.Name()
}

func (w worse) Supports(c harness.Cluster) error {
	if w.supports != nil {
		return w.supports(c)
	}
	return w.Fault.Supports(c)
}

func (w worse) Inject(ctx context.Context, c harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	inject := w.inject
	if inject == nil {
		inject = w.Fault.Inject
	}
	injection, err := inject(ctx, c, rng)
	if err == nil && w.change != nil {
		w.change(&injection)
	}
	return injection, err
}

func TestFaultKit(t *testing.T) {
	testtier.System(t)
	changed := func(change func(*harness.Injection)) worse { return worse{Fault: cutOff{}, change: change} }
	noEvidence := func(context.Context) (harness.Evidence, error) { return harness.Evidence{}, nil }
	strikes := 0
	cases := []struct {
		what  string
		fault harness.Fault
		finds string
	}{
		{"cut-off", cutOff{}, ""},
		{"kill-one", killOne{}, ""},
		{"a blank in the name", worse{Fault: cutOff{}, name: "cut off"}, "a name without whitespace"},
		{"supports everything", worse{Fault: cutOff{}, supports: func(harness.Cluster) error { return nil }}, "Supports must return"},
		{"supports nothing", worse{Fault: cutOff{}, supports: func(harness.Cluster) error { return errors.New("no") }}, "Supports must return"},
		{"no cure", changed(func(i *harness.Injection) { i.Heal = nil }), "provide a Heal function"},
		{"no words", changed(func(i *harness.Injection) { i.Detail = "" }), "in Detail, name the affected nodes"},
		{"a ghost is hurt", changed(func(i *harness.Injection) { i.Nodes = []string{"n9"} }), "in Detail, name the affected nodes"},
		{"a ghost on a side", changed(func(i *harness.Injection) { i.Sides = [][]string{{"n1"}, {"n9"}} }), "in Detail, name the affected nodes"},
		{"no evidence", changed(func(i *harness.Injection) { i.Evidence = nil }), "a fault must prove"},
		{"evidence of nothing", changed(func(i *harness.Injection) { i.Evidence = noEvidence }), "a fault must prove"},
		{"evidenceAfterHeal of nothing", changed(func(i *harness.Injection) { i.EvidenceAfterHeal = noEvidence }), "a fault must prove"},
		{"heals nothing", changed(func(i *harness.Injection) { i.Heal = func(context.Context) error { return nil } }), "Heal must undo the fault"},
		{"heal fails", changed(func(i *harness.Injection) { i.Heal = func(context.Context) error { return errors.New("no") } }), "Heal must undo the fault"},
		{"heals with the context of inject", worse{Fault: cutOff{}, inject: func(ctx context.Context, c harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
			injection, err := cutOff{}.Inject(ctx, c, rng)
			heal := injection.Heal
			injection.Heal = func(context.Context) error { return heal(ctx) }
			return injection, err
		}}, "even if the context passed to Inject has been canceled"},
		{"hurts nobody", worse{Fault: cutOff{}, inject: func(context.Context, harness.Cluster, *rand.Rand) (harness.Injection, error) {
			return harness.Injection{
				Nodes: []string{"n1"}, Detail: "n1", Heal: func(context.Context) error { return nil },
				Evidence: func(context.Context) (harness.Evidence, error) {
					return harness.Evidence{TookEffect: true, Text: "trust me"}, nil
				},
			}, nil
		}}, "Inject must disrupt the cluster"},
		{"always fails", worse{Fault: cutOff{}, inject: func(context.Context, harness.Cluster, *rand.Rand) (harness.Injection, error) {
			return harness.Injection{}, errors.New("no")
		}}, "Inject must disrupt the cluster"},
		{"never finds anybody", worse{Fault: cutOff{}, inject: func(context.Context, harness.Cluster, *rand.Rand) (harness.Injection, error) {
			return harness.Injection{}, harness.ErrNoCandidate
		}}, "Inject must disrupt the cluster"},
		{"chooses by itself", worse{Fault: cutOff{}, inject: func(ctx context.Context, c harness.Cluster, _ *rand.Rand) (harness.Injection, error) {
			strikes++
			return cutOff{}.Inject(ctx, c, rand.New(rand.NewPCG(uint64(strikes), 0)))
		}}, "must depend only on rng"},
		{"leaves what it began", worse{Fault: cutOff{}, inject: func(ctx context.Context, c harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
			if ctx.Err() != nil {
				_, _ = cutOff{}.Inject(context.WithoutCancel(ctx), c, rng)
				return harness.Injection{}, ctx.Err()
			}
			return cutOff{}.Inject(ctx, c, rng)
		}}, "must first undo any partial changes"},
		{"kills the dead", worse{Fault: killOne{}, inject: func(ctx context.Context, c harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
			injection, err := killOne{}.Inject(ctx, c, rng)
			if errors.Is(err, harness.ErrNoCandidate) {
				err = errors.New("all are dead")
			}
			return injection, err
		}}, "if no node is eligible"},
		{"wakes the dead", worse{Fault: killOne{}, inject: func(ctx context.Context, c harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
			injection, err := killOne{}.Inject(ctx, c, rng)
			if errors.Is(err, harness.ErrNoCandidate) {
				return harness.Injection{Heal: c.Nodes()[0].(harness.Killer).Restart}, nil
			}
			return injection, err
		}}, "must not restart nodes that the fault did not stop"},
	}
	for _, c := range testtier.Sample(4, cases) {
		synctest.Test(t, func(t *testing.T) {
			said := judged(t, func(tb testing.TB) {
				harnesstest.FaultKit{Patience: patience}.Test(tb, c.fault, virtualRaft("raft"))
			})
			finds(t, c.what, said, c.finds)
		})
	}
}

func TestFaultKitNeedsACluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		target := unstartable{}
		said := judged(t, func(tb testing.TB) { harnesstest.TestFault(tb, cutOff{}, target) })
		finds(t, "the cluster does not start", said, "disk on fire")
	})
}
