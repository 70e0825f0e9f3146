package nodes_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// End times out at once if n2 gets its stop signal.
func (f *fake) End(_ context.Context, id, signal string) error {
	if signal == "TERM" && strings.HasPrefix(id, "n2/") {
		return context.DeadlineExceeded
	}
	f.set(id, nodes.State{})
	return nil
}

// eventList collects the events of a cluster.
type eventList struct {
	mu  sync.Mutex
	all []harness.Event
}

func (l *eventList) add(e harness.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, e)
}

func (l *eventList) of(kind harness.EventKind) (found []harness.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.all {
		if e.Kind == kind {
			found = append(found, e)
		}
	}
	return found
}

func TestAStopThatBecomesAKillIsReported(t *testing.T) {
	var events eventList
	cluster, err := newFake(t).start(harness.Env{Event: events.add})
	if err != nil {
		t.Fatal(err)
	}
	n1, n2 := cluster.Node("n1"), cluster.Node("n2")
	server, err := n2.Process("server")
	if err != nil {
		t.Fatal(err)
	}

	for i, step := range []struct {
		node   *nodes.Node
		end    func(context.Context) error
		forced bool
	}{
		{n1, n1.Terminate, false}, {n2, n2.Terminate, true}, {n2, n2.Kill, false}, {n2, server.(harness.Stopper).Terminate, true},
	} {
		if err := step.end(t.Context()); err != nil {
			t.Fatal(err)
		}
		if now, _ := step.node.ProcessState(t.Context()); now.State != harness.Dead || now.Forced != step.forced {
			t.Errorf("step %d: %+v", i, now)
		}
		if err := step.node.Restart(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if notes := events.of(harness.Noticed); len(notes) != 1 || !strings.HasPrefix(notes[0].Text, "process server on n2 was killed") {
		t.Errorf("the notes are %+v", notes)
	}
}

// SignalChildren treats the children of a process as one entry of the table. Those of n2 ignore SIGTERM.
func (f *fake) SignalChildren(ctx context.Context, id, name, signal string) (nodes.State, error) {
	gone, err := f.State(ctx, id+"/"+name+" is gone")
	if signal == "KILL" || signal == "TERM" && !strings.HasPrefix(id, "n2/") {
		f.set(id+"/"+name+" is gone", nodes.State{Running: true})
	}
	return nodes.State{Running: !gone.Running, PID: 7}, err
}

func TestAStopOfAChildProcessWaitsOrKills(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	var events eventList
	cluster, err := nodes.Start(t.Context(), newFake(t), harness.Env{Nodes: 2, Event: events.add}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{{Name: "supervisor", Children: []string{"server"}}}
		},
		Ready: func(context.Context, *nodes.Node) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cluster.Stop(context.Background()) }()

	for i, forced := range []bool{false, true} {
		server, err := cluster.Nodes()[i].(harness.Divisible).Process("server")
		if err != nil {
			t.Fatal(err)
		}
		if err := server.(harness.Stopper).Terminate(t.Context()); err != nil {
			t.Fatal(err)
		}
		if now, _ := server.(harness.ProcessInspector).ProcessState(t.Context()); now.State != harness.Dead || now.Forced != forced {
			t.Errorf("%s: %+v", server.Name(), now)
		}
	}
	if notes := events.of(harness.Noticed); len(notes) != 1 || !strings.HasPrefix(notes[0].Text, "process server on n2 was killed") {
		t.Errorf("the notes are %+v", notes)
	}
}

func TestANodeWithTwoProcessesStartsOnce(t *testing.T) {
	var events eventList
	cluster, err := nodes.Start(t.Context(), newFake(t), harness.Env{Nodes: 1, Event: events.add}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: "server"}, {Name: "client"}} },
		Ready:     func(context.Context, *nodes.Node) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cluster.Stop(context.Background()) }()

	n := cluster.Nodes()[0].(harness.Killer)
	for _, step := range []func(context.Context) error{n.Restart, n.Kill, n.Restart} {
		if err := step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if starts := events.of(harness.NodeStarted); len(starts) != 2 {
		t.Errorf("a start and a restart are reported as %+v", starts)
	}
}

func TestAKillThatIsReportedAfterTheRestartIsStillOurs(t *testing.T) {
	exits := make(chan harness.EventKind, 2)
	host := newFake(t)
	cluster, err := host.start(harness.Env{Event: func(e harness.Event) {
		if e.Kind != harness.NodeStarted {
			exits <- e.Kind
		}
	}})
	if err != nil {
		t.Fatal(err)
	}
	n1 := cluster.Node("n1")
	if err := errors.Join(n1.Kill(t.Context()), n1.Restart(t.Context())); err != nil {
		t.Fatal(err)
	}

	for _, want := range []harness.EventKind{harness.NodeStopped, harness.NodeKilled} {
		host.exits <- nodes.Exit{Node: "n1", Process: "server", ID: "n1/server", Code: 137}
		if got := <-exits; got != want {
			t.Errorf("the exit was reported as %s, want %s", got, want)
		}
	}
}
