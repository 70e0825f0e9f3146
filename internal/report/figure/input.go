package figure

import (
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// Offer is some lines for a plan, and what they do.
type Offer struct{ Introduction, Lines string }

// This file has the wording in which the report of an application differs from that of a datastore.

// IsApplication reports whether the target is an application, whose reports have a grid of requests and faults.
func IsApplication(r harness.Results) bool { return r.Spread != nil }

// LoadLength returns how long the load took.
func LoadLength(in Input) time.Duration {
	if in.Info.LoadEnd > 0 {
		return in.Info.LoadEnd
	}
	return max(in.History.Duration(), 1)
}

// Input is what a report is made from. Fields may be left at their zero value; the report then says less.
type Input struct {
	Info    harness.RunInfo // zero if a foreign history was checked
	Results harness.Results
	History history.History
	Events  []harness.Event
	// Logs holds the end of each node's log. The times of its lines are converted to times of the run with Info.Origin.
	Logs map[string][]byte
	// Folder is the path of the run, as it should appear in commands; "" if there is none.
	Folder string
	// CheckFlags has the flags with which the history was checked, quoted, each after a space. Commands that check it again
	// need them.
	CheckFlags string

	Why    *why.Explanation  // nil unless capsize why has analyzed the run
	Search *runcount.Summary // nil unless the run stands for many
	// LogArrivals says when the lines of Logs arrived, for the nodes for which the run has recorded that.
	LogArrivals map[string][]nodelog.Arrival
	// Wire has the requests and responses of the first finding's example, by the index of each operation.
	Wire map[int]wiretap.Operation
	// IsAccepted is set if the plan of those runs accepts the findings, and Offers would make it accept the other violations.
	IsAccepted bool
	Offers     []Offer
}
