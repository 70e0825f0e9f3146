package seriesreport

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// newsCard is what has changed in a target. Its first failure is the worst.
type newsCard struct {
	failureRow
	Others []failureRow
}

// failureRow is an outcome in words.
type failureRow struct {
	Mark     string // see nights.Failure.Change
	Target   string
	What     string // in the example: 204 of 612 acknowledged writes were lost
	Example  string // of a cause of unknown verdicts: "seed 7: the replicas disagreed"
	Clue     string // hints at the cause of the example, as a sentence
	Kind     string // the identity
	Often    string // 2 of 10 runs under kill:all
	Seed     uint64 // of the example
	Signs    []signRow
	Since    string
	Note     string // of the plan that accepts it
	NoteLink string
	Commits  string // between which commits of the user's repository it began
	Bisect   string
	Report   string
	Command  string
	Repro    string
	Commands []layout.Fact // that one, and what to do next

	isNews      bool
	isKnown     bool // from earlier nights at the same rate, and neither accepted nor merely too weak
	hasChanged  bool // the server, the faults or the rate, so that Since matters
	isCompanion bool // it only accompanies a worse failure
}

// signRow says what sets some runs of an outcome apart.
type signRow struct {
	Runs    string // "11 of them"
	Warning string // that they have logged
	Others  string // how many other runs have logged it
	Faults  string // that they have in common, if there is no warning
	Bug     *layout.BugNote
	Report  string
}

// Text describes the runs without their bug.
func (s signRow) Text() string {
	switch {
	case s.Warning != "":
		return fmt.Sprintf(`%s logged "%s" (%s).`, s.Runs, s.Warning, s.Others)
	case s.Faults != "":
		return s.Runs + " had " + s.Faults + "."
	case s.Runs != "":
		return s.Runs + ":"
	}
	return ""
}

// addFailures puts each outcome of the night in one place: in a card if it is a failure that has changed, and otherwise in a table.
func (p *nightPage) addFailures() {
	n := p.Night
	for _, f := range slices.Concat(n.New, n.Known) {
		row := failureRowOf(f, n.Groups)
		i := slices.IndexFunc(p.News, func(c newsCard) bool { return c.Mark == row.Mark && c.Target == row.Target })
		switch {
		case !row.isNews:
			p.Known = append(p.Known, row)
		case i < 0:
			p.News = append(p.News, newsCard{failureRow: row})
		default:
			p.News[i].Others = append(p.News[i].Others, row)
		}
	}
	for _, f := range n.Inconclusive {
		p.Inconclusive = append(p.Inconclusive, failureRowOf(f, n.Groups))
	}
	p.Offers = offersOf(acceptancesOf(n))
}

// acceptancesOf suggests how to accept the outcomes that fail a night only because they are not accepted, and how to limit the accepted
// ones to their faults.
func acceptancesOf(n nights.Night) (more, narrower []acceptance) {
	hasOneTarget := !slices.ContainsFunc(n.Plan, func(c nights.Cell) bool { return c.Target != n.Plan[0].Target })
	for _, f := range slices.Concat(n.New, n.Known, n.Inconclusive) {
		if cause.Cause(f.Cause).IsWeak() {
			continue
		}
		var bug record.BugReference
		if groups := groupsOf(f, n.Groups); len(groups) == 1 {
			bug = groups[0].KnownBug
		}
		target := f.Target
		if hasOneTarget && len(n.Plan) > 0 {
			target = ""
		}
		line := acceptanceOf(target, f.Identity, f.Needs, bug, fmt.Sprintf("seed %d on %s", f.Seed, day(n.Name)))
		if f.Accepted == "" {
			more = append(more, line)
		} else if f.Needs != "" {
			narrower = append(narrower, acceptance{line.key, f.Accepted})
		}
	}
	return more, narrower
}

func failureRowOf(f nights.Failure, groups []nights.Group) failureRow {
	r := failureRow{
		Mark: f.Change(), Target: layout.TargetName(f.Target), What: layout.Sentence(f.What), Kind: layout.Clean(string(f.Identity), 300),
		Often: oftenText(f), Seed: f.Seed, Signs: signRows(f, groups), Since: sinceText(f),
		Note: layout.Clean(f.Accepted, 300), NoteLink: layout.WebAddress(f.Accepted),
		Commits: commitRangeText(f), Report: reportIn(f.Folder), Command: layout.RecordedCommand(f.Command),
		Repro:  layout.RecordedCommand(f.Repro),
		Bisect: layout.Clean(f.Bisect, 2*layout.MaxCommandLength), // it contains the recorded command
		isNews: f.IsNews(), hasChanged: f.Regression || f.MoreFrequent > 0 || f.New && f.Before > 0, isCompanion: f.With != "",
	}
	if r.Report != "" && f.Anomaly != "" { // the report's own headline may be another failure
		r.Report += "#" + url.PathEscape(f.Anomaly)
	}
	isWeak := cause.Cause(f.Cause).IsWeak()
	isUsual := !r.isNews && f.Accepted == ""
	r.isKnown = isUsual && !isWeak
	if isUsual && isWeak {
		r.Mark = "Too weak"
	}
	if f.Clue != "" && f.With == "" {
		r.Clue = fmt.Sprintf("With seed %d, %s.", f.Seed, strings.TrimSuffix(layout.Sentence(f.Clue), "."))
	}
	if f.Cause != "" && f.With == "" {
		r.Example = fmt.Sprintf("seed %d: %s", f.Seed, r.What)
	}
	r.Commands = layout.NonEmptyFacts([]layout.Fact{
		{Label: runreport.LabelRerun, Text: r.Command},
		{Label: runreport.LabelCount, Text: r.Repro},
		{Label: runreport.LabelShrink, Text: layout.RecordedCommand(f.Shrink)},
		{Label: runreport.LabelBisect, Text: r.Bisect},
	})
	return r
}

