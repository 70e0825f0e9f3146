package reporttest

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// simulation makes a history like that of a cluster of five nodes. Calls are fast without faults, fail or hang on the
// minority side of a partition, and are slow for a moment after the heal.
type simulation struct {
	ops     int
	span    time.Duration
	strikes []history.Strike
}

const finalStart = 19500 * time.Millisecond // when the final reads begin

// Nodes are the nodes of [Valid].
var Nodes = []string{"n1", "n2", "n3", "n4", "n5"}

func (s simulation) history() history.History {
	rng := rand.New(rand.NewPCG(7, 8821))
	h := history.History{Strikes: s.strikes}
	processes := make([]int, 10)
	free := make([]time.Duration, 10)
	for w := range processes {
		processes[w] = w
	}
	step := s.span / time.Duration(s.ops)
	line := 0
	for i := range s.ops {
		at := time.Duration(i) * step
		w := i % 10
		p := history.Pair{Index: line, End: line + 1, Process: processes[w], Node: Nodes[w%5],
			Key: fmt.Sprintf("r%d", i/(s.ops/16+1)), Call: max(at, free[w]), Due: at, Outcome: history.OK, Final: at >= finalStart}
		line += 2
		p.Due = p.Call
		switch v := int64(i); rng.IntN(3) {
		case 0:
			p.F, p.Input, p.Output = "write", v, v
		case 1:
			p.F, p.Output = "read", v
		case 2:
			p.F, p.Input, p.Output = "cas", []int64{v, v + 1}, []int64{v, v + 1}
		}
		latency := time.Duration(900_000 * math.Exp(rng.NormFloat64()*0.45))
		s.hurt(&p, &latency, rng)
		p.Return = p.Call + latency
		free[w] = p.Return + step
		if p.Outcome == history.Info {
			processes[w] += 10
		}
		h.Pairs = append(h.Pairs, p)
	}
	h.Lines = line
	return h
}

// hurt changes an operation according to the fault that it overlaps.
func (s simulation) hurt(p *history.Pair, latency *time.Duration, rng *rand.Rand) {
	for _, strike := range s.strikes {
		in := p.Call - strike.Began
		if in < 0 || p.Call > strike.End+300*time.Millisecond {
			continue
		}
		switch {
		case p.Call > strike.End:
			*latency *= time.Duration(4 + rng.IntN(12))
		case slices.Contains(strike.Nodes, p.Node):
			if rng.IntN(3) == 0 {
				p.Outcome, p.Error, p.Output = history.Info, "timed out after 1s", nil
				*latency = time.Second
			} else {
				p.Outcome, p.Error, p.Output = history.Fail, "not the leader", nil
				*latency = time.Duration(200_000 + rng.IntN(400_000))
			}
		case in < 900*time.Millisecond && strike.ID == leaderPartition:
			*latency = 900*time.Millisecond - in + *latency
		}
	}
}

// leaderPartition is the ID of the fault that forces an election.
const leaderPartition = 3

func strikes() []history.Strike {
	second := time.Second
	return []history.Strike{
		{ID: 1, Fault: "partition:minority", State: history.Healed, Effects: history.Effects{Partitions: true}, Nodes: []string{"n1", "n2"},
			Sides: [][]string{{"n1", "n2"}, {"n3", "n4", "n5"}}, Detail: "n1 n2 | n3 n4 n5", Began: 4 * second,
			Start: 4 * second,
			End:   7 * second, TookEffect: true, Evidence: "The fault blocked 31.2 kB of traffic on all 12 partitioned links."},
		{ID: 2, Lane: 1, Fault: "kill:one", State: history.Healed, Effects: history.Effects{Restarts: true}, Nodes: []string{"n4"}, Detail: "n4",
			Began: 6 * second,
			Start: 6 * second, End: 8 * second, TookEffect: true, Evidence: "pid 4711 ended by SIGKILL; pid 4790 now"},
		{ID: leaderPartition, Fault: "partition:leader", State: history.Healed, Effects: history.Effects{Partitions: true}, Nodes: []string{"n3"},
			Sides: [][]string{{"n3"}, {"n1", "n2", "n4", "n5"}}, Detail: "n3 | n1 n2 n4 n5", Began: 11 * second,
			Start: 11 * second,
			End:   14 * second, TookEffect: true, Evidence: "The fault blocked 18.4 kB of traffic on all 8 partitioned links."},
	}
}

