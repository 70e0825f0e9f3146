package cli

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"text/template"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
)

// The files that init writes.
var (
	//go:embed init/capsize.yaml
	ownPlan string
	//go:embed init/workflow.yml
	workflow []byte
)

const workflowFile = ".github/workflows/capsize.yml"

func (a *app) initCommand() *cobra.Command {
	var p plans.Plan
	c := &cobra.Command{
		Use:   "init [-- COMMAND]",
		Short: "create capsize.yaml and a nightly CI workflow for your server",
		Long: `init creates capsize.yaml, a test plan for your server with explanatory
comments. It also creates a GitHub Actions workflow that runs the plan every
night. Describe the server with the same flags and command that you would pass
to capsize run. Existing files are never overwritten.`,
		Example: `  capsize init
  capsize init --speaks http -- ./kv {others:{name}:8080}`,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 && c.ArgsLenAtDash() != 0 {
				return advice.Refuse(`the server command must come after "--"`).Try("capsize init -- " + plans.Command(args).String())
			}
			p.Run = args
			return a.init(p)
		},
	}
	serverFlags{&p}.bind(c.Flags())
	return c
}

func (a *app) init(p plans.Plan) error {
	next := "capsize run" + report.AllowCommand
	if len(p.Run) == 0 {
		p.Run, next = plans.Command{"./server", "{others:{name}:8080}"}, "put your server's command in "+plans.DefaultFile+", then: "+next
	}
	if len(p.Client) == 0 {
		p.Speaks = cmp.Or(p.Speaks, "http")
	}
	var text bytes.Buffer
	form := template.Must(template.New("").Delims("<<", ">>").Funcs(template.FuncMap{"key": keyOrExample}).Parse(ownPlan))
	if err := form.Execute(&text, p); err != nil {
		return err
	}
	if err := errors.Join(a.writeNew(plans.DefaultFile, text.Bytes()), a.writeNew(workflowFile, workflow)); err != nil {
		return err
	}
	advise(a.stdout, "  do     %s\n", next)
	return nil
}

// keyOrExample returns a key of a plan with its value, or without one, a comment with an example.
func keyOrExample(key string, value any, example string) (string, error) {
	if reflect.ValueOf(value).IsZero() {
		return "# " + key + ": " + example, nil
	}
	if command, is := value.(plans.Command); is {
		if again, _ := plans.ParseCommand(command.String()); slices.Equal(again, command) {
			value = command.String() // which is easier to read than a list
		}
	}
	text, err := yaml.Dump(map[string]any{key: value})
	return strings.TrimSpace(string(text)), err
}

// writeNew writes a file unless there is one.
func (a *app) writeNew(path string, content []byte) error {
	if _, err := os.Lstat(path); err == nil {
		fmt.Fprintf(a.stdout, "%s already exists and was not changed\n", path)
		return nil
	}
	if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, content, 0o644)); err != nil {
		return err
	}
	fmt.Fprintln(a.stdout, "wrote", path)
	return nil
}
