package harness

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const ms = time.Millisecond

// steady adds calls of a client of each node, one every 10 ms, each taking the given latency.
func steady(h *history.History, from, to, latency time.Duration, outcome history.Type, nodes ...string) {
	for t := from; t < to; t += 10 * ms {
		for _, n := range nodes {
			call(h, "read", n, t, t+latency, outcome).Process = slices.Index(twoNodes.Nodes, n)
		}
	}
}

func call(h *history.History, f, node string, from, to time.Duration, outcome history.Type) *history.Pair {
	i := 2 * len(h.Pairs)
	h.Pairs = append(h.Pairs, history.Pair{
		Index: i, End: i + 1, Process: i, F: f, Key: "k", Node: node, Call: from, Due: from, Return: to,
		Outcome: outcome,
	})
	return &h.Pairs[len(h.Pairs)-1]
}

// struckBetween adds a fault of n1 that was healed and had its effect.
func struckBetween(h *history.History, from, to time.Duration) *history.Strike {
	h.Strikes = append(h.Strikes, history.Strike{
		ID: len(h.Strikes), Fault: "partition:one", State: history.Healed, Nodes: []string{"n1"}, Began: from,
		Start: from, PlannedAt: from, PlannedFor: to - from, Heal: to, End: to, TookEffect: true, Evidence: "bytes held",
	})
	return &h.Strikes[len(h.Strikes)-1]
}

var twoNodes = RunInfo{Schema: record.RunSchema, Nodes: []string{"n1", "n2"}, Concurrency: 2, LoadEnd: 10 * time.Second,
	Recovered: true}

// cutRun is 10 s of two nodes, of which n1 refuses everything from 3 to 5 s and answers again at 5.5 s.
func cutRun() history.History {
	var h history.History
	steady(&h, 0, 10*time.Second, 2*ms, history.OK, "n2")
	steady(&h, 0, 3*time.Second, 2*ms, history.OK, "n1")
	steady(&h, 3*time.Second, 5500*ms, 2*ms, history.Fail, "n1")
	steady(&h, 5500*ms, 10*time.Second, 2*ms, history.OK, "n1")
	struckBetween(&h, 3*time.Second, 5*time.Second).Sides = [][]string{{"n1"}, {"n2"}}
	return h
}

// measured computes the figures of a history.
func measured(h history.History, info RunInfo, findings ...Finding) Results {
	j := judge.Judgement{Facts: facts.Of(facts.Record{Info: info, History: h})}
	j.State.Metrics = j.Facts.Measure(facts.WrongOps(findings))
	res := Results{Findings: findings}
	res.setMeasurements(j)
	res.summarize()
	return res
}

// about reports whether a share is the expected one, to a hundredth. A negative one means that there is none.
func about(share *float64, want float64) bool {
	return share == nil && want < 0 || share != nil && math.Abs(*share-want) < 0.01
}

func text(v any) string {
	data, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(data)
}

func TestAClientThatHangsHasNoAnswer(t *testing.T) {
	var h history.History
	steady(&h, 0, 10*time.Second, 2*ms, history.OK, "n2")
	steady(&h, 0, 3*time.Second, 2*ms, history.OK, "n1")
	call(&h, "read", "n1", 3*time.Second, 8*time.Second, history.Info).Process = 0 // the only call in 5 s
	steady(&h, 8*time.Second, 10*time.Second, 2*ms, history.OK, "n1")
	struckBetween(&h, 3*time.Second, 8*time.Second)
	slices.SortStableFunc(h.Pairs, func(p, q history.Pair) int { return int(p.Call - q.Call) })
	res := measured(h, twoNodes)
	if f := res.Faults[0]; !about(f.NoAnswer.Hit, 1) || !about(f.NoAnswer.Others, 0) || *f.NoAnswer.Others != 0 {
		t.Errorf("during the fault: %s", text(f))
	}
	if !about(res.Available, 1-5.0/14) { // two clients for the 7 s from the fault on
		t.Errorf("available: %s", text(res))
	}
	if want := "After the first fault began, the system was slow or unavailable to clients for 36% of the time. " +
		"Nodes that a fault did not target were always available."; res.Bounded != want {
		t.Errorf("%q, expected %q", res.Bounded, want)
	}
}

