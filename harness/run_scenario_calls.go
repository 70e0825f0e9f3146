package harness

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/scenario"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file sends the operations and runs the commands of a scenario.

// stepClients are the workers that make the calls of steps. They are apart from those of the random load, which may be
// waiting for a node that is cut off.
type stepClients struct {
	mu      sync.Mutex
	workers []*worker
	busy    map[*worker]bool
	values  int64 // how many named calls have been sent
}

// addStepClients gives each node enough workers for the steps that may overlap, and turns the random load off.
func (l *load) addStepClients(nodes []Node, steps []scenario.Step) *stepClients {
	clients := &stepClients{busy: map[*worker]bool{}}
	overlapping := 1
	for _, s := range steps {
		if s.Kind == scenario.Operate && s.Background {
			overlapping++
		}
	}
	for range overlapping * len(nodes) {
		id := len(l.workers)
		w := &worker{
			id: id, process: id, node: nodes[id%len(nodes)], timeout: l.test.OpTimeout,
			steps: make(chan Call), completions: make(chan history.Op, 1),
		}
		l.workers = append(l.workers, w)
		clients.workers = append(clients.workers, w)
	}

	// Each worker's share of the rate stays the same.
	l.test.Rate *= float64(len(l.workers)) / float64(l.test.Concurrency)
	l.test.Concurrency = len(l.workers)
	l.random = &toggle{on: make(chan struct{})}
	return clients
}

// take returns the first idle worker of a node, so that consecutive steps are one session. It is nil without clients.
func (c *stepClients) take(node string) (w *worker, giveBack func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := slices.IndexFunc(c.workers, func(w *worker) bool { return w.node.Name() == node && !c.busy[w] })
	if at < 0 {
		return nil, nil
	}
	w = c.workers[at]
	c.busy[w] = true
	return w, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.busy, w)
	}
}

// withNewValue makes the value of a named call unique to the run.
func (c *stepClients) withNewValue(call Call) Call {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values++
	call.Value = call.Value.(int64) + c.values
	return call
}

// toggle turns the random load of a scenario on and off.
type toggle struct {
	mu sync.Mutex
	on chan struct{} // closed while it is on
}

func (t *toggle) whenOn() <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.on
}

func (t *toggle) isOn() bool {
	select {
	case <-t.whenOn():
		return true
	default:
		return false
	}
}

// set must not be called concurrently with itself.
func (t *toggle) set(on bool) {
	wasOn := t.isOn()
	t.mu.Lock()
	defer t.mu.Unlock()
	if on && !wasOn {
		close(t.on)
	} else if !on && wasOn {
		t.on = make(chan struct{})
	}
}

// nextInScenario is [load.next] for a run with a scenario.
func (l *load) nextInScenario(w *worker) (Call, bool) {
	for w.steps == nil {
		select {
		case <-l.random.whenOn():
		case <-l.stop:
			return Call{}, false
		}
		if !l.awaitTurn(w) {
			return Call{}, false
		}
		if l.random.isOn() {
			return l.nextOfGenerator(w)
		}
	}
	select {
	case w.current = <-w.steps:
		return w.current, true
	case <-l.stop:
		return Call{}, false
	}
}

// operation chooses the node of a step, and returns the action that sends its call.
func (p *performance) operation(ctx context.Context, i int, s scenario.Step) (action, error) {
	node, err := p.cast.SelectOne(s.Nodes, p.now(ctx))
	if err != nil {
		return nil, err
	}
	w, giveBack := p.clients.take(node)
	if w == nil {
		return nil, fmt.Errorf("no client connects to %s", node)
	}
	send := func(ctx context.Context) (outcome, bool, error) {
		call := p.playbook.calls[i]
		if a := p.info.Application; a != nil && a.HasRequest(call.F) {
			call = p.clients.withNewValue(call)
		}
		called := time.Since(p.info.Origin)
		select {
		case w.steps <- call:
		case <-ctx.Done():
			return outcome{}, false, ctx.Err()
		}
		op := <-w.completions // the watchdog abandons a call that hangs
		result := outcome{nodes: []string{node}, text: p.outcomeOf(call, op), process: op.Process, called: called}
		return result, op.Type == history.OK, nil
	}
	return func(ctx context.Context) (outcome, error) {
		defer giveBack()
		return p.attempt(ctx, s, send)
	}, nil
}