// oftenText says in which runs an outcome occurred.
func oftenText(f nights.Failure) string {
	text := fmt.Sprintf("%d of %s", f.Runs, prose.Counted(f.Of, "run"))
	if f.Recurred > 0 {
		text += " and " + prose.Counted(f.Recurred, "repeated seed")
	}

	// A swarm has every fault, so its name tells no runs apart.
	plans := cmp.Or(f.Under, nights.Names(f.Faults)).List()
	if len(plans) > 0 && !slices.Contains(plans, faultname.Swarm) {
		for i := range plans {
			plans[i] = layout.Clean(underOf(plans[i]), 100)
		}
		text += " under " + prose.Listed(plans, 3)
	}
	switch {
	case f.With != "" && f.Cause != "":
		text += ", only with " + layout.Clean(string(f.With), 100)
	case f.With != "": // a crash's message is too long
		text += ", only with " + layout.Clean(f.With.Kind(), 60)
	}
	if f.Symptoms != "" {
		text += ", also seen as " + layout.Clean(prose.And(f.Symptoms.List()), 200)
	}
	return text
}

// sinceText compares an outcome with the earlier nights.
func sinceText(f nights.Failure) string {
	switch {
	case f.MoreFrequent > 0 && f.Rise.Of > 0:
		return fmt.Sprintf("In one test it occurred in %d of %s, and before in %d of %d. The probability of such an increase by chance is %.2g",
			f.Rise.Runs, prose.Counted(f.Rise.Of, "run"), f.Rise.UsualRuns, f.Rise.UsualOf, max(1-f.MoreFrequent, 1e-15))
	case f.MoreFrequent > 0:
		return fmt.Sprintf("Previously it occurred in %d of %s", f.Before, prose.Counted(f.BeforeOf, "run"))
	case f.LastSeen != "":
		return "It was last seen on " + day(f.LastSeen) + ", and then counted as fixed"
	case f.FoundIn != "":
		return "The nightly run of " + day(f.FoundIn) + " found it, but did not finish"
	case f.New && f.Cause != "":
		return "no earlier run had it"
	case f.New && f.Before > 0 && f.Faults == faultname.Swarm:
		return "Earlier runs had it only under other faults"
	case f.New && f.Before > 0:
		return "No earlier run had it under " + layout.Clean(underOf(f.Faults), 100)
	case f.New && f.BeforeOf == 0:
		return "There are no earlier runs of this test to compare with"
	case f.New:
		text := prose.Counted(max(f.GoodRuns, f.BeforeOf), "earlier run") + " did not have this failure; the most recent ran on " + day(f.LastGoodNight)
		if f.LastGood != "" && f.Version != "" && commitRangeText(f) == "" {
			text = "First seen in " + layout.Clean(f.Version, 60) + ". " + text + " with " + layout.Clean(f.LastGood, 60)
		}
		return text
	case f.Since == "":
		return "since the first nightly run"
	}
	return "since " + day(f.Since)
}

// groupsOf returns the groups of an outcome.
func groupsOf(f nights.Failure, groups []nights.Group) []nights.Group {
	return slices.DeleteFunc(slices.Clone(groups), func(g nights.Group) bool {
		return g.Target != f.Target || !slices.Contains(g.Anomalies, string(f.Identity))
	})
}

// signRows describes the groups of an outcome whose runs have something in common. An outcome that only accompanies another has none.
func signRows(f nights.Failure, groups []nights.Group) (rows []signRow) {
	groups = groupsOf(f, groups)
	for _, g := range groups {
		row := signRow{Runs: fmt.Sprintf("%d of them", g.Runs), Bug: layout.BugNoteOf(g.KnownBug), Others: "no other run did"}
		switch {
		case len(groups) > 1:
			row.Report = reportIn(g.Folder)
		case g.Runs == 1:
			row.Runs = "It"
		default:
			row.Runs = "All"
		}
		switch {
		case g.PassedOf > g.Passed && g.Passed > 0:
			row.Others = fmt.Sprintf("so did %d of the %d that passed", g.Passed, g.PassedOf)
		case g.Passed > 0:
			row.Others = "so did " + prose.Counted(g.Passed, "run") + " that passed"
		case g.ByWarning || row.Bug != nil:
			row.Others = "no run that passed did"
		}

		// The message of a crash is in its identity. The few faults of a single run say nothing about the failure.
		if words := strings.TrimRight(g.Warning, "…"); !strings.Contains(string(f.Identity), words[:min(len(words), 40)]) {
			row.Warning = layout.Clean(g.Warning, 200)
		}
		if g.Runs > 1 {
			row.Faults = layout.Clean(prose.And(g.Faults), 200)
		}

		isExplained := row.Warning != "" || row.Faults != ""
		if !isExplained && len(groups) == 1 {
			row.Runs = ""
		}
		if f.With == "" && (row.Bug != nil || isExplained) {
			rows = append(rows, row)
		}
	}
	return rows
}