func TestASideWithoutClientsHasNoShare(t *testing.T) {
	h := cutRun()
	h.Strikes[0].Nodes = twoNodes.Nodes
	f := measured(h, twoNodes).Faults[0]
	if got := text(f.NoAnswer); got != `{"hit":0.5,"others":null}` {
		t.Errorf("every node was hit: %s", got)
	}
	h.Strikes[0].Nodes = []string{"n3"}
	f = measured(h, twoNodes).Faults[0]
	if got := text(f.NoAnswer); got != `{"hit":null,"others":0.5}` {
		t.Errorf("a node without clients was hit: %s", got)
	}
	if got := text(f.NoAnswerWrites); got != `{"hit":null,"others":null}` {
		t.Errorf("nothing was written: %s", got)
	}
}

func TestWhatCountsAsAnAnswer(t *testing.T) {
	second := func(change func(*history.Pair)) history.History {
		var h history.History
		change(call(&h, "cas", "n1", 0, 100*ms, history.OK)) // owns the second until the next call
		call(&h, "cas", "n1", time.Second, time.Second, history.OK)
		for i := range h.Pairs {
			h.Pairs[i].Process = 2 * i // one client, under a new process number
		}
		struckBetween(&h, 0, time.Second)
		return h
	}
	for name, c := range map[string]struct {
		change   func(*history.Pair)
		findings []Finding
		silent   float64
		wrong    float64
	}{
		"ok":                 {func(*history.Pair) {}, nil, 0, 0},
		"a refused cas":      {func(p *history.Pair) { p.Outcome, p.ConditionFailed = history.Fail, true }, nil, 0, 0},
		"fail":               {func(p *history.Pair) { p.Outcome = history.Fail }, nil, 1, 0},
		"info":               {func(p *history.Pair) { p.Outcome = history.Info }, nil, 1, 0},
		"never completed":    {func(p *history.Pair) { p.Outcome, p.End, p.Return = history.Info, -1, 0 }, nil, 1, 0},
		"300 ms":             {func(p *history.Pair) { p.Return = 300 * ms }, nil, 0, 0},
		"longer":             {func(p *history.Pair) { p.Return = 400 * ms }, nil, 0.4, 0},
		"wrong":              {func(*history.Pair) {}, []Finding{{Wrong: []int{0}, Impossible: 2}}, 0, 1},
		"wrong and late":     {func(p *history.Pair) { p.Return = 400 * ms }, []Finding{{Wrong: []int{0}}}, 0.4, 0.6},
		"an example":         {func(*history.Pair) {}, []Finding{{Impossible: 0, Ops: []record.OpResult{{}}}}, 0, 1},
		"a crash":            {func(*history.Pair) {}, []Finding{{Guarantee: StaysUp}}, 0, 0},
		"an example of more": {func(*history.Pair) {}, []Finding{{Wrong: []int{2}, Impossible: 0}}, 0, 0},
		"nothing marked":     {func(*history.Pair) {}, []Finding{{Impossible: -1, Ops: []record.OpResult{{}}}}, 0, 0},
	} {
		f := measured(second(c.change), twoNodes, c.findings...).Faults[0]
		if !about(f.NoAnswer.Hit, c.silent) || !about(f.WrongAnswer.Hit, c.wrong) {
			t.Errorf("%s: no answer %s, wrong %s; expected %v and %v", name, text(f.NoAnswer), text(f.WrongAnswer), c.silent,
				c.wrong)
		}
	}
}

