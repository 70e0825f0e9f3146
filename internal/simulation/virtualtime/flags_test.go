package virtualtime_test

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/workloads"
)

func needRepeatableRuns(t *testing.T) {
	t.Helper()
	if virtualtime.IsChild() {
		return
	}
	err := virtualtime.Repeatable("-test.run=^$")
	if errors.Is(err, virtualtime.ErrNoTrace) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func raftTarget(name string) harness.Target {
	all := raft.Targets()
	return all[slices.IndexFunc(all, func(t harness.Target) bool { return t.Name() == name })]
}

// runAs makes a run in a subtest, since a child records only the first run of its test.
func runAs(t *testing.T, name string, test harness.Test) (results harness.Results) {
	t.Helper()
	out := t.TempDir()
	t.Run(name, func(t *testing.T) {
		test.Out = out
		var err error
		if results, err = run(t, test); err != nil {
			t.Fatal(err)
		}
	})
	if t.Failed() {
		t.FailNow()
	}
	return results
}

func TestOptionsThatNodesNeverSeeKeepTheHistory(t *testing.T) {
	needRepeatableRuns(t)
	if !virtualtime.IsChild() {
		t.Setenv("UNREAD_SECRET", "correct horse battery staple")
	}
	plain := harness.Test{
		Target: raftTarget("raft"), Workload: workloads.Register(), Runtime: harness.VirtualRuntime, Seed: 7, Nodes: 3,
		Nemesis: lanes(t, "partition,kill,pause + hang,reset"), TimeLimit: 4 * time.Second, Rate: 200,
	}
	options := map[string]func(*harness.Test){
		"fail-fast": func(test *harness.Test) { test.FailFast = true },
		"env":       func(test *harness.Test) { test.Env = []string{"UNREAD=1", "UNREAD_SECRET"} },
		"require": func(test *harness.Test) {
			test.Require = harness.Needs{Guarantees: []harness.Guarantee{harness.Durable}, Recovery: time.Minute}
		},
		"command": func(test *harness.Test) {
			test.Argv = []string{"capsize", "run", "--verbose"}
			test.Repro = "capsize run raft --seed 7"
		},
		"preview": func(test *harness.Test) {
			test.Preview = true
			test.Watch = func(harness.Status) {}
			test.Log = slog.New(slog.NewTextHandler(t.Output(), nil))
		},
	}

	want := runAs(t, "plain", plain)
	for name, set := range options {
		test := plain
		set(&test)
		got := runAs(t, name, test)
		if virtualtime.IsChild() {
			continue
		}
		t.Log("comparing", name)
		same(t, want.Dir, got.Dir)
		if got.Require.String() != test.Require.String() || !slices.Equal(got.Recorded.Info.Env, test.Env) {
			t.Errorf("%s: the run has lost its options: require %q, env %q", name, got.Require, got.Recorded.Info.Env)
		}
	}
}

func TestFailFastOnlyShortensTheHistory(t *testing.T) {
	testtier.Slow(t)
	needRepeatableRuns(t)
	kill := nemesis.Kill(nemesis.Leader)
	beforeElection := harness.Trigger{After: -time.Millisecond, Who: "leader", What: "changes"}
	for name, schedule := range map[string][][]harness.Strike{
		"fixed times": {{{At: 500 * time.Millisecond, For: time.Second, Fault: kill}}},
		"before an event": {
			{{At: 100 * time.Millisecond, For: 3 * time.Second, Fault: kill}},
			{{At: time.Second, When: beforeElection, For: time.Second, Fault: kill}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			test := harness.Test{
				Target: raftTarget("raft/lost-append"), Workload: workloads.Append(), Runtime: harness.VirtualRuntime, Seed: 1,
				Nodes: 3, Concurrency: 12, Keys: 2, Rate: 400, TimeLimit: 10 * time.Second, Schedule: schedule,
			}
			whole := runAs(t, "whole", test)
			test.FailFast = true
			short := runAs(t, "short", test)
			if virtualtime.IsChild() {
				return
			}

			end := short.Recorded.Info.LoadEnd
			if short.Verdict != harness.Invalid || end >= test.TimeLimit {
				t.Fatalf("%s (%s) after %s", short.Verdict, short.Reason, end)
			}
			want := linesBefore(t, whole.Dir, end)
			if got := linesBefore(t, short.Dir, end); len(want) < 50 || !slices.Equal(got, want) {
				t.Errorf("before %s the histories have %d and %d lines, which are not the same", end, len(want), len(got))
			}
		})
	}
}

// linesBefore returns the lines of a history up to a time.
func linesBefore(t *testing.T, dir string, end time.Duration) []string {
	t.Helper()
	var lines []string
	for line := range strings.Lines(recorded(t, dir, store.HistoryFile)) {
		var op struct{ T time.Duration }
		if err := json.Unmarshal([]byte(line), &op); err != nil {
			t.Fatal(err)
		}
		if op.T < end {
			lines = append(lines, line)
		}
	}
	return lines
}

// leakyTarget crashes the process of the run with a secret.
type leakyTarget struct{ socketTarget }

func (leakyTarget) Start(context.Context, harness.Env) (harness.Cluster, error) {
	go panic("password " + os.Getenv("PASSWORD"))
	select {}
}

func TestACrashDoesNotRevealASecret(t *testing.T) {
	const password = "correct-horse-battery"
	if !virtualtime.IsChild() {
		t.Setenv("PASSWORD", password)
	}
	results, err := run(t, harness.Test{Target: leakyTarget{}, Workload: workloads.Register(), Env: []string{"PASSWORD"}})
	if err == nil {
		t.Fatal("the run did not fail")
	}
	for _, text := range []string{err.Error(), recorded(t, results.Dir, "output.log"), recorded(t, results.Dir, store.RunFile)} {
		if strings.Contains(text, password) || !strings.Contains(text, "password {env:PASSWORD}") {
			t.Errorf("the secret is not redacted:\n%s", text)
		}
	}
}
