package program

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/workloads"
)

var maelstromParts = plans.Parts{Workloads: workloads.All(), Faults: nemesis.All(), Program: Target}

// examplePlan returns a short plan for the example node, with one fault. It lasts long enough for a partition to lose messages.
func examplePlan(workload, fault string, flags ...string) plans.Plan {
	return plans.Plan{
		Run:    slices.Concat([]string{"go", "run", "./examples/maelstrom"}, flags, []string{workload}),
		Speaks: "maelstrom", Workload: workload, Seed: new(uint64(1)), TimeLimit: 3500 * time.Millisecond,
		Schedule: []nemesis.Line{{At: 700 * time.Millisecond, For: 2 * time.Second, Fault: fault}},
	}
}

func resolveMaelstrom(t *testing.T, p plans.Plan) harness.Test {
	t.Helper()
	test, _, _, err := maelstromParts.Resolve(p)
	if err != nil {
		t.Fatal(err)
	}
	test.Out = t.TempDir()
	return test
}

func runMaelstrom(t *testing.T, p plans.Plan) (harness.Results, error) {
	t.Helper()
	return harness.Run(t.Context(), resolveMaelstrom(t, p))
}

// runDiverging runs nodes that never repair what a partition has lost, so it does not wait the usual 35 s for them to converge.
func runDiverging(t *testing.T, p plans.Plan) (harness.Results, error) {
	t.Helper()
	// The partition spans the load. On a busy host, a later one could be cut short by the end of the load, and lose nothing.
	p.Schedule[0].At = 0
	p.Schedule[0].For = p.TimeLimit
	test := resolveMaelstrom(t, p)
	test.Target.(*target).plan.Failover = -15500 * time.Millisecond // a run waits twice the failover time longer
	res, err := harness.Run(t.Context(), test)
	if err != nil {
		return res, err
	}

	// If the host stalled, a divergence is inconclusive, because the nodes may have needed more time. These nodes did not.
	recorded := *res.Recorded
	recorded.Events = slices.DeleteFunc(recorded.Events, func(e harness.Event) bool { return e.Kind == harness.Stalled })
	return harness.Judge(t.Context(), recorded, test.Workload.Checker, test.Budget), nil
}

// atOnce runs subtests concurrently. They mostly sleep, so they need not be limited to the number of cores as with t.Parallel.
// Too many clusters would starve each other on a busy host, and make their runs inconclusive.
func atOnce[C any](t *testing.T, cases map[string]C, test func(*testing.T, C)) {
	const maxClusters = 3
	slots := make(chan struct{}, maxClusters)
	var group sync.WaitGroup
	for name, c := range cases {
		slots <- struct{}{}
		group.Go(func() {
			defer func() { <-slots }()
			t.Run(name, func(t *testing.T) { test(t, c) })
		})
	}
	group.Wait()
}

func wantValid(t *testing.T, p plans.Plan) {
	t.Helper()
	res, err := runMaelstrom(t, p)
	if err != nil || res.Verdict != harness.Valid || len(res.Noticed) == 0 {
		t.Errorf("%s, with the detection power %v: %s; %v", res.Verdict, res.Noticed, res.Reason, err)
	}
}

func TestCorrectMaelstromNodesAreValid(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	cases := map[string]plans.Plan{}
	for _, workload := range []string{"lin-kv", "g-set", "g-counter", "broadcast", "unique-ids", "kafka", "txn-list-append"} {
		cases[workload] = examplePlan(workload, "partition:n1|n2,n3")
	}
	atOnce(t, cases, wantValid)
}

func TestTheBugsOfMaelstromNodesAreFound(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	atOnce(t, map[string][2]string{
		"cached reads":            {"lin-kv", "stale read"},
		"set without retries":     {"g-set", "divergence"},
		"gossip without retries":  {"broadcast", "divergence"},
		"one total for all nodes": {"g-counter", "lost increment"},
		"IDs of a local counter":  {"unique-ids", "duplicate ID"},
		"appends without cas":     {"kafka", "offset conflict"},
		"transactions in seq-kv":  {"txn-list-append", ""},
	}, func(t *testing.T, c [2]string) {
		workload, want := c[0], c[1]
		run := runMaelstrom
		if slices.Contains(eventualWorkloads, workload) {
			run = runDiverging
		}
		p := examplePlan(workload, "partition:n1|n2,n3", "-bug")
		if workload == "txn-list-append" {
			// An old state shows only if the key that is read has changed since, and a busy host commits few changes.
			p.Keys = 1
		}
		res, err := run(t, p)
		found := slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return strings.Contains(f.Name, want) && len(f.Ops) > 0 })
		if err != nil || res.Verdict != harness.Invalid || !found {
			t.Errorf("%s, expected a violation (%s) with a counterexample: %s; %v", res.Verdict, want, res.Reason, err)
		}
	})
}

func TestMaelstromNodesUnderOtherFaults(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	single := examplePlan("broadcast", "pause:n1")
	single.Nodes = 1
	atOnce(t, map[string]plans.Plan{
		// The node with the bug sends each message once, so it is valid only if none is lost.
		"a pause loses no message":  examplePlan("broadcast", "pause:n1", "-bug"),
		"latency loses no message":  examplePlan("broadcast", "slow:all", "-bug"),
		"services outlive all":      examplePlan("txn-list-append", "kill:all"),
		"a stop restarts the node":  examplePlan("unique-ids", "stop:n2"),
		"a single node can be read": single,
	}, wantValid)
}

