package main

import (
	"cmp"
	"encoding/binary"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The flags of TestDetection, besides -bugs.
var (
	cpuBudget  = flag.Duration("cpu-budget", 0, "run TestDetection with this much CPU time for each search")
	seedRanges = flag.Int("ranges", 3, "how many searches each bug gets, with different seeds")
	heldOut    = flag.Bool("held-out", false, "also search for the half of the bugs that no change is tuned to")
	measured   = flag.String("program", "", "the absolute `PATH` of a capsize, which is built if it does not exist")
)

// rangeSize is the distance between the first seeds of two searches.
const rangeSize = 1_000_000

// TestDetection is the benchmark of the search. It gives `capsize nightly` only a target's name or a plain plan, and
// prints the CPU seconds until the first run that shows each bug. See docs/evidence/search.md.
//
// The nightly tier only checks that the mistakes in Raft are found, and that nothing is found without them.
func TestDetection(t *testing.T) {
	bugs := hiddenBugs(t)
	isBenchmark := *cpuBudget > 0
	if !isBenchmark && !testtier.IsNightly() {
		return
	}
	bugs = slices.DeleteFunc(bugs, func(b hiddenBug) bool {
		if !isBenchmark {
			return b.target != "raft"
		}
		return b.isHeldOut && !*heldOut || !regexp.MustCompile(*only).MatchString(b.name)
	})

	b := benchmark{program: cmp.Or(*measured, filepath.Join(t.TempDir(), "capsize"))}
	b.budget = cmp.Or(*cpuBudget, 2*time.Minute)
	if _, err := os.Stat(b.program); err != nil {
		plant(t).build(t, b.program)
	}

	missed := 0
	for len(bugs) > 0 { // one search serves all bugs of a subject
		s := bugs[0].subject
		own := slices.DeleteFunc(slices.Clone(bugs), func(other hiddenBug) bool { return other.subject != s })
		bugs = slices.DeleteFunc(bugs, func(other hiddenBug) bool { return other.subject == s })
		missed += b.measure(t, s, own)
	}
	if isBenchmark {
		return
	}

	if searches := len(mistakes) * *seedRanges; float64(missed) > (1-needed)*float64(searches)+0.5 {
		t.Errorf("%d of %d searches missed their mistake", missed, searches)
	}
	control := t.TempDir()
	subject{target: "raft"}.writePlan(t, control, 1)
	if finds := b.search(t, control, []hiddenBug{{name: "any violation"}}); len(finds) > 0 {
		t.Error("a search found a violation without any mistake")
	}
}

// benchmark runs the searches of one build of capsize.
type benchmark struct {
	program string
	budget  time.Duration // of CPU time for each search
}

// command returns a command of capsize for the plan in a directory.
func (b benchmark) command(t *testing.T, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), b.program, append(args, "capsize.yaml", "--allow-command")...)
	cmd.Dir = dir
	return cmd
}

// measure prints a line for each bug of a subject, and returns the number of empty cells in those lines.
func (b benchmark) measure(t *testing.T, s subject, bugs []hiddenBug) (missed int) {
	dir := s.prepare(t)
	// This run builds the server, which is not what the benchmark is about. Its verdict does not matter.
	s.writePlan(t, dir, 0)
	_ = b.command(t, dir, "run", "--nemesis", "none", "--time-limit", "1s", "--out", t.TempDir()).Run()

	var searches []map[string]time.Duration
	for i := range *seedRanges {
		s.writePlan(t, dir, 1+i*rangeSize)
		searches = append(searches, b.search(t, dir, bugs))
	}
	for _, bug := range bugs {
		var cells strings.Builder
		for _, finds := range searches {
			if spent, found := finds[bug.name]; found {
				fmt.Fprintf(&cells, "%8.1f", spent.Seconds())
			} else {
				missed++
				fmt.Fprintf(&cells, "%8s", "-")
			}
		}
		if bug.isHeldOut {
			cells.WriteString("  held out")
		}
		fmt.Printf("%-20s%s\n", bug.name, &cells)
	}
	return missed
}

// search returns the CPU time until each bug that it finds, by name. It ends when it has found all of them.
func (b benchmark) search(t *testing.T, dir string, bugs []hiddenBug) map[string]time.Duration {
	out := t.TempDir()
	cmd := b.command(t, dir, "nightly", "--jobs", "1", "--out", out)
	var output strings.Builder
	cmd.Stdout = &output
	cmd.Stderr = &output
	cpuTime := startCounted(t, cmd)
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()

	finds := map[string]time.Duration{}
	var runs []nights.Run
	for len(finds) < len(bugs) && cpuTime() < b.budget {
		select {
		case err := <-exited:
			t.Fatalf("%s ended early (%v):\n%s", cmd, err, &output)
		case <-time.After(200 * time.Millisecond):
		}
		old := len(runs)
		runs = readHistory(t, out)
		for _, bug := range bugs {
			if i := slices.IndexFunc(runs[old:], bug.matches); i >= 0 && finds[bug.name] == 0 {
				finds[bug.name] = cpuTime()
				t.Logf("%s: run %d: %s (%s)", bug.name, old+i+1, runs[old+i].What, runs[old+i].Command)
			}
		}
	}

	logWork(t, runs, cpuTime())
	_ = cmd.Process.Signal(os.Interrupt) // it may have just exited
	<-exited
	return finds
}

func readHistory(t *testing.T, night string) []nights.Run {
	runs, err := nights.Read(filepath.Join(night, nightdir.HistoryFile))
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

// logWork shows what a search has done, because inconclusive runs are also cheap.
func logWork(t *testing.T, runs []nights.Run, spent time.Duration) {
	faults := 0
	verdicts := map[harness.Validity]int{}
	for _, r := range runs {
		faults += r.Strikes
		verdicts[r.Verdict]++
	}
	t.Logf("%.0f CPU s for %d runs %v, in which %d faults took effect", spent.Seconds(), len(runs), verdicts, faults)
}

// startCounted starts a command, and returns a function that reads the CPU time of all its descendants. The resource
// usage of a process would omit the nodes, which end with their namespace.
func startCounted(t *testing.T, cmd *exec.Cmd) (cpuTime func() time.Duration) {
	// The counter belongs to this thread, and starts only in a child that executes a program.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	attributes := unix.PerfEventAttr{
		Type: unix.PERF_TYPE_SOFTWARE, Config: unix.PERF_COUNT_SW_TASK_CLOCK,
		Size: uint32(unsafe.Sizeof(unix.PerfEventAttr{})),
		Bits: unix.PerfBitDisabled | unix.PerfBitInherit | unix.PerfBitEnableOnExec,
	}
	counter, err := unix.PerfEventOpen(&attributes, 0, -1, -1, unix.PERF_FLAG_FD_CLOEXEC)
	if err != nil {
		t.Fatalf("cannot count CPU time, which needs root: %v", err)
	}
	t.Cleanup(func() { _ = unix.Close(counter) })
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	return func() time.Duration {
		var nanoseconds [8]byte
		if _, err := unix.Read(counter, nanoseconds[:]); err != nil {
			t.Fatal(err)
		}
		return time.Duration(binary.NativeEndian.Uint64(nanoseconds[:]))
	}
}
