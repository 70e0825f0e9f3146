package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/owntests"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file runs a project's own tests in the place of the workers, the test of recovery and the final reads.

// checkOwnTests refuses what does not go with the test commands of a target, and their workload without any.
func (t Test) checkOwnTests(schedule [][]Strike) error {
	hasTests := len(AboutOf(t.Target).Tests) > 0
	switch isTheirs := t.Workload.Datatype == testcommand.Workload; {
	case hasTests && !isTheirs:
		return refuse("%s runs its own tests, so it cannot run the workload %s", t.Target.Name(), t.Workload.Name)
	case isTheirs && !hasTests:
		return refuse("the workload %s needs a Compose project with test commands, but %s has none", t.Workload.Name, t.Target.Name())
	case hasTests && slices.ContainsFunc(schedule, isPaced):
		return refuse("paced faults wait for the responses to capsize's own clients, so they cannot be used with test commands")
	case hasTests && t.Require.Given():
		return refuse("test commands check their own requirements, so %s cannot be used with them", remedy.Set("require"))
	}
	return nil
}

// testExecutor is the [owntests.Executor] of a run.
type testExecutor struct {
	testcommand.Runner
	run      *run
	recorder *history.Recorder // nil before the load
	started  atomic.Int64
	reported firstTimes
}

// prepareTests chooses the commands of the run, and runs the first one. It does nothing for a target without any.
func (r *run) prepareTests(ctx context.Context) error {
	commands := AboutOf(r.test.Target).Tests
	if len(commands) == 0 {
		return nil
	}
	cluster, canRun := r.cluster.(interface{ TestRunner() testcommand.Runner })
	if !canRun {
		return refuse("%s has test commands, but its cluster cannot run them", r.test.Target.Name())
	}

	r.executor = &testExecutor{Runner: cluster.TestRunner(), run: r}
	settings := owntests.Settings{Drivers: r.test.Concurrency, Rate: r.test.Rate, Timeout: r.test.OpTimeout}
	r.tests = owntests.New(commands, r.executor, settings, replay.Rand(r.test.Seed, streamTests))
	r.info.Tests.Template = r.tests.Template
	r.info.Tests.Templates = r.tests.Templates
	r.info.Tests.HasNoLoad = !r.tests.HasLoad()
	go r.confirmPauses()

	defer r.readAssertions(ctx, false) // those of the setup must not count for the load
	first := r.tests.First()
	if first == nil {
		return nil
	}
	r.watcher.detail("running " + string(first.Name))
	ctx, cancel := context.WithTimeout(ctx, r.test.OpTimeout)
	defer cancel()
	exit, err := r.executor.execute(ctx, *first)
	if err == nil && exit.Code != 0 {
		err = fmt.Errorf("exit code %d\n%s", exit.Code, Excerpt(exit.Output))
	}
	if err != nil {
		return remedy.With(fmt.Errorf("%s failed on %s before any fault: %w", first.Name, first.Node, err), remedy.Textf("correct the command"))
	}
	return nil
}

// confirmPauses lets each program that has paused the faults continue, once they are healed. It ends with the run.
func (r *run) confirmPauses() {
	isHealed := func() bool { return r.loading.Load() == nil || r.lanes.isHealed() }
	for {
		select {
		case <-r.lost.Done():
			return
		case node := <-r.quiet.waiting:
			if pollUntil(r.lost, isHealed) {
				confirm := testcommand.Command{
					Name: "end of the faults", Node: node, Args: []string{"/bin/sh", "-c", "echo >" + project.SDKHealed},
				}
				_, _ = r.executor.execute(r.lost, confirm) // if this fails, the program gives up waiting by itself
			}
		}
	}
}

// runTests does steps 3 to 5 of [Run].
func (r *run) runTests(ctx context.Context, recorder *history.Recorder, strikes *history.FaultRecorder) error {
	ctx, abandon := context.WithCancel(ctx)
	defer r.tests.Kill(ctx)
	defer abandon()
	defer context.AfterFunc(r.lost, abandon)()
	r.executor.recorder = recorder

	r.watcher.phase(PhaseLoad, "", r.test.TimeLimit)
	loading, cancel := context.WithTimeout(ctx, r.test.TimeLimit)
	defer cancel()
	r.loading.Store(&activeLoad{loading, cancel})
	var group sync.WaitGroup
	group.Go(func() { r.runFaults(loading, r.followSchedule) })
	if r.test.FailFast || r.test.Preview {
		group.Go(func() { r.monitorLoad(loading) })
	}
	r.tests.Load(ctx, loading)
	cancel()
	r.info.LoadEnd = time.Since(r.info.Origin)
	r.watcher.phase(PhaseHeal, "", healedBy)
	group.Wait()

	defer func() {
		r.info.StoppedAtViolation = r.caught.Load()
		r.ended = time.Now()
	}()
	if gone := context.Cause(r.lost); gone != nil {
		return gone
	}
	err := errors.Join(healErrors(r.lanes.snapshot()), wrap("write the faults", strikes.Err()))
	if err == nil && ctx.Err() == nil && !r.caught.Load() {
		r.finishTests(ctx)
	}
	return cmp.Or(err, context.Cause(r.lost))
}

