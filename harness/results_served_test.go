package harness

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// response is how a node treats an operation.
type response struct {
	outcome        history.Type
	latency        time.Duration
	changesNothing bool
}

var (
	quick    = response{outcome: history.OK, latency: 2 * ms}
	blocks   = response{outcome: history.Info, latency: time.Second}
	rejects  = response{outcome: history.Fail, latency: 2 * ms}
	mismatch = response{outcome: history.Fail, latency: 2 * ms, changesNothing: true}
)

var threeNodes = RunInfo{
	Schema: record.RunSchema, Nodes: []string{"n1", "n2", "n3"}, Concurrency: 3, LoadEnd: 40 * time.Second, ExpectedFailover: facts.UsualFailover,
}

const faultStart, faultEnd = 3 * time.Second, 33 * time.Second

// serving returns a run in which n1 has a fault, and each node has one client that repeats some operations. respond is asked only while the
// fault lasts.
func serving(operations []string, respond func(node, f string, sinceFault time.Duration) response) history.History {
	var h history.History
	for client, node := range threeNodes.Nodes {
		for at, n := time.Duration(0), 0; at < threeNodes.LoadEnd; n++ {
			f, r := operations[n%len(operations)], quick
			if at >= faultStart && at < faultEnd {
				r = respond(node, f, at-faultStart)
			}
			p := call(&h, f, node, at, at+r.latency, r.outcome)
			p.Process = client
			p.ConditionFailed = r.changesNothing
			at += r.latency + 18*ms
		}
	}
	slices.SortStableFunc(h.Pairs, func(p, q history.Pair) int { return int(p.Call - q.Call) })
	struckBetween(&h, faultStart, faultEnd)
	return h
}

func TestABlockedWriteDistortsNeitherReadsNorWrites(t *testing.T) {
	const none = -1
	for name, c := range map[string]struct {
		operations    []string
		onN1          map[string]response
		reads, writes float64
	}{
		"a primary that cannot commit": {
			[]string{"read", "cas", "write"}, map[string]response{"read": quick, "cas": mismatch, "write": blocks}, 1, 0,
		},
		"a node that serves nobody":  {[]string{"read", "write"}, map[string]response{"read": blocks, "write": blocks}, 0, 0},
		"a node that rejects writes": {[]string{"read", "write"}, map[string]response{"read": quick, "write": rejects}, 1, 0},
		"a healthy node":             {[]string{"read", "cas", "write"}, map[string]response{"read": quick, "cas": mismatch, "write": quick}, 1, 1},
		"only mismatches":            {[]string{"read", "cas"}, map[string]response{"read": quick, "cas": mismatch}, 1, none},
		"a pause that begins with a write": {
			[]string{"write", "read"}, map[string]response{"write": {outcome: history.OK, latency: faultEnd - faultStart}}, none, 0,
		},
	} {
		h := serving(c.operations, func(node, f string, _ time.Duration) response {
			if node == "n1" {
				return c.onN1[f]
			}
			return quick
		})
		got := measured(h, threeNodes).Faults[0].Served
		if !about(got.Reads.Hit, c.reads) || !about(got.Writes.Hit, c.writes) || !about(got.Reads.Others, 1) || !about(got.Writes.Others, 1) {
			t.Errorf("%s: %s", name, text(got))
		}
	}
}

func TestTheReleasedKeysStillMeasureTheTimeOfTheClients(t *testing.T) {
	h := serving([]string{"read", "write"}, func(node, f string, _ time.Duration) response {
		if node == "n1" && f == "write" {
			return blocks
		}
		return quick
	})
	if res := measured(h, threeNodes); !about(res.Faults[0].NoAnswer.Hit, 0.98) || !about(res.Available, 1-0.98*30/37/3) {
		t.Errorf("no answer: %s, available: %s", text(res.Faults[0].NoAnswer), text(res.Available))
	}
}

func TestAnAcquireThatIsRefusedIsNoWrite(t *testing.T) {
	h := serving([]string{"acquire"}, func(string, string, time.Duration) response { return quick })
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.Call >= faultStart && p.Call < faultEnd {
			p.Output = false
		}
	}
	if f := measured(h, threeNodes).Faults[0]; f.Served.Writes != (record.Sides{}) || f.Served.StoppedMS != nil {
		t.Errorf("%s", text(f))
	}
}

func TestConflictsContinueAnOutageButBeginNone(t *testing.T) {
	conflicts := map[string]func(*history.Pair){
		"an abort": func(p *history.Pair) { p.Aborted = true },
		"a refused lock": func(p *history.Pair) {
			p.Outcome = history.OK
			p.Output = false
		},
	}
	for name, makeConflict := range conflicts {
		for first, wantMS := range map[response]float64{blocks: 30_000, quick: 0} {
			h := serving([]string{"write"}, func(_, _ string, since time.Duration) response {
				if since < time.Second {
					return first
				}
				return rejects
			})
			for i := range h.Pairs {
				if h.Pairs[i].Outcome == history.Fail {
					makeConflict(&h.Pairs[i])
				}
			}
			if got := measured(h, threeNodes).Faults[0].Served; math.Abs(*got.StoppedMS-wantMS) > 100 {
				t.Errorf("%s after %+v: %s", name, first, text(got))
			}
		}
	}
}

