package targets_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/virtual"
)

func TestSimulatedDatastoresLabelTheirMessages(t *testing.T) {
	var names []string
	for _, target := range targets.All() {
		if strings.HasPrefix(target.Name(), "raft") {
			names = append(names, target.Name())
		}
	}
	for _, d := range declarations(t) {
		if len(d.suite.Labelled) == 0 {
			continue
		}
		names = append(names, d.suite.Labelled...)
		for _, target := range d.Targets() {
			names = append(names, target.Name())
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
