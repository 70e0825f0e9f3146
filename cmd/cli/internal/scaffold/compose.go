package scaffold

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"strings"
	"text/template"

	"github.com/charmbracelet/x/ansi"

	"github.com/capsize-dev/capsize/cmd/cli/internal/compose"
	"github.com/capsize-dev/capsize/cmd/cli/internal/console"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/gorun"
)

// rolesPlan is the capsize.yaml for a Compose file.
//
//go:embed roles.yaml
var rolesPlan string

// composeForm is what rolesPlan is filled in with.
type composeForm struct {
	compose.Translation
	File    string
	Speaker *compose.Role
	Flags   plans.Plan // for the keys that apply to the whole run
}

// FromCompose writes the plan for a Compose file. The flags describe the service to which clients connect.
func (pr Project) FromCompose(file, service string, flags plans.Plan) error {
	if len(flags.Client)+len(flags.Show) > 0 || flags.Empty != "" {
		return advice.Refuse("--client, --empty and --show do not work with the images of %s", file).
			Tryf("describe the service with --speaks and --call, or give your server's command: %s",
				cmdline.Command{Subcommand: "init", Server: []string{"COMMAND"}})
	}
	translation, err := compose.Translate(file)
	if err != nil {
		return err
	}
	speaker, err := translation.Speaker(service)
	if err != nil {
		return err
	}
	speaker.Plan = flags.Under(speaker.Plan)
	speaker.Plan.Speaks = cmp.Or(speaker.Plan.Speaks, speaker.Protocol())

	form := composeForm{translation, file, speaker, flags}
	var text bytes.Buffer
	if err := template.Must(template.New("").Delims("<<", ">>").Funcs(new(planForm).functions()).Parse(rolesPlan)).Execute(&text, form); err != nil {
		return err
	}
	wrote, err := pr.writeNew(plans.DefaultFile, text.Bytes())
	if err := errors.Join(err, pr.writeWorkflow()); err != nil {
		return err
	}
	if !wrote {
		console.PrintSteps(pr.Stdout, "rename "+plans.DefaultFile+" to translate "+report.Printable(file))
		return nil
	}
	pr.describeTranslation(form, service == "" && len(translation.Roles) > 1)
	return nil
}

// describeTranslation prints the roles with their notes, and the next steps.
func (pr Project) describeTranslation(form composeForm, guessed bool) {
	fmt.Fprintf(pr.Stdout, "\nroles from %s:\n", report.Printable(form.File))
	for _, role := range form.Roles {
		fmt.Fprintln(pr.Stdout, wrapped("  ", "    ", role.Name+": "+role.Plan.Image))
		for _, note := range role.Notes {
			fmt.Fprintln(pr.Stdout, wrapped("    ! ", "      ", note))
		}
	}
	for _, note := range form.Notes {
		fmt.Fprintln(pr.Stdout, wrapped("  ! ", "    ", note))
	}

	clients := fmt.Sprintf("Clients speak %s to %s.", form.Speaker.Plan.Speaks, form.Speaker.Name)
	if guessed {
		clients += " To choose another service, delete " + plans.DefaultFile + " and add --service NAME."
	}
	fmt.Fprintf(pr.Stdout, "\n%s\n", wrapped("", "", clients))

	var steps []string
	if form.Speaker.Plan.Speaks == "http" && len(form.Speaker.Plan.Calls) == 0 {
		steps = append(steps, `describe its requests under "calls" in `+plans.DefaultFile)
	}
	for _, command := range form.Setup {
		steps = append(steps, report.Printable(command))
	}
	steps = append(steps, cmdline.New("run").Allowing(true).Typed())
	console.PrintSteps(pr.Stdout, steps...)

	if servers := gorun.FindServers(); len(servers) > 0 {
		fmt.Fprintf(pr.Stdout, "\nTo test the Go server without Docker instead, delete %s, and run:\n  %s\n", plans.DefaultFile,
			cmdline.Command{Subcommand: "init", Server: servers[0]}.Typed())
	}
}

// wrapped returns a text from a file as printable lines of at most 80 columns, each after a prefix.
func wrapped(first, others, text string) string {
	const width = 80
	text = report.Printable(strings.Join(strings.Fields(text), " "))

	lines := []string{first}
	for i, word := range strings.Fields(text) {
		last := &lines[len(lines)-1]
		switch {
		case i == 0:
			*last += word
		case ansi.StringWidth(*last+" "+word) <= width:
			*last += " " + word
		default:
			lines = append(lines, others+word)
		}
	}
	return strings.Join(lines, "\n")
}
