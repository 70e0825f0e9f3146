package program

import (
	"context"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestANodeKeepsItsDiskAndItsVersion(t *testing.T) {
	nativetest.Need(testtier.System(t), "sh")
	server := func(version string) plans.Command {
		return plans.Command{"sh", "-c", "echo " + version + " >> starts; echo edited > config; exec sleep 600"}
	}
	old, err := newTarget(plans.Plan{
		Run: server("v1"), UpgradeTo: server("v2").String(), Empty: "echo prepared >> starts", Files: []string{"config=original"},
		Admin: []string{"show=cat starts", "config=cat config"},
	}, harness.Role{Name: "db", Nodes: []string{"db"}}) // a role needs no protocol
	if err != nil {
		t.Fatal(err)
	}

	host, env := hostFor(harness.Env{Runtime: harness.NativeRuntime})
	spec, err := old.specFor(env)
	if err != nil {
		t.Fatal(err)
	}
	c := &joinedCluster{t: t}
	if c.Cluster, err = nodes.StartRoles(t.Context(), host, env, []nodes.Role{{Name: "db", Nodes: []string{"db"}, Spec: spec}}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Stop(context.Background()) })

	n := c.node(1)
	shows := func(command, want string) func(context.Context) error {
		return until(command+" to print "+want, func() bool {
			got, _ := n.Administer(t.Context(), command)
			return strings.Join(strings.Fields(got), " ") == want
		})
	}
	c.do(shows("show", "prepared v1"), shows("config", "edited"))
	if err := n.Upgrade(t.Context()); err == nil {
		t.Error("a running node was upgraded")
	}
	c.do(n.Terminate, n.Upgrade, shows("config", "edited"), n.Restart, shows("show", "prepared v1 v2"))
	c.do(n.Kill, n.Restart, shows("show", "prepared v1 v2 v2"))
	c.do(n.Kill, n.Wipe, n.Restart, shows("show", "prepared v2"))
}
