package nodes_test

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// killable is a fake host whose processes can be killed.
type killable struct{ *fake }

func (k killable) End(_ context.Context, id, _ string) error {
	k.set(id, nodes.State{ExitCode: 137})
	return nil
}

func TestKillingANodeIsOneEvent(t *testing.T) {
	f := newFake(t)
	seen := make(chan harness.Event, 10)
	cluster, err := nodes.Start(t.Context(), killable{f}, harness.Env{Nodes: 2, Event: func(e harness.Event) { seen <- e }}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: "server"}, {Name: "client"}} },
		Ready:     func(context.Context, *nodes.Node) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })

	if err := cluster.(*nodes.Cluster).Members()[0].Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	f.exits <- nodes.Exit{Node: "n1", Process: "client", ID: "n1/client", Code: 137}
	f.exits <- nodes.Exit{Node: "n1", Process: "server", ID: "n1/server", Code: 137}
	f.exits <- nodes.Exit{Node: "n2", Process: "client", ID: "n2/client", Code: 137} // capsize did not cause this one

	var kinds []harness.EventKind
	for e := range seen {
		if e.Kind != harness.NodeStarted {
			kinds = append(kinds, e.Kind)
		}
		if e.Kind == harness.NodeKilled {
			break
		}
	}
	if want := []harness.EventKind{harness.NodeStopped, harness.NodeKilled}; !slices.Equal(kinds, want) {
		t.Errorf("got %v, want %v", kinds, want)
	}
}

// logging is a killable host whose processes all have the same log.
type logging struct {
	killable
	log string
}

func (l logging) CopyLog(_ context.Context, to io.Writer, _ string, _ time.Time, _ int) error {
	_, err := io.WriteString(to, l.log)
	return err
}

func TestAServerThatGaveUpJoiningIsStartedAgain(t *testing.T) {
	for log, want := range map[string]harness.EventKind{
		"no donor\n" + strings.Repeat("shutting down\n", 20):   harness.NodeStarted,
		"no donor\npanic: nil map\n\ngoroutine 1 [running]:\n": harness.NodeCrashed,
		"the index is corrupt\n":                               harness.NodeCrashed,
	} {
		f := newFake(t)
		seen := make(chan harness.Event, 20)
		cluster, err := nodes.Start(t.Context(), logging{killable{f}, log}, harness.Env{Nodes: 2, Event: func(e harness.Event) { seen <- e }}, nodes.Spec{
			Processes:     func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: "server"}} },
			Ready:         func(context.Context, *nodes.Node) error { return nil },
			GaveUpJoining: func(log string) bool { return strings.Contains(log, "no donor") },
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
		await := func(kinds ...harness.EventKind) harness.EventKind {
			for {
				if e := <-seen; slices.Contains(kinds, e.Kind) {
					return e.Kind
				}
			}
		}

		for range cluster.Nodes() {
			await(harness.NodeStarted)
		}
		f.set("n1/server", nodes.State{ExitCode: 134, Started: time.Now()})
		f.exits <- nodes.Exit{Node: "n1", Process: "server", ID: "n1/server", Code: 134}
		if got := await(harness.NodeStarted, harness.NodeCrashed); got != want {
			t.Errorf("after the log %q, the next event is %s, want %s", log, got, want)
		}
	}
}

// hooked is a killable host that calls a function before it starts a process.
type hooked struct {
	killable
	beforeStart func(id string)
}

func (h *hooked) Start(ctx context.Context, id string) error {
	h.beforeStart(id)
	return h.killable.Start(ctx, id)
}

func TestACrashDuringARestartIsNotTakenForTheFault(t *testing.T) {
	f := newFake(t)
	host := &hooked{killable{f}, func(string) {}}
	exits := make(chan harness.EventKind, 10)
	onEvent := func(e harness.Event) {
		if e.Kind == harness.NodeStopped || e.Kind == harness.NodeCrashed {
			exits <- e.Kind
		}
	}
	cluster, err := nodes.Start(t.Context(), host, harness.Env{Nodes: 1, Event: onEvent}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: "server"}, {Name: "sidecar"}} },
		Ready:     func(context.Context, *nodes.Node) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })

	var kinds []harness.EventKind
	exit := func(code int) {
		f.exits <- nodes.Exit{Node: "n1", Process: "server", ID: "n1/server", Code: code}
		kinds = append(kinds, <-exits)
	}
	host.beforeStart = func(id string) {
		if id == "n1/sidecar" {
			exit(2)
		}
	}
	node := cluster.(*nodes.Cluster).Members()[0]
	for _, action := range []func(context.Context) error{node.Kill, node.Restart, node.Kill} {
		if err := action(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	exit(137)

	if want := []harness.EventKind{harness.NodeCrashed, harness.NodeStopped}; !slices.Equal(kinds, want) {
		t.Errorf("got %v, want %v", kinds, want)
	}
}
