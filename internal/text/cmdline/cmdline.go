// Package cmdline represents the capsize commands that reports and errors suggest. A [Command] is built and changed as a value, and
// becomes text only when it is printed or stored.
package cmdline

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/shell"
)

// StoredProgram is the program of a stored command. It does not depend on how the user runs capsize.
const StoredProgram = "capsize"

// AllowFlag is the flag without which capsize executes no command from a file.
const AllowFlag = "allow-command"

// Command is a command line of capsize. Its methods return changed copies.
type Command struct {
	Subcommand string   `json:"subcommand,omitempty"`
	Args       []string `json:"args,omitempty"` // targets, runs and files
	Flags      []Flag   `json:"flags,omitempty"`
	Server     []string `json:"server,omitempty"` // the command of a server, which follows "--"
}

// Flag is a flag with its value.
type Flag struct {
	Name     string `json:"name,omitempty"` // without the dashes
	Value    string `json:"value,omitempty"`
	IsSwitch bool   `json:"switch,omitempty"` // the flag is boolean, and Value is "true" or "false"
}

// Switch returns a boolean flag that is true.
func Switch(name string) Flag { return Flag{Name: name, Value: "true", IsSwitch: true} }

// New returns a command without flags.
func New(subcommand string, args ...string) Command {
	return Command{Subcommand: subcommand, Args: args}
}

// As returns the same arguments and flags for another subcommand.
func (c Command) As(subcommand string) Command {
	c.Subcommand = subcommand
	return c
}

// Add appends flags.
func (c Command) Add(flags ...Flag) Command {
	c.Flags = slices.Concat(c.Flags, flags)
	return c
}

// With appends a flag that takes a value.
func (c Command) With(name string, value any) Command {
	return c.Add(Flag{Name: name, Value: fmt.Sprint(value)})
}

// Enable appends a boolean flag.
func (c Command) Enable(name string) Command { return c.Add(Switch(name)) }

// Allowing appends --allow-command if it is needed and missing.
func (c Command) Allowing(needed bool) Command {
	if !needed || c.Has(AllowFlag) {
		return c
	}
	return c.Enable(AllowFlag)
}

// Has reports whether the command has a flag.
func (c Command) Has(name string) bool {
	return slices.ContainsFunc(c.Flags, func(f Flag) bool { return f.Name == name })
}

// Without removes a flag.
func (c Command) Without(name string) Command {
	c.Flags = slices.DeleteFunc(slices.Clone(c.Flags), func(f Flag) bool { return f.Name == name })
	return c
}

// String returns the command in the form that is stored. [Parse] reads it.
func (c Command) String() string { return c.withProgram(StoredProgram) }

// Typed returns the command as this user types it, in one line of printable text.
func (c Command) Typed() string { return c.withProgram(Program()) }

func (c Command) withProgram(program string) string {
	text := program + " " + c.Subcommand
	if arguments := c.Arguments(); arguments != "" {
		text += " " + arguments
	}
	return text
}

// Arguments returns what follows the subcommand, quoted for a shell.
func (c Command) Arguments() string {
	var words []string
	for _, arg := range c.Args {
		words = append(words, shell.Path(arg))
	}
	for _, flag := range c.Flags {
		words = append(words, flag.String())
	}
	if len(c.Server) > 0 {
		words = append(words, "--", shell.Join(c.Server))
	}
	return strings.Join(words, " ")
}

// String returns the flag as it is typed.
func (f Flag) String() string {
	switch {
	case !f.IsSwitch:
		return "--" + f.Name + " " + shell.Quote(f.Value)
	case f.Value == "true":
		return "--" + f.Name
	}
	return "--" + f.Name + "=" + f.Value
}
