// Package impact measures how the failure of each service of an application affected each of its requests.
//
// The load is divided into periods in which the same faults were active. The requests of a period are compared with those of the time
// without faults, which gives a [Row]. [Merge] combines the rows of repeated faults.
package impact

import (
	"cmp"
	"slices"
	"time"
)

// Check is the name of the check in the finding that a request did not survive a failure.
const Check = "spread"

// Outcome is what happened to a request, or to the requests of a [Cell]. results.json stores the values.
type Outcome string

// The outcomes.
const (
	TooFew   Outcome = "too-few"      // there were too few requests to tell
	Served   Outcome = "served"       // it succeeded
	Slow     Outcome = "slow"         // it succeeded, but took much longer than usual
	Deferred Outcome = "deferred"     // the write was acknowledged, but reads did not show it
	Limited  Outcome = "rate-limited" // neither a success nor an outage
	Masked   Outcome = "masked"       // it failed, but had not recovered from the fault of another service
	Pending  Outcome = "pending"      // the application responded, but did not finish the work
	Failed   Outcome = "failed"       // it got an error before its timeout
	Hung     Outcome = "hung"         // it got no response before its timeout, or before the fault ended
)

// Outcomes has all outcomes. A later one overrides an earlier one when cells are merged.
var Outcomes = []Outcome{TooFew, Served, Slow, Deferred, Limited, Masked, Pending, Failed, Hung}

// IsSuccess reports whether the request succeeded.
func (o Outcome) IsSuccess() bool { return o == Served || o == Slow || o == Deferred }

// IsOutage reports whether the application failed to serve the request.
func (o Outcome) IsOutage() bool { return o == Pending || o == Failed || o == Hung }

// Grid has a row for each way in which a service failed, and a column for each request.
type Grid struct {
	Requests []Request `json:"requests"`
	Rows     []Row     `json:"rows"`
	// Untested names the services whose faults no request noticed.
	Untested []string `json:"untested,omitempty"`
}

// Request is a column, with the behavior of its request in the time without faults.
type Request struct {
	Name   string        `json:"name"`
	Sent   int           `json:"sent"` // without those that were rate limited
	Served int           `json:"served"`
	Median time.Duration `json:"median_ns"`
}

const (
	// minSamples is the fewest requests that say anything.
	minSamples = 3
	// servedFraction is the fraction of the requests that must succeed for them to count as served.
	servedFraction = 0.9
)

// IsMeasured reports whether enough requests were sent without faults.
func (r Request) IsMeasured() bool { return r.Sent >= minSamples }

// IsHealthy reports whether the request is known to work without faults.
func (r Request) IsHealthy() bool { return r.IsMeasured() && isMostlyServed(r.Served, r.Sent) }

func isMostlyServed(served, sent int) bool { return float64(served) >= servedFraction*float64(sent) }

// Row is a failure. It has several services or kinds if they failed at the same time.
type Row struct {
	Services []string `json:"services"`
	Kinds    []string `json:"kinds"` // of the faults, such as pause
	// Hit is how many of the Replicas of a single service failed. Both are 0 if all did.
	Hit      int    `json:"hit,omitempty"`
	Replicas int    `json:"replicas,omitempty"`
	Faults   []int  `json:"faults"` // their IDs
	Cells    []Cell `json:"cells"`  // one for each of [Grid].Requests
}

// IsOnly reports whether a service failed, and no other.
func (r Row) IsOnly(service string) bool { return slices.Equal(r.Services, []string{service}) }

// HasSameServices reports whether two rows differ at most in the kinds of their faults.
func (r Row) HasSameServices(other Row) bool {
	return slices.Equal(r.Services, other.Services) && r.Hit == other.Hit
}

