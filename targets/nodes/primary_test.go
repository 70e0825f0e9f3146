package nodes

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestAPairKeepsItsLeaderWhileTheReplicaRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		failures := 0 // that the replica has left
		spec := Spec{
			Project: &project.Project{}, Routed: 1, LeaderOptional: true,
			Ready:   func(context.Context, *Node) error { return nil },
			Current: func(context.Context, *Cluster) error { return nil },
			Leader: func(_ context.Context, n *Node) (string, error) {
				if n.name == "replica" && failures > 0 {
					failures--
					return "", errors.New("starting up")
				}
				return "primary", nil
			},
		}
		d, _ := newDeployment(nil, harness.Env{}, []Role{{Nodes: []string{"primary", "replica"}, Spec: spec}})
		c := d.roles[0]

		failures = 3
		if err := c.waitReady(t.Context()); err != nil || !c.led {
			t.Fatalf("the cluster has no leader: %v", err)
		}
		failures = 1
		if got, err := c.leaders(t.Context()); err != nil || !slices.Equal(got, []string{"primary"}) {
			t.Errorf("got %q, %v", got, err)
		}
	})
}
