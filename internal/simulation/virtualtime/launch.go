package virtualtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/runtimerand"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// outputFile has what a child printed, in the folder of its run. There is none if it printed nothing.
const outputFile = "output.log"

// The file descriptors that a child inherits.
const (
	folderFD  = 3                // runtimerand.HeldFolder
	requestFD = replay.RequestFD // for checkpoints
	replyFD   = replay.ReplyFD
	// A child that simulates servers also inherits these.
	cacheFD       = replay.CacheFD
	firstServerFD = cacheFD + 1
)

// tempFolder is the folder for a child's temporary files, in the folder of its run. Each child begins with an empty one.
const tempFolder = "tmp"

// secretsVariable tells a child which environment variables are secrets. The names are separated by spaces.
const secretsVariable = "CAPSIZE_VIRTUAL_SECRETS"

// failoverVariable is set for a child whose test has MeasureFailover, which a plan cannot express.
const failoverVariable = "CAPSIZE_VIRTUAL_FAILOVER"

// environment returns the environment of a child that records into a folder: the variables of its test, and what lets it repeat
// exactly. It has no others, because whatever a program allocates before the run has an effect.
func environment(folder string, variables, secrets []string) []string {
	return slices.Concat(variables, []string{
		"GOMAXPROCS=1", "GOGC=off", runtimerand.FolderVariable + "=" + folder,
		"TMPDIR=" + folder + "/" + tempFolder, // a name that exists already would cost another random number
		// Samples of the memory are taken at random. The labels say which node has panicked.
		"GODEBUG=memprofilerate=0,tracebacklabels=1",
		"HOST_PROC=/none", // testcontainers lists all processes of the machine when a program begins
		secretsVariable + "=" + strings.Join(secrets, " "),
	})
}

// variablesOf returns the variables that the child of a test needs, as NAME=VALUE.
func variablesOf(test harness.Test) ([]string, error) {
	wanted := test.Env
	if len(test.Servers) > 0 {
		// The nodes are processes with an environment of their own. The child needs only the values that the test leaves out.
		wanted = append(secret.NamesInRun(test.Target, test.Env), serversVariable(test.Servers))
	}
	if test.MeasureFailover {
		wanted = append(slices.Clip(wanted), failoverVariable+"=1")
	}
	variables, err := harness.Environ(wanted)
	for _, variable := range variables {
		name, _, _ := strings.Cut(variable, "=")
		for _, ours := range environment("", nil, nil) {
			if strings.HasPrefix(ours, name+"=") {
				return nil, advice.Refuse("cannot set the environment variable %s: the simulation runtime sets it to a fixed value", name)
			}
		}
	}
	return variables, err
}

// ErrNoTrace is wrapped by the error of launch if this system does not let a process prepare another one.
var ErrNoTrace = errors.New("deterministic simulation requires ptrace, which cannot be used on this system")

// Repeatable returns an error if runs in virtual time do not repeat exactly on this machine. To find out, it starts this
// program with the arguments, which must make it end with exit code 0.
func Repeatable(args ...string) error {
	cmd, err := self(args)
	if err != nil {
		return err
	}
	code, err := launch(cmd, 0, false, func(*os.Process) {})
	if err == nil && code != 0 {
		err = fmt.Errorf("a process started under ptrace exited with code %d", code)
	}
	return err
}

// self returns the command that starts this program again. Its name on the command line does not depend on the folder.
func self(args []string) (*exec.Cmd, error) {
	program, err := os.Executable()
	cmd := exec.Command(program, args...)
	cmd.Args[0] = filepath.Base(os.Args[0])
	return cmd, err
}

// launcher starts the children that record one run.
type launcher struct {
	test      harness.Test
	folder    store.Folder
	child     Child
	schedule  [][]harness.Strike // the passes fill in when the strikes before an event are due
	env       []string           // Test.Env, as run.json has it
	variables []string           // of the child, as NAME=VALUE
	failFast  bool               // whether the next child is stopped at the first violation

	order  replay.Order
	onHold func(Held) // see [Replayer.Replay]
}

