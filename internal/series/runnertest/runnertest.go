// Package runnertest gives tests a runner without a command line.
package runnertest

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/program"
	"github.com/capsize-dev/capsize/workloads"
)

// New returns a runner with all built-in parts. Its messages go to the test's log, and a file that it cannot write fails the test.
func New(t *testing.T) *runner.Runner {
	return &runner.Runner{Parts: parts(), Display: display{&console.Console{Stderr: t.Output()}, t}}
}

// Main is the TestMain of a package whose tests simulate runs, each of which starts the test binary again.
func Main(m *testing.M) {
	if !virtualtime.IsChild() {
		m.Run()
	} else if err := (&runner.Runner{Parts: parts()}).RecordVirtual(os.Stdin); err != nil {
		panic(err)
	}
}

func parts() plans.Parts {
	return plans.Parts{Targets: targets.All(), Workloads: workloads.All(), Faults: nemesis.All(), Program: program.Target, Flags: true}
}

type display struct {
	runner.Display
	t *testing.T
}

func (d display) Warn(err error) {
	if err != nil {
		d.t.Error(err)
	}
}
