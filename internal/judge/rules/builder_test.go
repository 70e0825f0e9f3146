package rules_test

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/workloads"
)

// This file builds the records of the examples. Each begins as a valid run on which no rule fires:
//
//	 0 s  the load: a write at each multiple of 200 ms, and a read on the same node 100 ms later
//	 5 s  a fault on the last node
//	 8 s  its heal
//	20 s  the end of the load
//	21 s  the test of recovery: a write and a read on each node
//	22 s  a final read on each node

const (
	ms  = time.Millisecond
	sec = time.Second

	faultStart    = 5 * sec
	faultEnd      = 8 * sec
	loadEnd       = 20 * sec
	recoveryStart = 21 * sec
	finalStart    = 22 * sec

	opLatency       = 10 * ms
	recoveryTimeout = 10 * sec // of an application
)

// datatype names a model and its two operations.
type datatype struct{ model, write, read string }

var (
	sets      = datatype{"set", "add", "read"}
	registers = datatype{"cas-register", "write", "read"}
	queues    = datatype{"queue", "enqueue", "dequeue"}
)

// run is a record under construction. The results of its reads follow from its writes, once [run.record] is called.
type run struct {
	facts.Record
	datatype
	checker consistency.Checker

	ops    []*history.Pair
	hidden []func(write, read *history.Pair) bool
}

// datastore returns a run of three nodes that store a set.
func datastore() *run { return datastoreOf(sets) }

func datastoreOf(d datatype) *run {
	r := newRun(d, record.RunInfo{Target: "store", Nodes: []string{"n1", "n2", "n3"}})
	r.inject("partition", history.Effects{Partitions: true}, "n3")
	return r
}

// application returns a run of a service that stores a set in its database. Its writes fail while the database is paused.
func application() *run { return applicationOf(sets) }

func applicationOf(d datatype) *run {
	r := newRun(d, record.RunInfo{
		Target: "shop", Command: "./shop", Nodes: []string{"app1", "db1"},
		Roles:       record.Roles{{Name: "app", Nodes: []string{"app1"}, ServesClients: true}, {Name: "db", Nodes: []string{"db1"}}},
		Application: &record.Application{Dependencies: []string{"db"}},
		UnderLoad:   record.RecoveryUnderLoad{Timeout: recoveryTimeout},
	})
	r.inject("pause", history.Effects{Pauses: true}, "db1")
	r.fail(writes, duringFault)
	return r
}

func newRun(d datatype, info record.RunInfo) *run {
	model, err := checkers.ByName(workloads.Models(), d.model)
	if err != nil {
		panic(err)
	}
	nodes := info.ServingNodes()

	info.Schema = record.RunSchema
	info.Status = "done"
	info.Promises = []consistency.Guarantee{consistency.Linearizable}
	info.Kinds = []string{d.write, d.read}
	info.Concurrency = 2 * len(nodes)
	info.OpTimeout = sec
	info.ExpectedFailover = facts.UsualFailover
	info.TimeLimit = loadEnd
	info.LoadEnd = loadEnd
	info.Recovery = &record.RecoveryTest{End: finalStart}
	info.Recovered = true
	info.FinalStart = finalStart
	info.FinalDrains = d == queues
	info.Versions = map[string]string{}
	r := &run{Record: facts.Record{Info: info}, datatype: d, checker: model.Checker(consistency.Budget{})}

	const interval = 200 * ms
	for i := range int(loadEnd / interval) {
		r.writeAndRead(nodes[i%len(nodes)], time.Duration(i)*interval)
	}
	for i, node := range nodes {
		r.writeAndRead(node, recoveryStart+time.Duration(i)*interval)
		r.call(d.read, node, finalStart).Final = true
	}
	r.each(func(op *history.Pair) { op.Recovery = true }, between(recoveryStart, finalStart))
	return r
}

// writeAndRead writes the time in milliseconds, and reads shortly afterwards.
func (r *run) writeAndRead(node string, at time.Duration) {
	r.call(r.write, node, at).Input = at.Milliseconds()
	r.call(r.read, node, at+100*ms)
}

// call adds a successful operation. Each node has one client for reads, and one for all other operations.
func (r *run) call(f, node string, at time.Duration) *history.Pair {
	op := &history.Pair{F: f, Key: "k", Node: node, Outcome: history.OK, Call: at, Due: at, Return: at + opLatency}
	op.Process = 2 * slices.Index(r.Info.Nodes, node)
	if f == r.read {
		op.Process++
	}
	r.ops = append(r.ops, op)
	return op
}

// filter selects operations. Where a function takes several, an operation must pass all of them.
type filter func(*history.Pair) bool

func always(*history.Pair) bool            { return true }
func writes(op *history.Pair) bool         { return op.Input != nil }
func reads(op *history.Pair) bool          { return op.Input == nil }
func inLoad(op *history.Pair) bool         { return op.InLoad() }
func inRecoveryTest(op *history.Pair) bool { return op.Recovery }
func final(op *history.Pair) bool          { return op.Final }

var duringFault = between(faultStart, faultEnd)

func at(call time.Duration) filter    { return between(call, call+1) }
func since(from time.Duration) filter { return between(from, facts.Never) }

// between selects the operations that were invoked at from or later, and before to.
func between(from, to time.Duration) filter {
	return func(op *history.Pair) bool { return from <= op.Call && op.Call < to }
}

func on(nodes ...string) filter {
	return func(op *history.Pair) bool { return slices.Contains(nodes, op.Node) }
}

func allOf(filters ...filter) filter {
	return func(op *history.Pair) bool {
		return !slices.ContainsFunc(filters, func(passes filter) bool { return !passes(op) })
	}
}

