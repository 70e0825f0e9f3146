package cli_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/targets/virtual"
	"github.com/capsize-dev/capsize/workloads"
)

var update = flag.Bool("update", false, "write what the commands print into the scripts")

func TestMain(m *testing.M) {
	local.Main(targets.Services())
	testtier.Overlap(4)
	testscript.Main(suite{m}, map[string]func(){
		"capsize": func() {
			catalogue := cli.Catalogue{
				Targets:   append(append(targets.All(), simulated()...), unstartable{}, hanging{simulated()[0]}),
				Workloads: workloads.All(),
				Faults:    nemesis.All(),
				Models:    workloads.Models(),
			}
			os.Exit(cli.Main(context.Background(), catalogue, os.Args[1:]))
		},
	})
}

// suite runs the tests, unless testscript has found that this process was started as capsize.
type suite struct{ *testing.M }

func (s suite) Run() int {
	os.Args[0] = "capsize" // the workers and simulations that a test starts inherit this name
	memory.TuneGCForManyShortHistories()
	return s.M.Run()
}

// TestTargetsServeWhatTheyRecommend checks that each target says which workloads it serves.
func TestTargetsServeWhatTheyRecommend(t *testing.T) {
	for _, target := range targets.All() {
		about := target.(harness.Describer).About()
		for _, w := range workloads.All() {
			if w.Name == about.Recommended.Workload && (about.Client == nil || w.Accepts(about.Client) != nil) {
				t.Errorf("%s recommends the workload %s, and its About.Client does not serve it", target.Name(), w.Name)
			}
		}
	}
}

// simulated returns the targets of package raft, whose nodes run inside this process: simulated, simulated/lease, …
func simulated() []harness.Target {
	var all []harness.Target
	for _, t := range raft.Targets() {
		all = append(all, virtual.InProcess("simulated"+strings.TrimPrefix(t.Name(), "raft"), t))
	}
	return all
}

// unstartable is a target whose clusters do not start.
type unstartable struct{}

func (unstartable) Name() string { return "unstartable" }

func (unstartable) Start(context.Context, harness.Env) (harness.Cluster, error) {
	return nil, errors.New("start unstartable: n1 exited: disk on fire")
}

// hanging is a target whose clients sometimes do not return.
type hanging struct{ harness.Target }

func (hanging) Name() string { return "hanging" }

func (h hanging) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	c, err := h.Target.Start(ctx, env)
	return hangingCluster{c}, err
}

type hangingCluster struct{ harness.Cluster }

func (c hangingCluster) Nodes() []harness.Node {
	var nodes []harness.Node
	for _, n := range c.Cluster.Nodes() {
		nodes = append(nodes, hangingNode{n})
	}
	return nodes
}

type hangingNode struct{ harness.Node }

func (n hangingNode) Dial(ctx context.Context) (harness.Client, error) {
	c, err := n.Node.Dial(ctx)
	if err != nil {
		return nil, err
	}
	return &hangingClient{Client: c.(*raft.Client)}, nil
}

type hangingClient struct {
	*raft.Client
	reads int
}

func (c *hangingClient) Read(ctx context.Context, key string) (int64, bool, int64, error) {
	if c.reads++; c.reads == 5 {
		select {}
	}
	return c.Client.Read(ctx, key)
}

// TestScripts runs the scripts in testdata/script, which are command lines with the expected output.
func TestScripts(t *testing.T) {
	testtier.Checkout(t, "../..")
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir: filepath.Join("testdata", "script"), UpdateScripts: *update, RequireUniqueNames: true,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "waitfile": waitFile,
			"tear": tear, "replace": replace, "lines": lines},
		Condition: condition,
		Setup: func(env *testscript.Env) error {
			env.Setenv("TERM", "dumb")
			env.Setenv("HOST_PROC", "/none") // otherwise testcontainers lists all processes whenever capsize starts
			return nil
		},
	})
}

// condition evaluates [system], which is true in the system tier, and [quick], which is true if slow tests are skipped.
func condition(name string) (bool, error) {
	switch name {
	case "system":
		return testtier.IsSystem() || testtier.Scripts.IsSelected(), nil
	case "quick":
		return testtier.Quick(true, false), nil
	}
	return false, fmt.Errorf("unknown condition %q", name)
}

// exits runs a command and checks its exit code: exits 3 capsize ...
func exits(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND [ARG...]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	if err := ts.Exec(args[1], args[2:]...); err != nil {
		exit := new(exec.ExitError)
		if !errors.As(err, &exit) {
			ts.Fatalf("%v", err)
		}
		got = exit.ExitCode()
	}
	if got != want {
		ts.Fatalf("exit code %d, expected %d", got, want)
	}
}

// lines checks that the last command printed no more lines than that: lines 20
func lines(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) != 1 {
		ts.Fatalf("usage: lines MOST")
	}
	most, err := strconv.Atoi(args[0])
	ts.Check(err)
	if n := strings.Count(ts.ReadFile("stdout"), "\n"); n > most {
		ts.Fatalf("%d lines, expected at most %d", n, most)
	}
}

// waitFile waits until there is a file that is not empty.
func waitFile(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) != 1 {
		ts.Fatalf("usage: waitfile PATTERN")
	}
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		files, err := filepath.Glob(ts.MkAbs(args[0]))
		ts.Check(err)
		for _, file := range files {
			if info, err := os.Stat(file); err == nil && info.Size() > 0 {
				return
			}
		}
	}
	ts.Fatalf("no file %s within a minute", args[0])
}

// tear removes the last bytes of a file, as if its writer had crashed: tear FILE BYTES.
func tear(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) != 2 {
		ts.Fatalf("usage: tear FILE BYTES")
	}
	bytes, err := strconv.ParseInt(args[1], 10, 64)
	ts.Check(err)
	info, err := os.Stat(ts.MkAbs(args[0]))
	ts.Check(err)
	ts.Check(os.Truncate(ts.MkAbs(args[0]), info.Size()-bytes))
}

// replace replaces a text that must be in a file: replace FILE OLD NEW.
func replace(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) != 3 {
		ts.Fatalf("usage: replace FILE OLD NEW")
	}
	text := ts.ReadFile(args[0])
	if !strings.Contains(text, args[1]) {
		ts.Fatalf("%s has no %q", args[0], args[1])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.ReplaceAll(text, args[1], args[2])), 0o644))
}