func TestRecovery(t *testing.T) {
	late := func(h *history.History, add time.Duration) { // of the calls after the heal
		for i := range h.Pairs {
			if p := &h.Pairs[i]; p.Call >= 5*time.Second {
				p.Return += add
			}
		}
	}
	never := func(h *history.History) {
		for i := range h.Pairs {
			if p := &h.Pairs[i]; p.Call >= 3*time.Second && p.Node == "n1" {
				p.Outcome = history.Fail
			}
		}
	}
	for name, c := range map[string]struct {
		change      func(*history.History)
		recovery    float64 // -1: not measured
		unrecovered float64
		text        string
	}{
		// n1 answers again 500 ms after the heal; a second with 100 ms of that is 5 % of the time of two clients
		"seen": {func(*history.History) {}, 400, 0, "Recovery took at most 400 ms."},
		"at once": {func(h *history.History) { h.Strikes[0].Heal = 5500 * ms }, 0, 0,
			"Recovery took at most 100 ms."},
		"never":                       {never, -1, 4100, "Recovery took more than 4.1 s."},
		"the next fault came at once": {func(h *history.History) { struckBetween(h, 5001*ms, 9990*ms) }, -1, 0, ""},
		"too soon":                    {func(h *history.History) { struckBetween(h, 5900*ms, 9990*ms) }, -1, 0, ""},
		"before it was over":          {func(h *history.History) { struckBetween(h, 6200*ms, 9990*ms) }, -1, 300, ""},
		"another was on":              {func(h *history.History) { struckBetween(h, 4*time.Second, 9990*ms) }, -1, 0, ""},
		"another was never healed": {func(h *history.History) { struckBetween(h, 4*time.Second, 0).State = history.Injected },
			-1, 0, ""},
		"a planned one does not count": {func(h *history.History) {
			h.Strikes = append(h.Strikes, history.Strike{ID: 1, State: history.Planned, PlannedAt: 6 * time.Second})
		}, 400, 0, "Recovery took at most 400 ms."},
		"a skipped one does not count": {func(h *history.History) {
			h.Strikes = append(h.Strikes, history.Strike{ID: 1, State: history.Skipped, Began: 5100 * ms})
		}, 400, 0, "Recovery took at most 400 ms."},
		"the heal failed": {func(h *history.History) { h.Strikes[0].State = history.Broken }, -1, 0, ""},
		"no heal": {func(h *history.History) {
			s := &h.Strikes[0]
			s.State, s.Heal, s.End = history.Injected, 0, 0
		}, -1, 0, ""},
		"nothing before the fault": {func(h *history.History) { h.Strikes[0].Began = 0 }, -1, 0, ""},
		"slow answers":             {func(h *history.History) { late(h, 5*ms) }, 400, 0, "Recovery took at most 400 ms."},
		"a call from before the heal does not count": {func(h *history.History) {
			h.Pairs = slices.DeleteFunc(h.Pairs, func(p history.Pair) bool {
				return p.Node == "n1" && p.Call > 4*time.Second && p.Call < 8*time.Second
			})
		}, 3000, 0, "Recovery took at most 3 s."},
		"nor while another client of the node calls": {func(h *history.History) {
			h.Pairs = slices.DeleteFunc(h.Pairs, func(p history.Pair) bool {
				return p.Node == "n1" && p.Call > 4*time.Second && p.Call < 8*time.Second
			})
			for i := range h.Pairs {
				if p := &h.Pairs[i]; p.Node == "n2" && i%2 == 0 {
					p.Node = "n1"
				}
			}
		}, 0, 0, "Recovery took at most 100 ms."},
		"no call began after the heal": {func(h *history.History) {
			h.Pairs = slices.DeleteFunc(h.Pairs, func(p history.Pair) bool { return p.Call >= 5*time.Second })
		}, -1, 0, ""},
		"as bad as before": {func(h *history.History) {
			for i := range h.Pairs {
				if h.Pairs[i].Node == "n1" {
					h.Pairs[i].Outcome = history.Fail
				}
			}
		}, 0, 0, "Recovery took at most 100 ms."},
	} {
		h := cutRun()
		c.change(&h)
		res := measured(h, twoNodes)
		f := res.Faults[0]
		if recovered := f.RecoveryMS != nil; recovered != (c.recovery >= 0) || recovered && *f.RecoveryMS != c.recovery ||
			f.UnrecoveredMS != c.unrecovered {
			t.Errorf("%s: %s, expected %v, %v", name, text(f.Recovery), c.recovery, c.unrecovered)
		}
		if c.text == "" {
			c.text = "The recovery time was not measured."
		}
		if res.Recoverable != c.text {
			t.Errorf("%s: %q, expected %q", name, res.Recoverable, c.text)
		}
	}
}

