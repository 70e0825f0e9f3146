package harnesstest_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/raft"
)

// wrapped is a client in which a test can replace methods.
type wrapped struct {
	*raft.Client
	write func(ctx context.Context, c *raft.Client, key string, value int64) (int64, error)
	swap  func(ctx context.Context, c *raft.Client, key string, old, value int64) (int64, error)
}

func (w wrapped) Write(ctx context.Context, key string, value int64) (int64, error) {
	if w.write != nil {
		return w.write(ctx, w.Client, key, value)
	}
	return w.Client.Write(ctx, key, value)
}

func (w wrapped) CompareAndSet(ctx context.Context, key string, old, value int64) (int64, error) {
	if w.swap != nil {
		return w.swap(ctx, w.Client, key, old, value)
	}
	return w.Client.CompareAndSet(ctx, key, old, value)
}

// dials returns a Dial function that wraps each client.
func dials(w wrapped) func(context.Context, fullNode) (harness.Client, error) {
	return func(ctx context.Context, n fullNode) (harness.Client, error) {
		client, err := n.Dial(ctx)
		if err != nil {
			return nil, err
		}
		w.Client = client.(*raft.Client)
		return w, nil
	}
}

// Clients that support only lists, only sets, or nothing.
type (
	listsOnly struct{ c *raft.Client }
	setsOnly  struct{ c *raft.Client }
	mute      struct{}
)

func (l listsOnly) Close() error { return nil }
func (l listsOnly) Append(ctx context.Context, key string, element int64) (int64, error) {
	return l.c.Append(ctx, key, element)
}
func (l listsOnly) List(ctx context.Context, key string) ([]int64, int64, error) {
	return l.c.List(ctx, key)
}

// denying says of every fifth element that it was not appended, although it was.
type denying struct{ listsOnly }

func (d denying) Append(ctx context.Context, key string, element int64) (int64, error) {
	at, err := d.listsOnly.Append(ctx, key, element)
	if err == nil && element%5 == 0 {
		err = harness.ErrNotApplied
	}
	return at, err
}

func (s setsOnly) Close() error { return nil }
func (s setsOnly) AddMember(ctx context.Context, key string, element int64) (int64, error) {
	return s.c.AddMember(ctx, key, element)
}
func (s setsOnly) Members(ctx context.Context, key string) ([]int64, int64, error) {
	return s.c.Members(ctx, key)
}
func (mute) Close() error { return nil }

func nothing(context.Context, fullNode) error { return nil }

