package reporttest

import (
	"context"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/report/figure"
)

// Minority says how the isolated node of [Partitioned] treats its clients.
type Minority struct{ ServesReads, ServesWrites bool }

// Partitioned returns a valid run of three nodes, in which n1 is isolated from 3 s for some time. The other nodes serve nobody for the
// length of the outage. Each node has a client that writes and one that reads.
func Partitioned(isolated Minority, length, outage, writeLatency time.Duration) figure.Input {
	const start = 3 * time.Second
	nodes := Nodes[:3]
	info := harness.RunInfo{
		Schema: record.RunSchema, Target: "kv", Nodes: nodes, Concurrency: 6, Rate: 120, LoadEnd: 2*start + length, Recovered: true,
		ExpectedFailover: 5 * time.Second, Promises: []harness.Guarantee{harness.Linearizable},
		Require: harness.Needs{Guarantees: []harness.Guarantee{harness.Linearizable}},
	}
	h := history.History{Strikes: []history.Strike{{
		ID: 1, Fault: "partition:leader", State: history.Healed, TookEffect: true, Nodes: nodes[:1], Sides: [][]string{nodes[:1], nodes[1:]},
		Began: start, Start: start, Heal: start + length, End: start + length, Effects: history.Effects{Partitions: true},
	}}}

	for at := time.Duration(0); at < info.LoadEnd; at += 50 * time.Millisecond {
		for client := range info.Concurrency {
			p := history.Pair{
				Index: 2 * len(h.Pairs), End: 2*len(h.Pairs) + 1, Process: client, Node: nodes[client%3], F: "read", Key: "k",
				Call: at, Due: at, Return: at + time.Millisecond, Outcome: history.OK,
			}
			isServed := isolated.ServesReads
			if client >= 3 {
				p.F, p.Input, p.Return = "write", int64(p.Index), at+writeLatency
				isServed = isolated.ServesWrites
			}
			if p.Node != "n1" {
				isServed = at >= start+outage
			}
			if at >= start && at < start+length && !isServed {
				p.Outcome = history.Fail
			}
			h.Pairs = append(h.Pairs, p)
		}
	}
	h.Lines = 2 * len(h.Pairs)

	accepts := harness.CheckerFunc("linearizable", harness.Linearizable, func(context.Context, history.History) (harness.Verdict, error) {
		return harness.Verdict{Validity: harness.Valid, Ops: len(h.Pairs), Keys: 1}, nil
	})
	results := harness.Judge(context.Background(), harness.Recorded{Info: info, History: h}, accepts, harness.Budget{})
	results.Verdict = harness.Valid // it has no final reads
	results.Coverage = nil
	results.Vacuous = false
	return figure.Input{Info: info, History: h, Results: results}
}

// WithDelayedMinority returns a run in which every operation on n1 during the partition, from 3 s to 9 s, ends in the given way.
func WithDelayedMinority(outcome history.Type, returnOf func(call time.Duration) time.Duration) figure.Input {
	in := Partitioned(Minority{ServesReads: true, ServesWrites: true}, 6*time.Second, 0, 2*time.Millisecond)
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.Node == "n1" && p.Call >= 3*time.Second && p.Call < 9*time.Second {
			p.Outcome = outcome
			p.Return = returnOf(p.Call)
		}
	}
	in.Results.Faults = facts.WithServed(in.Results.Faults, in.History, in.Info, in.Results.WrongOps())
	return in
}

// AfterHalfASecond is a time of return for [WithDelayedMinority].
func AfterHalfASecond(call time.Duration) time.Duration { return call + 500*time.Millisecond }