func TestALongOutageOfTheHealthyMajority(t *testing.T) {
	stopsFor := func(length time.Duration) history.History {
		return serving([]string{"read", "write"}, func(node, _ string, since time.Duration) response {
			if node == "n1" || since < length {
				return blocks
			}
			return quick
		})
	}
	changed := func(h history.History, change func(*history.History)) history.History {
		change(&h)
		return h
	}
	flapping := serving([]string{"write"}, func(_, _ string, since time.Duration) response {
		if since%(3*time.Second) < 2*time.Second {
			return rejects
		}
		return quick
	})
	readOnlyFollower := serving([]string{"read", "write"}, func(node, f string, _ time.Duration) response {
		if node == "n1" || node == "n3" && f == "write" {
			return rejects
		}
		return quick
	})
	bridged := func(h *history.History) {
		h.Strikes[0].Nodes = []string{"n1", "n2"}
		h.Strikes[0].Sides = [][]string{{"n1"}, {"n2"}}
	}
	secondFault := func(h *history.History) { struckBetween(h, faultStart, faultEnd).Nodes = []string{"n2"} }
	noEffect := func(h *history.History) { h.Strikes[0].TookEffect = false }

	for name, c := range map[string]struct {
		h        history.History
		failover time.Duration
		want     bool
	}{
		"a failover":                    {stopsFor(3 * time.Second), facts.UsualFailover, false},
		"until the heal":                {stopsFor(time.Hour), facts.UsualFailover, true},
		"a slow failover":               {stopsFor(25 * time.Second), facts.UsualFailover, true},
		"a failover that is known slow": {stopsFor(25 * time.Second), 30 * time.Second, false},
		"many short outages":            {flapping, facts.UsualFailover, true},
		"a follower that never writes":  {readOnlyFollower, facts.UsualFailover, false},
		"a partial partition":           {changed(stopsFor(time.Hour), bridged), facts.UsualFailover, true},
		"no majority was healthy":       {changed(stopsFor(time.Hour), secondFault), facts.UsualFailover, false},
		"the fault had no effect":       {changed(stopsFor(time.Hour), noEffect), facts.UsualFailover, false},
		"a run of an earlier release":   {stopsFor(time.Hour), 0, false},
	} {
		info := threeNodes
		info.ExpectedFailover = c.failover
		res := measured(c.h, info)
		if (res.LongOutage != nil) != c.want {
			t.Errorf("%s: %s, after %s", name, text(res.LongOutage), text(res.Faults[0].Served))
		}
		if served := res.Faults[0].Served; name == "until the heal" && (!served.UntilHeal || *served.StoppedMS < 29_900) {
			t.Errorf("%s: %s", name, text(served))
		}
	}
}

func TestALongOutageOfOneKindOfOperation(t *testing.T) {
	for name, c := range map[string]struct {
		during map[string]response // on the healthy nodes; other operations are quick
		length time.Duration
		want   []string // "" stands for all writes
	}{
		"one of two reads":     {map[string]response{"contains": rejects}, time.Hour, []string{"contains"}},
		"one of two writes":    {map[string]response{"cas": rejects}, time.Hour, []string{"cas"}},
		"a read and a write":   {map[string]response{"cas": rejects, "read": rejects}, time.Hour, []string{"cas", "read"}},
		"all writes, and more": {map[string]response{"cas": rejects, "write": rejects, "read": rejects}, time.Hour, []string{"", "read"}},
		"a failover":           {map[string]response{"contains": rejects}, 3 * time.Second, nil},
		"failed comparisons":   {map[string]response{"cas": mismatch}, time.Hour, nil},
	} {
		h := serving([]string{"cas", "write", "read", "contains"}, func(_, f string, since time.Duration) response {
			if r, isAffected := c.during[f]; isAffected && since < c.length {
				return r
			}
			return quick
		})
		if got := stoppedKinds(measured(h, threeNodes)); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q stopped, want %q", name, got, c.want)
		}
	}

	// Here the brief outages of all writes add up to a long one, but to much less than that of the kind.
	alternating := serving([]string{"write", "cas"}, func(_, f string, _ time.Duration) response {
		if f == "cas" {
			return rejects
		}
		return quick
	})
	if got := stoppedKinds(measured(alternating, threeNodes)); !slices.Contains(got, "cas") {
		t.Errorf("only %q stopped", got)
	}

	unsupported := serving([]string{"write", "cas"}, func(string, string, time.Duration) response { return quick })
	for i := range unsupported.Pairs {
		if p := &unsupported.Pairs[i]; p.F == "cas" && p.Call < faultEnd {
			p.Outcome = history.Fail
		}
	}
	if got := stoppedKinds(measured(unsupported, threeNodes)); slices.Contains(got, "cas") {
		t.Errorf("%q stopped, although it had not worked before", got)
	}
}