func TestAnUnreachablePeerBlocksNoOtherMessages(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	res, err := runMaelstrom(t, examplePlan("g-set", "partition:n1|n2"))
	if err != nil || res.Verdict != harness.Valid {
		t.Fatalf("%s: %s; %v", res.Verdict, res.Reason, err)
	}

	// n3 can still reach both, so it passes on what n1 adds during the partition.
	h := res.Recorded.History
	var added []int64
	for _, p := range h.Pairs {
		elements, _ := p.Output.([]int64)
		switch {
		case p.Call < h.Strikes[0].Start || p.Return > h.Strikes[0].Heal:
		case p.Node == "n1" && p.F == "add":
			added = append(added, p.Input.(int64))
		case p.Node == "n2" && slices.ContainsFunc(elements, func(e int64) bool { return slices.Contains(added, e) }):
			return
		}
	}
	t.Errorf("during the partition, n2 read none of the elements %v of n1", added)
}

func TestAMaelstromNodeInContainers(t *testing.T) {
	containerstest.Need(testtier.System(t))
	p := examplePlan("broadcast", "partition:n1|n2")
	p.Runtime = harness.ContainerRuntime
	p.Nodes = 2
	wantValid(t, p)
}

func TestMaelstromNodesThatBreakTheProtocol(t *testing.T) {
	nativetest.Need(testtier.System(t), "sh", "yes")
	// reply answers the next request. The harness writes the fields of a message in a fixed order.
	const library = `reply() {
	read -r line || exit
	client=${line#*'"src":"'} id=${line#*'"msg_id":'}
	echo '{"src":"n1","dest":"'"${client%%'"'*}"'","body":{"in_reply_to":'"${id%%[!0-9]*}"','"$1"'}}'
}
reply '"type":"init_ok"'
`
	const serve = `reply '"type":"generate_ok","id":1'; reply '"type":"generate_ok","id":2'; `
	atOnce(t, map[string][2]string{
		"text at the start":   {`echo hello`, "n1 wrote a line to stdout that is not a message: `hello`"},
		"text under load":     {serve + `echo debug`, "n1 wrote a line to stdout that is not a message: `debug`"},
		"unknown destination": {`echo '{"src":"n1","dest":"n9","body":{}}'`, "addressed a message to `n9`, which does not exist"},
		"endless line":        {`cat /dev/zero`, "wrote a line of more than"},
		"flood of itself":     {`yes '{"src":"n1","dest":"n1","body":{"pad":"'"$(printf %9000s)"'"}}'`, "of unread messages"},
		"another workload":    {`reply '"type":"error","code":10'`, "n1 cannot run the workload unique-ids"},
		"crash":               {`echo oops >&2; exit 3`, "exit code 3\n  | oops"},
	}, func(t *testing.T, c [2]string) {
		script := filepath.Join(t.TempDir(), "node.sh")
		if err := os.WriteFile(script, []byte(library+c[0]+"\nsleep 60\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		p := plans.Plan{Run: plans.Command{"sh", script}, Speaks: "maelstrom", Workload: "unique-ids", Nodes: 1}
		res, err := runMaelstrom(t, p)
		if err == nil || !strings.Contains(err.Error(), c[1]) || res.Verdict != harness.Error {
			t.Errorf("%s, expected an error with %q: %v", res.Verdict, c[1], err)
		}
	})
}

func TestMaelstromPlans(t *testing.T) {
	node := plans.Plan{Run: plans.Command{"go", "run", "./node"}, Speaks: "maelstrom"}
	for given, want := range map[string]string{
		"": "register", "lin-kv": "register", "register": "register", "set": "g-set", "counter": "g-counter", "g-set": "g-set",
		"txn-list-append": "list-append", "txn-rw-register": "rw-register", "broadcast": "broadcast", "unique-ids": "unique-ids",
	} {
		test, _, _, err := maelstromParts.Resolve(plans.Plan{Workload: given}.Under(node))
		if err == nil {
			err = maelstromParts.Serves(test)
		}
		if err != nil || test.Workload.Name != want || test.Nodes != 3 || test.Plan != "partition,pause" {
			t.Errorf("%q is %s on %d nodes with %s; %v", given, test.Workload.Name, test.Nodes, test.Plan, err)
		}
	}

	for want, p := range map[string]plans.Plan{
		"--port does not apply":                   {Port: 80},
		"cannot run in the simulation runtime":    {Runtime: harness.VirtualRuntime},
		"g-set cannot check linearizable":         {Workload: "set", Promises: "linearizable"},
		"cannot be a role":                        {Roles: []plans.Role{{Name: "app", Plan: node}}},
		"node does not support the workload lock": {Workload: "lock"},
	} {
		test, _, _, err := maelstromParts.Resolve(p.Under(node))
		if err == nil {
			err = maelstromParts.Serves(test)
		}
		if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("expected %q, got %v", want, err)
		}
	}
}

// eventualWorkloads check only that the nodes converge.
var eventualWorkloads = []string{"g-set", "g-counter", "broadcast"}
