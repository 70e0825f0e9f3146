package comparereport

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// comparedRow has the details of a target, as the page, the terminal and the Markdown show them.
type comparedRow struct {
	Target, Version, Summary string
	Mark, Story              string // what went wrong, and in how many runs
	Source                   string // the page that documents it
	StoryLink                string // to the run that the story is about
	Needs, Notes             string
	Conditions, Overrides    string
	RanAs                    string
	Searched, SearchCommand  string
	Trials                   []trialRow
	Broken                   bool // a promise
	Figures                  []rowMetric
	Regions                  []runreport.RegionRow
	RegionsLink              string
	Bugs                     []bugRow
	Configuration            []harness.Snippet
}

// link is a text that may lead to the page of a run.
type link struct{ Text, Href string }

func (c *Comparison) link(r runreport.Reading) link {
	return link{cmp.Or(r.Text, "–"), c.href(r.Folder)}
}

// metricLink leads to the section of the run's page that has the metric.
func (c *Comparison) metricLink(r runreport.Reading) link {
	l := c.link(r)
	if strings.HasSuffix(l.Href, store.ReportFile) {
		l.Href += "#metrics"
	}
	return l
}

func (c *Comparison) href(folder string) string { return layout.LinkTo(folder, filepath.Dir(c.Page)) }

// rowMetric is a column of a row.
type rowMetric struct {
	Label string
	runreport.Reading
	Href string
}

// trialRow is a sentence about one run, usually an additional one. Source is the page that documents its finding.
type trialRow struct{ Title, Text, Link, Source string }

func (c *Comparison) row(t *Compared) comparedRow {
	r := comparedRow{
		Target: layout.TargetName(t.Target), Version: layout.Clean(t.versionText(), 60), Summary: layout.Clean(t.Summary, 200),
		Searched: t.Search.text(),
		Mark:     t.mark(), Story: t.story(), StoryLink: c.href(t.toldFolder),
		Broken: t.told != nil && t.told.Promised, Source: layout.Clean(t.Source, 200),
		RanAs: layout.Clean(t.ranAs, layout.MaxSentenceLength),
		Needs: t.needsText(), Conditions: layout.Clean(t.Conditions, layout.MaxSentenceLength), Overrides: runreport.OverridesText(t.Overrides),
		Trials: c.trialRows(t), Figures: c.figures(t),
		Regions: runreport.RegionRows(t.Regions), RegionsLink: c.metricLink(t.Metrics[runreport.MetricWriteLatency]).Href,
		Bugs: bugRows(t.Bugs), Configuration: t.configuration(),
	}
	if text := runreport.AbortedText(t.Metrics); text != "" {
		r.Trials = append(r.Trials, trialRow{Title: "Aborted because of conflicts", Text: text, Link: c.href(t.Metrics[runreport.MetricAborted].Folder)})
	}
	if notes := t.notes(); len(notes) > 0 {
		r.Notes = strings.Join(notes, ". ") + "."
	}
	if t.Search != nil && t.Search.Runs() > 0 {
		r.SearchCommand = layout.RecordedCommand(t.Search.Command)
	}
	return r
}

// cleanSnippets keeps the indentation of the lines, which YAML needs.
func cleanSnippets(snippets []harness.Snippet) (cleaned []harness.Snippet) {
	for _, snippet := range snippets {
		lines := make([]string, len(snippet.Lines))
		for i, line := range snippet.Lines {
			text := strings.TrimLeft(line, " ")
			lines[i] = line[:len(line)-len(text)] + layout.Clip(layout.Printable(text), layout.MaxCommandLength)
		}
		cleaned = append(cleaned, harness.Snippet{Place: layout.Clean(snippet.Place, 80), Lines: lines})
	}
	return cleaned
}

func (c *Comparison) figures(t *Compared) []rowMetric {
	all := []rowMetric{
		{Label: "writes lost", Reading: t.Metrics[runreport.MetricLost]},
		{Label: c.terms().Outage, Reading: t.Metrics[runreport.MetricOutage]},
		{Label: "recovery time", Reading: t.Metrics[runreport.MetricRecovery]},
		{Label: "write latency", Reading: t.Metrics[runreport.MetricWriteLatency]},
	}
	for i, f := range all {
		all[i].Text = cmp.Or(f.Text, "–")
		all[i].Href = c.metricLink(f.Reading).Href
	}
	return all
}

// trialRows describes the additional runs of a target, except for one that the story is about.
func (c *Comparison) trialRows(t *Compared) (rows []trialRow) {
	for _, trial := range t.trials {
		if trial.anomaly != nil && &trial.anomaly.Finding == t.told && t.Runs > 0 {
			continue
		}
		row := trialRow{Title: trial.kind.title(), Text: trial.text, Link: c.href(trial.folder)}
		if a := trial.anomaly; a != nil {
			_, words := t.label(a.Finding)
			row.Text += " (" + words + ")"
			if !a.Promised {
				row.Source = layout.Clean(t.sourceOf(a.Finding), 200)
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// trialsText is the sentences about the additional runs, each followed by a space.
func (r *comparedRow) trialsText() string {
	text := ""
	for _, trial := range r.Trials {
		text += trial.Title + ": " + trial.Text + ". "
	}
	return text
}

// setupText is the sentences about the regions and the configuration of a row.
func (r *comparedRow) setupText() (sentences []string) {
	if len(r.Regions) > 0 {
		sentences = append(sentences, prose.UpperFirst(runreport.RegionsText(r.Regions))+".")
	}
	if r.Conditions != "" {
		sentences = append(sentences, r.Conditions)
	}
	if r.RanAs != "" {
		sentences = append(sentences, "It ran as "+r.RanAs+".")
	}
	if r.Overrides != "" {
		sentences = append(sentences, "Non-default settings: "+r.Overrides+".")
	}
	return sentences
}

// sources returns the pages behind each "as documented" of the row.
func (r *comparedRow) sources() []string {
	var all []string
	for _, trial := range append([]trialRow{{Source: r.Source}}, r.Trials...) {
		if trial.Source != "" && !slices.Contains(all, trial.Source) {
			all = append(all, trial.Source)
		}
	}
	return all
}
