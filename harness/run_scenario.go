package harness

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/scenario"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file performs the steps of a scenario. Its faults go through the lanes and its operations through the load, so
// the record is that of any other run.

// maxStepDelay is the longest pause that the seed puts before a step, so that many seeds search around a scenario.
const maxStepDelay = 10 * time.Millisecond

// performance is the state of a scenario during its run. Only the goroutine of [performance.perform] uses the fields
// above the lock.
type performance struct {
	*run
	load    *load
	rng     *rand.Rand
	cast    *scenario.Cast
	clients *stepClients

	active     []*heldFault // in the order of their injection
	aimedAt    nodeEvent    // the event for which the previous step has waited
	before     baseline     // for the next step
	background sync.WaitGroup

	// abort ends the scenario after a step has failed.
	abort context.CancelFunc

	mu    sync.Mutex
	steps []record.Step
}

// heldFault is the fault of a step, from its injection until its heal.
type heldFault struct {
	step    scenario.Step
	release func()
	healed  chan struct{}
}

func (r *run) newPerformance(l *load) *performance {
	rng := replay.Rand(r.test.Seed, streamSteps)
	return &performance{
		run: r, load: l, rng: rng, cast: scenario.NewCast(r.info.Nodes, r.info.Roles, rng),
		clients: l.addStepClients(r.serving, r.playbook.steps), steps: slices.Clone(r.info.Steps),
	}
}

// perform does the steps until one fails or ctx ends. It heals every fault before it returns.
func (p *performance) perform(load context.Context) {
	ctx, abort := context.WithCancel(load)
	defer abort()
	p.abort = abort

	next := p.observe(ctx, 0)
	for i, s := range p.playbook.steps {
		if p.aimedAt == (nodeEvent{}) { // the node stays at its event only until time passes
			delay := time.Duration(p.rng.Int64N(int64(2*maxStepDelay))) - maxStepDelay // half of the steps get none
			if delay > 0 {
				Wait(ctx, delay)
			}
		}
		p.before, next = next, p.observe(ctx, i+1)
		if ctx.Err() != nil {
			break
		}
		p.watcher.detail(fmt.Sprintf("step %d of %d: %s", i+1, len(p.steps), prose.OneLine(s.Text)))
		p.do(ctx, i, s)
	}

	p.background.Wait()
	p.heal(scenario.Step{})
	p.startRemaining(context.WithoutCancel(ctx))
}

// results returns what has become of the steps so far.
func (p *performance) results() []record.Step {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.steps)
}

// outcome is the result of a step that has happened.
type outcome struct {
	nodes      []string
	text       string
	process    int
	called     time.Duration // when the last operation of the step began
	unexpected bool
}

// action is the part of a step that may run in the background. It does not use the cast.
type action func(context.Context) (outcome, error)

// do performs one step, or begins it if it runs in the background.
func (p *performance) do(ctx context.Context, i int, s scenario.Step) {
	began := time.Since(p.info.Origin)
	aimedAt := p.aimedAt
	p.aimedAt = nodeEvent{}

	var rest action
	var result outcome
	var err error
	switch s.Kind {
	case scenario.Inject:
		rest, err = p.inject(ctx, i, s, aimedAt)
	case scenario.Operate:
		rest, err = p.operation(ctx, i, s)
	case scenario.Command:
		rest, err = p.command(ctx, s)
	default:
		result, err = p.direct(ctx, s)
	}

	switch {
	case rest == nil || err != nil:
		p.conclude(ctx, i, began, result, err)
	case s.Background:
		p.background.Go(func() {
			result, err := rest(ctx)
			p.conclude(ctx, i, began, result, err)
		})
	default:
		result, err = rest(ctx)
		p.conclude(ctx, i, began, result, err)
	}
}

