package nodes_test

import (
	"context"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// The fake host says "panic: ID is broken" for every process.
func TestTheSummaryHasTheFailuresOfTheServerAlone(t *testing.T) {
	cluster, err := nodes.Start(t.Context(), newFake(t), harness.Env{Nodes: 1}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{{Name: "server"}, nodes.SandboxProcess("client", "spawner")}
		},
		Ready:  func(context.Context, *nodes.Node) error { return nil },
		Redact: strings.NewReplacer("panic", "{env:LEVEL}").Replace, // which must not hide the failure
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cluster.Stop(context.Background()) }()

	summary, err := cluster.(*nodes.Cluster).LogSummary(t.Context(), "n1")
	if err != nil || !strings.HasPrefix(summary, "panic:  {env:LEVEL}: n1/server") || strings.Contains(summary, "n1/client") {
		t.Errorf("%q, %v", summary, err)
	}
}
