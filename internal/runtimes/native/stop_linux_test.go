package native_test

import (
	"context"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestAProgramGetsItsStopSignal(t *testing.T) {
	nativetest.Need(testtier.System(t))
	const script = "trap 'exit 42' INT; trap '' TERM; env | grep SIGNAL; echo end; while :; do sleep 0.05; done"
	cluster, err := nodes.Start(t.Context(), native.New(), harness.Env{Nodes: 1}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{{Name: "server", Command: []string{shell, "-c", script}, StopSignal: "SIGINT"}}
		},
		Ready: func(context.Context, *nodes.Node) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cluster.Stop(context.Background()) }()

	n := cluster.(*nodes.Cluster).Node("n1")
	if variables := said(t, n.Cluster(), "n1"); len(variables) > 0 {
		t.Errorf("the program sees %v", variables)
	}
	err = n.Terminate(t.Context())
	if now, _ := n.ProcessState(t.Context()); err != nil || now.How != "exit code 42" || now.Forced {
		t.Errorf("it ended with %+v, %v", now, err)
	}
}