// direct performs a step that cannot run in the background.
func (p *performance) direct(ctx context.Context, s scenario.Step) (result outcome, err error) {
	switch s.Kind {
	case scenario.Let:
		result.nodes, err = p.cast.Let(s.Name, s.Nodes, p.now(ctx))
	case scenario.Heal:
		p.heal(s)
	case scenario.Wait:
		if !Wait(ctx, s.Duration) {
			err = ctx.Err()
		}
	case scenario.AwaitLeader:
		result.nodes, err = p.awaitLeaders(ctx, s)
		Wait(ctx, s.Duration)
	case scenario.AwaitEvent:
		result, err = p.awaitEvent(ctx, s)
	case scenario.Elect:
		result.nodes, err = p.elect(ctx, s)
	case scenario.Start:
		result.nodes, err = p.startLate(ctx, s)
	default:
		p.load.random.set(s.Kind == scenario.LoadOn)
	}
	return result, err
}

func (p *performance) conclude(ctx context.Context, i int, began time.Duration, result outcome, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	step := &p.steps[i]
	step.At, step.End = max(began, result.called), time.Since(p.info.Origin)
	step.Nodes, step.Process = result.nodes, result.process
	step.State, step.Outcome = record.StepDone, quoted([]string{prose.OneLine(p.secrets.Redact(result.text))})
	switch {
	case err != nil && ctx.Err() != nil: // the cause is another step, or the end of the run
		step.State, step.Outcome = record.StepNotReached, ""
	case err != nil:
		if advised, hasAdvice := errors.AsType[advice.Error](err); hasAdvice { // the verdict has its own
			err = advised.Err
		}
		step.State, step.Outcome = record.StepFailed, p.describe(err)
		p.abort()
	case result.unexpected:
		step.State = record.StepUnexpected
	}
}

// inject returns when the fault of a step is in effect. The action waits for its end, if the step includes that.
func (p *performance) inject(ctx context.Context, i int, s scenario.Step, aimedAt nodeEvent) (action, error) {
	name, insisted, err := p.cast.InFault(s.Name, p.now(ctx))
	if err != nil {
		return nil, err
	}
	strike := p.schedule[0][slices.IndexFunc(p.schedule[0], func(planned Strike) bool { return planned.Step == i+1 })]
	if strike.Fault, err = p.test.Scenario.Fault(name); err != nil {
		return nil, err
	}
	if err := strike.Fault.Supports(p.cluster); err != nil {
		return nil, err
	}
	strike.At, strike.For = time.Since(p.info.Origin), s.Duration
	id := p.lanes.plan(strike, len(p.active))

	held, release := context.WithCancel(ctx)
	fault := &heldFault{step: s, release: release, healed: make(chan struct{})}
	injected := make(chan struct{})
	go func() {
		defer close(fault.healed)
		defer release()
		p.lanes.strike(p.regions.attach(ctx), id, strike, aimedAt, func(injection Injection) {
			close(injected)
			p.hold(held, s, injection)
		})
	}()
	select {
	case <-injected:
	case <-fault.healed:
	}
	p.active = append(p.active, fault)

	entry := p.lanes.snapshot()[id]
	if err := checkInjected(entry, insisted); err != nil && !replay.Omits(id) {
		return nil, err
	}
	return func(context.Context) (outcome, error) {
		if s.Duration > 0 || endsByItself(s) {
			<-fault.healed
		}
		return outcome{nodes: entry.Nodes, text: entry.Detail}, nil
	}, nil
}

// hold waits until the fault of a step is to be healed.
func (p *performance) hold(held context.Context, s scenario.Step, injection Injection) {
	switch {
	case s.Duration > 0:
		Wait(held, s.Duration)
	case endsByItself(s) && injection.AwaitResponse != nil:
		limited, cancel := context.WithTimeout(held, p.test.TimeLimit)
		defer cancel()
		injection.AwaitResponse(limited)
	default:
		<-held.Done()
	}
}

