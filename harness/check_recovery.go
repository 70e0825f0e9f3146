package harness

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/latency"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// recoveryTime is the least time that a system gets after the last heal to respond to a call.
const recoveryTime = 10 * time.Second

// restartFactor is how many times as long as the first start a restart may take, because it also has data to recover.
const restartFactor = 2

// lastOutage is the time after the last heal, if no call succeeded in it.
type lastOutage struct {
	healed, lastCall time.Duration
	calls            int
	hasTimeouts      bool
}

func (o lastOutage) length() time.Duration { return o.lastCall - o.healed }

// judgeRecovery adds a finding if the system did not recover from the faults. If it may merely have needed more time to start,
// or to respond, the run is inconclusive instead.
func (res *Results) judgeRecovery(rec Recorded) {
	o, found := finalOutage(rec)
	if !found || res.UnreliableTiming != "" {
		return
	}
	summary := "no operation succeeded in the " + HowLong(o.length()) + " after the last fault healed"
	for _, excuse := range []struct{ rule, why string }{
		{"the system could do without the damaged nodes", damageIn(rec.History.Strikes).indispensable(rec)},
		{"the system could recover without an operator", needsOperator(rec)},
		{"the nodes had enough time to restart", stillStarting(rec, o)},
		{"the operations had enough time to complete", res.tightTimeout(rec.Info.OpTimeout, res.Latency, o)},
	} {
		if excuse.why != "" {
			// This rule comes first, because it explains the others that are not met.
			res.Coverage = slices.Insert(res.Coverage, 0, CoverageRule{Rule: excuse.rule, Detail: summary + ", but " + excuse.why})
			return
		}
	}
	res.Findings = append(res.Findings, Finding{
		Name: "no recovery", Guarantee: Recovers, Count: o.calls, Impossible: -1, Ops: []OpResult{}, Faults: []int{},
		Summary: summary,
		Explanation: fmt.Sprintf("The last fault was healed at %s. After that, %s failed or timed out, the last of them "+
			"at %s.", At(o.healed), Counted(o.calls, "operation"), At(o.lastCall)),
	})
}

// finalOutage reports whether the system responded to no call after the last heal. It reports false if the system had too little
// time, if the outage was not its fault, or if nothing was promised about it.
func finalOutage(rec Recorded) (o lastOutage, found bool) {
	for _, s := range rec.History.Strikes {
		if s.Struck() && s.State != history.Healed {
			return o, false
		}
		o.healed = max(o.healed, s.End)
	}
	if !slices.ContainsFunc(rec.History.Strikes, history.Strike.Struck) {
		return o, false // there was nothing to recover from
	}
	if rec.claimed || len(majorityWipes(rec)) > 0 || killed(rec) != "" || fullDisks(rec) != "" {
		return o, false
	}

	finalReads := false
	o.lastCall = o.healed
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		if p.Call < o.healed {
			continue
		}
		if p.Answered() {
			return o, false
		}
		o.calls++
		o.lastCall = max(o.lastCall, p.Call, p.Return)
		o.hasTimeouts = o.hasTimeouts || latency.TimedOut(p, rec.Info.OpTimeout)
		finalReads = finalReads || p.Final
	}
	return o, finalReads && o.length() >= recoveryTime
}

// needsOperator says why the system may be waiting for an operator, or returns "". The faults need not overlap, because a node that
// was restarted may not have rejoined when the next one fails.
func needsOperator(rec Recorded) string {
	var affected []string
	for _, s := range rec.History.Strikes {
		if s.Struck() {
			affected = append(affected, s.Nodes...)
		}
	}
	if rec.Info.ManualRecovery == "" || !isMajority(affected, rec.Info) {
		return ""
	}
	return "the faults hit a majority of the nodes, after which the system may need an operator (" + rec.Info.ManualRecovery + ")"
}

// stillStarting says why the nodes may not have finished starting by the end of an outage, or returns "".
func stillStarting(rec Recorded, o lastOutage) string {
	var firstStart time.Duration
	restarted := map[string]time.Duration{}
	for _, e := range rec.Events {
		switch e.Kind {
		case NodeStarted:
			if e.At < 0 {
				firstStart = max(firstStart, -e.At)
			} else {
				restarted[e.Node] = e.At
			}
		case NodeStarting:
			if at, ok := restarted[e.Node]; ok && !respondedSince(rec, e.Node, at) {
				return fmt.Sprintf("%s was still starting %s after its restart (%s)", e.Node, HowLong(e.At-at), e.Text)
			}
		default:
		}
	}
	if o.length() < restartFactor*firstStart {
		return fmt.Sprintf("the nodes may need more time to restart, because their first start took %s", HowLong(firstStart))
	}
	return ""
}

// tightTimeout says why the timeout may have cut off the responses of a system that had recovered, or returns "". If a typical call
// needs more than half of the timeout, then a call that must first reconnect, or reach a more distant leader, may never fit into it.
func (res *Results) tightTimeout(timeout time.Duration, answered Latency, o lastOutage) string {
	median := time.Duration(answered.P50 * float64(time.Millisecond))
	if timeout == 0 || median <= timeout/2 || !o.hasTimeouts {
		return ""
	}
	return fmt.Sprintf("the timeout of %s may be too short, because the median successful operation took %s; %s",
		HowLong(timeout), HowLong(median), res.advise("use a longer %s", remedy.Set("op-timeout")))
}

// respondedSince reports whether a node responded to a call that was made after the given time. A node without clients
// responds through the other nodes.
func respondedSince(rec Recorded, node string, since time.Duration) bool {
	indirect := !rec.Info.Roles.Serves(node)
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; (indirect || p.Node == node) && p.Call >= since && p.Answered() {
			return true
		}
	}
	return false
}
