package cli

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"text/template"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/compose"
	"github.com/capsize-dev/capsize/cmd/cli/internal/planflags"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/cmdline"
)

// The files that init writes.
var (
	//go:embed init/capsize.yaml
	ownPlan string
	//go:embed init/workflow.yml
	workflow []byte
)

const workflowFile = ".github/workflows/capsize.yml"

const initHelp = `init creates capsize.yaml, a test plan for your server with explanatory
comments. It also creates a GitHub Actions workflow that runs the plan every
night. Describe the server with the same flags and command that you would pass
to capsize run. Existing files are never overwritten.

Without a command, init translates a Compose file: the one that you name, or
else compose.yaml or docker-compose.yml in the current directory. Each service
becomes a role, and init lists what it could not translate. The flags then
describe the service to which clients connect.`

func (a *app) initCommand() *cobra.Command {
	var p plans.Plan
	var service string
	c := &cobra.Command{
		Use:   "init [COMPOSE.yaml] [-- COMMAND]",
		Short: "create capsize.yaml and a nightly CI workflow for your server",
		Long:  initHelp,
		Example: `  capsize init
  capsize init --speaks http -- ./kv {others:{name}:8080}
  capsize init compose.yaml --service api`,
		RunE: func(c *cobra.Command, args []string) error {
			file, err := composeFileOf(args, c.ArgsLenAtDash())
			switch {
			case err != nil:
				return err
			case file != "":
				return a.initCompose(file, service, p)
			case service != "" || len(p.Entrypoint) > 0:
				return advice.Refuse("--service and --entrypoint apply only to a Compose file").Try("name a Compose file, or remove the flag")
			}
			p.Run = args
			return a.init(p)
		},
	}
	planflags.BindServer(c.Flags(), &p)
	c.Flags().StringVar(&service, "service", "",
		"`NAME` of the Compose service to which clients connect (default: guessed from the ports and dependencies)")
	return c
}

// composeFileOf returns the Compose file that init is to translate, or "" if there is none. dash is the index of the first argument
// after "--", or -1.
func composeFileOf(args []string, dash int) (string, error) {
	switch {
	case len(args) == 0:
		return compose.Find(), nil
	case dash == 0:
		return "", nil
	case !plans.IsFile(args[0]):
		return "", suggest(advice.Refuse(`the server command must come after "--"`), cmdline.Command{Subcommand: "init", Server: args})
	case len(args) > 1:
		return "", suggest(advice.Refuse("init takes either one Compose file or a command"), cmdline.New("init", args[0]))
	}
	return args[0], nil
}

func (a *app) init(p plans.Plan) error {
	next := cmdline.New("run").Allowing(true).Typed()
	if len(p.Run) == 0 {
		p.Run, next = plans.Command{"./server", "{others:{name}:8080}"}, "put your server's command in "+plans.DefaultFile+", then: "+next
	}
	if len(p.Client) == 0 {
		p.Speaks = cmp.Or(p.Speaks, "http")
	}
	if _, err := a.writeProject(ownPlan, p); err != nil {
		return err
	}
	printSteps(a.stdout, next)
	return nil
}

// writeProject writes the plan from a template, and the workflow. It reports whether the plan is new.
func (a *app) writeProject(form string, data any) (bool, error) {
	var text bytes.Buffer
	if err := template.Must(template.New("").Delims("<<", ">>").Funcs(new(planForm).functions()).Parse(form)).Execute(&text, data); err != nil {
		return false, err
	}

	wrote, planErr := a.writeNew(plans.DefaultFile, text.Bytes())
	_, workflowErr := a.writeNew(workflowFile, workflow)
	return wrote, errors.Join(planErr, workflowErr)
}

// writeNew writes a file unless there is one, and reports whether it did.
func (a *app) writeNew(path string, content []byte) (bool, error) {
	if _, err := os.Lstat(path); err == nil {
		fmt.Fprintf(a.stdout, "%s already exists and was not changed\n", path)
		return false, nil
	}
	if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, content, 0o644)); err != nil {
		return false, err
	}
	fmt.Fprintln(a.stdout, "wrote", path)
	return true, nil
}
