package containers_test

import (
	"context"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestAPublishedPortFollowsAMoveButTheOldAddressDoesNot(t *testing.T) {
	t.Parallel()
	c := startSpec(t, 2, serving(visitor), func(ctx context.Context, env harness.Env, spec nodes.Spec) (harness.Cluster, error) {
		env.NodesMove = true
		return containers.StartWithoutBridge(ctx, env, spec)
	})
	n1, n2 := c.Node("n1"), c.Node("n2")
	mover, err := n2.Mover()
	if err != nil {
		t.Fatal(err)
	}
	do := func(steps ...func(context.Context) error) {
		t.Helper()
		for _, step := range steps {
			if err := step(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	want := func(from *nodes.Node, host, response string) {
		t.Helper()
		if got := visits(t.Context(), from, "tcp "+host); !strings.Contains(got, response) {
			t.Errorf("%s visited %s: got %q, want %q", from.Name(), host, got, response)
		}
	}
	until(t, "both serve", func() bool { return visits(t.Context(), n1, "tcp n2") == "ok\n" })

	for range 2 {
		old := n2.IP().String()
		do(n2.Kill, mover.Depart)
		want(n1, "n2", "no such host")

		do(mover.Arrive, n2.Restart)
		until(t, "n2 serves again", func() bool { return visits(t.Context(), n2, "tcp n1") == "ok\n" })
		want(n1, "n2", "ok")
		want(n2, "n2", "ok")
		want(n1, old, "connection refused")
		if name := c.NameOf(n2.IP().String()); name != "n2" {
			t.Errorf("the new address %s belongs to %q", n2.IP(), name)
		}
	}
}
