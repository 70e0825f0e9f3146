package pool

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// WorkerCommand is the hidden subcommand that [RunInWorker] starts. The program must handle it by calling [Serve].
//
// The first line of the worker's stdin is a request in JSON. Each further byte interrupts the run. End of input means
// that the parent has died, so the worker exits immediately. On stdout, the worker prints a line with phasePrefix for
// each phase, if that was requested. It then prints either the run directory, or errorPrefix followed by a [remedy.Text] in JSON.
// If the disk is full, diskFullPrefix comes before the directory, because the directory cannot record that error.
const WorkerCommand = "job"

const (
	errorPrefix    = "! "
	phasePrefix    = "\x00" // no path begins with it
	diskFullPrefix = "\x01"

	// extraTime is how long a worker may take in addition to the plan's start timeout and time limit.
	extraTime = 15 * time.Minute
	// killDelay is how long a worker has to exit after its stdin is closed.
	killDelay = 10 * time.Second
	// stderrLimit is how many bytes of a worker's stderr are kept to explain a crash.
	stderrLimit = 4 << 10
)

// request is a job as it is sent to a worker.
type request struct {
	Plan     string `json:"plan"` // in the format of a plan file
	File     string `json:"file,omitempty"`
	Schedule string `json:"schedule,omitempty"`
	Out      string `json:"out"`
	Phases   bool   `json:"phases,omitempty"`
	// Given replaces that of the parsed plan, because a file has "rate: 0" even if nobody set the rate.
	Given     map[string]bool `json:"given,omitempty"`
	Inspected []string        `json:"inspected,omitempty"`

	Servers  harness.Servers  `json:"servers,omitempty"`
	Checkout harness.Checkout `json:"checkout,omitzero"`
	// Compose identifies the project that the parent has loaded. The worker refuses any other text.
	Compose compose.Digest `json:"compose,omitzero"`

	// The check options are not part of a plan.
	Budget   harness.Budget `json:"budget,omitzero"`
	Engine   string         `json:"engine,omitempty"`
	EveryKey bool           `json:"every_key,omitempty"`
}

func newRequest(ctx context.Context, out string, job Job) (request, error) {
	p := job.Plan
	digest, err := compose.DigestOf(p)
	if err != nil {
		return request{}, err
	}

	options := consistency.CheckOptionsOf(ctx)
	return request{
		Plan:      string(p.Text()),
		File:      p.File,
		Schedule:  p.ScheduleFile,
		Out:       out,
		Phases:    job.OnPhase != nil,
		Given:     p.Given,
		Inspected: p.Inspected,
		Servers:   job.Servers,
		Checkout:  job.Checkout,
		Compose:   digest,
		Budget:    options.Budget,
		Engine:    options.Engine,
		EveryKey:  options.EveryKey,
	}, nil
}

// RunInWorker executes a job in a new process of the current executable, and waits for that process to exit. The run
// directory is created in out. The worker inherits the budget, engine and EveryKey from the [harness.CheckOptions] in ctx.
//
// Canceling ctx interrupts the run, which still checks its history. If this process dies, the worker exits immediately.
func RunInWorker(ctx context.Context, out string, job Job) Result {
	result := Result{Job: job, Exit: exitcode.Environment}
	executable, err := os.Executable()
	if err != nil {
		result.Err = fmt.Errorf("cannot locate the capsize executable: %w", err)
		return result
	}

	req, err := newRequest(ctx, out, job)
	if err != nil {
		result.Err = err
		result.Exit = exitcode.Usage
		return result
	}

	// The timeout is independent of ctx, because an interrupted worker needs time to heal the cluster and check.
	longest := job.Plan.StartTimeout + job.Plan.LongestLoad() + req.Budget.Time + extraTime
	timeout, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()

	stdout := responseWriter{onPhase: job.Enter}
	stderr := &tailBuffer{limit: stderrLimit}
	cmd := exec.CommandContext(timeout, executable, WorkerCommand, job.Name)
	cmd.Args[0] = os.Args[0] // reports name the program as the user typed it
	cmd.Stdout = &stdout
	cmd.Stderr = stderr
	stdin, err := start(cmd)
	if err != nil {
		result.Err = fmt.Errorf("cannot start a worker process: %w", err)
		return result
	}

	sendErr := json.NewEncoder(stdin).Encode(req)
	if sendErr != nil {
		_ = stdin.Close() // makes the worker exit
	}
	stop := context.AfterFunc(ctx, func() { _, _ = stdin.Write([]byte("\n")) })
	waitErr := cmd.Wait()
	stop()

	result.Exit = cmd.ProcessState.ExitCode()
	response := strings.TrimSpace(string(stdout.response))
	message, failed := strings.CutPrefix(response, errorPrefix)
	dir, isDiskFull := strings.CutPrefix(response, diskFullPrefix)
	switch {
	case sendErr != nil:
		result.Err = fmt.Errorf("cannot send the plan to the worker process: %w", sendErr)
	case failed:
		result.Err = decodeError(message)
	case isDiskFull:
		result.Dir = dir
		result.Exit = exitcode.Environment
		result.Err = fmt.Errorf("cannot record the run in %s: %w", out, syscall.ENOSPC)
	case dir != "":
		result.Dir = dir
		result.Results, result.Err = harness.ReadResults(result.Dir)
	case timeout.Err() != nil:
		result.Err = errors.New("the run timed out, so its worker process was killed")
	default:
		// A Go panic exits with code 2, which must not be mistaken for a usage error.
		result.Exit = exitcode.Environment
		result.Err = fmt.Errorf("the worker process exited unexpectedly: %v\n%s", waitErr, bytes.TrimSpace(stderr.data))
	}
	return result
}

