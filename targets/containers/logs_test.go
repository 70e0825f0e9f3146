package containers_test

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// flooder logs a panic in the middle of a line of its standard output, then more than the engine keeps, and exits with
// code 42 at SIGINT.
const flooder = "flooder"

func flood(context.Context, []string, func(string)) error {
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt)
	fmt.Print("an unfinished line")
	fmt.Fprintln(os.Stderr, "panic: early\n\ngoroutine 1 [running]:")
	line := strings.Repeat("x", 10_000) + "\n"
	for range 7000 {
		fmt.Fprint(os.Stderr, line)
	}
	fmt.Fprintln(os.Stderr, "end")
	<-interrupted
	os.Exit(42)
	return nil
}

func TestAFloodHidesNoPanicAndTheStopSignalArrives(t *testing.T) {
	t.Parallel()
	spec := serving(flooder)
	spec.Processes = func(nodes.Member) []nodes.Process {
		server := nodes.SelfProcess("server", flooder)
		server.StopSignal = "SIGINT"
		return []nodes.Process{server}
	}
	cluster := startSpec(t, 1, spec, containers.Start)

	var summary string
	until(t, "it has written everything", func() bool {
		summary, _ = cluster.LogSummary(t.Context(), "n1")
		return strings.Contains(summary, "\nend\n")
	})
	if !strings.HasPrefix(summary, "panic: early\n") || !strings.Contains(summary, "[capsize dropped ") {
		t.Errorf("the summary begins with %.100q", summary)
	}

	n := cluster.Node("n1")
	err := n.Terminate(t.Context())
	if now, _ := n.ProcessState(t.Context()); err != nil || now.How != "exit code 42" {
		t.Errorf("it ended with %+v, %v", now, err)
	}
}