// Origin returns the wall-clock time at which the load of [Valid] begins.
func Origin() time.Time { return time.Date(2026, 11, 23, 12, 37, 11, 0, time.UTC) }

// Valid returns a valid run with this many operations. The other fixtures are based on it.
func Valid(ops int) figure.Input {
	h := simulation{ops: ops, span: 20 * time.Second, strikes: strikes()}.history()
	in := figure.Input{History: h, Folder: "results/runs/20261123T123711Z-raft-register-k3f9", Logs: nodeLogs()}
	in.Info = harness.RunInfo{
		Schema: record.RunSchema, ID: "20261123T123711Z-raft-register-k3f9", Status: "done",
		Started: time.Date(2026, 11, 23, 12, 37, 9, 0, time.UTC), Origin: Origin(),
		Argv: []string{"capsize", "run", "raft", "--seed", "8821"},
		Repro: "capsize run raft --workload register --nemesis partition:minority,kill:one --time-limit 20s " +
			"--seed 8821",
		Target: "raft", Workload: "register", Nemesis: "partition,kill",
		Nodes:       Nodes,
		Concurrency: 10, TimeLimit: 20 * time.Second, OpTimeout: time.Second, Seed: 8821,
		Kinds:   []string{"read", "write", "cas"},
		LoadEnd: 19 * time.Second, FinalStart: finalStart, Recovered: true,
		Versions: map[string]string{"capsize": "v0.1.0", "go": "go1.26.0", "hashicorp/raft": "v1.7.3"},
		Host:     map[string]string{"os": "linux", "arch": "amd64", "cpus": "2"},
	}
	checker := harness.CheckerFunc("linearizable", harness.Linearizable,
		func(context.Context, history.History) (harness.Verdict, error) {
			return harness.Verdict{Validity: harness.Valid, Ops: ops, Keys: 16, Plant: plants(),
				Reason: "an order was found for the ops of each of 16 keys",
				Stats:  map[string]any{"dropped_info_ops": 37, "longest_key_ops": 512}}, nil
		})
	in.Results = harness.Judge(context.Background(), harness.Recorded{Info: in.Info, History: h}, checker, harness.Budget{})
	in.Results.Checks[0].DurationMS = 812
	in.Events = []harness.Event{Election("n1", 2, -70), Election("n3", 3, 4600), Election("n5", 4, 11_500)}
	return in
}

// plants plants violations of which nearly all are noticed.
func plants() func(op int) []harness.Violation {
	lost := 0
	return func(int) []harness.Violation {
		return []harness.Violation{
			{Kind: consistency.StaleRead, Try: func() harness.Planted { return harness.Found }},
			{Kind: consistency.LostWrite, Try: func() harness.Planted {
				if lost++; lost%6 == 1 {
					return harness.Unseen
				}
				return harness.Found
			}},
		}
	}
}

func nodeLogs() map[string][]byte {
	logs := map[string][]byte{}
	for i, n := range Nodes {
		var b strings.Builder
		start := Origin()
		for s := range 40 {
			at := start.Add(time.Duration(s)*500*time.Millisecond + time.Duration(i)*time.Millisecond)
			fmt.Fprintf(&b, "%s [INFO]  raft: heartbeat %d: node=%s\n", at.Format("2006-01-02T15:04:05.000Z0700"), s, n)
		}
		logs[n] = []byte(b.String())
	}
	return logs
}

