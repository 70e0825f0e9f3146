package comparereport

import (
	"cmp"
	"embed"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

//go:embed *.html *.css
var files embed.FS

var templates = layout.Templates(files)

// Comparison is what several targets did under the same load and the same faults.
type Comparison struct {
	Targets []*Compared `json:"targets"`
	Command string      `json:"command"` // to repeat it
	// Additions has the commands that have extended it. Their runs, budgets and runtimes may differ from those of Command.
	Additions []string `json:"additions,omitempty"`

	Setting string `json:"setting"` // the load and the faults, in words
	Require string `json:"require,omitempty"`
	For     string `json:"for,omitempty"` // the use, such as locks
	// MaxOutageMS is the availability need: how soon the majority side must serve writes again. 0 means before the partition heals.
	// It affects Answer and the order of the targets, but is not one of their Needs.
	MaxOutageMS float64 `json:"max_outage_ms,omitempty"`
	// Answer is the headline, which names the choice if there are requirements. Choices has the answer for each product. Finish sets both.
	Answer  string   `json:"answer"`
	Choices []Choice `json:"products"`
	File    string   `json:"file,omitempty"` // from which capsize compare reopens the comparison
	Page    string   `json:"-"`              // where the page will be, for its links

	footnotes []string
}

// Finish summarizes the runs of each target, and sorts the targets: first the correct ones, then those that kept the requirements
// without promising them, and then the others. Call it after the last run was added, and before the comparison is written.
func (c *Comparison) Finish() {
	isPartition := c.terms() == runreport.PartitionTerms
	for i, t := range c.Targets {
		t.position = cmp.Or(t.position, i+1)
		t.Spared = slices.DeleteFunc(t.leftOut(), func(f string) bool {
			hasUsed := func(other *Compared) bool { return other.Runs > 0 && !slices.Contains(other.leftOut(), f) }
			return !slices.ContainsFunc(c.Targets, hasUsed)
		})
		t.assess()
		t.summarize()
		t.choose()
		t.tradeoff = c.tradeoffOf(t)
		t.Correct = t.assessed.Verdict == correctness.Correct
		t.Violated = t.assessed.Verdict.IsViolated()
		t.Bugs = t.openBugs()
		t.placed = placementOf(t, isPartition)
		t.Tradeoff = t.tradeoffText()
		if len(t.measured) > 0 {
			t.Available = &t.tradeoff.available
		}
	}
	for _, a := range c.Targets {
		a.Equal = nil
		for _, b := range c.Targets {
			if a != b && compareResults(a, b) == 0 && a.like(b) {
				a.Equal = append(a.Equal, b.Target)
			}
		}
	}
	slices.SortStableFunc(c.Targets, compareTargets)
	c.numberFootnotes()
	c.Answer = c.answer()
	c.Choices = c.choices()
}

// terms returns the words that fit the faults of all runs.
func (c *Comparison) terms() runreport.FaultTerms {
	var faults []record.FaultResult
	plansNoFaults := false
	for _, t := range c.Targets {
		for _, in := range t.runs {
			faults = append(faults, runreport.MeasuredFaults(in)...)
			plansNoFaults = plansNoFaults || isFaultless(in)
		}
	}
	if len(faults) == 0 && !plansNoFaults {
		return runreport.PartitionTerms
	}
	return runreport.TermsFor(faults)
}

// method says what was required, and how the targets were tested.
func (c *Comparison) method() string {
	return strings.TrimSpace(c.criteria(true) + " " + layout.Clean(c.Setting, layout.MaxSentenceLength))
}

// distanceText returns a sentence with a leading space if all targets were in the same regions, which then explain their latencies.
func (c *Comparison) distanceText() (text string) {
	for i, t := range c.Targets {
		regions := t.shown.Info.Regions
		own := fmt.Sprintf(" The nodes were in %d regions, with a round-trip time of %s.", len(regions.Sizes), prose.HowLong(regions.RoundTrip))
		if len(regions.Sizes) == 0 || i > 0 && own != text {
			return ""
		}
		text = own
	}
	return text
}

// configuredSetting is the best setting of a product that kept the requirements, with what a reader needs to act on it.
type configuredSetting struct {
	Target        string
	IsRecommended bool
	Footnotes     []int
	Bugs          []bugRow
	Configuration []harness.Snippet
	HasDefaults   bool // it is a built-in target that runs as it is shipped
}

func (c *Comparison) configuredSettings() (all []configuredSetting) {
	for _, t := range c.bestSettings(func(t *Compared) bool { return t.assessed.Verdict.IsKept() }) {
		setting := configuredSetting{
			Target: layout.TargetName(t.Target), IsRecommended: t.isRecommended(), Footnotes: t.footnotes,
			Bugs: bugRows(t.dataBugs()), Configuration: t.configuration(), HasDefaults: t.Product != "" && len(t.Overrides) == 0,
		}
		if setting.IsRecommended || setting.HasDefaults || len(setting.Bugs)+len(setting.Configuration) > 0 {
			all = append(all, setting)
		}
	}
	return all
}

// HTML writes the comparison as one self-contained page.
func (c *Comparison) HTML(w io.Writer) error {
	commands := []layout.Fact{{Label: runreport.LabelRerun, Text: layout.RecordedCommand(c.Command)}}
	for _, addition := range c.Additions {
		commands = append(commands, layout.Fact{Label: "It was extended with", Text: layout.RecordedCommand(addition)})
	}
	return templates().ExecuteTemplate(w, "compare.html", map[string]any{
		"Differences": c.differencesText(),
		"Answer":      c.Answer, "AnswerWords": strings.Fields(c.Answer), "Criteria": c.criteria(false) + c.distanceText(),
		"BugWarning": c.bugWarning(),
		"Map":        c.tradeoffMap(), "Footnotes": c.footnotes, "Eventual": c.eventualTable(),
		"Picture": c.picture(), "Terms": c.terms(), "Configured": c.configuredSettings(),
		"Table": c.table(), "Legend": c.legend(c.columns()), "Noise": c.noiseText(), "Timeouts": c.timeoutsText(), "Method": c.method(),
		"Commands": commands,
	})
}

// Markdown writes the comparison as a table.
func (c *Comparison) Markdown(w io.Writer) error {
	m := layout.Markdown{Limit: layout.MarkdownLimit}
	m.Block("# " + layout.EscapeMarkdown(c.Answer))
	if tradeoffs := c.tradeoffMap(); tradeoffs != nil {
		tradeoffs.writeMarkdown(&m)
	}
	for i, text := range c.footnotes {
		m.Block(superscripts(i+1) + " " + layout.EscapeMarkdown(text))
	}
	m.Fence(c.stripsText())

	table := c.table()
	m.Block(layout.EscapeMarkdown(table.Source + ":"))
	head := append([]string{"target", "verdict"}, table.Measured...)
	if table.HasSearch {
		head = append(head, "search in simulation")
	}
	var cells [][]string
	for _, r := range table.Rows {
		cells = append(cells, r.markdownCells()[:len(head)])
	}
	m.Table(head, "---"+strings.Repeat(" ---", len(head)-1), cells)

	if noise := c.noiseText(); noise != "" {
		m.Block(layout.EscapeMarkdown(noise))
	}
	for _, setting := range c.configuredSettings() {
		for _, snippet := range setting.Configuration {
			m.Block(layout.EscapeMarkdown(setting.Target + ", " + snippet.Place + ":"))
			m.Fence(strings.Join(snippet.Lines, "\n"))
		}
	}

	for _, r := range table.Rows {
		m.Block("- " + layout.EscapeMarkdown(r.detailsText()))
	}
	m.Block(layout.EscapeMarkdown(c.method()))
	m.Fence(layout.RecordedCommand(c.Command))
	_, err := w.Write(m.Out.Bytes())
	return err
}

// stripsText returns the tables of the terminal, which show both sides over time.
func (c *Comparison) stripsText() string {
	p := layout.NewPrinter(layout.TextOptions{Width: 110})
	c.printTable(p)
	c.printEventual(p)
	return p.Out.String()
}

func (r *settingRow) markdownCells() []string {
	cells := []string{r.Target, cmp.Or(r.Verdict, "–")}
	if r.Simulated {
		cells[0] += " (simulated)"
	}
	for _, x := range r.Measured {
		cells = append(cells, x.String())
	}
	return append(cells, r.Search.String())
}

// detailsText has the sentences that the page folds.
func (r *comparedRow) detailsText() string {
	parts := []string{strings.TrimSuffix(r.Target+", "+r.Version, ", ") + ":", r.Mark, r.Story + "."}
	if r.Needs != "" {
		parts = append(parts, r.Needs+".")
	}
	parts = append(parts, r.trialsText(), r.Searched, r.Notes)
	parts = append(parts, r.setupText()...)
	for _, bug := range r.Bugs {
		parts = append(parts, "Known bug: "+bug.Text+" See "+bug.Page+".")
	}
	if sources := r.sources(); len(sources) > 0 {
		parts = append(parts, "See "+strings.Join(sources, " and "))
	}
	return strings.Join(strings.Fields(strings.Join(parts, " ")), " ")
}
