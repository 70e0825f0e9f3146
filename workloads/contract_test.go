package workloads_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/workloads"
)

// behavior responds to a call in place of a correct server, which serve stands for.
type behavior func(ctx context.Context, node string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error)

// server is a user's server whose nodes share one store. It is also its own cluster.
type server struct {
	about harness.About

	mu       sync.Mutex
	store    *store
	clients  int
	examined int // calls on the contract's keys
}

func (s *server) Name() string               { return "server" }
func (s *server) About() harness.About       { return s.about }
func (s *server) Stop(context.Context) error { return nil }
func (s *server) Nodes() []harness.Node {
	return []harness.Node{serverNode{s, "n1"}, serverNode{s, "n2"}}
}

func (s *server) Start(context.Context, harness.Env) (harness.Cluster, error) { return s, nil }

type serverNode struct {
	server *server
	name   string
}

func (n serverNode) Name() string { return n.name }

func (n serverNode) Dial(context.Context) (harness.Client, error) {
	n.server.mu.Lock()
	defer n.server.mu.Unlock()
	n.server.clients++
	return serverClient{n.name, n.server.clients}, nil
}

type serverClient struct {
	node string
	id   int
}

func (serverClient) Close() error { return nil }

// contractRun is a run of a workload against a server that behaves in some way.
type contractRun struct {
	harness.Results
	err      error
	examined int
	took     time.Duration // until the load began
}

func runAgainst(t *testing.T, w harness.Workload, behave behavior, options ...func(*harness.Test, *harness.About)) (run contractRun) {
	t.Helper()
	s := &server{about: harness.About{Command: "./server"}, store: newStore()}
	invoke := w.Invoke
	w.Accepts = nil
	w.Invoke = func(ctx context.Context, client harness.Client, call harness.Call) (harness.Result, error) {
		c := client.(serverClient)
		time.Sleep(time.Millisecond)
		return behave(ctx, c.node, call, func() (harness.Result, error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if strings.Contains(fmt.Sprint(call), "capsize") {
				s.examined++
			}
			s.store.worker = c.id
			return invoke(ctx, s.store, call)
		})
	}
	test := harness.Test{Target: s, Workload: w, Nodes: 2, Rate: 200, TimeLimit: 2 * time.Second, OpTimeout: time.Second, Out: t.TempDir()}
	for _, option := range options {
		option(&test, &s.about)
	}

	synctest.Test(t, func(t *testing.T) { run.Results, run.err = harness.Run(t.Context(), test) })
	run.examined = s.examined
	if run.Recorded != nil {
		run.took = run.Recorded.Info.Origin.Sub(run.Recorded.Info.Started)
	}
	return run
}

func correct(_ context.Context, _ string, _ harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
	return serve()
}

// responding returns a behavior that is correct, except for one operation.
func responding(f string, value any, err error) behavior {
	return func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		if call.F == f {
			return harness.Result{Value: value}, err
		}
		return serve()
	}
}

var errNoSuchCommand = harness.NotApplied(harness.ErrUnsupported)

func withContracts() []harness.Workload {
	return slices.DeleteFunc(workloads.All(), func(w harness.Workload) bool { return w.Contract == nil || w.MinClients > 0 }) // see log_test.go
}

func TestACorrectServerKeepsEveryContractInOneRound(t *testing.T) {
	for _, w := range withContracts() {
		run := runAgainst(t, w, correct)
		if run.err != nil || len(run.LeftOut)+len(run.Findings) > 0 || run.examined != 2*len(w.Contract("k")) {
			t.Errorf("%s: %s, left out %v after %d calls (%v)", w.Name, run.Reason, run.LeftOut, run.examined, run.err)
		}
		for _, p := range run.Recorded.History.Pairs {
			if strings.Contains(fmt.Sprint(p.Key, p.Input), "capsize") {
				t.Fatalf("%s: the history has a key of the contract: %v", w.Name, p)
			}
		}
	}
}