// Violation is a run in which a leader that was cut off returned a stale read.
func Violation(ops int) figure.Input {
	in := Valid(ops)
	r := &in.Results
	r.Target, in.Info.Target, in.Info.Bug = "raft/local-reads", "raft/local-reads",
		"any node answers reads from its own state"
	r.Verdict = harness.Invalid
	r.Reason = "3 of 2311 reads were stale, by up to 0.4 s, though raft/local-reads promises linearizable"
	r.Observable = "640 calls failed for certain, and 300 calls may or may not have taken effect. " +
		"Wrong: 3 of 2311 reads were stale, by up to 0.4 s."
	r.Checks[0].Verdict, r.Checks[0].Reason = harness.Invalid, "no order exists for the ops of key r7"
	r.Checks[0].Weaker = map[harness.Guarantee]harness.Validity{harness.Sequential: harness.Valid,
		harness.MonotonicReads: harness.Valid, harness.Durable: harness.Valid, harness.LinearizableWrites: harness.Unknown}
	r.Findings = []harness.Finding{{
		Name: "stale read", Guarantee: harness.Linearizable, Promised: true, Check: "linearizable", Key: "r7",
		Summary: "3 of 2311 reads were stale, by up to 0.4 s", Count: 3, Of: 2311, StaleMS: 412,
		Impossible: 9412, Faults: []int{3}, Focus: harness.Focus{Missed: new(9344)},
		Explanation: "Process 4 read 12 at 11.682 s. The read of process 1 began 310 ms later, at 11.992 s, and " +
			"returned 9, " +
			"which had been overwritten by 12 at 11.671 s. No order of these 3 operations explains it.",
		Ops: []record.OpResult{
			{Index: 9300, Process: 12, Node: "n2", F: "write", Key: "r7", Input: int64(12), Output: int64(12),
				Outcome: history.OK,
				CallMS:  11541.2, ReturnMS: new(11671.4), Revision: 811},
			{Index: 9344, Process: 4, Node: "n5", F: "read", Key: "r7", Output: int64(12), Outcome: history.OK,
				CallMS:   11680.9,
				ReturnMS: new(11682.3), Revision: 812},
			{Index: 9412, Process: 1, Node: "n3", F: "read", Key: "r7", Output: int64(9), Outcome: history.OK,
				CallMS:   11992.5,
				ReturnMS: new(11993.1), Revision: 760},
		},
	}}
	return in
}

// Allowed is the same run of a target that promises nothing.
func Allowed(ops int) figure.Input {
	in := Violation(ops)
	r := &in.Results
	r.Verdict, r.Promises, r.Findings[0].Promised = harness.Allowed, []harness.Guarantee{harness.Nothing}, false
	r.Reason = "3 of 2311 reads were stale, by up to 0.4 s, and raft/local-reads promises nothing about its data"
	return in
}

// WriteSkew is a run in which two transactions each missed what the other wrote.
func WriteSkew() figure.Input {
	in := Violation(400)
	transaction := func(process int, node, reads, appends string, at float64) record.OpResult {
		return record.OpResult{Index: process, Process: process, Node: node, F: "txn", Outcome: history.OK, CallMS: at,
			ReturnMS: new(at + 30), Output: []any{[]any{"r", reads, []any{}}, []any{"append", appends, int64(process)}}}
	}
	in.Results.Findings[0] = harness.Finding{Name: "write skew", Guarantee: harness.Serializable, Promised: true, Count: 3,
		Summary: "write skew, 3 times", Ops: []record.OpResult{transaction(3, "n1", "x", "y", 100), transaction(4, "n2", "y", "x", 110)}}
	return in
}

// Inconclusive is a run that did not answer the final reads. One of its faults had no effect.
func Inconclusive(ops int) figure.Input {
	in := Valid(ops)
	r := &in.Results
	r.Verdict, r.Vacuous = harness.Unknown, true
	missing := record.CoverageRule{Rule: "keys were read in the end", Detail: "0 of 1 key could be read after the load"}
	r.Coverage[len(r.Coverage)-1] = missing
	r.Reason = "the run is inconclusive: " + missing.Detail
	r.Faults[2].TookEffect, r.Faults[2].Evidence = false, "The fault blocked no traffic on 8 partitioned links."
	r.Checks[0].Verdict, r.Checks[0].Undecided = harness.Unknown, []string{"r3", "r9"}
	return in
}

