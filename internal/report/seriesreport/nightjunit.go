package seriesreport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// NightJUnit writes a test case for each target under each of the faults, and for each test that needs a look. Every failure is
// reported as one, whether it is new or known, unless a plan accepts it. A test without a verdict is an error, and so is each reason for
// which runs make the night inconclusive. Other reasons, accepted failures, and a test that was not reached, are skipped.
func NightJUnit(w io.Writer, n nights.Night) error {
	suite := layout.JUnitSuite{Name: "capsize nightly", Time: fmt.Sprintf("%.0f", n.Spent.Seconds()),
		Timestamp: n.Began.UTC().Format("2006-01-02T15:04:05")}
	p := nightPageOf(n)
	suite.Properties = []layout.JUnitProperty{{Name: "headline", Value: p.Headline}, {Name: "runs", Value: runcount.Counts(n.Counts).String()}}
	for i, row := range n.Rows {
		for j, tallies := range row.Cells {
			last := tallies[len(tallies)-1]
			if last.All() == 0 {
				continue
			}
			test := layout.JUnitCase{Name: p.Columns[j], Class: "capsize." + p.Rows[i].Target}
			problem := &layout.JUnitProblem{Message: fmt.Sprintf("%d of %s failed", last.New+last.Known, prose.Counted(last.All(), "run")),
				Text: failuresText(n, row.Target, n.Columns[j])}
			switch {
			case last.New+last.Known > last.Accepted:
				test.Failure = problem
			case last.NoVerdict == last.All() && n.Exit == exitcode.Valid: // it supplements a simulation
				problem.Message = "no run reached a verdict"
				test.Skipped = problem
			case last.NoVerdict == last.All():
				problem.Message = "no run reached a verdict"
				test.Error = problem
			case last.Accepted > 0:
				problem.Message += ", as the plan accepts"
				test.Skipped = problem
			}
			suite.Add(test)
		}
	}
	for i, r := range slices.Concat(n.Reasons, n.Excused) {
		example := runcount.Run{Seed: r.Seed, Cause: cause.Cause(r.Cause), What: r.What}
		suite.AddReason(i, runcount.Reason{Example: example, Runs: r.Runs, Tolerated: r.Tolerated})
	}
	for _, f := range n.Inconclusive {
		if f.MoreFrequent > 0 {
			suite.AddProblem(layout.NoVerdictReasons, f.Identity.In(f.Target), sinceText(f), false)
		}
	}
	for _, r := range doubtRows(n.Doubtful) {
		suite.AddProblem(doubtfulTests, r.Label, r.Text+" were inconclusive", false)
	}
	for _, shard := range n.Missing {
		suite.AddProblem("Missing shards", shard, "the shard did not finish", false)
	}
	for _, r := range n.Hidden {
		suite.AddProblem(hiddenBugs, r.Bug, r.What, false)
	}
	for _, r := range n.Silent {
		suite.AddProblem(silentTests, r.Cell, r.What, false)
	}
	for _, s := range n.NotReached {
		suite.AddProblem(skippedTitle(n), s.Name, "this test "+n.WhyNotReached(), true)
	}
	for _, r := range n.Refused {
		suite.AddProblem(refusedTests, r.Cell, r.What, true)
	}
	return suite.Write(w)
}

func failuresText(n nights.Night, target, faults string) string {
	var b strings.Builder
	for _, f := range append(slices.Clip(n.New), n.Known...) {
		if f.Target == target && (f.Faults == faults || slices.Contains(f.Under.List(), faults)) {
			fmt.Fprintf(&b, "\n%s, %d of %s: %s\n%s\n", layout.Clean(string(f.Identity), 300), f.Runs,
				prose.Counted(f.Of, "run"), layout.Sentence(f.What),
				layout.RecordedCommand(f.Command))
		}
	}
	return b.String()
}
