package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/scaffold"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

const initHelp = `init writes capsize.yaml, a plan that tests your server, and a GitHub Actions
workflow that runs it every night. It starts the server in a sandbox, finds its
port, protocol and requests, and tries the plan, in simulation if possible. It
says what it could not find out.

The server is the command after "--", or else the Go main package below this
directory. Running init again updates the plan, and keeps your keys and
comments. Flags set keys, as for capsize run.

Without a command, the plan refers to a Compose file if you name one, or if this
directory has one. init starts the project only if it is an application that you
have trusted, to find its health checks.`

func (a *app) initCommand() *cobra.Command {
	var p plans.Plan
	var service, example string
	c := &cobra.Command{
		Use:   "init [COMPOSE.yaml] [-- COMMAND]",
		Short: "examine your server, and write a plan that tests it",
		Long:  initHelp,
		Example: `  capsize init
  capsize init -- go run ./cmd/kv --id {name} --peers {others:{name}:8080}
  capsize init --build make -- ./kv {others:{name}:8080}
  capsize init compose.yaml --service api
  capsize init --example application`,
		RunE: func(c *cobra.Command, args []string) error {
			project := scaffold.Project{Console: a.Console, Runner: a.runner, Gate: a.gate}
			if example != "" && len(args) > 0 {
				return advice.Refuse("--example takes no Compose file or command").Try("remove the arguments, or the flag")
			}
			if example != "" {
				return project.WriteExample(example)
			}

			file, err := composeFileOf(args, c.ArgsLenAtDash())
			switch {
			case err != nil:
				return err
			case file != "":
				return project.FromCompose(c.Context(), file, service, p)
			case service != "" || len(p.Entrypoint) > 0:
				return advice.Refuse("--service and --entrypoint apply only to a Compose file").Try("name a Compose file, or remove the flag")
			}
			if len(args) > 0 { // an empty command would replace that of the plan
				p.Run = args
			}
			return project.FromCommand(c.Context(), p)
		},
	}
	planflags.BindServer(c.Flags(), &p)
	c.Flags().StringVar(&service, "service", "",
		"`NAME` of the Compose service to which clients connect, along with the other members of its cluster (default: found by each run)")
	c.Flags().StringVar(&example, "example", "",
		"instead of a plan, write the project of a guide to the new directory `NAME`: "+strings.Join(scaffold.ExampleNames(), ", "))
	ignoreEnvironment(c.Flags(), "example")
	return c
}

// composeFileOf returns the Compose file that the plan is to refer to, or "" if there is none. dash is the index of the first argument
// after "--", or -1.
func composeFileOf(args []string, dash int) (string, error) {
	switch {
	case len(args) == 0:
		if existing, err := plans.Read(plans.DefaultFile); err == nil && len(existing.Run) > 0 { // that is the plan to update
			return "", nil
		} else if existing.IsCompose() {
			return existing.Compose[0], nil
		}
		return compose.Find(), nil
	case dash == 0:
		return "", nil
	case !plans.IsFile(args[0]):
		return "", console.Suggest(advice.Refuse(`the server command must come after "--"`), cmdline.Command{Subcommand: "init", Server: args})
	case len(args) > 1:
		return "", console.Suggest(advice.Refuse("init takes either one Compose file or a command"), cmdline.New("init", args[0]))
	}
	return args[0], nil
}