// outcomeOf returns the text to which the pattern of an operation applies.
func (p *performance) outcomeOf(call Call, op history.Op) string {
	invocation := history.Pair{F: call.F, Input: call.Value, Declared: p.info.Accesses[call.F]}
	isRequest := p.info.Application != nil && p.info.Application.HasRequest(call.F)
	returnsData := !isRequest && (invocation.OnlyReads() || invocation.Access() == history.Takes)
	switch {
	case op.ConditionFailed:
		return scenario.Mismatch
	case op.Type == history.Fail:
		return scenario.Failed
	case op.Type != history.OK:
		return scenario.Unknown
	case op.Value == nil && returnsData:
		return scenario.Nothing
	case op.Value == nil || !returnsData && fmt.Sprint(op.Value) == fmt.Sprint(call.Value):
		return scenario.OK
	}
	if members, isList := op.Value.([]int64); isList {
		if op.Value = append([]int64{}, members...); p.test.Workload.Datatype == "set" { // servers have their own order
			slices.Sort(op.Value.([]int64))
		}
	}
	text, _ := json.Marshal(op.Value) // the history holds the same value
	return string(text)
}

// attempt makes one attempt, or as many as "until" or "within" takes. An attempt says whether it has succeeded.
func (p *performance) attempt(ctx context.Context, s scenario.Step, once func(context.Context) (outcome, bool, error)) (
	outcome, error,
) {
	limit := cmp.Or(s.Within, p.test.TimeLimit)
	deadline := time.Now().Add(limit)
	for pause := pacingInterval; ; pause += pause / 10 {
		result, succeeded, err := once(ctx)
		result.unexpected = !s.Expected.Matches(result.text)
		switch {
		case !s.Repeats && s.Within == 0 || ctx.Err() != nil:
			return result, err
		// "until read x on n2 -> not 1" waits for another value, and not for a failure.
		case err == nil && !result.unexpected && (succeeded || s.Expected.Text == result.text):
			Wait(ctx, s.Duration)
			return result, nil
		case time.Now().Before(deadline):
		case s.Within > 0 && err == nil:
			return result, nil
		default:
			if err == nil {
				err = fmt.Errorf("the outcome was still %q", result.text)
			}
			return result, fmt.Errorf("after %s, %w", prose.HowLong(limit), err)
		}
		Wait(ctx, min(pause, time.Until(deadline)))
	}
}

// command chooses the nodes of a step, and returns the action that runs its command on each.
func (p *performance) command(ctx context.Context, s scenario.Step) (action, error) {
	nodes, err := p.cast.Select(s.Nodes, p.now(ctx))
	if err != nil {
		return nil, err
	}
	text := p.cast.InCommand(s.Name)
	run := func(ctx context.Context) (result outcome, succeeded bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, p.test.TimeLimit)
		defer cancel()
		for _, name := range nodes {
			node, canRun := p.nodeNamed(name).(Commander)
			if !canRun {
				return result, false, errors.New(name + " cannot run commands")
			}
			output, err := contain.Call(ctx, callGrace, func(ctx context.Context) (string, error) {
				return node.RunCommand(ctx, text)
			})
			result = outcome{nodes: []string{name}, text: strings.TrimSpace(output)}
			if err != nil || !s.Expected.Matches(result.text) {
				return result, false, err
			}
		}
		result.nodes = nodes
		return result, true, nil
	}
	return func(ctx context.Context) (outcome, error) { return p.attempt(ctx, s, run) }, nil
}

// withKeysOfSteps adds a read of each key of the scenario on each node to the final reads.
func (r *run) withKeysOfSteps(final Generator) Generator {
	if len(r.playbook.calls) == 0 {
		return final
	}
	_, read := r.test.Workload.examples()
	if read == nil {
		return final
	}
	keys := map[string]bool{}
	for _, call := range r.playbook.calls {
		for _, key := range (scenario.Call{Key: call.Key, Value: call.Value}).Keys() {
			keys[key] = true
		}
	}

	reads := &again{left: map[int][]Call{}}
	for worker := range min(len(r.serving), r.finalWorkers()) {
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			call := read.WithKeys(func(string) string { return key })
			reads.left[worker] = append(reads.left[worker], Call{F: call.F, Key: call.Key, Value: call.Value})
		}
	}
	return sequence{reads, final}
}
