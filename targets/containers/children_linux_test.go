package containers_test

import (
	"context"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestTheCrashOfAChildIsAnEvent(t *testing.T) {
	t.Parallel()
	crashes := make(chan harness.Event, 1)
	startSpec(t, 1, serving(forker), func(ctx context.Context, env harness.Env, spec nodes.Spec) (harness.Cluster, error) {
		env.Event = func(e harness.Event) {
			if e.Kind == harness.ChildCrashed || e.Kind == harness.NodeCrashed {
				select {
				case crashes <- e:
				default:
				}
			}
		}
		return containers.Start(ctx, env, spec)
	})

	if e := <-crashes; e.Kind != harness.ChildCrashed || e.Node != "n1" || !strings.HasSuffix(e.Text, " died of SIGABRT") {
		t.Errorf("the event is %+v", e)
	}
}
