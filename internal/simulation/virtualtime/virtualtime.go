// Package virtualtime runs a test in deterministic simulation. The test runs in a testing/synctest bubble, where virtual time
// advances whenever all goroutines are blocked. The same binary and the same seed always produce the same history, byte for byte.
//
// Each run uses a separate process. [Run] re-executes the current binary so that the child process calls [Record] with the
// same test, and then checks the history that the child recorded. Most programs should use package harnesstest or the command
// line instead of this package.
//
// Go programs normally have three sources of nondeterminism:
//
//   - The runtime's random numbers determine select choices and map iteration order.
//   - The runtime's monitor thread preempts long-running goroutines.
//   - The host's clock influences mutexes and the garbage collector.
//
// On Linux, Run removes all three by starting the child under ptrace. It replaces the random bytes that seed the runtime, stops
// the clock, and keeps the monitor thread from running. Where ptrace is unavailable, runs still use virtual time, but they are
// not deterministic, and their results include a note that says so.
//
// The history does not depend on anything that the nodes cannot observe. The child receives only the environment variables
// listed in [harness.Test].Env, and a variable affects the run only if the child reads it. With FailFast, the parent process
// checks the history and signals the child to stop.
//
// If the target is a [harness.Builder], the parent builds the servers and the child inherits the open executables. That child runs in
// new user, mount and network namespaces, with the capabilities to mount and chroot, so that it can sandbox the server's processes.
package virtualtime

import (
	"cmp"
	"context"
	"debug/elf"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/host/filelock"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/simulation/runtimerand"
)

// Child says how to start this program so that it calls [Record].
type Child struct {
	Args  []string // the command line
	Input []byte   // the standard input; it must have everything that the command line does not say
}

// attempts is how often a process is started for one run. About half of them can be used.
const attempts = 50

// Run records a test in another process and judges it here. Results and error are those of [harness.Run]. Test.Watch learns
// only how much of the load was recorded, and when a repeat begins.
// A run with a finding after a power loss is replayed once: see [harness.JournalReplay].
// An application is simulated without faults if the verdict depends on that: see [harness.RunInfo].Control.
// A violation of supervised programs is repeated once: see [harness.RunInfo].Divergence.
func Run(ctx context.Context, test harness.Test, child Child) (harness.Results, error) {
	l, err := newLauncher(ctx, test, child)
	if err != nil {
		return harness.Results{}, err
	}
	began := time.Now()
	if l.folder, err = store.Create(test.Out, began, test.Target.Name(), test.Workload.Name); err != nil {
		return harness.Results{}, err
	}
	defer filelock.HoldDir(l.folder.Dir)()

	stop := watch(test, l.folder)
	p := l.recordPasses(ctx)
	stop()
	if p.unreadable != nil {
		return harness.Results{}, errors.Join(l.explainUnreadable(ctx, p), os.RemoveAll(l.folder.Dir))
	}

	failure := l.complete(ctx, &p)
	p.Info.Started = began
	if failure == nil && !p.Info.StoppedAtViolation {
		p.Info.Control = l.runControls(ctx, p.Recorded)
	}
	if err := cmp.Or(l.folder.WriteJSON(store.RunFile, p.Info), l.saveDependencies(p)); err != nil {
		// As in harness.Run, what was recorded is checked even on a full disk.
		failure = settleStatus(context.WithoutCancel(ctx), &p.Info, errors.Join(failure, err))
		results := harness.Judge(ctx, p.Recorded, test.Workload.Checker, test.Budget)
		results.Dir = l.folder.Dir
		return results, failure
	}
	results := harness.Judge(ctx, p.Recorded, test.Workload.Checker, test.Budget)
	if l.needsRepeat(ctx, p, results.Verdict) {
		failure = errors.Join(failure, l.repeat(ctx, &p), l.folder.WriteJSON(store.RunFile, p.Info))
		if p.Info.Divergence != "" {
			results = harness.Judge(ctx, p.Recorded, test.Workload.Checker, test.Budget)
		}
	}
	isExact := p.inexact == nil && p.Info.Divergence == ""
	if results.JournalReplay.Outcome == replay.Skipped && isExact && !replay.SkipsJournal(ctx) {
		if p.Info.JournalReplay = l.replayJournal(ctx, results); p.Info.JournalReplay.Outcome != replay.Skipped {
			failure = errors.Join(failure, l.folder.WriteJSON(store.RunFile, p.Info))
			results = harness.Judge(ctx, p.Recorded, test.Workload.Checker, test.Budget)
		}
	}
	if p.inexact != nil {
		results.Notes = append(results.Notes, "this run is not deterministic, so the same seed may produce a different history: "+p.inexact.Error())
	}
	if results.Verdict == harness.Invalid && errors.Is(failure, harness.ErrRefused) { // as in harness.Run
		failure = errors.New(failure.Error())
	}
	results.RecognizeBugs(test.Target, l.folder)
	trimmed := wiretap.Keep(l.folder, facts.ProofIndexes(results.Findings))
	return results, errors.Join(failure, trimmed, results.Save(l.folder))
}

// BuildID returns the id that the linker gave to this program. It is the same for two programs only if they are the
// same, byte for byte. A program that is no ELF file has none.
func BuildID() string {
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	file, err := elf.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }()
	section := file.Section(".note.go.buildid")
	if section == nil {
		return ""
	}
	const header = 16 // the lengths of name and text, the kind, and the name
	note, err := section.Data()
	if err != nil || len(note) < header {
		return ""
	}
	return strings.TrimRight(string(note[header:]), "\x00")
}

// IsChild reports whether [Run] started this process, which must then call [Record].
func IsChild() bool { return os.Getenv(runtimerand.FolderVariable) != "" }

// childFolder is the folder that a child records into.
func childFolder() store.Folder {
	return store.Folder{Dir: filepath.Clean(os.Getenv(runtimerand.FolderVariable))}
}
