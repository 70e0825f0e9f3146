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
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/testtier"
	"github.com/capsize-dev/capsize/targets/native/nativetest"
)

var seeds = flag.Int("seeds", 0, "how many seeds of each datastore to run twice (default 1; in the nightly tier 20, or 2 if it is supervised)")

// invoke runs the capsize binary, and returns the CPU time of all its processes. A verdict is not a failure.
func invoke(tb testing.TB, format string, args ...any) time.Duration {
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
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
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

// This test loads every CPU, so it does not run in parallel with others.
func TestDatastoresRepeatExactly(t *testing.T) {
	testtier.System(t)
	runs := cmp.Or(*seeds, testtier.Sweep(1, 20))

	targets := []string{"etcd", "nats-kv"}
	if testtier.IsNightly() && runtime.GOARCH == "amd64" {
		targets = append(targets, "redis", "postgres/sync", "postgres/patroni", "zookeeper", "mariadb", "rabbitmq")
	}

	for i, target := range targets {
		t.Run(target, func(t *testing.T) {
			runs := runs
			if i >= 2 { // a supervised run takes up to a minute
				runs = cmp.Or(*seeds, 2)
			}
			const command = "run %s --runtime virtual --nemesis swarm --seed %d --out %s"
			dir := t.TempDir()
			firstOut := func(i int) string { return filepath.Join(dir, fmt.Sprint(i)) }
			secondOut := func(i int) string { return firstOut(i) + strings.Repeat("-again", 20) }

			// One run at a time leaves the machine otherwise idle. Then several run at once, beside goroutines that spin.
			for i := range runs {
				invoke(t, command, target, 1+i, firstOut(i))
			}
			underLoad(func() {
				t.Run("loaded", func(t *testing.T) {
					for i := range runs {
						t.Run(fmt.Sprint("seed=", 1+i), func(t *testing.T) {
							t.Parallel()
							invoke(t, command, target, 1+i, secondOut(i))
							wantSameFiles(t, recordedFiles(t, firstOut(i)), recordedFiles(t, secondOut(i)))
						})
					}
				})
			})
		})
	}
}

func wantSameFiles(t *testing.T, first, second map[string]string) {
	t.Helper()
	for name := range first {
		if a, b := firstDifference(first[name], second[name]); a != b {
			t.Errorf("%s differs:\n%s\n%s", name, a, b)
		}
	}
}

// BenchmarkRuns compares simulation with the native runtime. One iteration is one run of the same plan: 10 s on three nodes at
// 100 ops/s, with a partition and a kill. Each runtime uses its default number of jobs, so use -benchtime 40x or more.
func BenchmarkRuns(b *testing.B) {
	const plan = "--nodes 3 --time-limit 10s --rate 100 --nemesis partition,kill --interval 4s --fault-duration 2s --seed 1"
	servers := []struct{ name, arguments string }{
		{"etcd", "etcd@3.6.14"},
		{"nats", "nats-kv@2.14.5"},
		{"kv", "--speaks http -- go run ../../program/examples/kv {others:{name}:8080}"},
		{"redis", "redis"},
		{"postgres", "postgres/sync"},
		{"zookeeper", "zookeeper"},
	}

	for _, server := range servers {
		var nativeRate float64
		for _, runtime := range []string{harness.NativeRuntime, harness.VirtualRuntime} {
			b.Run(server.name+"/"+runtime, func(b *testing.B) {
				began := time.Now()
				cpu := invoke(b, "run %s --runtime %s --runs %d --out %s %s", plan, runtime, b.N, b.TempDir(), server.arguments)
				rate := float64(b.N) / time.Since(began).Hours()

				// The first call, with one run, has built the server.
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(rate, "runs/hour")
				if runtime == harness.NativeRuntime { // whose nodes are not capsize's children, so their CPU time is unknown
					nativeRate = rate
					return
				}
				b.ReportMetric(cpu.Seconds()/float64(b.N), "CPU-s/run")
				b.ReportMetric(float64(b.N)/cpu.Hours(), "runs/CPU-hour")
				if nativeRate > 0 {
					b.ReportMetric(rate/nativeRate, "x-native")
				}
			})
		}
	}
}
