package runcount

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Policy is what differs between commands. The zero value is the strictest. No policy tolerates a run that failed, or that is
// inconclusive for another cause than weakness, unless it is expected.
type Policy struct {
	// MaxWeak is the fraction of all runs that may be weak without being excused.
	MaxWeak float64
	// Verdicts, unless it is empty, replaces the exit codes of the runs that have a verdict. For example, a nightly run accepts known
	// failures.
	Verdicts []int
}

// AnyWeak is the MaxWeak of a command that decides by itself whether its conclusive runs suffice.
const AnyWeak = 1

// Summary is the result of many runs. Every command takes its exit code from it, and what its headline and its JUnit report say about
// the runs without a verdict.
type Summary struct {
	Counts
	Exit int
	// Reasons accounts for every run without a verdict, in the order of the causes, and then the most frequent first.
	Reasons []Reason
	// Doubts lists the reasons other than weakness: "an undecided check in 2 runs (--seed 7)".
	// Weaknesses lists the others. They have no seeds if the runs name their tests, because a seed alone then identifies no run.
	Doubts, Weaknesses string
}

// Reason stands for the runs that have no verdict for the same reason.
type Reason struct {
	Example   Run
	Runs      int
	Tests     []string
	Excused   bool // the runs were simulated and too weak, and most runs of their tests have a verdict
	Tolerated bool // the runs do not affect the exit code, because they are excused or expected, or the policy allows them
}

// String describes the reason with a seed: "an undecided check in 2 runs (--seed 7)".
func (r Reason) String() string {
	return fmt.Sprintf("%s (--seed %d)", r.withoutSeed(), r.Example.Seed)
}

func (r Reason) withoutSeed() string { return r.phrase() + " in " + prose.Counted(r.Runs, "run") }

func (r Reason) phrase() string {
	if r.Example.Exit != exitcode.Unknown {
		return "an error"
	}
	return r.Example.Cause.Phrase()
}

func (r Reason) exit() int {
	switch {
	case r.Tolerated:
		return exitcode.Valid
	case r.Example.Exit == exitcode.Unknown, r.Example.Exit == exitcode.Usage:
		return r.Example.Exit
	}
	return exitcode.Environment
}

// Summarize turns the runs into their result.
func (t *Tally) Summarize(policy Policy) Summary {
	s := Summary{Counts: t.Counts, Reasons: t.reasons()}

	weakRuns := 0
	for _, r := range s.Reasons {
		if r.Example.isWeak() && !r.Excused && !r.Example.Expected {
			weakRuns += r.Runs
		}
	}
	toleratesWeak := float64(weakRuns) <= policy.MaxWeak*float64(t.Total())

	exits := slices.Clone(t.exits)
	if len(policy.Verdicts) > 0 {
		exits = slices.Clone(policy.Verdicts)
	}
	var doubts, weaknesses []Reason
	for i := range s.Reasons {
		r := &s.Reasons[i]
		r.Tolerated = r.Example.Expected || r.Excused || r.Example.isWeak() && toleratesWeak
		if r.Example.isWeak() {
			weaknesses = append(weaknesses, *r)
		} else {
			doubts = append(doubts, *r)
		}
		exits = append(exits, r.exit())
	}

	s.Exit = exitcode.Worst(exits)
	s.Doubts = describe(doubts)
	s.Weaknesses = describe(weaknesses)
	return s
}

// reasons groups the runs without a verdict.
func (t *Tally) reasons() []Reason {
	var reasons []Reason
	index := map[reasonKey]int{}
	for _, r := range t.noVerdict {
		r.Expected = t.Expects(r)
		key := r.reasonKey(t.Excuses(r))
		if _, isKnown := index[key]; !isKnown {
			index[key] = len(reasons)
			reasons = append(reasons, Reason{Example: r, Excused: key.excused})
		}
		reason := &reasons[index[key]]
		reason.Runs += r.count()
		if !slices.Contains(reason.Tests, r.Test) {
			reason.Tests = append(reason.Tests, r.Test)
		}
		if r.isBetterExample(reason.Example) {
			reason.Example = r
		}
	}
	slices.SortStableFunc(reasons, func(a, b Reason) int {
		return cmp.Or(a.Example.Cause.Rank()-b.Example.Cause.Rank(), b.Runs-a.Runs)
	})
	return reasons
}

// describe lists reasons for a headline, which has no room to tell one error from another.
func describe(reasons []Reason) string {
	var merged []Reason
	for _, r := range reasons {
		if i := slices.IndexFunc(merged, func(m Reason) bool { return m.phrase() == r.phrase() }); i >= 0 {
			merged[i].Runs += r.Runs
		} else {
			merged = append(merged, r)
		}
	}

	var parts []string
	for _, r := range merged {
		if r.Example.Test == "" {
			parts = append(parts, r.String())
		} else {
			parts = append(parts, r.withoutSeed())
		}
	}
	return strings.Join(parts, ", ")
}
