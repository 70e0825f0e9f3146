package plans

import (
	"cmp"
	"errors"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kballard/go-shellquote"
	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// DefaultFile is the plan of a project's own server, in the folder where the user is.
const DefaultFile = "capsize.yaml"

// Command is a program with its arguments. A file has it as a list, or as a line for the shell.
type Command []string

// ParseCommand reads a line for the shell, which a backslash may continue on further lines. It needs no shell to run
// unless it has more than words and quotes.
func ParseCommand(line string) (Command, error) {
	line = strings.TrimSpace(line)
	if needsShell(line) {
		return Command{"sh", "-c", line}, nil
	}
	return shellquote.Split(line)
}

func needsShell(line string) bool {
	joined := joinLines.Replace(line)
	unquoted := singleQuoted.ReplaceAllString(joined, "$1")
	if joined != line && strings.Contains(unquoted, " ~") { // plans with several lines rely on the shell to expand it
		return true
	}
	first, _, _ := strings.Cut(joined, " ")
	return strings.ContainsAny(unquoted, "\n;|&<>$`*#") || strings.Contains(first, "=") || first == "exec"
}

var (
	joinLines    = strings.NewReplacer(`\\`, `\\`, "\\\n", "")
	singleQuoted = regexp.MustCompile(`(\\.|"(?:\\.|[^"\\])*")|'[^']*'`)
)

// String returns the command as it is typed.
func (c Command) String() string { return shell.Join(c) }

var (
	// interpreter matches the programs whose name says nothing about the server.
	interpreter = regexp.MustCompile(`^(exec|env|(ba|da|z)?sh|python[\d.]*|node|deno|bun|ruby|perl|php|java|dotnet)$`)
	lastCommand = regexp.MustCompile(`(?s)^.*(\bexec |[;\n]|&&|\|\|)`)
	plainName   = regexp.MustCompile(`^[A-Za-z][\w-]*`)
)

// Name returns what to call the server of a command: its program, its script, its Go package, or the last command of a shell.
func (c Command) Name() string {
	if run, _ := gorun.Parse(c); run != nil {
		if run.Name() == "" { // the package is the current directory, or a parent of it
			run.Dir, _ = filepath.Abs(run.Dir)
		}
		return cmp.Or(run.Name(), "server")
	}
	words := []string(c)
	if len(c) > 2 && strings.HasSuffix(c[0], "sh") && strings.HasPrefix(c[1], "-") {
		words = strings.Fields(lastCommand.ReplaceAllString(strings.TrimSpace(strings.ReplaceAll(c[2], "\\\n", " ")), ""))
	}
	for _, word := range words {
		if name := plainName.FindString(path.Base(word)); name != "" && !interpreter.MatchString(name) && !strings.Contains(word, "=") {
			return name
		}
	}
	return "server"
}

// IsProgram reports whether the plan describes its server itself, instead of naming a target.
func (p Plan) IsProgram() bool {
	return slices.ContainsFunc(keys, func(key plankey.Key) bool { return key.Is(plankey.Program) && key.IsSetIn(&p) })
}

// Server returns a plan with only the keys that describe the server.
func (p Plan) Server() Plan { return plankey.Only(keys, plankey.Program|plankey.Server, p) }

// Commands returns, as keys with values, what the plan would run on this machine and what that would get to see. For a built-in
// target, these are the images and the environment variables that could make it run other code than its own.
func (p Plan) Commands() (lines []string) {
	if p.IsCompose() {
		return p.composeCommands()
	}
	if p.IsProgram() {
		return p.commands()
	}
	lines = p.Scenario.commands()
	if p.Image != "" {
		lines = append(lines, "image: "+p.Image)
	}
	if plankey.NamesImage(p.UpgradeTo) {
		lines = append(lines, "upgrade_to: "+p.UpgradeTo)
	}
	if variables := plankey.VariablesToTrust(p.Env); len(variables) > 0 {
		lines = append(lines, "env: "+Command(variables).String())
	}
	return lines
}

// NeedsTrust reports whether a file with the plan runs only if the user trusts it or allows its commands.
func (p Plan) NeedsTrust() bool { return p.IsProgram() || len(p.Commands()) > 0 }

func (p Plan) commands() (lines []string) {
	for _, key := range keysThat(plankey.Executes) {
		if !key.IsSetIn(&p) {
			continue
		}
		switch value := key.In(&p).Interface().(type) {
		case Checks:
			lines = append(lines, value.commands()...)
		case Steps:
			lines = append(lines, value.commands()...)
		case TestCommands:
			lines = append(lines, value.commands()...)
		case string:
			lines = append(lines, key.Name+": "+strings.TrimSpace(value))
		default:
			lines = append(lines, key.Name+": "+strings.TrimSpace(Command(p.textsOf(key)).String()))
		}
	}

	for _, key := range keysThat(plankey.SendsVariables) {
		for _, item := range p.textsOf(key) {
			if strings.Contains(item, "{env:") {
				lines = append(lines, key.FlagName()+": "+item)
			}
		}
	}

	for _, role := range p.Roles {
		for _, line := range role.Plan.commands() {
			lines = append(lines, role.Name+"."+line)
		}
	}
	return lines
}

// command reads a command.
func (f planFile) command(value *yaml.Node) (Command, error) {
	words, err := f.list(value, anyWord)
	if err != nil || value.Kind == yaml.SequenceNode {
		return words, err
	}
	words, err = ParseCommand(words[0])
	if errors.Is(err, shellquote.UnterminatedEscapeError) {
		return nil, f.errorf(value, `the command ends with a backslash`).Try("remove the backslash, or indent the line that continues the command")
	}
	if err != nil {
		return nil, f.errorf(value, "the command has an unclosed quote")
	}
	return words, nil
}

func anyWord(string) error { return nil }
