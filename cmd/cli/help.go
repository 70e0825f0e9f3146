package cli

import (
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/cmd/cli/internal/planflags"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/plankey"
)

// helpWidth is the width of the help in columns. It does not depend on the terminal, so that quotes of it look the
// same.
const helpWidth = 80

// registerFlagSections writes to a global table of cobra, which concurrent commands read.
var registerFlagSections = sync.OnceFunc(func() { cobra.AddTemplateFunc("capsizeFlags", flagSections) })

// formatHelp fits the help of all commands to the width, and names the program in it as the user does.
func formatHelp(root *cobra.Command) {
	const ownFlags = "Flags:\n{{.LocalFlags.FlagUsages | trimTrailingWhitespaces}}"
	registerFlagSections()
	layout := strings.Replace(root.UsageTemplate(), ownFlags, "{{capsizeFlags .}}", 1)
	layout = strings.ReplaceAll(layout, ".FlagUsages |", fmt.Sprintf(".FlagUsagesWrapped %d |", helpWidth))
	root.SetUsageTemplate(layout)

	for _, c := range append(root.Commands(), root) {
		c.Long = folded(report.Advice(c.Long), helpWidth)
		c.Example = report.Advice(c.Example)
		c.LocalFlags().VisitAll(func(f *pflag.Flag) { f.Usage = report.Advice(f.Usage) })
	}
}

// flagSections lists the flags of a command. Its own flags come first, and then the flags of a plan, under their groups.
func flagSections(c *cobra.Command) string {
	groups := map[plankey.Group]*pflag.FlagSet{}
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		group := planflags.GroupOf(f)
		if groups[group] == nil {
			groups[group] = new(pflag.FlagSet)
		}
		groups[group].AddFlag(f)
	})

	var sections []string
	for _, group := range append([]plankey.Group{""}, plankey.Groups...) {
		if flags := groups[group]; flags != nil {
			heading := strings.TrimSpace(string(group) + " Flags:")
			sections = append(sections, heading+"\n"+strings.TrimRight(flags.FlagUsagesWrapped(helpWidth), "\n"))
		}
	}
	return strings.Join(sections, "\n\n")
}

// folded wraps each paragraph to the width, except those that begin with a space.
func folded(text string, width int) string {
	paragraphs := strings.Split(text, "\n\n")
	for i, paragraph := range paragraphs {
		if !strings.HasPrefix(paragraph, " ") {
			paragraphs[i] = strings.Join(wrap(paragraph, width), "\n")
		}
	}
	return strings.Join(paragraphs, "\n\n")
}
