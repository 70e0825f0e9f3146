package comparereport

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// numberFootnotes gives each different caveat a number, in the order in which a reader meets them.
func (c *Comparison) numberFootnotes() {
	c.footnotes = nil
	for _, t := range c.byPosition() {
		t.footnotes = nil
		for _, caveat := range c.caveatsOf(t) {
			if !slices.Contains(c.footnotes, caveat) {
				c.footnotes = append(c.footnotes, caveat)
			}
			t.footnotes = append(t.footnotes, slices.Index(c.footnotes, caveat)+1)
		}
		slices.Sort(t.footnotes)
		t.footnotes = slices.Compact(t.footnotes)
	}
}

// caveatsOf returns what the position and the columns of a setting do not show. The sentences omit the name, so that settings can share them.
func (c *Comparison) caveatsOf(t *Compared) []string {
	all := []string{t.placed.caveat}
	if t.assessed.Verdict == correctness.KnownIncorrect {
		all = append(all, earlierTestText(t.assessed.Known))
	}
	if !t.assessed.Verdict.IsDecided() {
		all = append(all, t.undecidedText())
	}
	// Without a conclusive run, undecidedText gives the reason.
	if reasons := t.doubts(); reasons != "" && len(t.measured) > 0 {
		all = append(all, "Had "+reasons+".")
	}
	all = append(all, c.violationCaveats(t)...)
	if t.assessed.Verdict.IsKept() {
		all = append(all, c.shortcomings(t)...)
	}
	return slices.DeleteFunc(all, func(caveat string) bool { return caveat == "" })
}

func earlierTestText(violation string) string {
	return "In an earlier test, it " + layout.Clean(violation, 300) + "."
}

func (c *Compared) undecidedText() string {
	switch {
	case c.assessed.Verdict == correctness.DidNotRun:
		return strings.Join(append([]string{"Did not run"}, c.Errors[:min(len(c.Errors), 1)]...), ": ") + "."
	case len(c.measured) == 0:
		return "No conclusive run: " + strings.TrimSuffix(whyInconclusive(c.runs[0].Results), ".") + "."
	case len(c.Spared) > 0:
		return "Is not ranked, because it was tested without " + layout.Clean(prose.And(c.Spared), 200) +
			", unlike the others."
	case len(c.Open) == 0:
		return "An inconclusive run may contain a violation."
	}
	return "Could not be checked for " + layout.Clean(prose.And(c.Open), 200) + "."
}

// violationCaveats describes the worst violation, if another fault caused it or the vendor did not intend it.
func (c *Comparison) violationCaveats(t *Compared) (all []string) {
	worst := t.assessed.Worst
	if worst == nil || !worst.IsViolation() {
		return nil
	}

	_, cause := Trial(worst.Kind).words(c.terms())
	switch outcome := dataOutcomeOf(worst.Finding); {
	case outcome == dataConsistent:
		all = append(all, "Crashed or did not recover"+cause+".")
	case worst.Kind.HasOwnFaults():
	case outcome == dataLost:
		all = append(all, "Lost writes"+cause+".")
	default:
		all = append(all, "Returned stale or wrong results"+cause+".")
	}

	switch {
	case worst.KnownBug.Title != "":
		all = append(all, "Met a known bug: "+layout.Sentence(worst.KnownBug.Title)+".")
	case worst.Guarantee == "": // no promise is needed to rule it out
		all = append(all, prose.UpperFirst(layout.Sentence(worst.Summary))+".")
	case worst.Promised && t.isAssumed() && !facts.IsOperational(worst.Guarantee):
		guarantee := layout.Clean(string(worst.Guarantee), 40)
		all = append(all, "Violated "+guarantee+", which was assumed because its plan has no promises.")
	case worst.Promised:
		all = append(all, "Broke its promise of "+layout.Clean(string(worst.Guarantee), 40)+".")
	}
	return all
}

// shortcomings qualifies the verdict of a setting that kept the required guarantees.
func (c *Comparison) shortcomings(t *Compared) (all []string) {
	if t.placed.anomaly != "" && c.hasRequirements() {
		all = append(all, "The requirements tolerate its anomaly: "+t.placed.anomaly+".")
	}
	if len(t.dataBugs()) > 0 {
		all = append(all, "Has known bugs that affect data, but these runs did not meet their conditions.")
	}
	if !t.Correct {
		all = append(all, "Does not promise the "+layout.Clean(strings.Join(t.assessed.Unpromised(), " or "), 200)+" guarantee.")
	}
	if len(t.Untested) > 0 {
		all = append(all, "Was not tested with "+strings.Join(t.Untested, " or ")+".")
	}

	switch outage, hasSides := t.Metrics[runreport.MetricOutage]; {
	case c.servesInTime(t), !c.hasRequirements():
	case math.IsInf(runreport.ValueOf(outage), 1):
		all = append(all, "Is not recommended, because its write outage lasted until the heal.")
	case hasSides:
		all = append(all, "Exceeded the outage limit of "+layout.Span(c.MaxOutageMS)+".")
	default:
		all = append(all, "Had timely responses only "+t.Metrics[runreport.MetricAvailability].Text+" of the time.")
	}
	if missed := t.tradeoff.missed; len(missed) > 0 {
		all = append(all, "Missed "+layout.Clean(prose.And(missed), 200)+".")
	}
	for _, kind := range correctness.Kinds {
		if t.markOf(Trial(kind)) == markLongOutage {
			_, cause := Trial(kind).words(c.terms())
			all = append(all, "Had a long outage"+cause+".")
		}
	}

	wantsSearch := t.Search != nil || c.For != ""
	if t.isCandidate() && wantsSearch && !t.isWellSearched() {
		all = append(all, fmt.Sprintf("Has not yet passed the %d simulated runs that a recommendation needs.", correctness.EnoughSearchRuns))
	}
	return all
}

var superscriptDigits = strings.NewReplacer("0", "⁰", "1", "¹", "2", "²", "3", "³", "4", "⁴", "5", "⁵", "6", "⁶", "7", "⁷", "8", "⁸", "9", "⁹")

// superscripts refers to footnotes in plain text.
func superscripts(numbers ...int) string {
	var texts []string
	for _, n := range numbers {
		texts = append(texts, strconv.Itoa(n))
	}
	return superscriptDigits.Replace(strings.Join(texts, " "))
}

func (c *Compared) annotatedName() string {
	return layout.TargetName(c.Target) + superscripts(c.footnotes...)
}

func (c *Comparison) printFootnotes(p *layout.Printer) {
	for i, text := range c.footnotes {
		head := superscripts(i+1) + " "
		p.Paragraph(head, layout.Width(head), p.Style.Plain, text)
	}
}
