package impact

import (
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

// responseRecovery returns how soon after a period every node served the request. The ignored nodes count only if they never did.
func (c *column) responseRecovery(p period, ignored []string) Recovery {
	if c.usual.isFailing() {
		return Recovery{}
	}
	byNode := map[string]operations{}
	for _, op := range c.ops.sentIn(p.quiet) {
		metNextFault := outlives(op, p.quiet) && p.quiet.to-op.Call <= c.usual.patience
		if !op.RateLimited && !metNextFault {
			byNode[op.Node] = append(byNode[op.Node], op)
		}
	}

	quiet := recovery.Between(c.run.History.Pairs, p.quiet.from, p.quiet.to)
	var slowest Recovery
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		after, hasRecovered := c.servedAgain(byNode[node], p.quiet)
		if !hasRecovered && !quiet.Serves(recovery.Stream{Node: node, F: c.usual.Name}) { // the grid must not contradict the verdict
			return c.noRecovery(p)
		}
		if !slices.Contains(ignored, node) {
			slowest = slower(slowest, Recovery{State: Recovered, Heal: p.to, After: after})
		}
	}
	return slowest
}

// failureWeight is how many successes make up for a failure.
const failureWeight = 4

// servedAgain finds the end of an outage in the requests of one node. That is the point after which successes most outweigh failures, so
// that a stray error does not prolong an outage, and a stray success does not end it.
func (c *column) servedAgain(ops operations, quiet window) (after time.Duration, hasRecovered bool) {
	first := max(slices.IndexFunc(ops, (*history.Pair).Answered), 0)
	best, score := 0, 0
	for i, op := range slices.Backward(ops) {
		if op.Answered() && !outlives(op, quiet) {
			score++
		} else if !op.Answered() {
			score -= failureWeight
		}
		if score > best {
			first, best = i, score
		}
	}

	if first > 0 || took(ops[0]) > c.usual.slow {
		after = ops[first].Return - quiet.from
	}
	return after, best >= min(2, len(ops))
}

func (c *column) noRecovery(p period) Recovery {
	r := Recovery{State: Interrupted, Heal: p.to, After: p.quiet.length()}
	hadEnoughTime := c.run.RecoveryTimeout > 0 && r.After >= c.run.RecoveryTimeout
	if hadEnoughTime || c.run.GaveUp && p.quiet.to == c.run.End {
		r.State = Stuck
	}
	return r
}

// addWork adds to the cell of a datatype's write whether the writes became visible. That is how a request notices a stopped worker.
func (c *column) addWork(cell *Cell, p period) {
	if !c.run.ShowsWork || len(c.ops) == 0 || c.ops[0].OnlyReads() || c.ops[0].Key == "" {
		return
	}
	if cell.Outcome.IsSuccess() && c.isWorkStalled(p.window) {
		cell.Outcome = Deferred
		cell.Noticed = true
	}
	if cell.Recovery.State != Recovered {
		return
	}

	const step = 100 * time.Millisecond
	since := func(steps int) window { return window{p.to, p.to + time.Duration(steps)*step} }
	all := int(p.quiet.length() / step)
	needed := sort.Search(all, func(steps int) bool { return len(c.workIn(since(steps)).Seen) > 0 })
	switch wasStalled := c.isWorkStalled(since(needed)); {
	case wasStalled && needed == all:
		cell.Recovery = c.noRecovery(p)
	case wasStalled || cell.Outcome == Deferred && needed < all:
		cell.Recovery.After = max(cell.Recovery.After, since(needed).length())
	}
}

// isWorkStalled reports whether most writes of a window stayed invisible. Work takes time even without faults, so the window is compared
// with windows of the same length before the first fault.
func (c *column) isWorkStalled(w window) bool {
	work := c.workIn(w)
	if work.Missed <= len(work.Seen) {
		return false
	}

	var usual fraction
	length := min(w.length(), c.calm.length())
	for to := c.calm.to; length > 0 && to >= length; to -= length {
		before := c.workIn(window{to - length, to})
		usual.count += before.Missed
		usual.of += before.Missed + len(before.Seen)
	}
	return usual.count < usual.of && fraction{work.Missed, work.Missed + len(work.Seen)}.exceeds(usual)
}

func (c *column) workIn(w window) recovery.Work {
	var pairs []history.Pair
	for _, p := range c.load.completedIn(w) {
		if p.OnlyReads() || p.F == c.usual.Name {
			pairs = append(pairs, *p)
		}
	}
	return recovery.WorkIn(pairs)
}

// Lapse is a request that stayed worse than before after a heal.
type Lapse struct {
	Request string        // "" for all of them
	Until   time.Duration // the end of the time without faults
	// Recovery replaces the one that the grid would measure, unless it is the zero value.
	Recovery Recovery
	IsOwn    bool // it fails without faults too, so the grid says nothing about it from then on
}

func (c *column) lapses() []Lapse {
	return slices.DeleteFunc(slices.Clone(c.run.Lapses), func(l Lapse) bool { return l.Request != "" && l.Request != c.usual.Name })
}

// addLapses makes a cell agree with the verdict.
func (c *column) addLapses(cell *Cell, p period) {
	for _, l := range c.lapses() {
		switch {
		case l.IsOwn && l.Until <= p.from:
			*cell = Cell{Outcome: TooFew, From: p.from, To: p.to}
		case l.Until == p.quiet.to && (l.IsOwn || l.Recovery.State != ""):
			cell.Recovery = l.Recovery
		}
	}
}
