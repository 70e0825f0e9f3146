package nodes_test

import (
	"context"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// limitingHost accepts every limit.
type limitingHost struct{ *fake }

func (limitingHost) CanSqueeze(harness.Squeeze) error { return nil }

func (limitingHost) Limit(context.Context, string, harness.Squeeze) error { return nil }

func TestALogIsSearchedBeforeTheFirstFaultThatWouldExcuseIt(t *testing.T) {
	const stack = "\n\ngoroutine 1 [running]:\nmain.main()\n"
	host, seen := limitingHost{newFake(t)}, make(chan harness.Event, 20)
	started, err := nodes.Start(t.Context(), host, harness.Env{Nodes: 2, Event: func(e harness.Event) { seen <- e }}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: "server"}} },
		Ready:     func(context.Context, *nodes.Node) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = started.Stop(context.Background()) }()
	squeeze := func(node string) {
		if err := started.(*nodes.Cluster).Node(node).Squeeze(t.Context(), harness.Squeeze{Memory: 1 << 20}); err != nil {
			t.Fatal(err)
		}
	}

	// The panic of n2 is already known as a crash.
	host.log = "panic: before" + stack
	host.exits <- nodes.Exit{Node: "n2", Process: "server", ID: "n2/server", Code: 2}
	for e := range seen {
		if e.Kind == harness.NodeCrashed {
			break
		}
	}
	squeeze("n1")
	squeeze("n2")
	host.log = "panic: during" + stack
	squeeze("n1")

	var logged []string
	for len(seen) > 0 {
		if e := <-seen; e.Kind == harness.NodeLogged {
			logged = append(logged, e.Node+" "+e.Log+"\n")
		}
	}
	if want := []string{"n1 panic: before" + stack}; !slices.Equal(logged, want) {
		t.Errorf("got %q, want %q", logged, want)
	}
}
