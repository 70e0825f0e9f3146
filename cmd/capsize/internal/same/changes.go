package main

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// change edits a record, so that a rule fires that the record itself does not reach. It may edit the elements of the record's
// operations, faults and events, and must replace any other slice or map.
type change struct {
	name  string
	apply edit
}

type edit func(*harness.Recorded)

// all returns an edit that makes several edits.
func all(edits ...edit) edit {
	return func(rec *harness.Recorded) {
		for _, e := range edits {
			e(rec)
		}
	}
}

// mainChanges make the conditions for a valid verdict fail, and add the main findings and excuses. They are also tried in pairs.
var mainChanges = []change{
	// What was asked for.
	{"required", require("durable,recovers,available=99%,p99=5ms,recovery=100ms")},
	{"nothing-promised", promise(harness.Nothing)},
	{"survival-required", requireSurvival},
	{"regions-unmeasured", withUnmeasuredRegions},
	{"upgrade-planned", withPlannedUpgrade},

	// How the run ended.
	{"unfinished", func(rec *harness.Recorded) { rec.Info.Status = "running" }},
	{"interrupted", func(rec *harness.Recorded) { rec.Info.Status = "interrupted" }},
	{"failed", withError},
	{"catching-up", stillCatchingUp},
	{"recovery-untested", func(rec *harness.Recorded) { rec.Info.Recovery = nil }},
	{"diverged", func(rec *harness.Recorded) { rec.Info.Divergence = "the histories differ at operation 7" }},
	{"check-failed", withInvariant(harness.Invalid)},
	{"check-undecided", withInvariant(harness.Unknown)},

	// The history.
	{"no-final-reads", without(func(p history.Pair) bool { return p.Final })},
	{"final-reads-fail", failing(func(p history.Pair) bool { return p.Final })},
	{"silent-node", silenceFirstNode},
	{"few-operations", without(func(p history.Pair) bool { return p.InLoad() && p.Index > 12 })},
	{"never-recovers", neverRecovers},
	{"conditions-rejected", rejectConditions},
	{"reads-stuck", withStuckReads},
	{"reads-unverified", withUnverifiedReads},
	{"final-reads-cut-short", cutFinalReadsShort},
	{"rate-limited", limitReads},
	{"imported", imported(history.RealTime)},
	{"process-order", imported(history.ProcessOrder)},

	// The faults.
	{"idle-faults", eachFault(func(s *history.Strike) { s.TookEffect = false })},
	{"one-idle-fault", withIdleFault},
	{"damaged", eachFault(func(s *history.Strike) { s.Damaged = s.Nodes })},
	{"power-loss", withPowerLoss},

	// The events.
	withEvent(harness.NodeCrashed),
	withEvent(harness.NodeKilled),
	withEvent(harness.DiskFull),
	withEvent(harness.Stalled),
	withEvent(harness.Unsimulated),
	withEvent(harness.StepOmitted),
	withEvent(harness.MembersUnused),
	withEvent(harness.LogUnread),
	{"lagging", lagging("")},
	withEvent(harness.NodeThreaded),
	withEvent(harness.Noticed),
	withEvent(harness.WritesDeferred),
	{"state-outside-disk", all(withPowerLoss, withEvent(harness.StateOutsideDisk).apply)},
}

func require(text string) edit {
	needs, err := record.ParseNeeds(text)
	exitOnError(err)
	return func(rec *harness.Recorded) { rec.Info.Require = needs }
}

func promise(guarantees ...harness.Guarantee) edit {
	return func(rec *harness.Recorded) { rec.Info.Promises = guarantees }
}

// requireSurvival requires that the first operation survives each dependency, or a service that does not exist.
func requireSurvival(rec *harness.Recorded) {
	services := []string{"db"}
	if rec.Info.Application != nil {
		services = rec.Info.Application.Dependencies
	}
	rec.Info.Require.Survivals = nil
	for _, service := range services {
		rec.Info.Require.Survivals = append(rec.Info.Require.Survivals, harness.Survival{Request: first(rec.Info.Kinds), Service: service})
	}
}

func withUnmeasuredRegions(rec *harness.Recorded) {
	rec.Info.Regions = harness.Regions{Sizes: []int{1, max(len(rec.Info.Nodes)-1, 1)}, RoundTrip: 70 * time.Millisecond}
	rec.Info.RegionBytes = 0
}

// withPlannedUpgrade plans an upgrade of all nodes, which only the first one gets.
func withPlannedUpgrade(rec *harness.Recorded) {
	rec.Info.Upgrades = []harness.Upgrade{{From: "1.0", To: "2.0"}}
	midway(harness.Event{Kind: harness.NodeUpgraded, Text: "2.0"})(rec)
}

func withError(rec *harness.Recorded) {
	rec.Info.Status = "error"
	rec.Info.Error = "cannot heal the fault"
}

func stillCatchingUp(rec *harness.Recorded) {
	rec.Info.CatchingUp = true
	rec.Info.Recovered = false
}

func withInvariant(verdict harness.Validity) edit {
	result := record.InvariantResult{Name: "the rule that is " + verdict.String(), Verdict: verdict, Waited: time.Minute}
	return func(rec *harness.Recorded) {
		rec.Info.Invariants = append(slices.Clone(rec.Info.Invariants), result)
	}
}

