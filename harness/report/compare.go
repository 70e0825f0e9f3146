package report

import (
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// Comparison is what several targets did under the same load and the same faults.
type Comparison struct {
	Targets []*Compared `json:"targets"`
	Command string      `json:"command"` // to repeat it
	Setting string      `json:"setting"` // the load and the faults, in words
	Require string      `json:"require,omitempty"`
	For     string      `json:"for,omitempty"` // the use, such as locks
	// MaxOutageMS is the availability need: how soon the majority side must serve writes again. 0 means before the partition heals.
	// It affects Answer and the order of the targets, but is not one of their Needs.
	MaxOutageMS float64 `json:"max_outage_ms,omitempty"`
	Answer      string  `json:"answer"` // which targets stayed both correct and available, in one sentence; Finish sets it
	Page        string  `json:"-"`      // where the page will be, for its links
}

// Finish summarizes the runs of each target, and sorts the targets: first those that stayed correct and available, then those
// that stayed only correct, and then the others. Call it after the last run was added, and before the comparison is written.
func (c *Comparison) Finish() {
	terms := c.terms()
	for _, t := range c.Targets {
		t.summarize()
		t.choose()
		t.tradeoff = c.assess(t)
		t.Tradeoff = targetName(t.Target) + " " + t.tradeoffText(terms).String()
		if len(t.measured) > 0 {
			t.Available = &t.tradeoff.available
		}
	}
	for _, a := range c.Targets {
		a.Equal = nil
		for _, b := range c.Targets {
			if a != b && a.tradeoff.group == b.tradeoff.group && a.tradeoff.level == b.tradeoff.level && a.like(b) {
				a.Equal = append(a.Equal, b.Target)
			}
		}
	}
	slices.SortStableFunc(c.Targets, compareTargets)
	c.Answer = c.answer()
}

// terms returns the words that fit the faults of all runs.
func (c *Comparison) terms() faultTerms {
	var faults []harness.FaultResult
	plansNoFaults := false
	for _, t := range c.Targets {
		for _, in := range t.runs {
			faults = append(faults, measuredFaults(in)...)
			plansNoFaults = plansNoFaults || isFaultless(in)
		}
	}
	if len(faults) == 0 && !plansNoFaults {
		return partitionTerms
	}
	return termsFor(faults)
}

// method says what was required, and how the targets were tested.
func (c *Comparison) method() string {
	return c.criteria(true) + " " + clean(c.Setting, longestSentence) +
		" Availability is the fraction of time during the " + c.terms().Fault + " in which clients received responses."
}

// HTML writes the comparison as one self-contained page.
func (c *Comparison) HTML(w io.Writer) error {
	return pages().ExecuteTemplate(w, "compare.html", map[string]any{
		"Answer": c.Answer, "Plot": c.plot(), "Terms": c.terms(), "Criteria": c.criteria(false), "Timeouts": c.timeoutsText(),
		"Method": c.method(), "Rows": c.rows(), "Columns": c.figures(new(Compared)),
		"Commands": []fact{{toRepeat, recordedCommand(c.Command)}},
	})
}

// Markdown writes the comparison as a table.
func (c *Comparison) Markdown(w io.Writer) error {
	m := markdown{limit: markdownLimit}
	m.block("# " + escaped(c.Answer))
	var tradeoffs []string
	for _, t := range c.Targets {
		tradeoffs = append(tradeoffs, "- "+escaped(t.Tradeoff))
	}
	m.block(strings.Join(tradeoffs, "\n"))

	head := []string{"target", "result"}
	for _, side := range []string{c.terms().Hit, c.terms().Others} {
		head = append(head, side+" read availability", side+" write availability")
	}
	for _, f := range c.figures(new(Compared)) {
		head = append(head, f.Label)
	}
	rows := c.rows()
	var cells [][]string
	for _, r := range rows {
		cells = append(cells, r.markdownCells())
	}
	m.table(head, "--- ---"+strings.Repeat(" --:", len(head)-2), cells)

	for _, r := range rows {
		if setup := r.setupText(); len(setup) > 0 {
			m.block("- " + escaped(r.Target+": "+strings.Join(setup, " ")))
		}
	}
	m.block(escaped(c.method()))
	m.fence(recordedCommand(c.Command))
	_, err := w.Write(m.out.Bytes())
	return err
}

func (r *comparedRow) markdownCells() []string {
	result := r.Mark + " " + r.Story + ". "
	if r.Needs != "" {
		result += r.Needs + ". "
	}
	result += r.trialsText() + r.Notes
	if sources := r.sources(); len(sources) > 0 {
		result = strings.TrimSpace(result) + " See " + strings.Join(sources, " and ")
	}

	cells := []string{strings.TrimSuffix(r.Target+", "+r.Version, ", "), strings.TrimSpace(result)}
	for _, availability := range r.Answered {
		cells = append(cells, availability.Text)
	}
	for _, f := range r.Figures {
		cells = append(cells, f.String())
	}
	return cells
}
