package lockstep_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var seeds = flag.Int("seeds", 0, "how many seeds of each server to run twice (default 1; in the nightly tier 20, or 2 if it is supervised)")

// invoke runs the capsize binary. A verdict is not a failure.
func invoke(tb testing.TB, format string, args ...any) {
	tb.Helper()
	nativetest.Need(testtier.Prerequisite(tb), "go")
	capsize, err := buildCapsize()
	if err != nil {
		tb.Fatal(err)
	}

	cmd := exec.CommandContext(tb.Context(), capsize, strings.Fields(fmt.Sprintf(format, args...))...)
	output, err := cmd.CombinedOutput()
	verdicts := []int{1, 3, 6} // violation, unknown, allowed
	if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || !slices.Contains(verdicts, exit.ExitCode())) {
		tb.Fatalf("%v: %v\n%s", cmd, err, output)
	}
}

// recordedFiles returns the history, the faults, the events and the nodes' logs of the run in a directory, by name.
func recordedFiles(t *testing.T, out string) map[string]string {
	t.Helper()
	folder, err := store.Resolve(out, store.Latest)
	if err != nil {
		t.Fatal(err)
	}

	run := os.DirFS(folder.Dir)
	logs, _ := fs.Glob(run, "nodes/*/*.log")
	files := map[string]string{}
	for _, name := range append(logs, store.HistoryFile, store.FaultsFile, store.EventsFile) {
		content, err := fs.ReadFile(run, name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(content)
	}

	if len(logs) < 3 || strings.Count(files[store.HistoryFile], `"ok"`) < 10 {
		t.Fatalf("the run in %s has %d logs and almost no successful operations", folder.Dir, len(logs))
	}
	return files
}

// supervisedServer has a target, or a source in testdata/languages.
type supervisedServer struct{ name, target, source string }

// supervisedServers returns the servers with which the supervisor is measured.
func supervisedServers(tb testing.TB) []supervisedServer {
	servers := []supervisedServer{
		{name: "rust", source: "server.rs"},
		{name: "cpp", source: "server.cc"},
		{name: "python", source: "server.py"},
		{name: "javascript", source: "server.js"},
	}
	for _, suite := range datastoretest.All(tb) {
		for _, target := range suite.Supervised {
			servers = append(servers, supervisedServer{name: strings.ReplaceAll(target, "/", "-"), target: target})
		}
	}
	return servers
}

// supervisedArguments returns the last arguments of "capsize run" for a row of supervisedServers.
func supervisedArguments(tb testing.TB, target, source string) string {
	tb.Helper()
	if runtime.GOARCH != "amd64" {
		tb.Skip("the supervisor needs x86-64")
	}
	if _, err := exec.LookPath("valkey-server"); err != nil && target == "valkey" {
		tb.Skip(err) // Debian 12 lacks it, so .ci/run cannot install it
	}
	if target != "" {
		return target
	}

	path, err := filepath.Abs(filepath.Join("testdata/languages", source))
	if err != nil {
		tb.Fatal(err)
	}
	tool := map[string]string{".rs": "rustc", ".cc": "g++", ".py": "/usr/bin/python3", ".js": "node"}[filepath.Ext(source)]
	nativetest.Need(testtier.Prerequisite(tb), tool)

	command := tool + " " + path
	if tool == "rustc" || tool == "g++" {
		command = filepath.Join(tb.TempDir(), "server")
		if output, err := exec.Command(tool, "-O", "-o", command, path).CombinedOutput(); err != nil {
			tb.Fatalf("%s: %v\n%s", tool, err, output)
		}
	}
	return "--speaks http --workload set -- " + command + " {name}"
}

// These tests load every CPU, so they do not run in parallel with others.

func TestDatastoresRepeatExactly(t *testing.T) {
	for _, suite := range datastoretest.All(t) {
		for _, target := range suite.Compiled {
			t.Run(target, func(t *testing.T) {
				testtier.Datastore(t, suite.Name)
				wantExactRepeats(t, cmp.Or(*seeds, testtier.Sweep(1, 20)), "--nemesis swarm "+target)
			})
		}
	}
}

func TestSupervisedServersRepeat(t *testing.T) {
	testtier.Nightly(t)

	const plan = "--time-limit 3s --rate 50 --nemesis partition,kill --interval 1s --fault-duration 500ms "
	for _, server := range supervisedServers(t) {
		t.Run(server.name, func(t *testing.T) {
			wantExactRepeats(t, cmp.Or(*seeds, 2), plan+supervisedArguments(t, server.target, server.source))
		})
	}
}

// wantExactRepeats simulates each seed twice: first alone on an otherwise idle machine, and then beside other runs and busy loops.
func wantExactRepeats(t *testing.T, runs int, arguments string) {
	const command = "run --runtime simulation --seed %d --out %s %s"
	dir := t.TempDir()
	firstOut := func(i int) string { return filepath.Join(dir, fmt.Sprint(i)) }
	secondOut := func(i int) string { return firstOut(i) + strings.Repeat("-again", 20) }

	for i := range runs {
		invoke(t, command, 1+i, firstOut(i), arguments)
	}
	underLoad(func() {
		t.Run("loaded", func(t *testing.T) {
			for i := range runs {
				t.Run(fmt.Sprint("seed=", 1+i), func(t *testing.T) {
					t.Parallel()
					invoke(t, command, 1+i, secondOut(i), arguments)
					wantSameFiles(t, recordedFiles(t, firstOut(i)), recordedFiles(t, secondOut(i)))
				})
			}
		})
	})
}

func wantSameFiles(t *testing.T, first, second map[string]string) {
	t.Helper()
	for name := range first {
		if a, b := firstDifference(first[name], second[name]); a != b {
			t.Errorf("%s differs:\n%s\n%s", name, a, b)
		}
	}
}

// benchmarkPlan is 10 s on three nodes at 100 ops/s, with a partition and a kill.
const benchmarkPlan = "--nodes 3 --time-limit 10s --rate 100 --nemesis partition,kill --interval 4s --fault-duration 2s "

// BenchmarkRuns compares simulation with the native runtime. One iteration is one run. Each runtime uses its default number of jobs, so
// use -benchtime 40x or more. The machine must be idle otherwise.
func BenchmarkRuns(b *testing.B) {
	b.Run("etcd", func(b *testing.B) { compareRuntimes(b, benchmarkPlan+"etcd@3.6.14") })
	b.Run("nats", func(b *testing.B) { compareRuntimes(b, benchmarkPlan+"nats-kv@2.14.5") })
	b.Run("kv", func(b *testing.B) {
		compareRuntimes(b, benchmarkPlan+"--speaks http -- go run ../../../targets/program/examples/kv {others:{name}:8080}")
	})
}

// BenchmarkSupervised is BenchmarkRuns for the supervisor.
func BenchmarkSupervised(b *testing.B) {
	for _, server := range supervisedServers(b) {
		b.Run(server.name, func(b *testing.B) {
			compareRuntimes(b, benchmarkPlan+supervisedArguments(b, server.target, server.source))
		})
	}
}

func compareRuntimes(b *testing.B, arguments string) {
	var nativeRate float64
	for _, runtime := range []string{harness.NativeRuntime, harness.VirtualRuntime} {
		if runtime == harness.NativeRuntime && (strings.HasSuffix(arguments, "mariadb") || strings.HasSuffix(arguments, "rabbitmq")) {
			continue // they need containers
		}

		b.Run(runtime, func(b *testing.B) {
			began := time.Now()
			busyBefore := hostBusyTime(b)
			invoke(b, "run --runtime %s --runs %d --seed 1 --out %s %s", runtime, b.N, b.TempDir(), arguments)
			cpu := hostBusyTime(b) - busyBefore
			rate := float64(b.N) / time.Since(began).Hours()

			// The first call, with one run, has built the server.
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(rate, "runs/hour")
			b.ReportMetric(cpu.Seconds()/float64(b.N), "CPU-s/run")
			if runtime == harness.NativeRuntime {
				nativeRate = rate
			} else if nativeRate > 0 {
				b.ReportMetric(rate/nativeRate, "x-native")
			}
		})
	}
}

// hostBusyTime returns the CPU time of the whole machine, because Linux does not add that of most nodes to capsize's own.
func hostBusyTime(b *testing.B) time.Duration {
	const tick = 10 * time.Millisecond
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		b.Fatal(err)
	}

	var user, nice, system, idle, waiting, interrupts, softInterrupts time.Duration
	if _, err := fmt.Sscanf(string(text), "cpu %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &waiting, &interrupts, &softInterrupts); err != nil {
		b.Fatal(err)
	}
	return (user + nice + system + interrupts + softInterrupts) * tick
}