func without(isDropped func(history.Pair) bool) edit {
	return func(rec *harness.Recorded) {
		rec.History.Pairs = slices.DeleteFunc(rec.History.Pairs, isDropped)
	}
}

// failing lets operations time out. They may still have taken effect, so that adds no anomaly.
func failing(fails func(history.Pair) bool) edit {
	return func(rec *harness.Recorded) {
		for i := range rec.History.Pairs {
			if p := &rec.History.Pairs[i]; fails(*p) {
				p.Outcome = history.Info
				p.Output = nil
				p.ConditionFailed = false
				p.Error = "timeout"
			}
		}
	}
}

func silenceFirstNode(rec *harness.Recorded) {
	failing(func(p history.Pair) bool { return p.Node == first(rec.Info.Nodes) })(rec)
}

// neverRecovers lets every operation fail from the last fault on.
func neverRecovers(rec *harness.Recorded) {
	last := lastFaultStart(rec)
	failing(func(p history.Pair) bool { return p.Call >= last })(rec)
}

func lastFaultStart(rec *harness.Recorded) (last time.Duration) {
	for _, s := range rec.History.Strikes {
		last = max(last, s.Start)
	}
	return last
}

// rejectConditions imitates a server that rejects every compare-and-set, and did so in the contract check.
func rejectConditions(rec *harness.Recorded) {
	rec.Info.UnverifiedConditions = []string{"cas"}
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.F == "cas" && p.Outcome == history.OK {
			p.Outcome = history.Fail
			p.ConditionFailed = true
		}
	}
}

// withStuckReads lets each read in the second half of the history repeat the result of the last read of its key before that.
func withStuckReads(rec *harness.Recorded) {
	results := map[string]any{}
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		switch {
		case p.F != "read" || p.Outcome != history.OK:
		case i < len(rec.History.Pairs)/2:
			results[p.Key] = p.Output
		default:
			p.Output = results[p.Key]
		}
	}
}

// withUnverifiedReads imitates a read template that never returns anything.
func withUnverifiedReads(rec *harness.Recorded) {
	rec.Info.UnverifiedRead = &record.UnverifiedRead{F: "read", Request: "GET /k0", Response: "404 Not Found"}
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.F == "read" {
			p.Output = nil
		}
	}
}

// cutFinalReadsShort leaves the key of the first operation without a final read.
func cutFinalReadsShort(rec *harness.Recorded) {
	rec.Info.FinalCutShort = true
	if len(rec.History.Pairs) > 0 {
		key := rec.History.Pairs[0].Key
		without(func(p history.Pair) bool { return p.Final && p.Key == key })(rec)
	}
}

func limitReads(rec *harness.Recorded) {
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.F == "read" && i%8 != 0 {
			p.Outcome = history.Fail
			p.Output = nil
			p.RateLimited = true
			p.Error = "429 Too Many Requests"
		}
	}
}

// imported leaves only what the history file of another tool has.
func imported(order history.Order) edit {
	return func(rec *harness.Recorded) {
		rec.Info = harness.RunInfo{ID: "history.edn", Workload: rec.Info.Workload, Require: rec.Info.Require}
		rec.Events = nil
		rec.History.Order = order
	}
}

func eachFault(apply func(*history.Strike)) edit {
	return func(rec *harness.Recorded) {
		for i := range rec.History.Strikes {
			apply(&rec.History.Strikes[i])
		}
	}
}

// withIdleFault turns the last fault into the only one of its kind, without an effect.
func withIdleFault(rec *harness.Recorded) {
	if n := len(rec.History.Strikes); n > 0 {
		rec.History.Strikes[n-1].Fault = "hang:one"
		rec.History.Strikes[n-1].TookEffect = false
	}
}

var withPowerLoss = onAllNodes("unplug:all")

// onAllNodes replaces the first fault with one that hits all nodes.
func onAllNodes(fault string) edit {
	return func(rec *harness.Recorded) {
		if len(rec.History.Strikes) == 0 {
			return
		}
		s := &rec.History.Strikes[0]
		s.Fault = fault
		s.Effects = history.InferEffects(fault)
		s.Nodes = rec.Info.Nodes
		s.Sides = nil
	}
}

// lagging leaves the first node behind at the end of the run. With an error, it has stopped replicating.
func lagging(fatalError string) edit {
	return func(rec *harness.Recorded) {
		rec.Info.Recovered = false
		lag := harness.Event{Kind: harness.NodeLags, For: time.Minute, Text: "it is 7 entries behind", Log: fatalError}
		addEvent(rec, lag, rec.History.Duration()+time.Minute)
	}
}

func withEvent(kind harness.EventKind) change {
	return change{string(kind), midway(harness.Event{Kind: kind, For: 2 * time.Second, Text: "the text of " + string(kind)})}
}

// midway lets an event happen on the first node, in the middle of the history.
func midway(event harness.Event) edit {
	return func(rec *harness.Recorded) { addEvent(rec, event, rec.History.Duration()/2) }
}

func addEvent(rec *harness.Recorded, event harness.Event, at time.Duration) {
	event.Node = cmp.Or(event.Node, first(rec.Info.Nodes))
	event.At = at
	rec.Events = append(rec.Events, event)
	slices.SortStableFunc(rec.Events, func(a, b harness.Event) int { return cmp.Compare(a.At, b.At) })
}

func first(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return names[0]
}