// newLauncher builds the servers of a test, if it has any, and returns a launcher that still lacks its folder.
func newLauncher(ctx context.Context, test harness.Test, child Child) (_ launcher, err error) {
	l := launcher{test: test, child: child}
	if l.schedule, err = harness.Plan(test); err != nil {
		return l, err
	}
	if l.env, err = envfile.NormalizeList(test.Env); err != nil {
		return l, err
	}

	l.test.Runtime = cmp.Or(test.Runtime, harness.VirtualRuntime)
	if l.test.Servers, err = harness.Build(ctx, l.test); err != nil {
		return l, err
	}
	l.variables, err = variablesOf(l.test)
	return l, err
}

// adviseOnInexact adds advice to an error that wraps the reason why a run does not repeat exactly. Only a host that forbids tracing has a
// known remedy.
func adviseOnInexact(err advice.Error) error {
	if errors.Is(err, ErrNoTrace) {
		return err.Tryf("%s", remedy.UseLinux())
	}
	return err
}

// record starts children until one has recorded a run. It returns ErrNoTrace besides if the run does not repeat exactly.
func (l launcher) record(ctx context.Context) (inexact, err error) {
	if l.test.Servers.AreSupervised() {
		variables, release := reserveProcessor()
		defer release()
		l.variables = slices.Concat(l.variables, variables)
	}

	due := duesOf(l.schedule)
	secrets := secret.NamesInRun(l.test.Target, l.test.Env)
	for range attempts {
		code, err := l.start(ctx, due, func(cmd *exec.Cmd, started func(*os.Process)) (int, error) {
			cmd.Env = environment(runtimerand.HeldFolder, l.variables, secrets)
			return launch(cmd, l.test.Seed, l.order.Hold, started)
		})
		if ctx.Err() != nil {
			return nil, nil
		}
		if errors.Is(err, ErrNoTrace) {
			inexact = err
			break
		}
		if err != nil || code != runtimerand.ExitAgain {
			return nil, err
		}
		inexact = fmt.Errorf("gave up after %d attempts to start the simulation process, "+
			"because the Go runtime started an unexpected number of threads", attempts)
	}
	if l.order != (replay.Order{}) {
		return inexact, nil
	}
	if len(due) > 0 {
		refusal := advice.Refuse("a fault that starts before an event needs a deterministic simulation, which this machine cannot provide: %w", inexact)
		return nil, adviseOnInexact(refusal)
	}
	_, err = l.start(ctx, nil, func(cmd *exec.Cmd, started func(*os.Process)) (int, error) {
		cmd.Env = append(environment(l.folder.Dir, l.variables, secrets), "TMP="+l.folder.Path(tempFolder)) // as Windows has it

		// A child in namespaces is killed when the thread that started it exits.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		if err := cmd.Start(); err != nil {
			return 0, err
		}
		started(cmd.Process)
		_ = cmd.Wait() // the exit code says more
		return cmd.ProcessState.ExitCode(), nil
	})
	return inexact, err
}

// start runs a child in the way of run, and returns its exit code. An error says why it has recorded no complete run.
func (l launcher) start(ctx context.Context, due []byte, run runFunc) (int, error) {
	folder := l.folder
	if err := empty(folder); err != nil { // another child may have had to begin again
		return 0, err
	}
	cmd, err := self(l.child.Args)
	if err != nil {
		return 0, err
	}
	input, err := inputFile(folder, l.child.Input)
	if err != nil {
		return 0, err
	}
	defer func() {
		_ = input.Close()
		_ = os.Remove(input.Name())
	}()
	output, err := os.Create(folder.Path(outputFile))
	if err != nil {
		return 0, err
	}
	defer func() {
		_ = output.Close()
		removeIfEmpty(output.Name()) // Windows cannot remove an open file
	}()
	held, err := os.Open(folder.Dir)
	if err != nil {
		return 0, err
	}
	defer func() { _ = held.Close() }()

	if err := os.Mkdir(folder.Path(tempFolder), 0o700); err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(folder.Path(tempFolder)) }()
	if err := l.leaveInstructions(due); err != nil {
		return 0, err
	}

	var pid atomic.Int64
	monitor := harness.NewMonitor(l.test, folder)
	defer monitor.Close()
	checkpoints, err := serveCheckpoints(ctx, func(ctx context.Context) bool {
		if !l.failFast {
			return false
		}
		violated, _ := monitor.Violated(ctx) // the final check reports a file that cannot be read
		return violated
	}, func(held replay.Held) {
		l.onHold(Held{At: held.At, Simulation: int(pid.Load()), Node: int(held.PID)})
	})
	if err != nil {
		return 0, err
	}
	defer checkpoints.close()

	cmd.Stdin, cmd.Stdout, cmd.Stderr = input, output, output
	if inheritsFiles {
		cmd.ExtraFiles = append([]*os.File{held}, checkpoints.childFiles...)
	}
	g := &guard{checking: &checkpoints.checking, debugged: l.order.Hold}
	return l.supervise(ctx, cmd, g, func(cmd *exec.Cmd, started func(*os.Process)) (int, error) {
		return run(cmd, func(p *os.Process) {
			pid.Store(int64(p.Pid))
			started(p)
		})
	})
}

