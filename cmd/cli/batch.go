package cli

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

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/store"
)

// job is one run, made in a process of its own.
type job struct {
	name string // for messages and the list of processes
	plan plans.Plan
}

// jobResult is a job with its result.
type jobResult struct {
	job
	dir     string          // the folder of the run; "" if there is none
	results harness.Results // as in its results.json; zero if there is none
	exit    int             // the exit code of the process
	err     error           // why there are no results: the plan was refused, or the process did not start or died
	began   time.Time
	took    time.Duration
}

// gaveVerdict reports whether the run proved something, either way.
func (e jobResult) gaveVerdict() bool {
	return e.err == nil && e.results.Verdict != harness.Unknown && e.results.Verdict != harness.Error
}

type batchOptions struct {
	out   string    // the folder of runs
	jobs  int       // how many runs go at once; 0 finds the number
	runs  int       // how many runs the command makes in all its batches; 0 if that is not known
	until time.Time // when no more runs begin, if the command has a budget
}

// batch makes runs, several at once, until next returns false while none is going on. It calls next and done from this
// goroutine, and done in the order in which the runs end. Meanwhile it shows how far the command has come: what next
// and done write to a.stderr stands above that.
//
// When ctx ends, every run heals its cluster and judges what it has recorded; done gets these results too, and batch
// returns the error of ctx. If this process dies, its runs end at once.
func (a *app) batch(ctx context.Context, o batchOptions, next func() (job, bool), done func(jobResult)) error {
	g := newGovernor(o.jobs)
	results, interrupt := make(chan jobResult), ctx.Done()
	progress, stop := a.follow()
	defer stop()
	for {
		for ctx.Err() == nil && g.admits() {
			j, ok := next()
			if !ok {
				break
			}
			g.start(j.plan)
			run := runJob
			if j.plan.Runtime == harness.VirtualRuntime {
				run = a.runHere
			}
			go func() { results <- run(ctx, o.out, j) }()
		}
		if g.running == 0 {
			return ctx.Err()
		}
		progress.show(ctx, o)
		select {
		case e := <-results:
			e.took = time.Since(e.began)
			g.end(e)
			if ctx.Err() != nil && !e.gaveVerdict() {
				e.exit, e.results.Interrupted = ExitInterrupted, true // however far it had come
			}
			progress.add(e)
			done(e)
		case <-interrupt:
			interrupt = nil
			fmt.Fprintln(a.stderr, "! "+interruptedText)
		case <-time.After(time.Second): // there may be more memory now
		}
	}
}

const (
	// longestJob is how long a run may take besides its load and the start of its cluster.
	longestJob = 15 * time.Minute
	// lastWords is how much of what a process wrote to stderr is kept, in bytes.
	lastWords = 4 << 10
)

// runJob makes a run in a process of its own, and waits for its end.
func runJob(ctx context.Context, out string, j job) jobResult {
	e := jobResult{job: j, exit: ExitEnvironment, began: time.Now()}
	executable, err := os.Executable()
	if err != nil {
		e.err = fmt.Errorf("locate the capsize executable: %w", err)
		return e
	}
	stuck, cancel := context.WithTimeout(context.Background(), longestJob+j.plan.StartTimeout+j.plan.TimeLimit)
	defer cancel()
	cmd := exec.CommandContext(stuck, executable, jobCommand, j.name)
	cmd.Args[0] = os.Args[0]
	var stdout bytes.Buffer
	stderr := &tail{limit: lastWords}
	cmd.Stdout, cmd.Stderr = &stdout, stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		e.err = err
		return e
	}
	cmd.Cancel, cmd.WaitDelay = stdin.Close, 10*time.Second
	if err := cmd.Start(); err != nil {
		e.err = fmt.Errorf("start a worker process: %w", err)
		return e
	}
	given := assignment{string(j.plan.Text()), j.plan.File, j.plan.ScheduleFile, out}
	if err := json.NewEncoder(stdin).Encode(given); err != nil {
		_ = stdin.Close() // ends the process
		e.err = fmt.Errorf("send the plan to the worker process: %w", err)
	}
	stop := context.AfterFunc(ctx, func() { _, _ = stdin.Write([]byte("\n")) })
	err = cmd.Wait()
	stop()
	e.exit = cmd.ProcessState.ExitCode()
	said := strings.TrimSpace(stdout.String())
	text, failed := strings.CutPrefix(said, jobFailed)
	switch {
	case e.err != nil:
	case failed:
		e.err = errors.New(text)
	case said != "":
		e.dir = said
		e.results, e.err = harness.ReadResults(store.Folder{Dir: e.dir})
	case stuck.Err() != nil:
		e.err = errors.New("the run timed out, so its worker process was killed")
	default: // its exit code is not that of a mistake of the user
		e.exit, e.err = ExitEnvironment, fmt.Errorf("the worker process exited unexpectedly: %v\n%s", err, bytes.TrimSpace(stderr.text))
	}
	return e
}

// tail keeps the end of what is written to it.
type tail struct {
	text  []byte
	limit int
}

func (t *tail) Write(p []byte) (int, error) {
	t.text = append(t.text, p...)
	t.text = slices.Clone(t.text[max(len(t.text)-t.limit, 0):])
	return len(p), nil
}

// jobCommand is the hidden command of the processes that batch starts. The first line of the standard input is an
// assignment. Each further byte is an interrupt, and the end of the input means that the batch has died. It prints the
// folder of the run, or jobFailed and an error.
const (
	jobCommand = "job"
	jobFailed  = "! "
)

// assignment is a plan on its way to another process.
type assignment struct {
	Plan     string `json:"plan"` // as in a plan file
	File     string `json:"file,omitempty"`
	Schedule string `json:"schedule,omitempty"`
	Out      string `json:"out"`
}

func (a *app) jobCommand() *cobra.Command {
	return &cobra.Command{
		Use: jobCommand, Hidden: true, Args: cobra.ArbitraryArgs, // the name of the run, for people who list processes
		RunE: func(c *cobra.Command, _ []string) error {
			err := a.job(c.Context(), os.Stdin)
			if err != nil {
				fmt.Fprint(a.stdout, jobFailed, err)
			}
			return err
		},
	}
}

// job makes the run that it reads from the input, and prints its folder.
func (a *app) job(ctx context.Context, input io.Reader) error {
	// Ctrl-C in a terminal reaches this process too. The batch decides what it means, also if it is repeated.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGTERM)
	commands := bufio.NewReader(input)
	line, err := commands.ReadBytes('\n')
	if err != nil {
		return advice.Refuse("%q is an internal command and cannot be run directly", jobCommand).Try("capsize run --help")
	}
	var given assignment
	if err := json.Unmarshal(line, &given); err != nil {
		return advice.Refuse("the job on stdin is not valid JSON: %v", err)
	}
	p, err := plans.Parse([]byte(given.Plan), "the job's plan")
	if err != nil {
		return err
	}
	p.File, p.ScheduleFile = given.File, given.Schedule
	ctx, interrupt := context.WithCancel(ctx)
	defer interrupt()
	go func() {
		for {
			if _, err := commands.ReadByte(); err != nil {
				os.Exit(ExitInterrupted) //nolint:forbidigo // nobody waits for the run, and it must not outlive the batch
			}
			interrupt()
		}
	}()
	a.inBatch = true
	res, err := a.runPlan(ctx, p, given.Out)
	if res.Dir == "" || errors.Is(err, harness.ErrRefused) {
		return err
	}
	fmt.Fprintln(a.stdout, res.Dir)
	a.exit = exitCode(res)
	return nil
}