func TestTheRunHasTheLongestRecovery(t *testing.T) {
	h := cutRun() // after 0.4 s
	struckBetween(&h, 7*time.Second, 8*time.Second)
	if res := measured(h, twoNodes); *res.RecoveryMS != 400 || *res.Faults[1].RecoveryMS != 0 {
		t.Errorf("%s", text(res.Recovery))
	}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.Call >= 7*time.Second {
			p.Outcome = history.Fail
		}
	}
	if res := measured(h, twoNodes); res.RecoveryMS != nil || res.UnrecoveredMS != 1100 || *res.Faults[0].RecoveryMS != 400 {
		t.Errorf("it never recovered from the second fault: %s", text(res.Recovery))
	}
}

func TestANodeThatNeverComesBack(t *testing.T) {
	for need, missed := range map[string]string{"recovery=3s": "recovery=3s", "available=99%,p99=1s": "available=99%"} {
		test := fakeTest(t) // n2 is hit from 3 to 5 s
		test.Require, _ = record.ParseNeeds(need)
		var hit atomic.Bool
		test.Nemesis = []Nemesis{script{{At: 3 * time.Second, For: 2 * time.Second, Fault: silence{"n2", &hit}}}}
		gone := false
		test.Target = fakeTarget{answer: func(ctx context.Context, node string, _ int) (Result, error) {
			if node == "n2" && (gone || hit.Load()) {
				gone = true
				return okAfter(ctx, time.Hour)
			}
			return okAfter(ctx, 5*ms)
		}}
		res, err := inBubble(t, test)
		if err != nil || res.Verdict != Invalid || !strings.HasPrefix(res.Reason, "n2 still served no") || strings.Join(res.Missed, " ") != missed {
			t.Errorf("%s: %s (%s), missed %q, error %v", need, res.Verdict, res.Reason, res.Missed, err)
		}
		if res.RecoveryMS != nil || res.UnrecoveredMS < 3000 {
			t.Errorf("recovery: %s", text(res.Recovery))
		}
	}
}

func TestAForeignHistoryHasNoAvailability(t *testing.T) {
	res := measured(cutRun(), RunInfo{})
	if res.Available != nil || res.Faults[0].NoAnswer != (record.Sides{}) || res.Bounded+res.Recoverable != "" {
		t.Errorf("the number of clients is not known: %s", text(res))
	}
}

// TestTimesThatMakeNoSense: the files of a run may have been changed.
func TestTimesThatMakeNoSense(t *testing.T) {
	for _, heal := range []time.Duration{math.MinInt64, -1, 1, time.Second, math.MaxInt64} {
		for _, end := range []time.Duration{math.MinInt64, 1, time.Second, math.MaxInt64} {
			h, info := cutRun(), twoNodes
			h.Strikes[0].Heal, h.Strikes[0].End, info.LoadEnd = heal, heal, end
			if res := measured(h, info); res.Available != nil && (*res.Available < 0 || *res.Available > 1) {
				t.Errorf("heal %d, end %d: available %v", heal, end, *res.Available)
			}
		}
	}
}

// silence makes the calls to a node hang until their deadline.
type silence struct {
	node string
	on   *atomic.Bool
}

func (s silence) Name() string { return "silence:" + s.node }

func (silence) Supports(Cluster) error { return nil }

func (s silence) Inject(ctx context.Context, _ Cluster, _ *rand.Rand) (Injection, error) {
	Wait(ctx, 30*ms)
	s.on.Store(true)
	Wait(ctx, 20*ms)
	return Injection{
		Nodes: []string{s.node},
		Heal: func(ctx context.Context) error {
			Wait(ctx, 70*ms)
			s.on.Store(false)
			return nil
		},
		Evidence: func(context.Context) (Evidence, error) { return Evidence{TookEffect: true, Text: "asked it"}, nil },
	}, nil
}