// each changes some operations. It panics if there are none, because the example would then not show what it claims.
func (r *run) each(change func(*history.Pair), filters ...filter) {
	isSelected := allOf(filters...)
	if !slices.ContainsFunc(r.ops, isSelected) {
		panic("the filters select no operation")
	}
	for _, op := range r.ops {
		if isSelected(op) {
			change(op)
		}
	}
}

func (r *run) fail(filters ...filter) {
	r.each(func(op *history.Pair) { op.Outcome = history.Fail }, filters...)
}

func (r *run) serve(filters ...filter) {
	r.each(func(op *history.Pair) { op.Outcome = history.OK }, filters...)
}

func (r *run) drop(filters ...filter) { r.ops = slices.DeleteFunc(r.ops, allOf(filters...)) }

// hide keeps some acknowledged writes out of the results of some reads.
func (r *run) hide(someWrites, fromReads filter) {
	r.hidden = append(r.hidden, func(write, read *history.Pair) bool { return someWrites(write) && fromReads(read) })
}

// loseWrite makes the last write before the fault disappear during the fault.
func (r *run) loseWrite() { r.hide(at(faultStart-200*ms), since(faultStart+sec)) }

// readStale makes the read after the write at 10 s miss that write.
func (r *run) readStale() { r.hide(at(10*sec), at(10*sec+100*ms)) }

// inject replaces the run's faults with one that is active from faultStart to faultEnd.
func (r *run) inject(fault string, effects history.Effects, nodes ...string) {
	r.History.Strikes = nil
	r.injectAt(faultStart, fault, effects, nodes...)
}

// injectAt adds a fault that lasts as long as the first.
func (r *run) injectAt(start time.Duration, fault string, effects history.Effects, nodes ...string) {
	end := start + faultEnd - faultStart
	r.History.Strikes = append(r.History.Strikes, history.Strike{
		ID: len(r.History.Strikes), Fault: fault, Effects: effects, Nodes: nodes, State: history.Healed, TookEffect: true,
		PlannedAt: start, Began: start, Start: start, Heal: end, End: end,
	})
}

// fault returns the run's first fault.
func (r *run) fault() *history.Strike { return &r.History.Strikes[0] }

func (r *run) healAt(end time.Duration) {
	r.fault().Heal = end
	r.fault().End = end
}

func (r *run) wipe(nodes ...string) {
	r.inject("wipe", history.Effects{Restarts: true, ErasesDisks: true}, nodes...)
}

var powerLoss = history.Effects{Restarts: true, LosesUnsynced: true}

func (r *run) unplug(nodes ...string) { r.inject("unplug", powerLoss, nodes...) }

func (r *run) damage(node string) {
	r.inject("flip", history.Effects{Restarts: true, Damages: true}, node)
	r.fault().Damaged = []string{node}
	r.fault().Detail = "a flipped bit on " + node
}

func (r *run) promise(guarantees ...consistency.Guarantee) { r.Info.Promises = guarantees }

func (r *run) require(needs string) {
	if err := r.Info.Require.UnmarshalText([]byte(needs)); err != nil {
		panic(err)
	}
}

func (r *run) event(e record.Event) { r.Events = append(r.Events, e) }

// crash makes a node exit by itself. The result is valid until the next event is added.
func (r *run) crash(node string, at time.Duration) *record.Event {
	r.event(record.Event{Kind: record.NodeCrashed, Node: node, At: at, Text: "exit status 2"})
	return &r.Events[len(r.Events)-1]
}

// skipRecoveryTest makes the run look like those of earlier releases.
func (r *run) skipRecoveryTest() {
	r.drop(inRecoveryTest)
	r.Info.Recovery = nil
}

// record completes the run. It must be called only once.
func (r *run) record() facts.Record {
	slices.SortStableFunc(r.ops, func(a, b *history.Pair) int { return cmp.Compare(a.Call, b.Call) })
	r.respond()
	r.number()

	for _, op := range r.ops {
		r.History.Pairs = append(r.History.Pairs, *op)
	}
	if test := r.Info.Recovery; test != nil {
		test.Attempts = facts.ServiceOf(facts.Annotate(r.Info, r.History), r.Info.OpTimeout, inRecoveryTest)
	}
	return r.Record
}

// respond sets the results that a correct server would return, apart from the hidden writes.
func (r *run) respond() {
	var stored []*history.Pair
	for _, op := range r.ops {
		switch {
		case op.Outcome != history.OK:
		case op.F == r.write:
			stored = append(stored, op)
		case op.F == r.read:
			op.Output = r.resultOf(r.visibleTo(op, stored))
			if r.datatype == queues {
				stored = slices.DeleteFunc(stored, func(write *history.Pair) bool { return write.Input == op.Output })
			}
		}
	}
}

func (r *run) visibleTo(read *history.Pair, stored []*history.Pair) []int64 {
	values := []int64{}
	for _, write := range stored {
		if !slices.ContainsFunc(r.hidden, func(hides func(write, read *history.Pair) bool) bool { return hides(write, read) }) {
			values = append(values, write.Input.(int64))
		}
	}
	return values
}

func (r *run) resultOf(values []int64) any {
	switch {
	case r.datatype == sets:
		return values
	case len(values) == 0:
		return nil
	case r.datatype == queues:
		return values[0]
	}
	return values[len(values)-1]
}

// number gives each invocation and completion its line in the history.
func (r *run) number() {
	type line struct {
		at    time.Duration
		index *int
	}
	var lines []line
	for _, op := range r.ops {
		lines = append(lines, line{op.Call, &op.Index}, line{op.Return, &op.End})
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	for i, l := range lines {
		*l.index = i
	}
	r.History.Lines = len(lines)
}
