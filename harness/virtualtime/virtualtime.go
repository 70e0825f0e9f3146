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
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/internal/environ"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/harness/virtualtime/internal/runtimerand"
	"github.com/capsize-dev/capsize/internal/secret"
)

// Child says how to start this program so that it calls [Record].
type Child struct {
	Args  []string // the command line
	Input []byte   // the standard input; it must have everything that the command line does not say
}

// attempts is how often a process is started for one run. About half of them can be used.
const attempts = 50

// Run records a test in another process and judges it here. Results and error are those of [harness.Run]. Test.Watch learns
// only how much of the load was recorded.
func Run(ctx context.Context, test harness.Test, child Child) (harness.Results, error) {
	schedule, err := harness.Plan(test)
	if err != nil {
		return harness.Results{}, err
	}
	env, err := environ.Normalize(test.Env)
	if err != nil {
		return harness.Results{}, err
	}
	l, err := newLauncher(ctx, test, child)
	if err != nil {
		return harness.Results{}, err
	}
	began := time.Now()
	folder, err := store.Create(test.Out, began, test.Target.Name(), test.Workload.Name)
	if err != nil {
		return harness.Results{}, err
	}
	stop := watch(test, folder)
	l.folder = folder
	var recorded harness.Recorded
	var inexact, failure error
	for final := false; ; {
		// A pass that finds out when an event happens must not stop early: the event may come after the violation.
		l.failFast = test.FailFast && (final || allDue(schedule))
		inexact, failure = l.record(ctx, schedule)
		recorded, err = harness.Open(folder)
		if err != nil || failure != nil || ctx.Err() != nil || l.failFast {
			break
		}
		final = !recorded.Foresee(schedule)
		if final && !test.FailFast {
			break
		}
	}
	stop()
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("the run ended before anything was recorded: %w", ctx.Err())
	}
	secrets := secret.New(secret.NamesInRun(test.Target, test.Env)...)
	if err != nil {
		return harness.Results{}, errors.Join(secrets.Error(cmp.Or(failure, err)), os.RemoveAll(folder.Dir))
	}
	redactErr := redact(folder, secrets, failure != nil || ctx.Err() != nil)
	failure = errors.Join(secrets.Error(recordCrash(folder, &recorded, failure, secrets)), redactErr)
	info := &recorded.Info
	info.ID, info.Started, info.Argv, info.Repro, info.Nemesis = folder.ID(), began, test.Argv, test.Repro, test.Plan
	info.Env = env
	info.Require = test.Require
	info.Target = test.Target.Name() // only this process can resolve a version such as latest
	info.Versions["binary"] = BuildID()
	info.SetServers(l.test.Servers)
	failure = settleStatus(ctx, info, failure)
	if err := folder.WriteJSON(store.RunFile, info); err != nil {
		return harness.Results{Dir: folder.Dir}, errors.Join(failure, err)
	}
	results := harness.Judge(ctx, recorded, test.Workload.Checker, test.Budget)
	if inexact != nil {
		results.Notes = append(results.Notes, "this run is not deterministic, so the same seed may produce a different history: "+inexact.Error())
	}
	return results, errors.Join(failure, results.Save(folder))
}

// redact removes secrets from the child's output. A child that ended early may not have redacted the nodes' logs either.
func redact(folder store.Folder, secrets *secret.Redactor, endedEarly bool) error {
	var err error
	if endedEarly {
		err = secrets.RedactFiles(folder.Path(store.NodesDir))
	}
	return errors.Join(err, secrets.RedactFiles(folder.Path(outputFile)))
}

// settleStatus combines what the child recorded in info with the failure that the parent saw, if any. It updates info, and
// returns the error of the run.
func settleStatus(ctx context.Context, info *harness.RunInfo, failure error) error {
	switch {
	case ctx.Err() != nil:
		info.Status = "interrupted"
		return nil
	case failure != nil:
		info.Status = "error"
		info.Error = failure.Error()
		info.ErrorKind = harness.ErrorKindOf(failure)
		return failure
	case info.ErrorKind == harness.ErrorRefused:
		return advice.Refuse("%s", info.Error)
	case info.Error != "":
		return errors.New(info.Error)
	}
	return nil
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