// TestTheFiguresFollowFromTheFiles computes the figures of a run a second time, in another way: it paints each
// millisecond of each client with the answer of the last call that began before it.
func TestTheFiguresFollowFromTheFiles(t *testing.T) {
	for _, rate := range testtier.Quick([]float64{60}, []float64{0, 60}) {
		test := fakeTest(t)
		var quiet atomic.Bool
		test.Rate, test.TimeLimit, test.Concurrency = rate, 20*time.Second, 5
		test.Nemesis = []Nemesis{script{
			{At: 3 * time.Second, For: 3 * time.Second, Fault: silence{"n1", &quiet}},
			{At: 10 * time.Second, For: 2 * time.Second, Fault: fakeFault{node: "n2"}},
			{At: 16 * time.Second, For: 2 * time.Second, Fault: silence{"n1", &quiet}},
		}}
		test.Target = fakeTarget{answer: func(ctx context.Context, node string, n int) (Result, error) {
			switch {
			case node == "n1" && quiet.Load():
				return okAfter(ctx, time.Hour)
			case n%40 == 3:
				return okAfter(ctx, 450*ms)
			case n%40 == 5:
				return Result{}, errors.Join(ErrConditionFailed, ErrNotApplied)
			}
			return okAfter(ctx, 5*ms)
		}}
		test.Workload.New = func(Load) (Generator, Generator) { return readsAndWrites{}, &onceEach{done: map[int]bool{}} }
		res, err := inBubble(t, test)
		if err != nil {
			t.Fatal(err)
		}
		want := painted(t, res.Dir, test.Concurrency, 20*time.Second)
		for i, f := range res.Faults {
			got := map[string]*float64{
				"hit": f.NoAnswer.Hit, "others": f.NoAnswer.Others, "hit read": f.NoAnswerReads.Hit,
				"others read": f.NoAnswerReads.Others, "hit write": f.NoAnswerWrites.Hit, "others write": f.NoAnswerWrites.Others,
			}
			for name, share := range got {
				if !about(share, want.faults[i][name]) {
					t.Errorf("rate %v, fault %d, %s: %s, expected %v", rate, i, name, text(share), want.faults[i][name])
				}
			}
			if r := want.recovery[i]; (f.RecoveryMS == nil) != (r < 0) || r >= 0 && math.Abs(*f.RecoveryMS-r) > 100 {
				t.Errorf("rate %v, fault %d: recovery %s, expected %v ms", rate, i, text(f.Recovery), r)
			}
		}
		if !about(res.Available, want.available) || math.Abs(res.P99-want.p99) > 1 {
			t.Errorf("rate %v: available %v, p99 %v, expected %v and %v", rate, *res.Available, res.P99, want.available, want.p99)
		}
	}
}

type readsAndWrites struct{}

func (readsAndWrites) Next(ask Ask) (Call, bool) {
	return Call{F: []string{"read", "write"}[ask.Rand.IntN(2)], Key: "k"}, true
}

type figures struct {
	faults    []map[string]float64 // the share without an answer, by side and by side and function
	recovery  []float64
	available float64
	p99       float64
}