func (r *run) finishTests(ctx context.Context) {
	r.watcher.phase(PhaseHeal, "waiting for the running tests", r.test.OpTimeout)
	ending := r.tests.Finish(ctx)
	if ctx.Err() != nil {
		return
	}
	r.info.Tests.Killed = ending.Killed
	r.info.Tests.SkippedFinally = ending.SkipsFinally
	r.info.Tests.Overdue = ending.Overdue
	if ending.Final == nil {
		return
	}

	r.watcher.phase(PhaseFinal, "running "+string(ending.Final.Name), r.test.OpTimeout)
	r.info.FinalStart = time.Since(r.info.Origin)
	limited, cancel := context.WithTimeout(ctx, r.test.OpTimeout)
	defer cancel()
	if r.executor.Execute(limited, *ending.Final) == history.Info && ctx.Err() == nil && limited.Err() != nil {
		r.info.Tests.Overdue = append(r.info.Tests.Overdue, ending.Final.Name)
	}
}

// errKilled is the error of a command whose context has ended.
var errKilled = errors.New("capsize killed it")

// execute returns an exit without secrets.
func (e *testExecutor) execute(ctx context.Context, c testcommand.Command) (testcommand.Exit, error) {
	exit, err := contain.Call(ctx, faultGrace, func(ctx context.Context) (testcommand.Exit, error) { return e.Run(ctx, c) })
	exit.Output = nodelog.Redact(exit.Output, e.run.secrets.Redact)
	if err != nil && ctx.Err() != nil {
		err = errKilled
	}
	return exit, e.run.secrets.Error(err)
}

// Execute records a command as one operation.
func (e *testExecutor) Execute(ctx context.Context, c testcommand.Command) history.Type {
	process := int(e.started.Add(1) - 1)
	op := history.Op{Process: process, F: testcommand.Operation, Key: string(c.Name), Node: c.Node, Final: !c.Name.Kind().IsLoad()}
	_, began := e.recorder.Invoke(op)
	e.run.meter.invoked(0)
	exit, err := e.execute(ctx, c)

	// These codes come from the shell or the kernel, so they say nothing about the system.
	const cannotExecute, notFound, killed = 126, 127, 128 + 9
	op.Type = history.Info
	switch {
	case errors.Is(err, errKilled), errors.Is(err, testcommand.ErrInterrupted):
		op.Error = err.Error()
	case err != nil:
		op.Error = err.Error()
		e.reportOnce(c, Event{Kind: StepOmitted, Text: fmt.Sprintf("%s could not run on %s: %v", c.Name, c.Node, err)})
	case exit.Code == 0:
		op.Type = history.OK
	case exit.Code == cannotExecute, exit.Code == notFound, exit.Code == killed:
		op.Error = strings.TrimSuffix(fmt.Sprintf("exit code %d: %s", exit.Code, prose.OneLine(nodelog.LastLines(strings.TrimSpace(exit.Output), 1))), ": ")
		e.reportOnce(c, Event{Kind: StepOmitted, Text: fmt.Sprintf("%s could not run on %s: %s", c.Name, c.Node, op.Error)})
	default:
		op.Type = history.Fail
		op.Error = fmt.Sprint("exit code ", exit.Code)
	}

	_, ended := e.recorder.Complete(op)
	e.run.meter.completed(0, op, ended-began)
	if op.Type == history.Fail {
		e.reportOnce(c, Event{Kind: record.TestFailed, Node: c.Node, Text: string(c.Name), Log: Excerpt(exit.Output)})
	}
	return op.Type
}

func (e *testExecutor) reportOnce(c testcommand.Command, event Event) {
	if e.reported.isFirst(string(event.Kind) + " " + string(c.Name)) {
		e.run.report(event)
	}
}

// KillAll ends the run if it fails, because a driver that keeps running could fail the final command.
func (e *testExecutor) KillAll(ctx context.Context, node string) {
	ctx, cancel := context.WithTimeout(ctx, healLimit)
	defer cancel()
	if err := contain.Do(ctx, callGrace, func(ctx context.Context) error { return e.Runner.KillAll(ctx, node) }); err != nil {
		e.run.lose(fmt.Errorf("cannot kill the running tests on %s: %w", node, err))
	}
}