func TestTargetKit(t *testing.T) {
	testtier.System(t)
	clean := virtualRaft("raft")
	as := func(change func(*raft.Client) harness.Client) func(context.Context, fullNode) (harness.Client, error) {
		return func(ctx context.Context, n fullNode) (harness.Client, error) {
			client, err := n.Dial(ctx)
			if err != nil {
				return nil, err
			}
			return change(client.(*raft.Client)), nil
		}
	}
	cases := []struct {
		what   string
		target broken
		finds  string
	}{
		{"clean", broken{Target: clean}, ""},
		{"lists alone", broken{Target: clean, dial: as(func(c *raft.Client) harness.Client { return listsOnly{c} })}, ""},
		{"sets alone", broken{Target: clean, dial: as(func(c *raft.Client) harness.Client { return setsOnly{c} })}, ""},
		{"no methods", broken{Target: clean, dial: as(func(*raft.Client) harness.Client { return mute{} })}, "it needs one of the method pairs"},
		{"no name", broken{Target: clean, name: " "}, "a target must have a name without whitespace"},
		{"a blank in the name", broken{Target: clean, name: "a b"}, "a target must have a name without whitespace"},
		{"does not start", broken{Target: unstartable{}}, "ready to serve"},
		{"one node too few", broken{Target: clean, start: func(ctx context.Context, env harness.Env, t harness.Target) (harness.Cluster, error) {
			env.Nodes--
			return t.Start(ctx, env)
		}}, "the requested number of nodes"},
		{"starts without time", broken{Target: clean, start: func(ctx context.Context, env harness.Env, t harness.Target) (harness.Cluster, error) {
			return t.Start(context.WithoutCancel(ctx), env)
		}}, "give up when its context is canceled"},
		{"kill does nothing", broken{Target: clean, kill: nothing}, "Kill must stop a node as a crash would"},
		{"restart does nothing", broken{Target: clean, restart: nothing}, "must start the node again"},
		{"data is lost", broken{Target: virtualRaft("raft/forgetful")}, "with the data on its disk"},
		{"kill restarts", broken{Target: clean, kill: func(ctx context.Context, n fullNode) error {
			return errors.Join(n.Kill(ctx), n.Restart(ctx))
		}, restart: nothing}, "keep it down until Restart"},
		{"kill takes all", broken{Target: clean, start: killsAll}, "the remaining majority keeps serving"},
		{"pause does nothing", broken{Target: clean, pause: nothing, resume: nothing}, "a paused node must do nothing"},
		{"resume does nothing", broken{Target: clean, resume: nothing}, "Resume must continue a paused node"},
		{"pause kills", broken{Target: clean, pause: func(ctx context.Context, n fullNode) error { return n.Kill(ctx) },
			resume: func(ctx context.Context, n fullNode) error { return n.Restart(ctx) }}, "PID must change on every start and at no other time"},
		{"vitals say running", broken{Target: clean, vitals: func(context.Context, fullNode) (harness.ProcessState, error) {
			return harness.ProcessState{State: harness.Running, PID: 7}, nil
		}}, "ProcessState must report whether the process is running"},
		{"cut does nothing", broken{Target: clean,
			cut:  func(context.Context, full, []harness.Link) error { return nil },
			mend: func(context.Context, full, []harness.Link) error { return nil }}, "the two sides of a partition cannot agree"},
		{"cut is not counted", broken{Target: clean, traffic: func(context.Context, full) (map[harness.Link]harness.Traffic, error) {
			return nil, nil
		}}, "the data that Cut blocked"},
		{"cuts do not nest", broken{Target: clean, mend: func(ctx context.Context, c full, links []harness.Link) error {
			for c.Mend(ctx, links) == nil { // until no cut is left
			}
			return nil
		}}, "partitions must nest"},
		{"mend does nothing", broken{Target: clean, mend: func(context.Context, full, []harness.Link) error { return nil }}, "Mend must restore the links"},
		{"a ghost leads", broken{Target: clean, leaders: func(context.Context) ([]string, error) { return []string{"n9"}, nil }}, "names of nodes"},
		{"never settles", broken{Target: clean, settled: func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }}, "Recovered must return nil once"},
		{"stops once", broken{Target: clean, start: stopsOnce}, "safe to call twice"},
		{"leaves goroutines", broken{Target: clean, stop: func(ctx context.Context, c harness.Cluster) error {
			go time.Sleep(time.Minute)
			return c.Stop(ctx)
		}}, "must not leak goroutines"},
		{"a success called a failure", broken{Target: clean, dial: as(func(c *raft.Client) harness.Client { return denying{listsOnly{c}} })},
			"definitely had no effect"},
		{"an ended context is ignored", broken{Target: clean, dial: func(ctx context.Context, n fullNode) (harness.Client, error) {
			return dials(wrapped{write: func(ctx context.Context, c *raft.Client, key string, value int64) (int64, error) {
				return c.Write(context.WithoutCancel(ctx), key, value)
			}})(context.WithoutCancel(ctx), n)
		}}, "an operation must return when its context is canceled"},
		{"mismatch is ok", broken{Target: clean, dial: dials(wrapped{swap: func(ctx context.Context, c *raft.Client, key string, old, value int64) (int64, error) {
			return c.Write(ctx, key, value)
		}})}, "a compare-and-set that does not match"},
		{"mismatch is unavailability", broken{Target: clean, dial: dials(wrapped{swap: func(ctx context.Context, c *raft.Client, key string, old, value int64) (int64, error) {
			return 0, harness.ErrNotApplied
		}})}, "a compare-and-set that does not match"},
		{"mismatch is indefinite", broken{Target: clean, dial: dials(wrapped{swap: func(ctx context.Context, c *raft.Client, key string, old, value int64) (int64, error) {
			return 0, errors.New("no")
		}})}, "a compare-and-set that does not match"},
	}
	for _, c := range testtier.Sample(4, cases) {
		synctest.Test(t, func(t *testing.T) {
			said := judged(t, func(tb testing.TB) {
				harnesstest.TargetKit{Patience: patience}.Test(tb, c.target)
			})
			finds(t, c.what, said, c.finds)
			time.Sleep(time.Minute) // until the leaked goroutines have ended
		})
	}
}

