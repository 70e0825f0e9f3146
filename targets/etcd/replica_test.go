package etcd

import (
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/internal/datastore/catchup"
)

func TestOnlyAMemberThatLacksEntriesLags(t *testing.T) {
	ahead := replicaState{node: "n1", position: catchup.Position{Applied: 20}, revision: 9}
	behind := replicaState{node: "n2", position: catchup.Position{Applied: 15}, revision: 4}
	for _, err := range []error{mismatch(ahead, behind), mismatch(behind, ahead)} {
		var lag catchup.Lag
		if !errors.As(err, &lag) || lag.Node != "n2" || lag.Position != behind.position {
			t.Errorf("a member that is behind: %#v", err)
		}
	}

	diverged := replicaState{node: "n2", position: ahead.position, revision: 4}
	if err := mismatch(ahead, diverged); err == nil || errors.As(err, new(catchup.Lag)) {
		t.Errorf("a member that has diverged: %#v", err)
	}
}
