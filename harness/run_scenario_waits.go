package harness

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/internal/scenario"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file observes the cluster for the steps of a scenario, and waits for their conditions.

// presentState is the [scenario.Observer] of a running cluster.
type presentState struct {
	*performance
	ctx context.Context
}

func (p *performance) now(ctx context.Context) presentState { return presentState{p, ctx} }

func (s presentState) Leaders(among []string) ([]string, error) {
	return s.awaitAnyLeader(s.ctx, among, func(string) bool { return true })
}

func (s presentState) Running(among []string) []string {
	isDown := func(name string) bool { return stateOf(s.ctx, s.nodeNamed(name)) != Running }
	return slices.DeleteFunc(slices.Clone(among), isDown)
}

// awaitAnyLeader returns the running leaders among some nodes, as soon as one of them is wanted.
func (p *performance) awaitAnyLeader(ctx context.Context, among []string, isWanted func(string) bool) (
	leaders []string, err error,
) {
	cluster, isLed := p.cluster.(Leaders)
	if !isLed {
		return nil, scenario.ErrNoLeaders
	}
	limited, cancel := context.WithTimeout(ctx, p.test.TimeLimit)
	defer cancel()
	var latest []string
	isFound := pollUntil(limited, func() bool {
		names, err := contain.Call(limited, callGrace, cluster.Leaders)
		if err == nil && limited.Err() == nil {
			// The others may name a leader for a while after it was killed.
			isElsewhere := func(name string) bool { return !slices.Contains(among, name) }
			latest = p.now(ctx).Running(slices.DeleteFunc(names, isElsewhere))
		}
		leaders = slices.DeleteFunc(slices.Clone(latest), func(name string) bool { return !isWanted(name) })
		return len(leaders) > 0
	})
	switch {
	case isFound:
		return leaders, nil
	case len(latest) > 0:
		return nil, errors.New(prose.And(latest) + " still led after " + prose.HowLong(p.test.TimeLimit))
	}
	return nil, p.timedOut("there was no leader")
}

// awaitLeaders performs a step of the kind AwaitLeader.
func (p *performance) awaitLeaders(ctx context.Context, s scenario.Step) (leaders []string, err error) {
	nodes := p.before.leaders
	if s.Nodes != "" {
		if nodes, err = p.cast.Select(s.Nodes, p.now(ctx)); err != nil {
			return nil, err
		}
	}
	return p.awaitAnyLeader(ctx, p.cast.Peers(nodes), func(leader string) bool {
		return slices.Contains(nodes, leader) != s.Negated
	})
}

// baseline is the state before the step that precedes a condition. An event counts from then, because that step may
// cause it before it returns.
type baseline struct {
	leaders []string
	lines   map[string]int // how many lines of each node's log have the awaited text
}

// observe returns what a step needs to know about the present, to notice a change later.
func (p *performance) observe(ctx context.Context, i int) (b baseline) {
	if i >= len(p.playbook.steps) {
		return b
	}
	s := p.playbook.steps[i]
	if s.Kind == scenario.AwaitLeader && s.Nodes == "" {
		b.leaders, _ = p.now(ctx).Leaders(p.cast.Peers(nil)) // without one, any leader is a change
	}
	if text, isLogged := loggedText(s); isLogged {
		b.lines = map[string]int{}
		for _, node := range p.info.Nodes {
			b.lines[node] = p.countLines(ctx, node, text)
		}
	}
	return b
}

// loggedText returns the text for which a step waits in a log.
func loggedText(s scenario.Step) (text string, isLogged bool) {
	text, isLogged = strings.CutPrefix(s.Name, nodeevent.Logs+" ")
	return text, isLogged && s.Kind == scenario.AwaitEvent && text != nodeevent.RareLine
}

// countLines returns how many lines of a node's log have a text, or 0 if it cannot be read.
func (p *performance) countLines(ctx context.Context, node, text string) (count int) {
	cluster, hasLogs := p.cluster.(Logs)
	if !hasLogs {
		return 0
	}
	log, err := cluster.Logs(ctx, node)
	if err != nil {
		return 0
	}
	defer func() { _ = log.Close() }()
	const longestLine = 16 << 20
	lines := bufio.NewScanner(log)
	for lines.Buffer(nil, longestLine); lines.Scan(); {
		if bytes.Contains(lines.Bytes(), []byte(text)) {
			count++
		}
	}
	return count
}

// awaitEvent performs a step of the kind AwaitEvent.
func (p *performance) awaitEvent(ctx context.Context, s scenario.Step) (result outcome, err error) {
	trigger := Trigger{After: s.Duration, Who: s.Nodes, What: s.Name}
	if _, inNode := trigger.inNode(); !inNode {
		p.awaitFault(ctx, s)
		return result, ctx.Err()
	}
	nodes := p.info.Nodes
	if s.Nodes != nodeevent.AnyNode {
		if trigger.Who, err = p.cast.SelectOne(s.Nodes, p.now(ctx)); err != nil {
			return result, err
		}
		nodes = []string{trigger.Who}
	}

	text, isLogged := loggedText(s)
	var event nodeEvent
	hasLogged := func() bool {
		for _, node := range nodes {
			if isLogged && p.countLines(ctx, node, text) > p.before.lines[node] {
				event = nodeEvent{node, s.Name}
				return true
			}
		}
		return false
	}
	deadline := time.Now().Add(p.test.TimeLimit)
	if len(trigger.watched(p.cluster)) > 0 && !hasLogged() {
		event = p.lanes.awaitInNode(ctx, trigger, p.test.Seed, deadline)
	} else {
		limited, cancel := context.WithDeadline(ctx, deadline)
		defer cancel()
		if pollUntil(limited, hasLogged) && s.Duration > 0 {
			Wait(ctx, s.Duration)
		}
	}

	if event.node == "" {
		return result, p.timedOut("the event did not occur")
	}
	p.aimedAt = event
	return outcome{nodes: []string{event.node}}, nil
}

// awaitFault waits for the start or the end of the latest fault in the background that a step means.
func (p *performance) awaitFault(ctx context.Context, s scenario.Step) {
	for _, fault := range slices.Backward(p.active) {
		if !fault.step.Background || !isFaultOf(s, fault.step) {
			continue
		}
		if s.Name == "ends" { // it has started, because its step has returned
			<-fault.healed
		}
		break
	}
	Wait(ctx, s.Duration)
}
