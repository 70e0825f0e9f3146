package targets_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/virtual"
)

func TestSimulatedDatastoresLabelTheirMessages(t *testing.T) {
	names := []string{"etcd@3.5.2", "etcd,snapshot-count=7", "nats-stream@2.14.5,ping_max=3"}
	for _, target := range targets.All() {
		if name := target.Name(); strings.HasPrefix(name, "raft") || strings.HasPrefix(name, "etcd") || strings.HasPrefix(name, "nats") {
			names = append(names, name)
		}
	}

	for _, name := range names {
		target, err := builtIn.Target(name)
		if err != nil {
			t.Fatal(err)
		}
		if harness.AboutOf(target).LabelMessages == nil || harness.AboutOf(virtual.InProcess(name, target)).LabelMessages == nil {
			t.Errorf("%s has no labeler", name)
		}
	}
}
