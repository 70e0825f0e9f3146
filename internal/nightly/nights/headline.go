package nights

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// news is a sentence about a night, and the exit code that it causes.
type news struct {
	exit int
	text string
}

// conclude sets the exit code, the headline and the details. The headline is the reason for the exit code, and names any loss of data.
func (n *Night) conclude(summary runcount.Summary, tonight []Run, isFirst bool) {
	all := slices.Concat(n.newsOfFailures(), newsOfDisk(tonight), n.newsOfTests())
	all = slices.Concat(all, n.newsOfRuns(summary, all), n.newsOfBudget())
	slices.SortStableFunc(all, func(a, b news) int { return exitcode.Rank(a.exit) - exitcode.Rank(b.exit) })
	if len(all) == 0 || all[0].exit == exitcode.Valid {
		all = slices.Insert(all, 0, news{exitcode.Valid, n.goodNews(isFirst)})
	}

	n.Exit = all[0].exit
	n.Headline = all[0].text
	if losing := n.losingTargets(); len(losing) > 0 {
		n.Headline += " Acknowledged writes were lost in " + prose.Listed(losing, 3) + ", which breaks no promise."
	}
	for _, other := range all[1:] {
		n.Details = append(n.Details, other.text)
	}
}

// losingTargets returns the targets that have lost writes without failing the night.
func (n *Night) losingTargets() (targets []string) {
	for _, f := range n.Allowed {
		if f.LosesData() {
			targets = appendNew(targets, f.Target)
		}
	}
	return targets
}

// goodNews is the headline of a night that passes.
func (n *Night) goodNews(isFirst bool) string {
	text := "No new failures"
	if isFirst && len(n.Known) == 0 {
		text = "No failures"
	}
	if len(n.NotReached) > 0 {
		text += " in the tests that ran"
	}
	if len(n.Known) > 0 {
		text += ". " + counted(len(n.Known), "1 known failure still occurs", "%d known failures still occur")
	}
	return text + "."
}

func counted(count int, one, many string) string {
	if count == 1 {
		return one
	}
	return fmt.Sprintf(many, count)
}

func (n *Night) newsOfFailures() (all []news) {
	changed := slices.DeleteFunc(slices.Concat(n.New, n.Known), func(f Failure) bool { return !f.IsNews() })
	slices.SortFunc(changed, worstFirst)
	if len(changed) > 0 {
		all = append(all, news{exitcode.Violation, describe(changed, "new or more frequent failure")})
	}
	if count := n.unfixed(); count > 0 {
		all = append(all, news{exitcode.Violation, counted(count, "1 bug occurs in its fixed version.", "%d bugs occur in their fixed versions.")})
	}

	usual := slices.DeleteFunc(slices.Clone(n.Known), func(f Failure) bool { return f.IsNews() || f.Accepted != "" })
	if n.FailOn == FailOnKnown && len(usual) > 0 {
		all = append(all, news{exitcode.Violation, describe(usual, "known failure")})
	}
	return all
}

// describe names the worst of some failures, and counts the others.
func describe(failures []Failure, noun string) string {
	worst := failures[0]
	text := fmt.Sprintf("%s in %s: %s", worst.Change(), worst.Target, worst.Anomaly)
	if !slices.ContainsFunc(failures, func(f Failure) bool { return !f.New }) {
		noun = "new failure"
	}
	if len(failures) > 1 {
		text += ", and " + prose.Counted(len(failures)-1, "other "+noun)
	}
	return text + "."
}

// Change says in a word or two how the outcome differs from earlier nights, as in "First seen".
func (f Failure) Change() string {
	switch {
	case f.LastSeen != "":
		return "Returned"
	case f.Regression:
		return "Regression"
	case f.MoreFrequent > 0:
		return "More frequent"
	case f.Accepted != "":
		return "Accepted"
	case f.New:
		return "First seen"
	}
	return "Known"
}