func decodeError(encoded string) error {
	var text remedy.Text
	if err := json.Unmarshal([]byte(encoded), &text); err != nil {
		return fmt.Errorf("cannot read the error of the worker process: %w", err)
	}
	return remedy.Errorf("%s", text)
}

// start starts a worker and returns its stdin.
func start(cmd *exec.Cmd) (io.WriteCloser, error) {
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	cmd.Cancel = stdin.Close
	cmd.WaitDelay = killDelay
	return stdin, cmd.Start()
}

// RunFunc executes a job in the current process, and creates its run directory in out.
type RunFunc func(ctx context.Context, job Job, out string) (harness.Results, error)

// Serve makes this process a worker. It reads one job from stdin, executes it with run, and reports the outcome on
// stdout. It returns an error only if there is no run to report. If stdin is closed, Serve exits the process.
func Serve(ctx context.Context, stdin io.Reader, stdout io.Writer, run RunFunc) (harness.Results, error) {
	// Ctrl-C in a terminal also reaches the workers. Ignore it, even the second time: the parent decides what happens.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGTERM)

	res, err := serve(ctx, bufio.NewReader(stdin), stdout, run)
	if _, unsaved := os.Stat(store.Folder{Dir: res.Dir}.Path(store.ResultsFile)); unsaved != nil && errors.Is(err, syscall.ENOSPC) {
		fmt.Fprintln(stdout, diskFullPrefix+res.Dir)
		return res, err
	}
	if err != nil && (res.Dir == "" || errors.Is(err, harness.ErrRefused)) {
		fmt.Fprint(stdout, errorPrefix)
		_ = json.NewEncoder(stdout).Encode(remedy.Describe(err)) // it fails only if the parent is gone
		return res, err
	}

	// Any other error is recorded in the run directory.
	fmt.Fprintln(stdout, res.Dir)
	return res, nil
}

func serve(ctx context.Context, stdin *bufio.Reader, stdout io.Writer, run RunFunc) (harness.Results, error) {
	line, err := stdin.ReadBytes('\n')
	if err != nil {
		return harness.Results{}, advice.Refuse("%q is an internal command and cannot be run directly", WorkerCommand).
			Tryf("%s", cmdline.New("run").Enable("help"))
	}
	var req request
	if err := json.Unmarshal(line, &req); err != nil {
		return harness.Results{}, advice.Refuse("the job on stdin is not valid JSON: %v", err)
	}
	p, err := plans.Parse([]byte(req.Plan), "the job's plan")
	if err != nil {
		return harness.Results{}, err
	}
	p.File = req.File
	p.ScheduleFile = req.Schedule
	p.Given = req.Given
	p.Inspected = req.Inspected
	if err := req.Compose.Verify(p); err != nil {
		return harness.Results{}, err
	}

	options := consistency.CheckOptions{Budget: req.Budget, Engine: req.Engine, EveryKey: req.EveryKey}
	ctx, interrupt := context.WithCancel(options.With(ctx))
	defer interrupt()
	go watchParent(stdin, interrupt)

	job := Job{Plan: p, Servers: req.Servers, Checkout: req.Checkout}
	if req.Phases {
		job.OnPhase = func(phase harness.Phase) { fmt.Fprintf(stdout, "%s%s\n", phasePrefix, phase) }
	}
	return run(ctx, job, req.Out)
}

// watchParent calls interrupt for each byte from the parent, and exits the process when the parent is gone.
func watchParent(stdin *bufio.Reader, interrupt func()) {
	for {
		if _, err := stdin.ReadByte(); err != nil {
			os.Exit(exitcode.Interrupted) //nolint:forbidigo // a run must not outlive its pool, and nobody would read the result
		}
		interrupt()
	}
}

// responseWriter is the stdout of a worker. It passes the phases on as they arrive, and keeps what follows them.
type responseWriter struct {
	onPhase  func(harness.Phase)
	response []byte
}

func (w *responseWriter) Write(p []byte) (int, error) {
	w.response = append(w.response, p...)
	for {
		line, rest, isComplete := bytes.Cut(w.response, []byte("\n"))
		phase, isPhase := bytes.CutPrefix(line, []byte(phasePrefix))
		if !isComplete || !isPhase {
			return len(p), nil
		}
		w.onPhase(harness.Phase(phase))
		w.response = rest
	}
}

// tailBuffer keeps the last limit bytes that were written to it.
type tailBuffer struct {
	data  []byte
	limit int
}

func (b *tailBuffer) Write(p []byte) (int, error) {
	b.data = append(b.data, p...)
	if excess := len(b.data) - b.limit; excess > 0 {
		b.data = slices.Clone(b.data[excess:])
	}
	return len(p), nil
}
