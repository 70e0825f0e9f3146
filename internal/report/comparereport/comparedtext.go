package comparereport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// story says in one sentence what was wrong, and in how many runs.
func (c *Compared) story() string {
	switch {
	case c.Runs == 0:
		return "No run completed"
	case c.Lost > 0 && correctness.LosesData(*c.told):
		worst := c.Metrics[runreport.MetricLost]
		lost := worst.Text + " " + worst.Detail + " acknowledged writes were lost"
		if c.Runs == 1 {
			return "In the only run, " + lost
		}
		return fmt.Sprintf("Writes were lost in %d of %s. In the worst run, %s", c.LostWrites, prose.Counted(c.Runs, "run"), lost)
	case c.BadRuns > 0 && c.Runs == 1:
		return "In the only run, " + layout.LowerFirst(c.Finding)
	case c.BadRuns > 0:
		return fmt.Sprintf("Anomalies occurred in %d of %s. In the worst run, %s", c.BadRuns, prose.Counted(c.Runs, "run"), layout.LowerFirst(c.Finding))
	case len(c.Hollow) == c.Runs:
		return cmp.Or(c.Finding, "Every run was inconclusive")
	}

	runs := prose.Counted(c.Runs-len(c.Hollow), "run")
	if len(c.trials) > 0 { // those runs may have had some
		runs = prose.Counted(c.Runs-len(c.Hollow), "partition run")
	}
	if c.Finding != "" {
		return c.Finding + ". No anomalies in " + runs
	}
	if c.Runs-len(c.Hollow) == 1 {
		return "No anomalies in " + runs + ". One run is too few to rule out anomalies, so add more with --runs"
	}
	return "No anomalies in " + runs + ", but they could still occur in up to " + prose.Percent(c.CouldBeBad) + " of runs (95% confidence)"
}

// notes says what else there is to know: in short what failed, and which targets are alike.
func (c *Compared) notes() []string {
	var notes []string
	if c.assessed.Known != "" {
		notes = append(notes, "This target "+c.assessed.Known)
	}
	if g := c.assessed.BeyondPromises; g != "" {
		notes = append(notes, "This target does not promise the "+layout.Clean(string(g), 40)+" guarantee")
	}
	for _, e := range c.shown.Results.Exclusions {
		// Few systems survive erased disks, so saying this of one target would suggest that the others do.
		injected := func(f record.FaultResult) bool { return e.Covers(f.Fault) }
		if history.InferEffects(e.Fault).ErasesDisks && !slices.ContainsFunc(c.shown.Results.Faults, injected) {
			continue
		}
		notes = append(notes, "This target's promises do not cover "+layout.Clean(e.String(), 60))
	}
	if note := c.unsimulatedNote(); note != "" {
		notes = append(notes, note)
	}
	if i := slices.IndexFunc(c.runs, func(in figure.Input) bool { return len(in.Results.LeftOut) > 0 }); i >= 0 {
		notes = append(notes, prose.UpperFirst(layout.Clean(c.runs[i].Results.LeftOut.String(), 200)))
	}
	if n := len(c.Errors); n > 0 {
		notes = append(notes, fmt.Sprintf("%s failed: %s", prose.Counted(n, "run"), c.Errors[0]))
	}
	if left := slices.DeleteFunc(slices.Clone(c.runs), func(in figure.Input) bool { return in.Results.IsConclusive() }); len(left) > 0 {
		notes = append(notes, fmt.Sprintf("The metrics exclude %s: %s",
			prose.Counted(len(left), "inconclusive run"), whyInconclusive(left[0].Results)))
	}
	if len(c.Equal) > 0 {
		others := layout.Clean(strings.Join(c.Equal, ", "), layout.MaxLineLength)
		notes = append(notes, "This target's results are statistically indistinguishable from those of "+others)
	}
	return notes
}

func (c *Compared) unsimulatedNote() string {
	at := slices.IndexFunc(c.runs, func(in figure.Input) bool { return len(in.Results.Unsimulated) > 0 })
	if at < 0 {
		return ""
	}
	return "In simulation, " + layout.Clean(c.runs[at].Results.Unsimulated[0].Text, 300)
}

// label says what a finding means for the vendor. It is documented only if a page describes it.
func (c *Compared) label(f harness.Finding) (glyph, words string) {
	switch {
	case f.Promised && c.isAssumed():
		return "✗", "violation"
	case f.Promised:
		return "✗", "broken promise"
	case c.sourceOf(f) != "":
		return "△", "as documented"
	}
	return "△", "not promised"
}

// mark precedes the story.
func (c *Compared) mark() string {
	switch {
	case c.told != nil && c.Runs > 0:
		glyph, words := c.label(*c.told)
		return glyph + " " + prose.UpperFirst(words) + "."
	case c.assessed.Verdict == correctness.KnownIncorrect:
		return string(markViolated) + " Known violation."
	}
	return string(verdictLabels[c.assessed.Verdict].mark)
}
