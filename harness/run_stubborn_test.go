package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// stubborn is a target that does one thing wrong: from a certain time on, each call of the named method goes wrong.
type stubborn struct {
	fakeTarget
	method string
	from   time.Duration
	wrong  func() // panics, or returns after a day
}

type stubbornCluster struct {
	*fakeCluster
	stubborn
	began time.Time
}

func (s stubborn) Start(ctx context.Context, env Env) (Cluster, error) {
	c, err := s.fakeTarget.Start(ctx, env)
	if err != nil {
		return nil, err
	}
	cluster := &stubbornCluster{c.(*fakeCluster), s, time.Now()}
	cluster.meet("Start")
	for i, n := range cluster.nodes {
		cluster.nodes[i] = stubbornNode{n.(*fakeNode), cluster}
	}
	return cluster, nil
}

// meet goes wrong if it is the turn of the method.
func (c *stubbornCluster) meet(method string) {
	if c.method == method && time.Since(c.began) >= c.from {
		c.wrong()
	}
}

func (c *stubbornCluster) Stop(ctx context.Context) error {
	c.meet("Stop")
	return c.fakeCluster.Stop(ctx)
}

func (c *stubbornCluster) Recovered(ctx context.Context) error {
	c.meet("Recovered")
	return c.fakeCluster.Recovered(ctx)
}

func (c *stubbornCluster) Leaders(context.Context) ([]string, error) {
	c.meet("Leaders")
	return []string{"n1"}, nil
}

func (c *stubbornCluster) Logs(context.Context, string) (io.ReadCloser, error) {
	c.meet("Logs")
	return io.NopCloser(strings.NewReader("all is well")), nil
}

type stubbornNode struct {
	*fakeNode
	cluster *stubbornCluster
}

func (n stubbornNode) Dial(context.Context) (Client, error) {
	n.cluster.meet("Dial")
	return stubbornClient{fakeClient{n.fakeNode}, n.cluster}, nil
}

func (n stubbornNode) ProcessState(context.Context) (ProcessState, error) {
	n.cluster.meet("ProcessState")
	return ProcessState{State: Running}, nil
}

type stubbornClient struct {
	fakeClient
	cluster *stubbornCluster
}

func (c stubbornClient) Close() error {
	c.cluster.meet("Close")
	return nil
}

// stubbornFault calls the cluster when it is injected, measured and healed.
type stubbornFault struct{ fakeFault }

func (f stubbornFault) Inject(ctx context.Context, cluster Cluster, rng *rand.Rand) (Injection, error) {
	c := cluster.(*stubbornCluster)
	c.meet("Inject")
	injection, err := f.fakeFault.Inject(ctx, c.fakeCluster, rng)
	heal, evidence := injection.Heal, injection.Evidence
	injection.Heal = func(ctx context.Context) error {
		return AtOnce(2, func(i int) error { // as nemesis.Kill does, which restarts all nodes at once
			if i == 1 {
				return heal(ctx)
			}
			c.meet("Heal")
			return nil
		})
	}
	injection.Evidence = func(ctx context.Context) (Evidence, error) {
		c.meet("Evidence")
		return evidence(ctx)
	}
	return injection, err
}

// Whatever a target does, the run ends 90 seconds after its load at the latest, and what was recorded is judged.
func TestNoTargetHoldsUpARun(t *testing.T) {
	const load = 10 * time.Second
	valid := []string{"Stop", "Leaders", "ProcessState", "Close", "Inject"} // these cost no verdict
	for how, wrong := range map[string]func(){
		"hangs":  func() { time.Sleep(24 * time.Hour) },
		"panics": func() { panic("ouch") },
	} {
		for _, method := range append(valid, "Logs", "Recovered", "Dial", "Invoke", "Evidence", "Heal") {
			t.Run(method+" "+how, func(t *testing.T) {
				target := stubborn{method: method, from: load / 2, wrong: wrong}
				test := fakeTest(t)
				test.Target, test.TimeLimit, test.OpTimeout = target, load, DefaultOpTimeout
				test.Watch = func(Status) {}
				fault := stubbornFault{fakeFault{node: "n2"}}
				test.Nemesis = []Nemesis{script{
					{At: 4 * sec, For: 2 * sec, Fault: fault}, {At: 7 * sec, For: sec, Fault: fault},
				}}
				invoke, calls := test.Workload.Invoke, new(atomic.Int64)
				test.Workload.Invoke = func(ctx context.Context, c Client, call Call) (Result, error) {
					c.(stubbornClient).cluster.meet("Invoke")
					if calls.Add(1)%100 == 0 { // so that connections are closed and dialled during the run
						return Result{}, errors.New("timeout")
					}
					return invoke(ctx, c.(stubbornClient).fakeClient, call)
				}
				synctest.Test(t, func(t *testing.T) {
					began := time.Now()
					res, _ := Run(t.Context(), test)
					if took := time.Since(began); took > load+90*time.Second {
						t.Errorf("the run took %s", took)
					}
					if len(res.Checks) == 0 || res.Ops.OK == 0 {
						t.Errorf("what was recorded was not judged: %+v", res.Checks)
					}
					if (res.Verdict == Valid) != slices.Contains(valid, method) {
						t.Errorf("%s: %s", res.Verdict, res.Reason)
					}
					notes := fmt.Sprint(res.Notes)
					if strings.Contains(notes, "could not be stopped") != (method == "Stop") {
						t.Errorf("notes: %s", notes)
					}
					time.Sleep(100 * time.Hour) // until the calls that were abandoned have ended
				})
			})
		}
	}
}

func TestATargetThatDoesNotReturnFromStart(t *testing.T) {
	for _, wrong := range []func(){func() { time.Sleep(24 * time.Hour) }, func() { panic("ouch") }} {
		stops := 0
		test := fakeTest(t)
		test.StartTimeout = 5 * time.Minute
		test.Target = stubborn{fakeTarget: fakeTarget{stops: &stops}, method: "Start", wrong: wrong}
		var res Results
		var err error
		synctest.Test(t, func(t *testing.T) {
			res, err = Run(t.Context(), test)
			time.Sleep(100 * time.Hour)
		})
		if err == nil || res.Verdict != Error || !strings.Contains(err.Error(), "the cluster did not start") {
			t.Errorf("%s, error %v", res.Verdict, err)
		}
		if late := !strings.Contains(err.Error(), "ouch"); late != strings.Contains(err.Error(), "--start-timeout 10m") {
			t.Errorf("more time helps only if it was late: %v", err)
		}
		if !strings.Contains(err.Error(), "ouch") && stops != 1 {
			t.Errorf("the cluster that started too late was stopped %d times", stops)
		}
	}
}
