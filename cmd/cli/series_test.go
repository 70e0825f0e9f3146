package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/debug/repro"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// The plan leaves its faults open, so seed 3 is a swarm and seed 4 has the recommended faults. Its runs are too short for a verdict,
// which makes every command keep them.
func TestASeedIsTheSameRunInEveryCommand(t *testing.T) {
	testtier.Slow(t)
	if err := virtualtime.Repeatable("-test.run=^$"); err != nil {
		t.Skip(err)
	}
	t.Chdir(t.TempDir())

	for seed, nemesis := range map[uint64]string{3: "swarm", 4: "partition,pause,kill"} {
		writeFile(t, "plan.yaml", fmt.Sprintf("target: raft\nruntime: simulation\nrate: 1\ntime_limit: 3s\nseed: %d\n", seed))
		var first string
		for _, arguments := range []string{"run --runs 2", "run --runs 2 --bisect lost", "repro --runs 1", "nightly --runs 1"} {
			out := t.TempDir()
			printed, _ := command(t, append(strings.Fields(arguments), "plan.yaml", "--jobs", "1", "--out", out)...)
			dir, info := runWithSeed(t, out, seed)
			first = cmp.Or(first, dir)
			if info.Nemesis != nemesis || !repro.SameHistory(dir, first) {
				t.Errorf("%s: seed %d ran under %q, and must have the history of the first command under %q:\n%s",
					arguments, seed, info.Nemesis, nemesis, printed)
			}
		}
	}
}

// runWithSeed returns the run that has a seed, in a directory of runs or in a nightly directory.
func runWithSeed(t *testing.T, out string, seed uint64) (dir string, info harness.RunInfo) {
	t.Helper()
	direct, _ := filepath.Glob(filepath.Join(out, "2*"))
	nightly, _ := filepath.Glob(filepath.Join(out, nightdir.RunsDir, "2*"))
	for _, dir := range append(direct, nightly...) {
		if err := (store.Folder{Dir: dir}).ReadJSON(store.RunFile, &info); err == nil && info.Seed == seed {
			return dir, info
		}
	}
	return "", harness.RunInfo{}
}

func TestASearchKeepsTheTimingThatItWasGiven(t *testing.T) {
	a := newApp(everything(), io.Discard, io.Discard)
	for _, given := range []plans.Plan{{Interval: 4 * time.Second}, {Require: "recovery=5s"}, {Expect: "violation"}, {}} {
		isOpen := reflect.ValueOf(given).IsZero()
		given.Runtime = harness.VirtualRuntime
		series, err := a.runner.Series(given)
		if err != nil || series.HasSwarms() != isOpen {
			t.Errorf("%s: has swarms: %t, %v", given.Text(), !isOpen, err)
		}
	}
}

func TestThePlanInTheCurrentDirectoryIsUsedWhateverItsKeys(t *testing.T) {
	t.Chdir(t.TempDir())
	a := newApp(everything(), io.Discard, io.Discard)
	if p, err := a.planOf(a.runCommand(), nil, plans.Plan{}); err != nil || p.Target != "" {
		t.Errorf("without a file, got the target %q, %v", p.Target, err)
	}

	writeFile(t, plans.DefaultFile, "target: raft/local-reads\n")
	if p, err := a.planOf(a.runCommand(), nil, plans.Plan{}); err != nil || p.Target != "raft/local-reads" {
		t.Errorf("got the target %q, %v", p.Target, err)
	}
	if p, err := a.planOf(a.runCommand(), []string{"lww"}, plans.Plan{}); err != nil || p.Target != "lww" || p.File != "" {
		t.Errorf("with an argument, got the target %q from %q, %v", p.Target, p.File, err)
	}

	writeFile(t, plans.DefaultFile, "targte: raft\n")
	if _, err := a.planOf(a.runCommand(), nil, plans.Plan{}); err == nil || !strings.Contains(err.Error(), `capsize.yaml:1:1: unknown key "targte"`) {
		t.Errorf("got %v", err)
	}
}

func TestAdviceCanNameEveryCommand(t *testing.T) {
	root := advisedApp().root()
	root.InitDefaultCompletionCmd()
	if names := commandNames(root); !slices.Equal(names, cmdline.Subcommands) {
		t.Errorf("the commands are %q, but cmdline.Subcommands has %q", names, cmdline.Subcommands)
	}
}

func TestASwarmDrawsTheWorkloadsThatItCanRun(t *testing.T) {
	a := newApp(everything(), io.Discard, io.Discard)
	for _, c := range []struct {
		target, concurrency string
		drawsLog            bool
	}{{"etcd", "2n", false}, {"etcd", "4n", true}, {"redis", "", true}} {
		drawsLog := false
		for seed := range uint64(60) {
			given := plans.Plan{Target: c.target, Concurrency: c.concurrency, Nemesis: "swarm", Runtime: harness.ContainerRuntime, Seed: &seed}
			_, p, err := resolve(a, given)
			if err != nil {
				t.Fatalf("%+v, seed %d: %v", c, seed, err)
			}
			drawsLog = drawsLog || p.Workload == "log"
		}
		if drawsLog != c.drawsLog {
			t.Errorf("%+v: the swarm draws log: %t", c, drawsLog)
		}
	}
}

func TestRetentionNeedsAClientThatCanReportIt(t *testing.T) {
	a := newApp(everything(), io.Discard, io.Discard)
	test, _, err := resolve(a, plans.Plan{Target: "nats-stream", Workload: "log", Retention: true, Runtime: harness.ContainerRuntime})
	if err == nil {
		test.Out = t.TempDir()
		_, err = harness.Run(t.Context(), test)
	}
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "cannot tell discarded records from lost ones") {
		t.Errorf("got %v", err)
	}
}
