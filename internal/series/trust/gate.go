package trust

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/secret/credential"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/scenario"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Gate decides whether the commands in a file may run.
type Gate struct {
	AllowAll bool      // the user has allowed untrusted commands for this time
	Log      io.Writer // shows the commands that AllowAll admits

	admitted []string // the hashes of the commands so far
}

// HasAdmitted reports whether any file had commands.
func (g *Gate) HasAdmitted() bool { return len(g.admitted) > 0 }

// subject is how messages refer to what needs trust.
type subject struct {
	noun  string
	claim string // what the file does
}

var (
	ofServer  = subject{"commands", "contains commands that would run on your machine"}
	ofCompose = subject{"services", "starts containers that would run on your machine"}
	ofBuiltIn = subject{"variables", "sets environment variables that could run code"}
	ofImage   = subject{"images", "names images that would run on your machine"}
)

// Admit refuses the commands of a file, unless the user trusts them or has allowed them for this time.
func (g *Gate) Admit(commands []string, from string) error { return g.admit(commands, from, ofServer) }

// AdmitPlan is [Gate.Admit] for the commands of a plan.
func (g *Gate) AdmitPlan(p plans.Plan, from string) error {
	if p.IsCompose() {
		if _, err := p.LoadCompose(); err != nil { // no trust can make it run
			return err
		}
		return g.admit(p.Commands(), from, ofCompose)
	}
	if p.IsProgram() || len(scenario.Commands(p.Scenario)) > 0 {
		return g.Admit(p.Commands(), from)
	}
	if p.Image != "" || plankey.NamesImage(p.UpgradeTo) {
		return g.admit(p.Commands(), from, ofImage)
	}
	return g.admit(p.Commands(), from, ofBuiltIn)
}

func (g *Gate) admit(commands []string, from string, what subject) error {
	if len(commands) == 0 || slices.Contains(g.admitted, hashOf(commands)) {
		return nil
	}
	shown := Indented(commands)

	record, _ := Open() // an unreadable record trusts nothing
	switch {
	case g.AllowAll:
		fmt.Fprintln(g.Log, layout.Printable(what.noun+" from "+from+":"+shown))
	case !record.Allows(commands):
		return refuseCommands(record, shown, from, what)
	}
	g.admitted = append(g.admitted, hashOf(commands))
	return nil
}

func refuseCommands(record Record, shown, from string, what subject) error {
	refusal := advice.Refuse("%s %s:%s", from, what.claim, shown)
	if record.Has(from) {
		refusal = refusal.Because(errors.New("they have changed since you trusted the plan"))
	}

	do := "if you trust these " + what.noun + ", add --" + cmdline.AllowFlag
	if !plans.IsFile(from) || filepath.Base(from) == store.ReproFile {
		return refusal.Try(do)
	}
	command := cmdline.New("trust")
	if from != plans.DefaultFile {
		command = cmdline.New("trust", from)
	}
	return refusal.Tryf("%s, or trust the plan with: %s", do, command)
}

// Indented returns each line of some commands after a newline and an indentation, and without its secrets.
func Indented(commands []string) string {
	return strings.ReplaceAll("\n"+credential.Mask{}.Text(strings.Join(commands, "\n")), "\n", "\n    ")
}

// Set is [Record.Set] for the current directory.
func Set(path string, tests ...[]string) error {
	record, err := Open()
	if err == nil {
		err = record.Set(path, tests...)
	}
	if err != nil {
		return fmt.Errorf("cannot store the trust: %w", err)
	}
	return nil
}

// Covers reports whether the user trusts the commands of a plan in this directory.
func Covers(p plans.Plan) bool {
	record, _ := Open() // an unreadable record trusts nothing
	return len(record.Plans) > 0 && record.Allows(p.Commands())
}

// ReadPlan reads a plan for one run, and admits its commands.
func (g *Gate) ReadPlan(path string) (plans.Plan, error) {
	p, err := plans.Read(path)
	if err != nil {
		return p, err
	}
	return p, g.AdmitPlan(p, path)
}
