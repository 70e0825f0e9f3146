// Package impacttest creates the records of an imaginary shop, for the tests of its verdicts and reports.
package impacttest

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// Timeout is that of a request.
const Timeout = 5 * time.Second

// Seconds converts a number of seconds.
func Seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// Shop has the nodes api1, api2, worker, db and tax. Each request is sent ten times a second.
type Shop struct {
	Requests []string // browse and order by default
	Faults   []history.Strike
	Rules    []Rule // without one, a request succeeds in 5 ms
	Require  string
}

// Rule changes what happens to an operation.
type Rule func(*history.Pair)

// When applies a rule to the operations with some request or node that were sent between two seconds. "" selects all.
func When(requestOrNode string, from, to float64, rule Rule) Rule {
	return func(p *history.Pair) {
		isSelected := requestOrNode == "" || requestOrNode == p.F || requestOrNode == p.Node
		if isSelected && p.Call >= Seconds(from) && p.Call < Seconds(to) {
			rule(p)
		}
	}
}

// Fails returns an error at once.
func Fails(p *history.Pair) {
	p.Outcome = history.Fail
	p.Error = "503 Service Unavailable"
}

// IsLimited rejects the request because of a rate limit.
func IsLimited(p *history.Pair) {
	Fails(p)
	p.RateLimited = true
}

// Takes delays a response.
func Takes(seconds float64) Rule {
	return func(p *history.Pair) { p.Return = p.Call + Seconds(seconds) }
}

// WaitsUntil holds a request until some second, or until it times out.
func WaitsUntil(second float64) Rule {
	return func(p *history.Pair) {
		p.Return = Seconds(second) + time.Millisecond
		if p.Return > p.Call+Timeout {
			p.Return = p.Call + Timeout
			p.Outcome = history.Info
			p.Error = "timeout"
		}
	}
}

// Pause freezes a node between two seconds.
func Pause(node string, from, to float64) history.Strike {
	return fault("pause", node, from, to, history.Effects{Pauses: true})
}

// Kill stops a node between two seconds.
func Kill(node string, from, to float64) history.Strike {
	return fault("kill", node, from, to, history.Effects{Restarts: true})
}

// Partition separates two comma-separated lists of nodes, and names the first as affected.
func Partition(nodes, others string, from, to float64) history.Strike {
	s := fault("partition", nodes, from, to, history.Effects{Partitions: true})
	s.Sides = [][]string{s.Nodes, strings.Split(others, ",")}
	return s
}

func fault(kind, nodes string, from, to float64, effects history.Effects) history.Strike {
	return history.Strike{
		Fault: kind + ":" + nodes, Nodes: strings.Split(nodes, ","), Effects: effects, State: history.Healed, TookEffect: true,
		Began: Seconds(from), Start: Seconds(from), Heal: Seconds(to), End: Seconds(to),
	}
}

// Record returns a run that ends 10 s after the last fault.
func (s Shop) Record(t testing.TB) harness.Recorded {
	t.Helper()
	if s.Requests == nil {
		s.Requests = []string{"browse", "order"}
	}
	rec := harness.Recorded{Info: s.info(t)}
	for i, strike := range s.Faults {
		strike.ID = i + 1
		rec.History.Strikes = append(rec.History.Strikes, strike)
		rec.Info.LoadEnd = max(rec.Info.LoadEnd, strike.End+10*time.Second)
	}

	step := 100 * time.Millisecond / time.Duration(len(s.Requests))
	for i := range int(rec.Info.LoadEnd / step) {
		at, turn := time.Duration(i)*step, i/len(s.Requests)
		p := history.Pair{
			Index: 2 * i, End: 2*i + 1, Process: turn % rec.Info.Concurrency, Node: rec.Info.Nodes[turn%2], F: s.Requests[i%len(s.Requests)],
			Call: at, Due: at, Return: at + 5*time.Millisecond, Outcome: history.OK,
		}
		for _, rule := range s.Rules {
			rule(&p)
		}
		rec.History.Pairs = append(rec.History.Pairs, p)
	}
	rec.History.Lines = 2 * len(rec.History.Pairs)
	return rec
}

func (s Shop) info(t testing.TB) harness.RunInfo {
	t.Helper()
	need, err := record.ParseNeeds(s.Require)
	if err != nil {
		t.Fatal(err)
	}
	roles := harness.Roles{{Name: "api", Nodes: []string{"api1", "api2"}, ServesClients: true}}
	for _, name := range []string{"worker", "db", "tax"} {
		roles = append(roles, harness.Role{Name: name, Nodes: []string{name}})
	}
	application := &harness.Application{Dependencies: []string{"db", "tax"}}
	for _, name := range s.Requests {
		application.Requests = append(application.Requests, harness.Request{Name: name})
	}
	return harness.RunInfo{
		Schema: record.RunSchema, Status: "done", Target: "shop", Workload: "requests", Runtime: harness.ContainerRuntime,
		Repro: "capsize run --seed 1", Nodes: roles.Nodes(), Roles: roles, Application: application, Require: need,
		Concurrency: 170, Rate: float64(10 * len(s.Requests)), OpTimeout: Timeout, Recovered: true, Kinds: s.Requests,
	}
}

// Judge checks a record whose data is taken to be correct, apart from some anomalies.
func Judge(t testing.TB, rec harness.Recorded, anomalies ...harness.Anomaly) harness.Results {
	check := func(context.Context, history.History) (harness.Verdict, error) {
		if len(anomalies) > 0 {
			return harness.Verdict{Validity: harness.Invalid, Anomalies: anomalies}, nil
		}
		return harness.Verdict{Validity: harness.Valid}, nil
	}
	ctx := consistency.CheckOptions{SkipPower: true}.With(t.Context())
	return harness.Judge(ctx, rec, harness.CheckerFunc("requests", "", check), harness.Budget{})
}