// Cell is what happened to one request during a failure. If that was repeated, it has the worst period and the worst recovery.
type Cell struct {
	Outcome Outcome       `json:"outcome"`
	From    time.Duration `json:"from_ns"`
	To      time.Duration `json:"to_ns"`
	// Sent leaves out the requests that were rate limited, and those that were sent too shortly before To.
	Sent     int           `json:"sent"`
	Late     int           `json:"late,omitempty"` // those that were sent too shortly before To
	Served   int           `json:"served"`
	Limited  int           `json:"rate_limited,omitempty"`
	Median   time.Duration `json:"median_ns,omitempty"` // the latency of the responses with the Outcome
	Error    string        `json:"error,omitempty"`     // the most frequent one
	Noticed  bool          `json:"noticed"`             // the request behaved differently than without faults
	Required bool          `json:"required,omitempty"`  // the request must survive this failure
	Recovery Recovery      `json:"recovery,omitzero"`
	// Examples has the Index of the first and the last request of an outage.
	Examples []int `json:"-"`
}

// Unserved returns the fraction of the requests that were not served.
func (c Cell) Unserved() float64 { return float64(c.Sent-c.Served) / float64(max(c.Sent, 1)) }

// Recovery says how soon after a heal a request was served again. The zero value means that this was not measured.
type Recovery struct {
	State RecoveryState `json:"state"`
	Heal  time.Duration `json:"heal_ns"`
	After time.Duration `json:"after_ns"` // a lower bound unless the State is Recovered
}

// RecoveryState says whether a request was served again. results.json stores the values.
type RecoveryState string

// The states.
const (
	Recovered   RecoveryState = "recovered"
	Interrupted RecoveryState = "interrupted" // the next fault or the end of the load came first
	Stuck       RecoveryState = "stuck"       // it did not recover in the time that was allowed
)

func slower(a, b Recovery) Recovery {
	switch {
	case a.State == Stuck:
		return a
	case a.State == "" || b.State == Stuck || b.After > a.After:
		return b
	}
	return a
}

func worse(a, b Cell) Cell {
	bySeverity := slices.Index(Outcomes, b.Outcome) - slices.Index(Outcomes, a.Outcome)
	worst := a
	if cmp.Or(bySeverity, cmp.Compare(b.Unserved(), a.Unserved()), b.Sent-a.Sent) > 0 {
		worst = b
	}
	worst.Noticed = a.Noticed || b.Noticed
	worst.Recovery = slower(a.Recovery, b.Recovery)
	return worst
}

// Merge combines the rows that belong together, and keeps the worst of their cells.
func Merge(rows []Row, belongTogether func(a, b Row) bool) []Row {
	merged := []Row{}
	for _, row := range rows {
		at := slices.IndexFunc(merged, func(other Row) bool { return belongTogether(other, row) })
		if at < 0 {
			row.Cells = slices.Clone(row.Cells)
			merged = append(merged, row)
			continue
		}

		into := &merged[at]
		into.Kinds = union(into.Kinds, row.Kinds...)
		into.Faults = union(into.Faults, row.Faults...)
		for i, cell := range row.Cells {
			into.Cells[i] = worse(into.Cells[i], cell)
		}
	}
	return merged
}

// Join returns the grid of two runs of one plan, with the worst of their cells. If their requests differ, it returns the first.
func (g Grid) Join(other Grid) Grid {
	if !slices.EqualFunc(g.Requests, other.Requests, func(a, b Request) bool { return a.Name == b.Name }) {
		return g
	}
	isSameFailure := func(a, b Row) bool { return a.HasSameServices(b) && slices.Equal(a.Kinds, b.Kinds) }
	joined := Grid{Requests: slices.Clone(g.Requests), Rows: Merge(slices.Concat(g.Rows, other.Rows), isSameFailure)}
	for i, request := range other.Requests {
		joined.Requests[i].Sent += request.Sent
		joined.Requests[i].Served += request.Served
	}
	joined.Untested = slices.DeleteFunc(slices.Clone(g.Untested), func(service string) bool { return !slices.Contains(other.Untested, service) })
	return joined
}

// union appends the elements that a list lacks, without changing the original.
func union[T comparable](list []T, more ...T) []T {
	for _, element := range more {
		if !slices.Contains(list, element) {
			list = append(slices.Clip(list), element)
		}
	}
	return list
}
