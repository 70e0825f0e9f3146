package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/cmd/cli/internal/indocker"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// dockerFlag is the value of --in-docker, which is a switch that can also name an image.
type dockerFlag struct {
	isOn  bool
	image string // "" for the default
}

// Set implements pflag.Value.
func (f *dockerFlag) Set(value string) error {
	if isOn, err := strconv.ParseBool(value); err == nil || value == "" {
		*f = dockerFlag{isOn: isOn}
	} else {
		*f = dockerFlag{isOn: true, image: value}
	}
	return nil
}

func (f *dockerFlag) String() string { return f.image }

// Type makes the help show the flag as a switch.
func (*dockerFlag) Type() string { return "bool" }

func (f *dockerFlag) bind(flags *pflag.FlagSet) {
	flags.VarPF(f, cmdline.InDockerFlag, "", "run the command in an unconfined Linux container that has Go, your project and access to Docker; "+
		"--in-docker=IMAGE chooses another image").NoOptDefVal = "true"
}

// typed returns the flag as the user has typed it, after a space, or "" if they have not.
func (f *dockerFlag) typed() string {
	switch {
	case !f.isOn:
		return ""
	case f.image == "":
		return " --" + cmdline.InDockerFlag
	}
	return " --" + cmdline.InDockerFlag + "=" + shell.Quote(f.image)
}

// hostCommands need no Linux, and would be slow or out of the browser's reach in a container.
var hostCommands = []string{"serve", "help", "completion", cobra.ShellCompRequestCmd, cobra.ShellCompNoDescRequestCmd}

// isForeignCommand reports whether the arguments are another program's command line, as in "capsize --in-docker -- go test".
func isForeignCommand(c *cobra.Command, args []string) bool {
	return !c.HasParent() && c.ArgsLenAtDash() == 0 && len(args) > 0
}

// moveToDocker replaces what a command does, if it is to run in a container. program is how the user runs capsize there.
func (a *app) moveToDocker(c *cobra.Command, args []string, program string) error {
	request := indocker.Request{Image: a.inDocker.image, Program: program}
	switch {
	case !a.inDocker.isOn || cmdline.IsInDocker():
		return nil
	case isForeignCommand(c, args):
		request.Command = args
	case c.Parent() != c.Root() || slices.Contains(hostCommands, c.Name()):
		return nil
	case c.Flags().Changed("listen"):
		return advice.Refuse("an editor cannot reach --listen in the container of --%s", cmdline.InDockerFlag).
			Try("remove --listen to debug in the terminal")
	default:
		request.Command = append([]string{indocker.Executable}, a.args...)
		request.Paths = pathsOf(c, args)
	}

	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		a.exit, err = indocker.Run(c.Context(), a.Console, request)
		return err
	}
	return nil
}

// pathsOf returns the arguments that are files, and the values of the flags whose help says that they take a file or a directory.
func pathsOf(c *cobra.Command, args []string) (paths []string) {
	if dash := c.ArgsLenAtDash(); dash >= 0 {
		args = args[:dash] // a server's command names the container's programs
	}
	for _, arg := range args {
		if _, err := os.Stat(arg); err == nil {
			paths = append(paths, arg)
		}
	}

	c.Flags().VisitAll(func(f *pflag.Flag) {
		if placeholder, _ := pflag.UnquoteUsage(f); !slices.Contains([]string{"DIR", "FILE", "PATH"}, placeholder) {
			return
		}
		if list, isList := f.Value.(pflag.SliceValue); isList {
			paths = append(paths, list.GetSlice()...)
		} else {
			paths = append(paths, filepath.Clean(f.Value.String()))
		}
	})
	return paths
}
