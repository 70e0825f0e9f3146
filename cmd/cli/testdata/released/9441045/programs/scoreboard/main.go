// Command own is capsize with a custom datatype, workload, target and fault. It is built as a separate module:
// TestPartsOfYourOwn adds a go.mod, builds the program and runs it.
package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
	"github.com/capsize-dev/capsize/nemesis"
)

func main() { os.Exit(cli.Main(context.Background(), catalogue, os.Args[1:])) }

// catalogue is a package-level variable so that tests can use it too.
var catalogue = cli.Catalogue{
	Targets:   []harness.Target{target{}},
	Workloads: []harness.Workload{highScores},
	Faults: append(nemesis.All(), nemesis.Kind{
		Name: "amnesia", Doc: "make reads return 0, as if nothing had been written",
		New: func(string) (harness.Fault, error) { return amnesia{}, nil },
	}),
	Models: []checkers.Model{highScore.Model()},
}

// highScore is a number that only goes up.
var highScore = linearizable.Datatype[int64]{
	Name: "high-score",
	Doc:  "a high score that starts at 0; clients report scores and read the highest score",
	Ops:  []linearizable.Op{{F: "report"}, {F: "read", ReadOnly: true}},
	Apply: func(highest int64, op linearizable.Operation) (int64, bool) {
		if op.F == "report" {
			return max(highest, op.Input.(int64)), true
		}
		return highest, op.Output == highest
	},
	// To shrink a counterexample, remove a score together with the reads that returned it.
	Without: linearizable.WithoutElements(func(op *linearizable.Operation) any {
		if op.F == "report" {
			return op.Input
		}
		return op.Output
	}),
}

// highScores is a workload that reports scores and reads the highest score.
var highScores = harness.Workload{
	Name:  "high-score",
	Doc:   "report scores and read the highest score",
	Kinds: []string{"report", "read"},
	New: func(harness.Load) (calls, final harness.Generator) {
		next := int64(0)
		reports := gen.Func(func(harness.Ask) (harness.Call, bool) {
			next++
			return harness.Call{F: "report", Value: next}, true
		})
		reads := gen.Repeat(harness.Call{F: "read"})
		return gen.Mix(reports, reads), gen.Limit(10, reads)
	},
	Invoke: func(_ context.Context, c harness.Client, call harness.Call) (harness.Result, error) {
		if score, ok := call.Value.(int64); ok {
			c.(client).report(score)
			return harness.Result{}, nil
		}
		return harness.Result{Value: c.(client).read()}, nil
	},
	Checker: highScore.Checker(harness.Budget{}),
}

// target is an in-memory store that all nodes share.
type target struct{}

func (target) Name() string { return "scoreboard" }

func (target) Start(_ context.Context, env harness.Env) (harness.Cluster, error) {
	c := &cluster{}
	for i := range env.Nodes {
		c.nodes = append(c.nodes, node{fmt.Sprintf("n%d", i+1), c})
	}
	return c, nil
}

type node struct {
	name string
	c    *cluster
}

func (n node) Name() string                                 { return n.name }
func (n node) Dial(context.Context) (harness.Client, error) { return client{n.c}, nil }

type cluster struct {
	nodes []harness.Node

	mu        sync.Mutex
	highest   int64
	forgetful bool
	forgotten int // number of reads that returned 0 instead of the highest score
}

func (c *cluster) Nodes() []harness.Node      { return c.nodes }
func (c *cluster) Stop(context.Context) error { return nil }

func (c *cluster) names() []string {
	var names []string
	for _, n := range c.nodes {
		names = append(names, n.Name())
	}
	return names
}

// forget sets whether reads return 0, and returns the number of reads affected so far.
func (c *cluster) forget(yes bool) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forgetful = yes
	return c.forgotten
}

type client struct{ c *cluster }

func (client) Close() error { return nil }

func (c client) report(score int64) {
	time.Sleep(time.Millisecond) // simulate network latency
	c.c.mu.Lock()
	defer c.c.mu.Unlock()
	c.c.highest = max(c.c.highest, score)
}

func (c client) read() int64 {
	time.Sleep(time.Millisecond)
	c.c.mu.Lock()
	defer c.c.mu.Unlock()
	if c.c.forgetful {
		c.c.forgotten++
		return 0
	}
	return c.c.highest
}

// amnesia is a fault that makes every read return 0 until the fault is healed.
type amnesia struct{}

func (amnesia) Name() string { return "amnesia" }

func (amnesia) Supports(c harness.Cluster) error {
	if _, ok := c.(*cluster); !ok {
		return errors.New("amnesia supports only the scoreboard target")
	}
	return nil
}

func (amnesia) Inject(_ context.Context, system harness.Cluster, _ *rand.Rand) (harness.Injection, error) {
	c := system.(*cluster)
	before := c.forget(true)
	return harness.Injection{
		Nodes: c.names(),
		Heal:  func(context.Context) error { c.forget(false); return nil },
		Evidence: func(context.Context) (harness.Evidence, error) {
			n := c.forget(true) - before
			return harness.Evidence{TookEffect: n > 0, Text: fmt.Sprintf("%d reads returned 0", n)}, nil
		},
	}, nil
}
