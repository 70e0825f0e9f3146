package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// helpCommand replaces cobra's, whose topics would be commands. Then "capsize server" would not be told from a mistyped "capsize serve".
func helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND|TOPIC]",
		Short: "explain a command or a topic",
		RunE: func(c *cobra.Command, args []string) error {
			root := c.Root()
			if command, _, err := root.Find(args); err == nil && (command != root || len(args) == 0) {
				return command.Help()
			}
			at := slices.Index(topicNames(), args[0])
			if at < 0 {
				return advice.Refuse("unknown help topic %q%s", args[0], prose.DidYouMean(args[0], helpSubjects(root))).
					Tryf("%s lists the topics", cmdline.New("--help"))
			}
			_, err := fmt.Fprintln(c.OutOrStdout(), helpTopics[at].render(root))
			return err
		},
		ValidArgsFunction: func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return helpSubjects(c.Root()), cobra.ShellCompDirectiveNoFileComp
		},
	}
}

func helpSubjects(root *cobra.Command) []string { return append(commandNames(root), topicNames()...) }
