package cli

import (
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/planflags"
)

// helpWidth is the width of the help in columns. It does not depend on the terminal, so that quotes of it look the
// same.
const helpWidth = 80

// commandGroup is some commands under a heading.
type commandGroup struct {
	heading string
	names   []string
}

// mainCommands are those of the overview, in the order in which they are used. The topic "commands" lists the others too.
var mainCommands = []commandGroup{
	{"Test your server, once or every night:", []string{"demo", "init", "run", "nightly", "serve"}},
	{"Reproduce and fix a bug:", []string{"repro", "shrink", "why", "debug", "export"}},
	{"Choose a datastore:", []string{"compare", "list"}},
}

// registerUsage writes to a global table of cobra, which concurrent commands read.
var registerUsage = sync.OnceFunc(func() { cobra.AddTemplateFunc("capsizeUsage", usageOf) })

// formatHelp fits the help of all commands to the width, and names the program in it as the user does.
func formatHelp(root *cobra.Command) {
	registerUsage()
	root.SetUsageTemplate("{{capsizeUsage .}}\n")

	for _, c := range append(root.Commands(), root) {
		c.Long = folded(layout.Advice(c.Long), helpWidth)
		c.Example = layout.Advice(c.Example)
		c.LocalFlags().VisitAll(func(f *pflag.Flag) { f.Usage = layout.Advice(f.Usage) })
	}
}

// usageOf returns the part of a command's help that follows its description.
func usageOf(c *cobra.Command) string {
	if !c.HasParent() {
		return overview(c)
	}

	sections := []string{"Usage:\n  " + c.UseLine()}
	if c.HasAvailableSubCommands() {
		sections = append(sections, commandList(c, commandGroup{"Commands:", commandNames(c)}))
	}
	if c.HasExample() {
		sections = append(sections, "Examples:\n"+c.Example)
	}
	if flags := flagList(c.LocalFlags(), func(f *pflag.Flag) bool { return !planflags.IsRare(f) && f.Name != "help" }); flags != "" {
		sections = append(sections, "Flags:\n"+flags)
	}
	if topics := topicsOf(c); len(topics) > 0 {
		sections = append(sections, layout.Advice(`More flags, in "capsize help TOPIC":`)+"\n"+topicList(topics))
	}
	return strings.Join(sections, "\n\n")
}

// overview lists the main commands and the topics. With the description, it fits on a screen of 24 lines.
func overview(root *cobra.Command) string {
	var sections []string
	for _, group := range mainCommands {
		sections = append(sections, commandList(root, group))
	}
	more := layout.Advice("For check, doctor, ls and the other commands: capsize help commands\n" +
		"For details: capsize help COMMAND, or one of these topics:")
	return strings.Join(append(sections, more+"\n  "+strings.Join(topicNames(), "  ")), "\n\n")
}

func commandList(parent *cobra.Command, group commandGroup) string {
	lines := []string{group.heading}
	for _, name := range group.names {
		c, _, _ := parent.Find([]string{name})
		lines = append(lines, fmt.Sprintf("  %-10s  %s", name, c.Short))
	}
	return strings.Join(lines, "\n")
}

// flagList describes some of the flags, or returns "" if there are none.
func flagList(all *pflag.FlagSet, isListed func(*pflag.Flag) bool) string {
	var listed pflag.FlagSet
	all.VisitAll(func(f *pflag.Flag) {
		if !isListed(f) {
			return
		}
		shown := *f
		if f.Value.Type() == "bool" {
			shown.Value = plainSwitch{f.Value}
		}
		listed.AddFlag(&shown)
	})
	return strings.TrimRight(listed.FlagUsagesWrapped(helpWidth), "\n")
}

// plainSwitch hides the method for which pflag appends "[=true|false]" to a flag's name. That text would narrow every description.
type plainSwitch struct{ pflag.Value }

// folded wraps each paragraph to the width, except those that begin with a space.
func folded(text string, width int) string {
	paragraphs := strings.Split(text, "\n\n")
	for i, paragraph := range paragraphs {
		if !strings.HasPrefix(paragraph, " ") {
			paragraphs[i] = strings.Join(console.Wrap(paragraph, width), "\n")
		}
	}
	return strings.Join(paragraphs, "\n\n")
}