// A server that acknowledges writes and never shows them is infinitely stale to the check, and loses writes to the checker.
func TestLostWritesAreAViolationAndNoRefusal(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates a run of each workload")
	}
	for _, w := range quickToRefute(withContracts()) {
		forgetful := func(ctx context.Context, _ string, call harness.Call, _ func() (harness.Result, error)) (harness.Result, error) {
			return w.Invoke(ctx, newStore(), call)
		}
		run := runAgainst(t, w, forgetful, shortWait)
		if run.err != nil || run.Verdict != harness.Invalid || len(run.LeftOut) > 0 || run.took > time.Second {
			t.Errorf("%s: %s (%s), left out %v after %s (%v)", w.Name, run.Verdict, run.Reason, run.LeftOut, run.took, run.err)
		}
	}
}

func TestRepeatedWritesAreAViolationAndNoRefusal(t *testing.T) {
	twice := func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		if call.F != "read" && call.F != "dequeue" {
			_, _ = serve()
		}
		return serve()
	}
	for _, w := range []harness.Workload{workloads.Counter(), workloads.Append(), workloads.Queue(), workloads.ListAppend()} {
		if run := runAgainst(t, w, twice); run.err != nil || run.Verdict != harness.Invalid {
			t.Errorf("%s: %s (%v)", w.Name, run.Verdict, run.err)
		}
	}
}

func TestARunWithoutCompareAndSetIsValid(t *testing.T) {
	lacksCAS := func(test *harness.Test, about *harness.About) {
		about.Operations = []string{"read", "write"}
		test.NoContract = true
	}
	without := func(test *harness.Test, _ *harness.About) { test.Without = []string{"cas"} }
	unchanged := func(*harness.Test, *harness.About) {}
	for name, c := range map[string]struct {
		behave behavior
		option func(*harness.Test, *harness.About)
		reason string
	}{
		"ignored":     {responding("cas", nil, nil), unchanged, "the server accepted a compare-and-set from a value that was never written"},
		"unsupported": {responding("cas", nil, errNoSuchCommand), unchanged, "the server does not support cas"},
		"replayed":    {responding("cas", nil, errNoSuchCommand), without, "the server does not support cas"},
		"no template": {correct, lacksCAS, ""},
		"unwanted":    {correct, without, ""},
	} {
		for _, w := range []harness.Workload{workloads.Register(), workloads.RegisterOnce()} {
			run := runAgainst(t, w, c.behave, c.option)
			if run.err != nil || run.Verdict != harness.Valid || len(run.LeftOut) != 1 || run.Kinds["cas"].Total > 0 || run.took > time.Second {
				t.Fatalf("%s, %s: %s (%s), left out %v after %s (%v)", name, w.Name, run.Verdict, run.Reason, run.LeftOut, run.took, run.err)
			}
			if o := run.LeftOut[0]; o.Reason != c.reason || strings.HasPrefix(o.Request, "cas capsize-n1-1") != (c.reason != "") {
				t.Errorf("%s: %+v", name, o)
			}

			stored, err := harness.Open(run.Dir)
			again := harness.Judge(t.Context(), stored, w.Checker, harness.Budget{})
			if err != nil || again.Verdict != harness.Valid || again.LeftOut.String() != "no compare-and-set: tested reads and writes" {
				t.Errorf("%s: from disk, the run is %s and left out %v (%v)", name, again.Verdict, again.LeftOut, err)
			}
		}
	}
}

func TestARunWithNothingToTestIsRefused(t *testing.T) {
	for says, c := range map[string]struct {
		workload harness.Workload
		behave   behavior
	}{
		"does not support write\n  sent   write capsize-n1-1 7\n  got    not applied: unsupported": {
			workloads.Register(), responding("write", nil, errNoSuchCommand)},
		"a key that was never written\n  sent   read capsize-n1-1\n  got    0\n": {workloads.Register(), responding("read", int64(0), nil)},
		"the response to read is not a valid result":                             {workloads.Set(), responding("read", nil, harness.ErrMalformed)},
		"released a lock that was never acquired":                                {workloads.Lock(), responding("release", nil, nil)},
		"does not support txn":                                                   {workloads.ListAppend(), responding("txn", nil, errNoSuchCommand)},
	} {
		run := runAgainst(t, c.workload, c.behave)
		if !errors.Is(run.err, harness.ErrRefused) || !strings.Contains(run.err.Error(), says) || run.Ops.Total > 0 {
			t.Errorf("want a refusal with %q, got %d operations and: %v", says, run.Ops.Total, run.err)
		}
	}

	for _, option := range []func(*harness.Test, *harness.About){
		func(_ *harness.Test, about *harness.About) { about.Operations = []string{"read", "cas"} },
		func(test *harness.Test, _ *harness.About) { test.Without = []string{"write"} },
	} {
		if run := runAgainst(t, workloads.Register(), correct, option); !errors.Is(run.err, harness.ErrRefused) || run.Dir != "" {
			t.Errorf("a run without writes was not refused before its start: %v", run.err)
		}
	}
}

