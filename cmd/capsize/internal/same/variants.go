package main

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// variant changes a record, so that rules fire that no stored run reaches.
type variant struct {
	name   string
	change func(*harness.Recorded)
}

// of returns a changed copy of a record.
func (v variant) of(rec harness.Recorded) harness.Recorded {
	rec.Events = slices.Clone(rec.Events)
	rec.History.Pairs = slices.Clone(rec.History.Pairs)
	rec.History.Strikes = slices.Clone(rec.History.Strikes)
	v.change(&rec)
	return rec
}

var variants = []variant{
	{"required", require("durable,recovers,available=99%,p99=5ms")},
	{"killed", func(rec *harness.Recorded) { rec.Info.Status = "running" }},
	{"catching-up", stillCatchingUp},
	{"idle-faults", withoutEffects},
	{"no-final-reads", without(func(p history.Pair) bool { return p.Final })},
	{"silent-node", without(func(p history.Pair) bool { return p.Node == "n1" })},
	{"node-killed", withEvent(harness.NodeKilled)},
	{"disk-full", withEvent(harness.DiskFull)},
	{"stalled", withEvent(harness.Stalled)},
	{"unsimulated", withEvent(harness.Unsimulated)},
	{"step-omitted", withEvent(harness.StepOmitted)},
	{"members-unused", withEvent(harness.MembersUnused)},
	{"log-unread", withEvent(harness.LogUnread)},
	{"state-outside-disk", withEvent(harness.StateOutsideDisk)},
}

func require(text string) func(*harness.Recorded) {
	needs, err := harness.ParseNeeds(text)
	exitOnError(err)
	return func(rec *harness.Recorded) { rec.Info.Require = needs }
}

func stillCatchingUp(rec *harness.Recorded) {
	rec.Info.CatchingUp = true
	rec.Info.Recovered = false
}

func withoutEffects(rec *harness.Recorded) {
	for i := range rec.History.Strikes {
		rec.History.Strikes[i].TookEffect = false
	}
}

func without(isDropped func(history.Pair) bool) func(*harness.Recorded) {
	return func(rec *harness.Recorded) {
		rec.History.Pairs = slices.DeleteFunc(rec.History.Pairs, isDropped)
	}
}

func withEvent(kind harness.EventKind) func(*harness.Recorded) {
	return func(rec *harness.Recorded) {
		event := harness.Event{Kind: kind, At: time.Second, For: 2 * time.Second, Text: "the text of " + string(kind)}
		if len(rec.Info.Nodes) > 0 {
			event.Node = rec.Info.Nodes[0]
		}
		rec.Events = append(rec.Events, event)
	}
}