func TestAbortsAreAnOutageOnlyIfNothingElseIsServed(t *testing.T) {
	for servedEvery, want := range map[time.Duration][]string{2 * time.Second: nil, time.Hour: {"read"}} {
		h := serving([]string{"write", "read"}, func(_, f string, since time.Duration) response {
			if f == "read" && since%servedEvery > 100*ms {
				return rejects
			}
			return quick
		})
		for i := range h.Pairs {
			h.Pairs[i].Aborted = h.Pairs[i].Outcome == history.Fail
		}
		if got := stoppedKinds(measured(h, threeNodes)); !slices.Equal(got, want) {
			t.Errorf("with a success every %v, %q stopped", servedEvery, got)
		}
	}
}

func stoppedKinds(res Results) (kinds []string) {
	if res.LongOutage != nil {
		kinds = append(kinds, res.LongOutage.F)
	}
	for _, o := range res.OtherLongOutages {
		kinds = append(kinds, o.F)
	}
	slices.Sort(kinds)
	return kinds
}

func TestAnOutageIsTheTimeInWhichRequestsFailedOrWaited(t *testing.T) {
	slow := response{outcome: history.OK, latency: 500 * ms}
	failover := func(during, after response) func(time.Duration) response {
		return func(since time.Duration) response {
			if since < 13*time.Second {
				return during
			}
			return after
		}
	}
	longWait := func(since time.Duration) response {
		if since < time.Second {
			return response{outcome: history.OK, latency: 13 * time.Second}
		}
		return slow
	}

	for name, c := range map[string]struct {
		respond   func(sinceFault time.Duration) response
		lengthMS  float64
		untilHeal bool
	}{
		"no outage":                    {failover(quick, quick), 0, false},
		"only slow responses":          {failover(slow, slow), 500, false},
		"timeouts":                     {failover(blocks, quick), 13_000, false},
		"rejections":                   {failover(rejects, quick), 13_000, false},
		"timeouts, then slow writes":   {failover(blocks, slow), 13_500, false},
		"a long wait, and slow writes": {longWait, 13_000, false},
		"no failover":                  {failover(rejects, blocks), 30_000, true},
	} {
		for _, operations := range [][]string{{"write"}, {"write", "read"}} {
			h := serving(operations, func(_, _ string, since time.Duration) response { return c.respond(since) })
			res := measured(h, threeNodes)
			got := res.Faults[0].Served

			const slackMS = 1100 // a read can add to the wait for the next write
			isAsLong := func(ms float64) bool { return ms >= c.lengthMS-50 && ms <= c.lengthMS+slackMS }
			if !isAsLong(got.Outage.LengthMS) || !isAsLong(*got.StoppedMS) || got.Outage.UntilHeal != c.untilHeal || got.UntilHeal != c.untilHeal {
				t.Errorf("%s, with %v: want %v ms, got %s", name, operations, c.lengthMS, text(got))
			}
			if isLong := c.lengthMS > 10_000; (res.LongOutage != nil) != isLong {
				t.Errorf("%s, with %v: long outage %s", name, operations, text(res.LongOutage))
			}
		}
	}
}

func TestAGapBetweenRequestsIsNoOutage(t *testing.T) {
	for name, c := range map[string]struct {
		outcomes []history.Type // of one write a second
		want     record.WriteOutage
	}{
		"all succeed":         {[]history.Type{history.OK, history.OK, history.OK, history.OK}, record.WriteOutage{LengthMS: 200}},
		"one fails":           {[]history.Type{history.OK, history.Fail, history.OK, history.OK}, record.WriteOutage{LengthMS: 400}},
		"two fail in a row":   {[]history.Type{history.OK, history.Fail, history.Fail, history.OK}, record.WriteOutage{LengthMS: 1400}},
		"the last three fail": {[]history.Type{history.OK, history.Fail, history.Fail, history.Fail}, record.WriteOutage{LengthMS: 2200, UntilHeal: true}},
		"none is sent":        {nil, record.WriteOutage{}},
	} {
		var h history.History
		call(&h, "read", "n2", faultStart, faultStart+ms, history.OK)
		for i, outcome := range c.outcomes {
			at := faultStart + time.Duration(i+1)*time.Second
			call(&h, "write", "n2", at, at+200*ms, outcome)
		}
		struckBetween(&h, faultStart, faultEnd)

		if got := measured(h, threeNodes).Faults[0].Served.Outage; *got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, *got, c.want)
		}
	}
}

func TestWritesHaveNotStoppedWhileANodeThatServesIsIdle(t *testing.T) {
	var h history.History
	for at := faultStart; at < faultEnd+2*time.Second; at += time.Second {
		call(&h, "write", "n2", at, at+time.Second, history.Info)
		call(&h, "write", "n3", at, at+2*ms, history.OK)
	}
	struckBetween(&h, faultStart, faultEnd+100*ms)
	if got := measured(h, threeNodes).Faults[0].Served; *got.StoppedMS > 10 {
		t.Errorf("got %s", text(got))
	}
}
