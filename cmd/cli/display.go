package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/capsize-dev/capsize/harness"
)

// display shows the work of a [runner.Runner] on the console.
type display struct{ *console }

func (d display) FollowBuild(test *harness.Test) (stop func()) {
	view := d.newLiveView()
	test.Watch = func(s harness.Status) { view.Show(progress{done: s.PhaseDetail}) }
	return view.Clear
}

func (d display) FollowRun(ctx context.Context, test *harness.Test) (_ context.Context, stop func()) {
	if test.Runtime == harness.VirtualRuntime {
		d.logger().Info("simulated nodes receive only the environment variables set with --env", "env", test.Env)
		return d.newLiveView().followVirtual(ctx, test)
	}

	view := d.newRunView(*test)
	logs := *d.console
	logs.stderr = view
	test.Log = logs.logger()
	if test.Watch == nil {
		test.Watch = view.watch
	}
	stopWaiting := context.AfterFunc(ctx, view.interrupted)
	return ctx, func() {
		stopWaiting()
		view.Clear()
	}
}

func (d display) Log() io.Writer { return d.stderr }

func (d display) Warn(err error) { d.warn(err) }

// batchDisplay shows the progress of one batch.
type batchDisplay struct {
	*soFar
	ctx     context.Context
	options batchOptions
}

func (d batchDisplay) Building(detail string) { d.building.Store(&detail) }

func (d batchDisplay) Waiting() { d.show(d.ctx, d.options) }

func (d batchDisplay) Interrupted() { fmt.Fprintln(d.view, "! "+interruptedText) }