// leaveInstructions writes the files that tell a child how it differs from other children with the same input.
func (l launcher) leaveInstructions(due []byte) error {
	if len(due) > 0 {
		if err := os.WriteFile(l.folder.Path(dueFile), due, 0o600); err != nil {
			return err
		}
	}
	if l.order == (replay.Order{}) {
		return nil
	}
	return os.WriteFile(l.folder.Path(replay.OrderFile), l.order.Bytes(), 0o600)
}

// runFunc starts a child, passes its process to started, and returns its exit code.
type runFunc func(cmd *exec.Cmd, started func(*os.Process)) (int, error)

// supervise gives a child its servers, if the test has any, and runs it under a guard.
func (l launcher) supervise(ctx context.Context, cmd *exec.Cmd, g *guard, run runFunc) (int, error) {
	servers, err := openServers(l.test.Servers)
	defer func() {
		for _, server := range servers {
			_ = server.Close()
		}
	}()
	if err != nil {
		return 0, err
	}
	if len(servers) > 0 {
		cache, err := openCache()
		if err != nil {
			return 0, err
		}
		defer func() { _ = cache.Close() }()
		cmd.ExtraFiles = slices.Concat(cmd.ExtraFiles, []*os.File{cache}, servers)
		isolate(cmd)
	}

	code, err := run(cmd, func(p *os.Process) { g.begin(ctx, p, l.folder) })
	stuck := g.end()
	if err != nil || code == runtimerand.ExitAgain || ctx.Err() != nil {
		return code, explainStart(cmd, err)
	}
	return code, outcome(l.folder, code, stuck)
}

func empty(folder store.Folder) error {
	entries, err := os.ReadDir(folder.Dir)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(folder.Path(entry.Name())))
	}
	return err
}

// inputFile returns an open file. It has no name, except on Windows, where the caller must remove it after closing it.
func inputFile(folder store.Folder, text []byte) (*os.File, error) {
	const name = "input"
	if err := os.WriteFile(folder.Path(name), text, 0o600); err != nil {
		return nil, err
	}
	file, err := os.Open(folder.Path(name))
	_ = os.Remove(folder.Path(name)) // Windows refuses while the file is open
	return file, err
}

// outcome returns why a child has not recorded a complete run.
func outcome(folder store.Folder, code int, stuck error) error {
	if code == exitDiskFull {
		return fmt.Errorf("cannot record the run in %s: %w", filepath.Dir(folder.Dir), syscall.ENOSPC)
	}

	info, err := harness.ReadInfo(folder.Dir)
	if err == nil && info.Status != "running" {
		return nil
	}
	output, readErr := os.ReadFile(folder.Path(outputFile))
	switch {
	case readErr != nil:
		return readErr
	case stuck != nil:
		return diagnose(stuck, string(output))
	}
	if err := crashOf(string(output)); err != nil {
		return err
	}
	return fmt.Errorf("the simulation process exited with code %d: %s", code, harness.Excerpt(string(output)))
}

func removeIfEmpty(path string) {
	if info, err := os.Stat(path); err == nil && info.Size() == 0 {
		_ = os.Remove(path) // an empty file does no harm
	}
}