func TestWhatDoesNotCountAgainstAServer(t *testing.T) {
	for name, behave := range map[string]behavior{
		"a read-only follower": func(_ context.Context, node string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
			if node == "n1" && call.F != "read" {
				return harness.Result{}, errNoSuchCommand
			}
			return serve()
		},
		"404 for a missing key": func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
			if call.F == "cas" && strings.HasSuffix(call.Key, "-other") {
				return harness.Result{}, errNoSuchCommand
			}
			return serve()
		},
		"404 while starting": func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
			if call.F != "read" && strings.Contains(call.Key, "-1") {
				return harness.Result{}, errNoSuchCommand
			}
			return serve()
		},
		"errors": responding("cas", nil, errors.New("500 Internal Server Error")),
	} {
		run := runAgainst(t, workloads.Register(), behave)
		if run.err != nil || len(run.LeftOut) > 0 || run.Kinds["cas"].Total == 0 || run.took > 1500*time.Millisecond {
			t.Errorf("%s: left out %v after %s (%v)", name, run.LeftOut, run.took, run.err)
		}
		if noted := strings.Contains(strings.Join(run.Notes, "\n"), "the contract check was inconclusive"); noted != (name == "errors") {
			t.Errorf("%s: the notes are %q", name, run.Notes)
		}
	}
}

func TestTheCheckOutlastsAnElection(t *testing.T) {
	for election, leftOut := range map[time.Duration]int{3 * time.Second: 1, time.Hour: 0} {
		elected := sync.OnceValue(func() time.Time { return time.Now().Add(election) })
		electing := func(ctx context.Context, node string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
			if call.F != "read" && !harness.Wait(ctx, time.Until(elected())) {
				return harness.Result{}, ctx.Err()
			}
			return responding("cas", nil, nil)(ctx, node, call, serve)
		}
		run := runAgainst(t, workloads.Register(), electing)
		if run.err != nil || len(run.LeftOut) != leftOut || run.took > 6*time.Second {
			t.Errorf("with an election of %s: left out %v after %s (%v)", election, run.LeftOut, run.took, run.err)
		}
	}
}

func TestWhenNoCheckIsMade(t *testing.T) {
	for name, option := range map[string]func(*harness.Test, *harness.About){
		"--no-contract":   func(test *harness.Test, _ *harness.About) { test.NoContract = true },
		"built-in target": func(_ *harness.Test, about *harness.About) { about.Command = "" },
		"no keys":         func(_ *harness.Test, about *harness.About) { about.NoContract = true },
	} {
		if run := runAgainst(t, workloads.Register(), correct, option); run.examined > 0 || run.Verdict != harness.Valid {
			t.Errorf("%s: %s after %d calls of the contract", name, run.Verdict, run.examined)
		}
	}
}

func TestTheCheckKeepsSecrets(t *testing.T) {
	t.Setenv("CONTRACT_TOKEN", "hunter2Zq9")
	leak := fmt.Errorf("%w: %s hunter2Zq9\n", errNoSuchCommand, strings.Repeat("x", 155))
	run := runAgainst(t, workloads.Register(), responding("cas", nil, leak), func(test *harness.Test, _ *harness.About) {
		test.Env = []string{"CONTRACT_TOKEN"}
	})
	if len(run.LeftOut) != 1 || strings.Contains(run.LeftOut[0].Response, "hun") || !strings.Contains(run.LeftOut[0].Response, "{env") {
		t.Errorf("left out %+v (%v)", []record.Omission(run.LeftOut), run.err)
	}
}
