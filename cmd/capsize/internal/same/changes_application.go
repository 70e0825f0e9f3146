package main

import (
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// applicationChanges reach the rules that apply only to an application. Each also makes the record one of an application.
var applicationChanges = ofApplications([]change{
	{"survival", requireSurvival},
	{"survival-of-unknown-names", require("checkout survives db,read survives billing")},
	{"survival-without-faults", all(requireSurvival, func(rec *harness.Recorded) { rec.History.Strikes = nil })},
	{"survival-rate-limited", all(requireSurvival, limitDuringFaults)},
	{"survival-stalled", all(requireSurvival, stallThroughout)},
	{"survival-never-worked", all(requireSurvival, failing(func(p history.Pair) bool { return p.InLoad() && p.Index%3 != 0 }))},
	{"survival-masked", all(requireSurvival, failFromFirstFault)},
	{"faults-unnoticed", without(func(p history.Pair) bool { return !p.Answered() })},
	{"exit-cured", exitDuringFaults},
	{"promise-unchecked", all(promise(harness.Durable), withOnlyRequests)},

	{"paginated", paginate},
	{"reads-delayed", all(promise(), delayReads)},
	{"reads-delayed-as-promised", all(promise(harness.ExactlyOnce, harness.Converges), delayReads)},
	{"writes-deferred", all(promise(), delayReads, withEvent(harness.WritesDeferred).apply)},
	{"cache-stale", all(promise(harness.Durable, harness.Converges), withStuckReads)},
	{"work-stalled", stallWork},
	{"work-stalled-without-relief", all(stallWork, func(rec *harness.Recorded) { rec.Info.UnderLoad.Relieved = 0 })},

	{"never-worked", failing(func(p history.Pair) bool { return p.InLoad() })},
	{"never-worked-without-faults", all(failing(func(p history.Pair) bool { return p.InLoad() }), withoutFaultsAtMaximumLoad)},
	{"stays-down", neverRecovers},
	{"half-recovered", recoverPartly},
	{"relief-cut-short", func(rec *harness.Recorded) { rec.Info.UnderLoad.Resumed = rec.Info.LastLoadTime() }},
})

func ofApplications(changes []change) []change {
	for i, c := range changes {
		changes[i] = change{"app-" + c.name, all(asApplication, c.apply)}
	}
	return changes
}

func asApplication(rec *harness.Recorded) {
	if rec.Info.Application == nil {
		rec.Info.Application = &harness.Application{Dependencies: []string{"db"}}
		rec.Info.UnderLoad = record.RecoveryUnderLoad{Timeout: time.Second}
	}
}

func limitDuringFaults(rec *harness.Recorded) {
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		if beginsInFault(*p, rec) {
			p.Outcome = history.Fail
			p.Output = nil
			p.RateLimited = true
			p.Return = p.Call + time.Millisecond
		}
	}
}

func failFromFirstFault(rec *harness.Recorded) {
	if len(rec.History.Strikes) > 0 {
		failing(func(p history.Pair) bool { return p.InLoad() && p.Call >= rec.History.Strikes[0].Start })(rec)
	}
}

func stallThroughout(rec *harness.Recorded) {
	for _, s := range rec.History.Strikes {
		addEvent(rec, harness.Event{Kind: harness.Stalled, For: s.End - s.Start}, s.End)
	}
}

// exitDuringFaults lets a node with clients exit at the start of each fault, and its restart policy start it again.
func exitDuringFaults(rec *harness.Recorded) {
	exit := harness.Event{Kind: harness.NodeCrashed, Node: first(rec.Info.ServingNodes()), Text: "exit status 1", WillRestart: true}
	for _, s := range rec.History.Strikes {
		if s.Struck() {
			addEvent(rec, exit, s.Start)
		}
	}
}

// withOnlyRequests declares every operation as a named request.
func withOnlyRequests(rec *harness.Recorded) {
	application := harness.Application{Dependencies: rec.Info.Application.Dependencies}
	for _, kind := range rec.Info.Kinds {
		application.Requests = append(application.Requests, harness.Request{Name: kind})
	}
	rec.Info.Application = &application
}

func paginate(rec *harness.Recorded) {
	const pageSize = 3
	rec.Info.LongestRead = 0
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		if elements, isList := p.Output.([]int64); isList && p.F == "read" {
			p.Output = elements[:min(len(elements), pageSize)]
		}
	}
}

// delayReads lets each read of the load return the result of the previous read of its key.
func delayReads(rec *harness.Recorded) {
	previous := map[string]any{}
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.F == "read" && p.Outcome == history.OK && p.InLoad() {
			p.Output, previous[p.Key] = previous[p.Key], p.Output
		}
	}
}

// stallWork lets every request succeed from the last fault on, although reads show no new write.
func stallWork(rec *harness.Recorded) {
	start := lastFaultStart(rec)
	rec.Info.UnderLoad.Resumed = 0
	results := map[string]any{}
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		if p.Call < start {
			if p.F == "read" && p.Outcome == history.OK {
				results[p.Key] = p.Output
			}
			continue
		}
		p.Outcome = history.OK
		p.Error = ""
		p.Return = p.Call + time.Millisecond
		if p.F == "read" {
			p.Output = results[p.Key]
		}
	}
}

func withoutFaultsAtMaximumLoad(rec *harness.Recorded) {
	rec.History.Strikes = nil
	rec.Info.Rate = 0
	for i := range rec.History.Pairs {
		rec.History.Pairs[i].Pending = rec.History.Pairs[i].InLoad()
	}
}

// recoverPartly lets every fifth operation fail after the last fault, for longer than the application has to recover.
func recoverPartly(rec *harness.Recorded) {
	start := lastFaultStart(rec)
	rec.Info.UnderLoad.Timeout = min(rec.Info.UnderLoad.Timeout, (rec.Info.LastLoadTime()-start)/4)
	failing(func(p history.Pair) bool { return p.InLoad() && p.Call >= start && p.Index%5 == 0 })(rec)
}
