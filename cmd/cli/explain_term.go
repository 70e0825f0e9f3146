package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/cmd/cli/internal/lookup"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

func (a *app) referencePages(root *cobra.Command) []reference.Page {
	return lookup.Pages(a.catalogue.Parts(), a.catalogue.Models, commandsPage(root))
}

// explainTerm prints the entries that some words name. It reports false if they are meant as a run or a file, which overrides a term of the
// same name.
func (a *app) explainTerm(root *cobra.Command, words []string, o output) (isTerm bool, err error) {
	term := strings.Join(words, " ")
	if _, _, err := a.records.Locate(term, o.out); err == nil {
		return false, nil
	}
	pages := a.referencePages(root)
	if matches := reference.Find(pages, term); len(matches) > 0 {
		return true, a.printEntries(matches, o.json)
	}

	// A mistyped path or name of a run has its own advice.
	near := prose.Nearest(term, reference.Names(pages))
	if near == "" || strings.ContainsAny(term, "./") || strings.HasPrefix(near, store.Latest) {
		return false, nil
	}
	return true, advice.Refuse("%q is neither a file, a run nor a term (did you mean %q?)", term, near)
}

// commandsPage has the help of each command, and the topics that have flags which are not keys of a plan.
func commandsPage(root *cobra.Command) reference.Page {
	commands := reference.Section{Kind: "command"}
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			about := folded(layout.Advice(cmp.Or(c.Long, reference.Sentence(c.Short))), helpWidth)
			commands.Entries = append(commands.Entries, helpEntry(c.Name(), about, c.UsageString()))
		}
	}
	run, _, _ := root.Find([]string{"run"}) // it exists
	isUndeclared := func(f *pflag.Flag) bool {
		return planflags.IsRare(f) && !slices.ContainsFunc(plans.Declarations(), func(key plankey.Key) bool { return key.FlagName() == f.Name })
	}
	commands.Entries = append(commands.Entries,
		helpEntry("more flags of run", "The other flags of run set [keys of a plan](plan-keys.md).", flagList(run.LocalFlags(), isUndeclared)),
		helpEntry("flags of every command", "", flagList(root.PersistentFlags(), func(*pflag.Flag) bool { return true })))

	return reference.Page{
		File: "commands.md", Title: "Commands", Summary: "every command, with its flags",
		Intro: "Results go to stdout, and progress to stderr. The first Ctrl-C heals the faults, checks the history so far and writes the report. " +
			"The second exits at once. The glossary lists [the names of runs](glossary.md#latest) and " +
			"[the environment variables](glossary.md#environment-variables).",
		Sections: []reference.Section{commands},
	}
}

// helpEntry keeps the layout of the usage, and of indented paragraphs.
func helpEntry(name, about, usage string) reference.Entry {
	entry := reference.Entry{Name: name, Text: reference.Paragraphs(about)}
	for i, block := range entry.Text {
		entry.Text[i].IsVerbatim = strings.HasPrefix(block.Text, " ")
	}
	entry.Text = append(entry.Text, reference.Verbatim(strings.Trim(usage, "\n")))
	return entry
}

// explainedTerm is an entry of the reference in JSON.
type explainedTerm struct {
	Name    string `json:"name"`
	Kind    string `json:"kind"`
	Text    string `json:"text"`
	Address string `json:"address"`
}

func (a *app) printEntries(matches []reference.Match, asJSON bool) error {
	var terms []explainedTerm
	var texts []string
	for _, m := range matches {
		text := entryText(m, min(console.Width(a.Stdout), helpWidth))
		terms = append(terms, explainedTerm{Name: m.Name, Kind: m.Kind, Text: text, Address: m.Address})
		texts = append(texts, fmt.Sprintf("%s (%s)\n\n%s\n%s\n", m.Name, m.Kind, text, m.Address))
	}
	if asJSON {
		return a.PrintJSON(terms)
	}
	_, err := fmt.Fprint(a.Stdout, strings.Join(texts, "\n"))
	return err
}

func entryText(m reference.Match, width int) string {
	var blocks []string
	for _, block := range m.Text {
		if block.IsVerbatim {
			blocks = append(blocks, indentedIfItFits(block.Text, width))
		} else {
			blocks = append(blocks, console.Hanging("  ", m.Plain(block.Text), width))
		}
	}
	var facts []string
	for _, fact := range m.StatedFacts() {
		facts = append(facts, console.Hanging("  "+fact.Label+": ", m.Plain(fact.Text), width))
	}
	if len(facts) > 0 {
		blocks = append(blocks, strings.Join(facts, "\n"))
	}
	return strings.Join(blocks, "\n\n") + "\n"
}

// indentedIfItFits leaves the help of a command as it is, because that fills the width already.
func indentedIfItFits(lines string, width int) string {
	const indent = "    "
	for line := range strings.SplitSeq(lines, "\n") {
		if utf8.RuneCountInString(indent+line) > width {
			return lines
		}
	}
	return indent + strings.ReplaceAll(lines, "\n", "\n"+indent)
}