// Broken is a run whose cluster did not start.
func Broken(ops int) figure.Input {
	in := Valid(ops)
	r := &in.Results
	in.History, in.Info.Status = history.History{}, "error"
	*r = harness.Results{Schema: r.Schema, Run: r.Run, Target: r.Target, Workload: r.Workload, Seed: r.Seed,
		Promises: r.Promises, Verdict: harness.Error,
		Nodes: r.Nodes, Repro: r.Repro, Interrupted: true,
		Error:  "node n2 was not ready within 60 s: its process ended with exit status 2",
		Reason: "the run failed: node n2 was not ready within 60 s: its process ended with exit status 2",
		Checks: []record.Check{{Name: "linearizable", Reason: "nothing was recorded"}}}
	return in
}

// EveryVerdict returns a run for each verdict, by the name of its golden files.
func EveryVerdict(ops int) map[string]figure.Input {
	return map[string]figure.Input{"valid": Valid(ops), "violation": Violation(ops), "allowed": Allowed(ops), "unknown": Inconclusive(ops),
		"error": Broken(ops)}
}

// InTurn returns operations on k0 that run one after the other, 1 ms each and 1 ms apart. The nth has the Index 2n.
func InTurn(ops ...record.OpResult) []record.OpResult {
	for i := range ops {
		op := &ops[i]
		op.Index, op.End = 2*i, 2*i+1
		op.CallMS, op.ReturnMS = float64(2*i+1), new(float64(2*i+2))
		op.Process, op.Node = i, "n"+string(rune('1'+i))
		op.Key, op.Outcome = "k0", history.OK
	}
	return ops
}

// UpTo returns the list from 1 to n without some elements.
func UpTo(n int64, without ...int64) (list []int64) {
	for e := int64(1); e <= n; e++ {
		if !slices.Contains(without, e) {
			list = append(list, e)
		}
	}
	return list
}

// Election returns an election at a time in milliseconds, beside the leaders of other shards.
func Election(node string, term uint64, at float64, others ...string) harness.Event {
	return harness.Event{Kind: harness.NodeLeads, Node: node, Term: term, At: layout.Duration(at), OtherLeaders: strings.Join(others, ",")}
}

// LostAmongFaults is a run of one node that acknowledged a write at 1 s and lacked it at 30 s. The faults begin at 2 s, 3 s and so on.
func LostAmongFaults(faults ...string) figure.Input {
	lost := harness.Finding{Name: "lost write", Guarantee: harness.Durable, Promised: true, Impossible: 2,
		Summary: "1 of 9 acknowledged writes was lost", Explanation: "The write was lost.",
		Ops: []record.OpResult{
			{Index: 0, End: 1, Node: "n1", F: "write", Input: int64(7), Outcome: history.OK, CallMS: 1000, ReturnMS: new(1001.0)},
			{Index: 2, End: 3, Node: "n1", F: "read", Outcome: history.OK, CallMS: 30_000, ReturnMS: new(30_001.0)},
		}}
	in := figure.Input{Results: harness.Results{Verdict: harness.Invalid, Target: "cache"}}
	for i, fault := range faults {
		start := 2000 + 1000*float64(i)
		in.Results.Faults = append(in.Results.Faults, record.FaultResult{ID: i + 1, Fault: fault, State: "healed", TookEffect: true,
			Nodes: []string{"n1"}, StartMS: start, EndMS: new(start + 500), Effects: history.InferEffects(fault)})
		lost.Faults = append(lost.Faults, i+1)
	}
	for _, at := range []time.Duration{27, 28, 29} {
		lost.Events = append(lost.Events, harness.Event{Kind: harness.NodeStarted, Node: "n1", At: at * time.Second},
			harness.Event{Kind: harness.NodeLeads, Node: "n1", At: at * time.Second})
	}
	in.Results.Findings = []harness.Finding{lost}
	return in
}

