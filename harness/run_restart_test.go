package harness

import (
	"context"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// restartableTarget is a [fakeTarget] whose nodes can be killed. n1 reports that it is down.
type restartableTarget struct{ fakeTarget }

func (t restartableTarget) Start(ctx context.Context, env Env) (Cluster, error) {
	cluster, err := t.fakeTarget.Start(ctx, env)
	if err != nil {
		return nil, err
	}
	for i, n := range cluster.Nodes() {
		cluster.Nodes()[i] = restartableNode{n}
	}
	return cluster, nil
}

type restartableNode struct{ Node }

func (restartableNode) Kill(context.Context) error    { return nil }
func (restartableNode) Restart(context.Context) error { return nil }

func (n restartableNode) ProcessState(context.Context) (ProcessState, error) {
	if n.Name() == "n1" {
		return ProcessState{State: Dead}, nil
	}
	return ProcessState{State: Running}, nil
}

// restartingFault needs a restart of its nodes.
type restartingFault struct {
	fakeFault
	nodes []string
}

func (f restartingFault) Inject(ctx context.Context, cluster Cluster, rng *rand.Rand) (Injection, error) {
	injection, err := f.fakeFault.Inject(ctx, cluster, rng)
	injection.Nodes = f.nodes
	injection.Prerequisites.Restart = true
	return injection, err
}

func TestANodeThatIsDownDoesNotCountAsRestarted(t *testing.T) {
	for nodes, want := range map[string]string{"n1": "not restarted", "n1 n2": "The restart of n2 at"} {
		test := recoveryTest(t, func(attempt) reaction { return serves })
		test.Target = restartableTarget{}
		test.Nemesis = []Nemesis{script{
			{At: 2 * sec, For: sec, Fault: restartingFault{fakeFault{node: "n1"}, strings.Fields(nodes)}},
			{At: 4 * sec, For: sec, Fault: demandingFault{fakeFault{node: "n3"}, history.Prerequisites{Restart: true}}},
		}}
		res, err := inBubble(t, test)
		if err != nil {
			t.Fatal(err)
		}
		for i, want := range []string{want, "The restart of n3 at"} {
			if got := res.Faults[i].Evidence; !strings.Contains(got, want) {
				t.Errorf("with %s, the evidence of fault %d is %q; want %q", nodes, i, got, want)
			}
		}
	}
}

// A needless restart would hide a bug that the fault has left in a node's memory.
func TestOnlyAWriteDuringAFaultMakesItsHealRestart(t *testing.T) {
	for length, want := range map[time.Duration]bool{time.Microsecond: false, 2 * sec: true} {
		test := recoveryTest(t, func(attempt) reaction { return serves })
		test.Target = restartableTarget{}
		test.Nemesis = []Nemesis{script{{At: 3 * sec, For: length, Fault: restartingFault{fakeFault{node: "n3"}, []string{"n2"}}}}}
		res, err := inBubble(t, test)
		if err != nil {
			t.Fatal(err)
		}
		if detail := res.Faults[0].Detail; strings.Contains(detail, "the heal restarted n2") != want {
			t.Errorf("after %s, the detail is %q", length, detail)
		}
	}
}
