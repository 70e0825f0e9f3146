package cli

import (
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
)

// manCommand returns the hidden command that writes the man pages of a release.
func (a *app) manCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "man DIR",
		Hidden: true,
		Args:   takes(1, 1, "takes one directory", "man1"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return err
			}
			root := c.Root()
			root.DisableAutoGenTag = true
			run, _, _ := root.Find([]string{"run"})
			for _, topic := range topicsOf(run) { // a man page lists every flag, so it needs their explanations too
				run.Long += "\n\n" + folded(topic.text, helpWidth)
			}
			for _, command := range root.Commands() {
				command.Long = helpAsMarkdown(command.Long)
			}
			return doc.GenManTree(root, &doc.GenManHeader{Section: "1", Source: "capsize " + version().Version, Manual: "capsize manual"}, args[0])
		},
	}
}

// helpAsMarkdown preserves the layout of the indented paragraphs of a help text.
func helpAsMarkdown(help string) string {
	paragraphs := strings.Split(help, "\n\n")
	for i, paragraph := range paragraphs {
		if strings.HasPrefix(paragraph, " ") {
			paragraphs[i] = "```\n" + paragraph + "\n```"
		}
	}
	return strings.Join(paragraphs, "\n\n")
}
