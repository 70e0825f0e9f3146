package harness

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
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
	Schema: RunSchema, Nodes: []string{"n1", "n2", "n3"}, Concurrency: 3, LoadEnd: 40 * time.Second, ExpectedFailover: usualFailover,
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

func servedIn(h history.History, info RunInfo) Results {
	res := measured(h, info)
	res.MeasureServed(h, info)
	res.judgeOutages(Recorded{Info: info, History: h})
	return res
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
		got := servedIn(h, threeNodes).Faults[0].Served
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
	if res := servedIn(h, threeNodes); !about(res.Faults[0].NoAnswer.Hit, 0.98) || !about(res.Available, 1-0.98*30/37/3) {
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
	if f := servedIn(h, threeNodes).Faults[0]; f.Served.Writes != (Sides{}) || f.Served.StoppedMS != nil {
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
			if got := servedIn(h, threeNodes).Faults[0].Served; math.Abs(*got.StoppedMS-wantMS) > 100 {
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
		"a failover":                    {stopsFor(3 * time.Second), usualFailover, false},
		"until the heal":                {stopsFor(time.Hour), usualFailover, true},
		"a slow failover":               {stopsFor(25 * time.Second), usualFailover, true},
		"a failover that is known slow": {stopsFor(25 * time.Second), 30 * time.Second, false},
		"many short outages":            {flapping, usualFailover, true},
		"a follower that never writes":  {readOnlyFollower, usualFailover, false},
		"a partial partition":           {changed(stopsFor(time.Hour), bridged), usualFailover, true},
		"no majority was healthy":       {changed(stopsFor(time.Hour), secondFault), usualFailover, false},
		"the fault had no effect":       {changed(stopsFor(time.Hour), noEffect), usualFailover, false},
		"a run of an earlier release":   {stopsFor(time.Hour), 0, false},
	} {
		info := threeNodes
		info.ExpectedFailover = c.failover
		res := servedIn(c.h, info)
		if (res.LongOutage != nil) != c.want {
			t.Errorf("%s: %s, after %s", name, text(res.LongOutage), text(res.Faults[0].Served))
		}
		if served := res.Faults[0].Served; name == "until the heal" && (!served.UntilHeal || *served.StoppedMS < 29_900) {
			t.Errorf("%s: %s", name, text(served))
		}
	}
}