// checkInjected returns an error unless a fault has hit all nodes that its step names.
func checkInjected(entry history.Strike, insisted []string) error {
	if !entry.Struck() {
		return errors.New(strings.TrimSpace(entry.Error + " " + entry.Detail))
	}
	for _, node := range insisted {
		if entry.Sides == nil && entry.OneWay == nil && !slices.Contains(entry.Nodes, node) {
			return fmt.Errorf("the fault did not hit %s: %s", node, entry.Detail)
		}
	}
	return nil
}

// heal ends the faults to which a step applies, the latest first.
func (p *performance) heal(s scenario.Step) {
	for i, fault := range slices.Backward(p.active) {
		if heals(s, fault.step.Name) {
			fault.release()
			<-fault.healed
			p.active = slices.Delete(p.active, i, i+1)
		}
	}
}

// elect makes a node the leader, as the turns of the replicas do.
func (p *performance) elect(ctx context.Context, s scenario.Step) ([]string, error) {
	name, err := p.cast.SelectOne(s.Nodes, p.now(ctx))
	if err != nil {
		return nil, err
	}
	network, canCut := p.cluster.(Network)
	if !canCut {
		return nil, errors.New("the links of this cluster cannot be cut")
	}

	const attempts = 4 // another node may win if it has every write too
	for range attempts {
		leader := p.awaitLeader(ctx, nil, p.test.TimeLimit)
		if leader == nil {
			return nil, p.timedOut("no leader accepted a write")
		}
		if leader.Name() == name {
			return []string{name}, nil
		}
		_, heal, err := p.replaceLeader(ctx, network, leader, p.nodeNamed(name), p.test.TimeLimit)
		if err := errors.Join(err, heal()); err != nil {
			return nil, err
		}
	}
	return nil, errors.New("other nodes won the elections")
}

func (p *performance) timedOut(what string) error {
	return fmt.Errorf("%s within %s", what, prose.HowLong(p.test.TimeLimit))
}

func (r *run) nodeNamed(name string) Node { return r.nodes[slices.Index(r.info.Nodes, name)] }

// leaveOutLate removes the late nodes that a target has started all the same.
func (r *run) leaveOutLate(ctx context.Context) error {
	for _, name := range r.playbook.late {
		if stateOf(ctx, r.nodeNamed(name)) != Running {
			continue
		}
		members, canLeave := r.cluster.(Members)
		if !canLeave {
			return refuse("%s cannot start %s late, because it cannot change its members", r.test.Target.Name(), name)
		}
		limited, cancel := context.WithTimeout(ctx, healLimit)
		remove := func(ctx context.Context) error { return members.RemoveMember(ctx, name) }
		err := contain.Do(limited, faultGrace, remove)
		cancel()
		if err != nil {
			return fmt.Errorf("cannot leave %s out of the first cluster: %w", name, err)
		}
	}
	return nil
}

func (p *performance) startLate(ctx context.Context, s scenario.Step) ([]string, error) {
	name, err := p.cast.SelectOne(s.Nodes, p.now(ctx))
	if err != nil {
		return nil, err
	}
	p.playbook.late = slices.DeleteFunc(p.playbook.late, func(late string) bool { return late == name })

	ctx, cancel := context.WithTimeout(ctx, max(healLimit, p.test.TimeLimit))
	defer cancel()
	return []string{name}, contain.Do(ctx, faultGrace, func(ctx context.Context) error {
		if members, changes := p.cluster.(Members); changes {
			return members.AddMember(ctx, name)
		}
		return p.nodeNamed(name).(Killer).Restart(ctx)
	})
}

// startRemaining starts the late nodes of a scenario that has ended early, or else they would seem not to recover.
func (p *performance) startRemaining(ctx context.Context) {
	for _, name := range slices.Clone(p.playbook.late) {
		if _, err := p.startLate(ctx, scenario.Step{Nodes: name}); err != nil {
			p.test.Log.Warn("could not start a late node", "node", name, "error", err)
		}
	}
}
