package availability

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// request is an operation as an outage sees it. Unlike a period, it says nothing about the time until the next one.
type request struct {
	call, end time.Duration
	latestEnd time.Duration // of this request and all earlier ones of its node, which makes them searchable by time
	kind      Kind
	isSlow    bool
	failed    bool // it was rejected, or it timed out
	wrote     bool // it was a write, and was acknowledged
}

// record keeps a request, unless it is a read that was served in time.
func (n *node) record(r request) {
	if r.kind == Reads && !r.isSlow && !r.failed {
		return
	}
	r.latestEnd = r.end
	if len(n.requests) > 0 {
		r.latestEnd = max(r.end, n.requests[len(n.requests)-1].latestEnd)
	}
	n.requests = append(n.requests, r)
}

// requests yields the requests that were in progress at some moment between two times.
func (t Timeline) requests(nodes Nodes, from, to time.Duration) iter.Seq[request] {
	return func(yield func(request) bool) {
		for name, n := range t.nodes {
			if !nodes(name) {
				continue
			}
			first := sort.Search(len(n.requests), func(i int) bool { return n.requests[i].latestEnd > from })
			for _, r := range n.requests[first:] {
				if r.call >= to {
					break
				}
				if r.end > from && !yield(r) {
					return
				}
			}
		}
	}
}

// Outages describes the write outages of some nodes. Each acknowledged write ends an outage. Its length is the time since the previous
// acknowledgement in which requests waited or kept failing, so the time in which the clients sent nothing does not count.
type Outages struct {
	Longest  time.Duration // of those that a write ended
	AtEnd    time.Duration // the one after the last acknowledged write
	HadWrite bool          // some write was acknowledged
}

// Outages measures the write outages between two times.
func (t Timeline) Outages(nodes Nodes, from, to time.Duration) Outages {
	type event struct {
		at     time.Duration
		change int // in the number of requests in progress
		request
	}
	var events []event
	for r := range t.requests(nodes, from, to) {
		events = append(events, event{max(r.call, from), 1, r}, event{min(r.end, to), -1, r})
	}
	// The order is total, so that the result does not depend on the order of the nodes.
	slices.SortFunc(events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(b.change, a.change), slice.TrueFirst(!a.wrote, !b.wrote), slice.TrueFirst(!a.failed, !b.failed))
	})

	var all Outages
	var previous time.Duration // the time of the previous event
	var idle time.Duration     // since the last failure, in which no request was in progress
	pending, hasFailed := 0, false
	for _, e := range events {
		if pending > 0 {
			all.AtEnd += e.at - previous
		} else if hasFailed {
			idle += e.at - previous
		}
		previous = e.at
		pending += e.change

		switch {
		case e.failed:
			// Rejections take no time. The outage has continued from one to the next.
			all.AtEnd += idle
			idle = 0
			hasFailed = true
		case e.wrote && e.change < 0 && e.end < to:
			all = Outages{Longest: max(all.Longest, all.AtEnd), HadWrite: true}
			idle = 0
			hasFailed = false
		}
	}
	return all
}

// OutagesOf is [Timeline.Outages] for the operations with one function: each that is served ends an outage. A failed comparison and a held
// lock count as served. An abort does not, because a consumer group without a coordinator aborts every poll.
func OutagesOf(f string, run Run, nodes Nodes, from, to time.Duration) Outages {
	all := new(node)
	for i := range run.History.Pairs {
		p := &run.History.Pairs[i]
		if p.F != f || !nodes(p.Node) || !p.InLoad() || p.RateLimited || p.Abandoned {
			continue
		}
		end := run.End
		if p.End >= 0 {
			end = max(p.Return, p.Call)
		}
		isServed := p.Outcome == history.OK || p.ConditionFailed
		all.record(request{call: p.Call, end: end, kind: Writes, failed: !isServed, wrote: isServed})
	}
	_, everyNode := Sides(nil)
	return Timeline{nodes: map[string]*node{"": all}}.Outages(everyNode, from, to)
}
