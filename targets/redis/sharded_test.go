package redis

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestLayout(t *testing.T) {
	for size, want := range map[int]string{
		6: "[[n1 n4] [n3 n6] [n5 n2]]",
		7: "[[n1 n5] [n4 n3 n7] [n6 n2]]",
		9: "[[n1 n5 n9] [n4 n3 n8] [n7 n2 n6]]",
	} {
		if got := fmt.Sprint(layout(nodes.Names(size))); got != want {
			t.Errorf("%d nodes: got %s, want %s", size, got, want)
		}
	}
}

func TestASmallClusterIsRefused(t *testing.T) {
	_, err := datastore.Target(Protocol(), redis.clusterLayout()).Start(t.Context(), harness.Env{Nodes: 5})
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "at least 6 nodes, not 5") {
		t.Errorf("got %v", err)
	}
}

func TestCheckClusterOption(t *testing.T) {
	for name, want := range map[string]string{
		"cluster-require-full-coverage": "<nil>",
		"sentinel.quorum":               "no sentinels",
		"down-after-milliseconds":       "no sentinels",
		"cluster-announce-ip":           "to connect the nodes",
		"loadmodule":                    "can run other code",
	} {
		if err := checkClusterOption(name, "1"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
	}
}