// WithPromise returns a run as it is with a promise and a requirement.
func WithPromise(in figure.Input, promise, require harness.Guarantee) figure.Input {
	in.Results.Promises = []harness.Guarantee{promise}
	in.Results.Require = harness.Needs{Guarantees: []harness.Guarantee{require}}
	return in
}

// Lossy is a run that lost writes, and broke no promise.
func Lossy() figure.Input {
	in := Allowed(400)
	f := &in.Results.Findings[0]
	f.Name, f.Guarantee, f.Summary = "lost write", harness.Durable, "3 writes were lost"
	return in
}

// NoCAS leaves out compare-and-set, with a hostile response as the evidence.
var NoCAS = record.Omissions{{
	F: "cas", Summary: "no compare-and-set: tested reads and writes", Reason: "the server does not support cas",
	Request: "PUT /registers/k?old=7 8", Response: "405 <script>evil\x1b[2J",
}}

// UnsimulatedEvent is the text of the event in [UnsimulatedRuns].
const UnsimulatedEvent = "n1 made the system call inotify_init1"

// UnsimulatedRuns returns three valid runs, of which all but the first have an unsimulated event.
func UnsimulatedRuns() []figure.Input {
	runs := []figure.Input{Valid(200), Valid(200), Valid(200)}
	for i := 1; i < len(runs); i++ {
		runs[i].Results.Unsimulated = []harness.Event{{Kind: harness.Unsimulated, Text: UnsimulatedEvent}}
	}
	return runs
}

// WithOutage returns a run that requires durability, and in whose partitions the majority side wrote again after some milliseconds.
// 0 means that it did not.
func WithOutage(in figure.Input, ms float64) figure.Input {
	for i := range in.Results.Faults {
		in.Results.Faults[i].OthersWriteMS = nil
		in.Results.Faults[i].Served.Outage = &record.WriteOutage{LengthMS: ms, UntilHeal: ms == 0}
		if ms > 0 {
			in.Results.Faults[i].OthersWriteMS = &ms
		}
	}
	return WithPromise(in, harness.Durable, harness.Durable)
}

// Faultless is a valid run without faults.
func Faultless() figure.Input {
	in := Valid(400)
	in.Info.Nemesis = "none"
	in.Results.Faults = nil
	return in
}

// contender is what a comparison knows of a target before it is added.
type contender struct {
	Name      string
	Runs      []figure.Input
	Passed    int // simulated runs of a search
	Overrides []harness.Override
}

// Contenders returns a target for each corner of the trade-off, the worst first. They suit a comparison that requires durability and
// limits the outage to 2 s. Each run has a directory of its own.
func Contenders() []contender {
	valid := func(ops int, outageMS float64) figure.Input { return WithOutage(Valid(ops), outageMS) }
	overrides := []harness.Override{{Name: "down-after", Value: "1000", Default: "30000", Timeout: true}, {Name: "fsync", Value: "no"}}
	all := []contender{
		{Name: "hopeless", Runs: []figure.Input{WithOutage(Lossy(), 0)}},
		{Name: "lossy", Runs: []figure.Input{WithOutage(Lossy(), 100)}, Overrides: overrides},
		{Name: "stalled", Runs: []figure.Input{valid(400, 0)}},
		{Name: "slow", Runs: []figure.Input{valid(400, 2500)}, Passed: 30},
		{Name: "quick", Runs: []figure.Input{valid(400, 2900), valid(500, 1600), valid(600, 1200)}, Passed: 30},
	}
	for _, c := range all {
		for i := range c.Runs {
			c.Runs[i].Folder = fmt.Sprintf("%s-%d", c.Name, i)
		}
	}
	return all
}
