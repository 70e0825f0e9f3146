package comparereport

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Bug is a [harness.KnownBug] that the version in a comparison is not known to have fixed.
type Bug struct {
	Title      string            `json:"title"`
	Page       string            `json:"page"`
	Guarantee  harness.Guarantee `json:"guarantee"`
	Conditions string            `json:"conditions"`
	Versions   []string          `json:"versions"`
	Realism    harness.Realism   `json:"realism"`
	Caveat     string            `json:"caveat,omitempty"`
}

var realisms = []harness.Realism{harness.InSimulation, harness.WithRealProcesses, harness.OnRealDisk}

// openBugs returns the bugs of the tested version. Those that affect data come first, and among them the losses and the most real ones.
func (c *Compared) openBugs() (bugs []Bug) {
	for _, b := range c.KnownBugs {
		if !b.IsFixedIn(c.Versions["server"]) {
			bugs = append(bugs, Bug{b.Title, b.Page, b.Guarantee, b.Conditions, b.Versions, b.Realism, b.Caveat})
		}
	}
	slices.SortStableFunc(bugs, func(a, b Bug) int {
		return cmp.Or(b.severity()-a.severity(), slices.Index(realisms, b.Realism)-slices.Index(realisms, a.Realism))
	})
	return bugs
}

func (b Bug) severity() int {
	switch b.Guarantee {
	case harness.StaysUp, harness.Recovers:
		return 0
	case harness.Durable:
		return 2
	}
	return 1
}

// dataBugs returns the bugs that lose data or return wrong results. They qualify the verdict; those that only stop a node do not.
func (c *Compared) dataBugs() []Bug {
	return slices.DeleteFunc(slices.Clone(c.Bugs), func(b Bug) bool { return b.severity() == 0 })
}

// text says what the bug needs, and how far it has been confirmed.
func (b Bug) text() string {
	observed := string(b.Realism)
	if b.Caveat != "" {
		observed += "; " + b.Caveat
	}
	return layout.Clean(b.Title+". Conditions: "+b.Conditions+". Seen in "+prose.And(b.Versions)+" ("+observed+").", layout.MaxSentenceLength)
}

// bugRow describes a bug. Its link leads to the repository, because the reader may have no copy of the manual.
type bugRow struct{ Text, Page, Link string }

func bugRows(bugs []Bug) (rows []bugRow) {
	for _, b := range bugs {
		rows = append(rows, bugRow{b.text(), layout.Clean(b.Page, 300), layout.AddressOfPage(b.Page)})
	}
	return rows
}