// newsOfDisk comes before the other errors, because it explains them.
func newsOfDisk(tonight []Run) []news {
	if !slices.ContainsFunc(tonight, func(r Run) bool { return r.ErrorKind == record.ErrorDiskFull }) {
		return nil
	}
	return []news{{exitcode.Environment, "The results disk is full."}}
}

// newsOfTests has the tests and the shards that cannot show that nothing is wrong, or that were too slow.
func (n *Night) newsOfTests() (all []news) {
	say := func(exit, count int, one, many string) {
		if count > 0 {
			all = append(all, news{exit, counted(count, one, many)})
		}
	}
	erred := 0
	for _, r := range n.Silent {
		if r.Verdict == harness.Error {
			erred++
		}
	}

	say(exitcode.Environment, len(n.Missing), "1 shard is missing.", "%d shards are missing.")
	say(exitcode.Environment, erred, "1 test could not run.", "%d tests could not run.")
	say(exitcode.Unknown, len(n.Silent)-erred, "1 test reached no verdict.", "%d tests reached no verdict.")
	say(exitcode.Unknown, len(n.Doubtful), "Most runs of 1 test were inconclusive.", "Most runs of %d tests were inconclusive.")
	say(exitcode.Unknown, len(n.Hidden), "1 known bug was not found.", "%d known bugs were not found.")
	say(exitcode.TooSlow, n.Slow, "1 run missed a required metric.", "%d runs missed a required metric.")
	return all
}

// newsOfRuns has the runs without a verdict that the night does not tolerate. others is the news that comes before.
func (n *Night) newsOfRuns(summary runcount.Summary, others []news) (all []news) {
	failed, inconclusive := 0, 0
	for _, r := range summary.Reasons {
		switch {
		case r.Tolerated:
		case r.Example.Exit == exitcode.Unknown:
			inconclusive += r.Runs
		default:
			failed += r.Runs
		}
	}
	total := prose.Counted(n.Runs+n.Virtual, "run")
	if failed > 0 {
		all = append(all, news{exitcode.Environment, fmt.Sprintf("%d of %s ended with an error.", failed, total)})
	}

	// The reports list each cause, so only a headline names one.
	isAsBad := func(other news) bool { return exitcode.Rank(other.exit) <= exitcode.Rank(exitcode.Unknown) }
	isHeadline := failed == 0 && !slices.ContainsFunc(others, isAsBad)
	switch changed := slices.IndexFunc(n.Inconclusive, Failure.IsNews); {
	case changed >= 0 && isHeadline:
		f := n.Inconclusive[changed]
		all = append(all, news{exitcode.Unknown, fmt.Sprintf("%s in %s: no verdict after %s.", f.Change(), f.Target, cause.Cause(f.Cause).Phrase())})
	case changed >= 0 || inconclusive > 0:
		all = append(all, news{exitcode.Unknown, fmt.Sprintf("%d of %s reached no verdict.", summary.Unknown, total)})
	}
	return all
}

// newsOfBudget has what the night has not run. That fails it only if a test has never had a verdict, or if nothing was tested.
func (n *Night) newsOfBudget() []news {
	exit := exitcode.Valid
	if n.Runs+n.Virtual+n.Found == 0 || slices.ContainsFunc(n.NotReached, func(s Skipped) bool { return s.Last == "" }) {
		exit = exitcode.Unknown
	}
	switch {
	case len(n.NotReached) > 0:
		tests := prose.Counted(n.tests(), "test")
		return []news{{exit, fmt.Sprintf("%d of %s %s.", len(n.NotReached), tests, n.WhyNotReached())}}
	case exit != exitcode.Valid && len(n.Hidden)+len(n.Silent) == 0:
		return []news{{exit, "Nothing was tested."}}
	}
	return nil
}

// WhyNotReached says what became of the tests in [Night.NotReached].
func (n *Night) WhyNotReached() string {
	if !n.Finished { // it is running, or it was killed
		return "did not run so far"
	}
	return "did not fit in the time budget"
}
