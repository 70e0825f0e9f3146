package comparereport

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file says how the Compose projects of a comparison differ. Their names alone do not.

// settingsIn returns what the servers of a run have reported about their configuration.
func settingsIn(events []harness.Event) (settings []string) {
	for _, e := range events {
		if e.Kind == harness.SettingSeen {
			settings = append(settings, e.Text)
		}
	}
	return settings
}

// configuration returns the configuration of a built-in target, or what is known about that of a project.
func (c *Compared) configuration() []harness.Snippet {
	all := slices.Concat(c.Configuration, []harness.Snippet{
		{Place: "what its servers report", Lines: c.Settings},
		{Place: "where its Compose files differ", Lines: c.FileDifferences},
	})
	return cleanSnippets(slices.DeleteFunc(all, func(s harness.Snippet) bool { return len(s.Lines) == 0 }))
}

// differingSettings returns the settings of a target that another project lacks.
func (c *Comparison) differingSettings(t *Compared) []string {
	return slices.DeleteFunc(slices.Clone(t.Settings), func(s string) bool {
		return !slices.ContainsFunc(c.Targets, func(other *Compared) bool { return len(other.Settings) > 0 && !slices.Contains(other.Settings, s) })
	})
}

// differencesText prefers the servers' settings to the files, which may reach the same values in other words. It returns "" if neither differs.
func (c *Comparison) differencesText() string {
	const maxListed, maxLength = 3, 60
	of := func(t *Compared) []string { return t.FileDifferences }
	if slices.ContainsFunc(c.Targets, func(t *Compared) bool { return len(c.differingSettings(t)) > 0 }) {
		of = c.differingSettings
	}

	var clauses []string
	for _, t := range c.Targets {
		var texts []string
		for _, difference := range of(t) {
			texts = append(texts, layout.Clean(difference, maxLength))
		}
		if len(texts) > 0 {
			clauses = append(clauses, layout.TargetName(t.Target)+" has "+prose.Listed(texts, maxListed))
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return "How they differ: " + strings.Join(clauses, "; ") + "."
}

func (c *Comparison) printDifferences(p *layout.Printer) {
	if text := c.differencesText(); text != "" {
		p.Paragraph("", 0, p.Style.Plain, text)
	}
}
