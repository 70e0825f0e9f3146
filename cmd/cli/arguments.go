package cli

import (
	"errors"
	"math"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// many is for [takes], if there is no upper limit.
const many = math.MaxInt

// takes rejects a command line with too few or too many arguments. Each example has the arguments of a correct command.
func takes(least, most int, what string, examples ...string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) >= least && len(args) <= most {
			return nil
		}
		given := "no arguments"
		if len(args) > 0 {
			given = prose.Counted(len(args), "argument") + ": " + strings.Join(args, " ")
		}
		do := slice.Map(examples, func(example string) string { return c.CommandPath() + " " + example })
		return advice.Refuse("%s %s, but got %s", c.CommandPath(), what, given).Try(strings.Join(do, ", or "))
	}
}

// splitAtDash returns the arguments before "--" and those after it. The first argument is never among the latter, because a "--" before
// it only ends the flags.
func splitAtDash(c *cobra.Command, args []string) (before, after []string) {
	dash := c.ArgsLenAtDash()
	if dash < 0 {
		return args, nil
	}
	dash = min(max(dash, 1), len(args))
	return args[:dash], args[dash:]
}

func noArgs(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return advice.Refuse("%s takes no arguments, but got: %s", c.CommandPath(), strings.Join(args, " ")).
		Try(c.CommandPath() + " --help")
}

// ignoreEnvironment keeps [fromEnvironment] from setting some flags.
func ignoreEnvironment(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		_ = flags.SetAnnotation(name, planflags.TypedOnly, []string{"true"}) // fails only if there is no such flag
	}
}

// fromEnvironment sets every flag that was not typed from its environment variable: --op-timeout from
// CAPSIZE_OP_TIMEOUT. It also reads the env files.
func fromEnvironment(c *cobra.Command) (err error) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		variable := "CAPSIZE_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
		value, found := os.LookupEnv(variable)
		if f.Changed || !found || f.Name == "help" || f.Annotations[planflags.TypedOnly] != nil {
			return
		}
		if e := c.Flags().Set(f.Name, value); e != nil {
			err = errors.Join(err, wrongValue(variable+"=", f, value, e))
		}
	})
	if unreadable := envfile.Load(); unreadable != nil && err == nil {
		return advice.Refuse("%v", unreadable).Try("correct the file, or unset " + envfile.ListVariable)
	}
	return err
}

// typedCommand returns a command with the flags that the user has set.
func typedCommand(c *cobra.Command, args []string) cmdline.Command {
	command := cmdline.New(c.Name(), args...)
	c.Flags().Visit(func(f *pflag.Flag) { command = command.Add(planflags.Typed(f)...) })
	return command
}

// flagError explains a flag that cannot be understood.
func flagError(c *cobra.Command, err error) error {
	if value := new(pflag.InvalidValueError); errors.As(err, &value) {
		return wrongValue("--"+value.GetFlag().Name+" ", value.GetFlag(), value.GetValue(), value.Unwrap())
	}
	text, help := err.Error(), c.CommandPath()+" --help lists the flags"
	if missing := new(pflag.ValueRequiredError); errors.As(err, &missing) {
		text = "--" + missing.GetFlag().Name + " requires a value"
	}
	if unknown := new(pflag.NotExistError); errors.As(err, &unknown) {
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
		text += prose.DidYouMean("--"+unknown.GetSpecifiedName(), names)
	}
	return advice.Refuse("%s", text).Try(help)
}

// wrongValue says what a flag takes. The prefix is how the user sets it: "--nodes " or "CAPSIZE_NODES=".
func wrongValue(prefix string, f *pflag.Flag, value string, err error) error {
	var expected, example string
	switch f.Value.Type() {
	case "duration":
		expected = "a duration"
		example = "10s"
		if _, notNumber := strconv.ParseFloat(value, 64); notNumber == nil {
			return advice.Refuse("invalid %s%s: the duration has no unit", prefix, value).Try(prefix + value + "s")
		}
	case "int", "int64":
		expected = "an integer"
		example = "5"
	case "uint64":
		expected = "a non-negative integer"
		example = "5"
	case "float64":
		expected = "a number"
		example = "5"
	case "bool":
		return advice.Refuse("invalid %s%q: must be true or false", prefix, value)
	default:
		return advice.Refuse("invalid %s%q: %v", prefix, value, err)
	}
	return advice.Refuse("invalid %s%q: must be %s", prefix, value, expected).Try(prefix + example + ", for example")
}

const violationUsage = `name of the violation to look for, such as "stale read" (default: that of the run's headline)`

const jobsUsage = "number of concurrent runs (default: as many as the host can handle)"