func TestFreshnessIsTested(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var only harness.Cluster
		shared := broken{Target: virtualRaft("raft"), start: func(ctx context.Context, env harness.Env, target harness.Target) (harness.Cluster, error) {
			var err error
			if only == nil {
				only, err = target.Start(ctx, env)
			}
			return only, err
		}, stop: func(context.Context, harness.Cluster) error { return nil }}
		said := judged(t, func(tb testing.TB) { harnesstest.TargetKit{Patience: patience}.Test(tb, shared) })
		finds(t, "one cluster for all", said, "a new, empty cluster")
		_ = only.Stop(t.Context())
	})
}

func TestStopIsTested(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running []harness.Cluster
		forEver := broken{Target: virtualRaft("raft"), stop: func(_ context.Context, c harness.Cluster) error {
			running = append(running, c)
			return nil
		}}
		said := judged(t, func(tb testing.TB) { harnesstest.TargetKit{Patience: patience}.Test(tb, forEver) })
		for _, c := range running {
			_ = c.Stop(t.Context())
		}
		finds(t, "never stops", said, "no node may respond after Stop")
		finds(t, "never stops", said, "must not leak goroutines")
	})
}

// killsAll starts a cluster in which killing one node kills all.
func killsAll(ctx context.Context, env harness.Env, target harness.Target) (harness.Cluster, error) {
	cluster, err := target.Start(ctx, env)
	if err != nil {
		return nil, err
	}
	domino := &brokenCluster{full: cluster.(full)}
	for _, n := range cluster.Nodes() {
		domino.nodes = append(domino.nodes, &brokenNode{n.(fullNode), broken{
			kill: func(ctx context.Context, _ fullNode) error {
				for _, other := range cluster.Nodes() {
					_ = other.(harness.Killer).Kill(ctx) // fails if the node is dead already
				}
				return nil
			},
			restart: func(ctx context.Context, _ fullNode) error {
				for _, other := range cluster.Nodes() {
					_ = other.(harness.Killer).Restart(ctx)
				}
				return nil
			},
		}})
	}
	return domino, nil
}

// stopsOnce starts a cluster that returns an error when it is stopped again.
func stopsOnce(ctx context.Context, env harness.Env, target harness.Target) (harness.Cluster, error) {
	cluster, err := target.Start(ctx, env)
	if err != nil {
		return nil, err
	}
	stops := 0
	return &brokenCluster{full: cluster.(full), nodes: cluster.Nodes(), bugs: broken{
		stop: func(ctx context.Context, c harness.Cluster) error {
			if stops++; stops > 1 {
				return errors.New("it is stopped already")
			}
			return c.Stop(ctx)
		},
	}}, nil
}

func TestHangingCallsAreFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		over := make(chan struct{})
		hangs := broken{Target: virtualRaft("raft"), dial: func(ctx context.Context, n fullNode) (harness.Client, error) {
			if ctx.Err() != nil {
				<-over
			}
			return n.Dial(ctx)
		}}
		said := judged(t, func(tb testing.TB) { harnesstest.TargetKit{Patience: patience}.Test(tb, hangs) })
		close(over)
		finds(t, "dial ignores its context", said, "an operation must return when its context is canceled")
	})
}

// TestTargetKitInRealTime runs without a fake clock and takes a few seconds.
func TestTargetKitInRealTime(t *testing.T) {
	testtier.System(t)
	harnesstest.TargetKit{Answer: 300 * time.Millisecond}.Test(t, virtualRaft("raft"))
}
