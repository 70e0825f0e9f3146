package nights

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// doubtful reports whether the headline counts the runs without a verdict: if they are many, or if one cannot be excused and its
// test is not already counted as having no verdict.
func (n *Night) doubtful() bool {
	hasVerdicts := func(cell string) bool {
		return !slices.ContainsFunc(n.Silent, func(r Run) bool { return r.Cell == cell })
	}
	isUnexcusable := func(r Reason) bool {
		return !runcount.Cause(r.Cause).IsWeak() && slices.ContainsFunc(r.Cells, hasVerdicts)
	}
	return float64(n.NoVerdict) > fewVerdicts*float64(n.Runs+n.Virtual) || slices.ContainsFunc(n.Reasons, isUnexcusable)
}

// moreFrequent counts the known failures that became more frequent.
func (n *Night) moreFrequent() int {
	count := 0
	for _, f := range n.Known {
		if f.MoreFrequent > 0 {
			count++
		}
	}
	return count
}

// exitOfTests returns 1 for a failure that is new or became more frequent, or for any if the user wants that.
// Otherwise it is 4 or 3 if the night was not able to show that nothing is wrong, and 5 if something was slower than required.
func (n *Night) exitOfTests() int {
	erred := slices.ContainsFunc(n.Silent, func(r Run) bool { return r.Verdict == harness.Error })
	never := slices.ContainsFunc(n.NotReached, func(s Skipped) bool { return s.Last == "" })
	switch {
	case len(n.New)+n.moreFrequent()+n.unfixed() > 0, n.FailOn == FailOnKnown && len(n.Known) > 0:
		return exitcode.Violation
	case erred, len(n.Missing) > 0:
		return exitcode.Environment
	case n.Runs+n.Virtual+n.Found == 0, len(n.Silent)+len(n.Hidden) > 0, never:
		return exitcode.Unknown
	case n.Slow > 0:
		return exitcode.TooSlow
	}
	return exitcode.Valid
}

func (n *Night) headline(summary runcount.Summary, first bool) string {
	var parts []string
	nothing := "No new failures"
	if first {
		nothing = "No failures"
	}
	say := func(count int, one, many string) {
		switch {
		case count == 1:
			parts = append(parts, one)
		case count > 1:
			parts = append(parts, fmt.Sprintf(many, count))
		}
	}
	say(len(n.Missing), "1 shard is missing.", "%d shards are missing.")
	all := n.Runs + n.Virtual
	if all+n.Found+len(n.Hidden)+len(n.Silent)+len(n.NotReached) == 0 {
		return strings.Join(append(parts, "Nothing was tested."), " ")
	}
	if n.doubtful() {
		parts = append(parts, fmt.Sprintf("%d of %s reached no verdict.", n.NoVerdict, harness.Counted(all, "run")))
	}
	hasCause := func(r Reason) bool { return r.Cause != "" } // without any, the list would only repeat the count
	if summary.Doubts != "" && slices.ContainsFunc(n.Reasons, hasCause) {
		parts = append(parts, "There was "+summary.Doubts+".")
	}
	say(len(n.New), "1 new failure.", "%d new failures.")
	say(n.moreFrequent(), "1 known failure became more frequent.", "%d known failures became more frequent.")
	say(n.unfixed(), "1 bug occurs in its fixed version.", "%d bugs occur in their fixed versions.")
	say(len(n.Hidden), "1 known bug was not found.", "%d known bugs were not found.")
	if !n.doubtful() {
		say(len(n.Silent), "1 test reached no verdict.", "%d tests reached no verdict.")
	}
	say(n.Slow, "1 run missed a required metric.", "%d runs missed a required metric.")
	left, tests := len(n.NotReached), n.tests()
	if left > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s did not fit in the time budget.", left, harness.Counted(tests, "test")))
	}
	switch {
	case left > 0 && left == tests, len(n.New)+n.moreFrequent()+n.unfixed()+len(n.Hidden) > 0:
	case all > 0 && n.NoVerdict == all && n.Found == 0: // there are no other runs
	case left+len(n.Silent) > 0, n.doubtful():
		parts = append(parts, nothing+" in the other runs.")
	default:
		parts = append(parts, nothing+".")
	}
	say(len(n.Known)-n.moreFrequent(), "1 known failure still occurs.", "%d known failures still occur.")
	return strings.Join(parts, " ")
}
