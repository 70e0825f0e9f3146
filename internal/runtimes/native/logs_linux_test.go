package native_test

import (
	"context"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestACrashIsReportedWithAPanicFromBeforeAFlood(t *testing.T) {
	crashes := make(chan harness.Event, 1)
	c := started(t, harness.Env{Nodes: 1, Event: func(e harness.Event) {
		if e.Kind == harness.NodeCrashed {
			crashes <- e
		}
	}}, "echo 'panic: early'; yes 'goroutine 1 [running]:' | head -c 25000000; exit 2")
	if e := <-crashes; !strings.HasPrefix(e.Log, "panic: early\ngoroutine") {
		t.Errorf("the event is %+v", e)
	}

	n := c.Node("n1")
	for _, step := range []func(context.Context) error{n.Kill, n.Wipe} {
		if err := step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if summary, err := c.LogSummary(t.Context(), "n1"); err != nil || !strings.HasPrefix(summary, "panic: early\n") || len(summary) > 1<<20 {
		t.Errorf("after a wipe, the summary has %d bytes, and begins with %.50q: %v", len(summary), summary, err)
	}
}
