package console

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
)

// FollowBuild implements [runner.Display].
func (c *Console) FollowBuild(test *harness.Test) (stop func()) {
	view := c.NewLiveView()
	test.Watch = func(s harness.Status) { view.Show(runner.Progress{Done: s.PhaseDetail}) }
	return view.Clear
}

// FollowRun implements [runner.Display].
func (c *Console) FollowRun(ctx context.Context, test *harness.Test) (_ context.Context, stop func()) {
	if test.Runtime == harness.VirtualRuntime {
		c.Logger().Info("simulated nodes receive only the environment variables set with --env", "env", test.Env)
		return c.NewLiveView().followVirtual(ctx, test)
	}

	view := c.newRunView(*test)
	logs := *c
	logs.Stderr = view
	test.Log = logs.Logger()
	if test.Watch == nil {
		test.Watch = view.watch
	}
	stopWaiting := context.AfterFunc(ctx, view.interrupted)
	return ctx, func() {
		stopWaiting()
		view.Clear()
	}
}

// Summarize implements [runner.Display].
func (c *Console) Summarize(subject string, lines []string) {
	isErased := c.ErasesSummary && c.NewLiveView().terminal
	lasting, routine := []string{OneLine(subject)}, []string{OneLine(subject)}
	for _, line := range lines {
		topic, text, _ := strings.Cut(OneLine(line), ": ")
		rows := strings.Split(Hanging(fmt.Sprintf("  %-11s", topic), text, Width(c.Stderr)), "\n")
		if isErased && slices.Contains(routineTopics, topic) {
			routine = append(routine, rows...)
		} else {
			lasting = append(lasting, rows...)
		}
	}

	if len(lasting) > 1 {
		fmt.Fprintln(c.Stderr, strings.Join(lasting, "\n"))
	}
	if len(routine) > 1 {
		c.summary = routine
	}
}

// routineTopics are those of a summary that only confirm what the user knows of the project.
var routineTopics = []string{"product", "members", "clients", "data", "ignored"}

// KeepSummary prints the lines that ErasesSummary has held back. They matter if a run has no verdict, because its setup may be the cause.
func (c *Console) KeepSummary() {
	if len(c.summary) > 0 {
		fmt.Fprintln(c.Stderr, strings.Join(c.summary, "\n"))
	}
	c.summary = nil
}

// Log implements [runner.Display].
func (c *Console) Log() io.Writer { return c.Stderr }

// FollowBatch implements [runner.Display]. What is written to Stderr during the batch appears above its progress.
func (c *Console) FollowBatch(ctx context.Context, o runner.BatchOptions) runner.BatchDisplay {
	if c.soFar == nil {
		c.soFar = &soFar{view: c.NewLiveView(), began: time.Now()}
	}
	stderr := c.Stderr
	c.Stderr = c.soFar.view
	return batchDisplay{soFar: c.soFar, ctx: ctx, options: o, restore: func() { c.Stderr = stderr }}
}

// batchDisplay shows the progress of one batch.
type batchDisplay struct {
	*soFar
	ctx     context.Context
	options runner.BatchOptions
	restore func() // the console's Stderr
}

func (d batchDisplay) Building(detail string) { d.building.Store(&detail) }

func (d batchDisplay) Waiting() { d.show(d.ctx, d.options) }

func (d batchDisplay) Interrupted() { fmt.Fprintln(d.view, "! "+interruptedText) }

func (d batchDisplay) Ended(result pool.Result) { d.add(result) }

func (d batchDisplay) Stop() {
	d.view.Clear()
	d.restore()
}
