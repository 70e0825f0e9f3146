package nights

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// covered is what a night knows of a test.
type covered struct {
	last, slow Run
	found      bool
	verdicts   int
	unknown    int
	runsOf     map[string]int // by cell
	most       int            // of runsOf
	planned    int            // see [Cell].Runs
}

// searched reports whether a known bug was looked for often enough to say that it is gone: see [Queue].
func (c *covered) searched() bool { return c.most >= cmp.Or(c.planned, knownBugTries) }

// count finds the tests that gave no verdict or were not reached, and returns the tally of the runs.
func (n *Night) count(tonight, before []Run) *runcount.Tally {
	tests := map[string]*covered{}
	var order []string
	var tally runcount.Tally
	outcomes := n.byKey()
	for _, r := range tonight {
		name := r.test()
		if tests[name] == nil {
			tests[name] = &covered{runsOf: map[string]int{}}
			order = append(order, name)
		}
		c := tests[name]
		c.last, c.found = r, c.found || r.Found()
		c.runsOf[r.Cell]++
		c.most = max(c.most, c.runsOf[r.Cell])
		if !r.NoVerdict() {
			c.verdicts += r.count()
		} else if r.Verdict == harness.Unknown {
			c.unknown += r.count()
		}
		if r.Refused || r.Bug != "" {
			continue
		}
		if r.Virtual {
			n.Virtual += r.count()
		} else {
			n.Runs += r.count()
		}
		tally.Add(n.weigh(&r, outcomes))
		if r.Slow {
			c.slow = r
			n.Slow += r.count()
		}
	}
	for _, cell := range n.Plan {
		if c := tests[cell.test()]; c != nil {
			c.planned = cell.Runs
		}
	}
	for _, name := range order {
		n.classify(tests[name])
	}
	n.skip(tests, before)
	return &tally
}

// standing says how the outcomes of a run relate to what was known before.
type standing int

const (
	accepted standing = iota
	known
	unexpected
)

// byKey returns the failures and the causes of unknown verdicts.
func (n *Night) byKey() map[outcomeKey]Failure {
	all := map[outcomeKey]Failure{}
	for _, f := range slices.Concat(n.New, n.Known, n.Inconclusive) {
		all[outcomeKey{f.Target, f.Identity}] = f
	}
	return all
}

// standingOf returns the standing of the least expected outcome of a run.
func (n *Night) standingOf(r *Run, outcomes map[outcomeKey]Failure) standing {
	if r.Night != n.Name || !r.isTracked() {
		return known
	}
	worst := accepted
	for _, o := range r.outcomes() {
		entry, _ := n.Accepted[r.Target].entryFor(r, o)
		switch f := outcomes[outcomeKey{r.Target, o.Identity}]; {
		case len(entry.faults) > 0 && f.MoreFrequent == 0: // whatever it is under other faults
		case f.New, f.MoreFrequent > 0 && r.NoVerdict():
			return unexpected
		case f.Accepted == "" || f.MoreFrequent > 0:
			worst = known
		}
	}
	return worst
}

// weigh returns a run of this night as a tally takes it.
func (n *Night) weigh(r *Run, outcomes map[outcomeKey]Failure) runcount.Run {
	counted := r.counted()
	tolerated := accepted
	if n.FailOn != FailOnKnown {
		tolerated = known
		counted.Cause = cause.Cause(r.weighedCause())
	}
	hasCause := r.Verdict == harness.Unknown && len(r.outcomes()) > 0
	counted.Expected = r.NoVerdict() && r.Supplements != "" || hasCause && n.standingOf(r, outcomes) <= tolerated
	return counted
}

// weighedCause returns the worst cause of an unknown verdict among the run's outcomes, or "".
func (r *Run) weighedCause() string {
	if all := r.outcomes(); len(all) > 0 {
		return all[0].Cause
	}
	return ""
}

// classify adds a test to the list or the count for its outcome, if there is one.
func (n *Night) classify(c *covered) {
	bug := c.last.Bug != ""
	switch {
	case c.last.Refused:
		n.Refused = append(n.Refused, c.last)
	case bug && c.found:
		n.Found++
	case c.last.Supplements != "": // the user has not asked for it
	case c.verdicts == 0:
		n.Silent = append(n.Silent, c.last)
	case !bug && c.unknown > c.verdicts:
		n.Doubtful = append(n.Doubtful, Doubt{Cell: c.last.Cell, Runs: c.unknown, Of: c.unknown + c.verdicts})
	case bug && (c.searched() || n.Plan == nil):
		c.last.What = "not found in " + prose.Counted(c.verdicts, "run")
		n.Hidden = append(n.Hidden, c.last)
	case c.slow.Slow:
		n.Late = append(n.Late, c.slow)
	}
}

// account records the counts of the runs, and the reasons of those without a verdict.
func (n *Night) account(summary runcount.Summary) {
	n.Counts = Counts(summary.Counts)
	for _, r := range summary.Reasons {
		example := r.Example
		reason := Reason{
			Runs: r.Runs, What: example.What, Cells: r.Tests, Folder: example.Folder,
			Cause: string(example.Cause), Seed: example.Seed, Command: example.Command, Tolerated: r.Tolerated,
		}
		if r.Excused {
			n.Excused = append(n.Excused, reason)
			continue
		}
		n.NoVerdict += r.Runs
		n.Reasons = append(n.Reasons, reason)
	}
}

// skip finds the tests of the plan that were not reached, and the known bugs for which the search was cut short.
func (n *Night) skip(tests map[string]*covered, before []Run) {
	last := map[string]string{}
	for _, r := range before {
		if r.Refused || r.Found() || r.Bug == "" && !r.NoVerdict() {
			last[r.test()] = r.Night
		}
	}
	named := map[string]bool{}
	for _, c := range n.Plan {
		name := c.test()
		done := tests[name]
		if done == nil {
			done = tests[c.Name] // a known bug whose cell was refused
		}
		cut := done != nil && c.Bug != "" && !done.last.Refused && done.verdicts > 0 && !done.found && !done.searched()
		if named[name] || c.Supplements != "" || done != nil && !cut {
			continue
		}
		named[name] = true
		n.NotReached = append(n.NotReached, Skipped{c, cmp.Or(last[name], last[c.Name])})
	}
}

// tests returns how many tests the plan has.
func (n *Night) tests() int {
	names := map[string]bool{}
	for _, c := range n.Plan {
		names[cmp.Or(c.Supplements, c.test())] = true
	}
	return len(names)
}