// painted reads the files of a run as anybody could.
func painted(t *testing.T, dir string, clients int, length time.Duration) figures {
	type line struct {
		T, P          int
		Type, F, Node string
		Final, Unmet  bool
		ID            int
		State         string
		Nodes         []string
		Began         int `json:"began_ns"`
		Start         int `json:"start_ns"`
		Heal          int `json:"heal_ns"`
	}
	lines := func(name string) (all []line) {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for text := range bytes.Lines(data) {
			var l line
			if err := json.Unmarshal(text, &l); err != nil {
				t.Fatal(err)
			}
			all = append(all, l)
		}
		return all
	}
	const unit = int(time.Millisecond)
	type pixel struct {
		silent  bool
		f, node string
		call    int
	}
	end := int(length) / unit
	clock := make([][]pixel, clients)
	for i := range clock {
		clock[i] = make([]pixel, end)
	}
	open, latencies := map[int]line{}, []int{}
	paint := func(call line, from int, silent bool) {
		for at := from / unit; at < end; at++ {
			clock[call.P%clients][at] = pixel{silent, call.F, call.Node, call.T / unit}
		}
	}
	for _, l := range lines(store.HistoryFile) {
		switch {
		case l.Final:
		case l.Type == "invoke":
			open[l.P] = l
			paint(l, l.T, true)
		case open[l.P].F != "" && (l.Type == "ok" || l.Unmet):
			call := open[l.P]
			latencies = append(latencies, l.T-call.T)
			if l.T-call.T > 300*unit {
				paint(call, l.T, false)
			} else {
				paint(call, call.T, false)
			}
		}
	}
	silent := func(from, to int, has func(pixel) bool) float64 {
		all, without := 0, 0
		for _, row := range clock {
			for _, p := range row[max(from, 0):min(to, end)] {
				if p.f != "" && has(p) {
					all++
					if p.silent {
						without++
					}
				}
			}
		}
		if all == 0 {
			return -1
		}
		return float64(without) / float64(all)
	}
	everybody := func(pixel) bool { return true }
	var strikes []line // the last state of each
	for _, l := range lines(store.FaultsFile) {
		strikes = append(slices.DeleteFunc(strikes, func(s line) bool { return s.ID == l.ID }), l)
	}
	slices.SortFunc(strikes, func(a, b line) int { return a.ID - b.ID })
	calm := silent(0, strikes[0].Began/unit, everybody)
	slices.Sort(latencies)
	found := figures{
		available: 1 - silent(strikes[0].Start/unit, end, everybody),
		p99:       float64(latencies[len(latencies)*99/100]) / float64(unit),
	}
	for i, s := range strikes {
		by := map[string]float64{}
		for side, hit := range map[string]bool{"hit": true, "others": false} {
			for _, f := range []string{"", " read", " write"} {
				by[side+f] = silent(s.Start/unit, s.Heal/unit, func(p pixel) bool {
					return slices.Contains(s.Nodes, p.node) == hit && (f == "" || f == " "+p.f)
				})
			}
		}
		next, back := end, -1
		if i+1 < len(strikes) {
			next = strikes[i+1].Began / unit
		}
		for at := s.Heal / unit; at+1000 <= next && back < 0; at += 10 {
			after := func(p pixel) bool { return p.call >= s.Heal/unit }
			share := silent(at, at+1000, after)
			for _, node := range []string{"n1", "n2", "n3"} { // each has a client that is no longer waiting
				if silent(s.Heal/unit, at+100, func(p pixel) bool { return after(p) && p.node == node }) < 0 {
					share = 1
				}
			}
			if share <= calm+0.05 {
				back = at - s.Heal/unit
			}
		}
		found.faults, found.recovery = append(found.faults, by), append(found.recovery, float64(back))
	}
	return found
}

func TestResultsHoldNoNullWhereAListBelongs(t *testing.T) {
	h := cutRun()
	h.Strikes[0].Nodes = nil
	checker := CheckerFunc("fake", Linearizable, nil)
	for name, rec := range map[string]Recorded{
		"nothing": {}, "no node names": {History: h}, "a run": {Info: twoNodes, History: h},
	} {
		res := Judge(t.Context(), rec, checker, Budget{})
		data, err := json.Marshal(res)
		if err != nil {
			t.Fatal(err)
		}
		var top map[string]any
		if err := json.Unmarshal(data, &top); err != nil {
			t.Fatal(err)
		}
		for _, list := range []string{"checks", "findings", "faults", "coverage", "nodes", "kinds"} {
			if top[list] == nil {
				t.Errorf("%s: %s is null", name, list)
			}
		}
		for _, f := range top["faults"].([]any) {
			if f.(map[string]any)["nodes"] == nil {
				t.Errorf("%s: the nodes of a fault are null", name)
			}
		}
		if total := OpCounts(res.Ops); total.Total != total.OK+total.Fail+total.Info ||
			total.Total != len(rec.History.Pairs) {
			t.Errorf("%s: %+v does not add up to %d", name, total, len(rec.History.Pairs))
		}
	}
}

func TestADequeueDoesNotEndTheWriteOutage(t *testing.T) {
	var h history.History
	for at := time.Duration(0); at < twoNodes.LoadEnd; at += 100 * ms {
		f := "enqueue"
		if at > 2*time.Second && at < 6*time.Second {
			f = "dequeue"
		}
		call(&h, f, "n2", at, at+ms, history.OK).Process = 1
	}
	struckBetween(&h, 2*time.Second, 8*time.Second)

	res := measured(h, twoNodes)
	if got := res.Faults[0]; !about(got.OthersWriteMS, 4000) {
		t.Errorf("want an outage of 4 s: %+v", got)
	}
}
