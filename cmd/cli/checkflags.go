package cli

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// reading is the options for reading and checking a history.
type reading struct {
	judging
	fileFlags
	require   string
	initial   string
	overdraft bool
	timeout   time.Duration
	megabytes int64
}

// Help for the limits of a check, which run has too.
const (
	checkTimeoutUsage = "time limit for checking the history (default 2m)"
	checkMemoryUsage  = "memory limit for checking the history, in MB (default 2048)"
)

func (r *reading) bind(c *cobra.Command, models []string) {
	r.boundMemory(c)
	r.fileFlags.bind(c, models)
	c.Flags().StringVar(&r.initial, "initial", "", "initial `VALUE` of every register, such as 0 (default: registers start empty)")
	c.Flags().BoolVar(&r.overdraft, "negative-balances", false, "allow negative account balances in a bank history")
	r.judging.bind(c)
	c.Flags().DurationVar(&r.timeout, "timeout", 0, checkTimeoutUsage)
	c.Flags().Int64Var(&r.megabytes, "check-memory", 0, checkMemoryUsage)
}

func (r *reading) bindRequire(c *cobra.Command) {
	c.Flags().Var((*commaList)(&r.require), "require", planflags.Help("require"))
}

// commaList is a comma-separated flag that may be repeated, so that no requirement is silently dropped.
type commaList string

func (l *commaList) String() string { return string(*l) }

func (*commaList) Type() string { return "string" }

func (l *commaList) Set(value string) error {
	*l = commaList(strings.Trim(string(*l)+","+value, ","))
	return nil
}

// verdictFlags are the flags that can change a verdict. A command that checks the history again must repeat them.
var verdictFlags = []string{
	"format", "model", "independent", "no-guess", "initial", "negative-balances", "require", "engine", "every-key",
	"timeout", "check-memory",
}

// given returns those of the named flags that are on the command line.
func (r reading) given(names ...string) []cmdline.Flag {
	var flags []cmdline.Flag
	for _, name := range names {
		if r.changed(name) {
			flags = append(flags, planflags.Typed(r.parsed.Lookup(name))...)
		}
	}
	return flags
}

// witnessFlags returns the flags, besides --model, for checking operations that were taken from the history. They are
// written with their keys and initial values, and as they were understood.
func (r reading) witnessFlags() []cmdline.Flag {
	flags := r.given("negative-balances", "require")
	if r.options().ExactTypes {
		return append(flags, cmdline.Switch("no-guess"))
	}
	return flags
}

// judging is the options for the checker of linearizability.
type judging struct {
	engine string
	every  bool
}

func (j *judging) bind(c *cobra.Command) {
	c.Flags().StringVar(&j.engine, "engine", "",
		"use only `ENGINE` to check linearizability: "+strings.Join(linearizable.Engines(), " or ")+" (default: the fastest method)")
	c.Flags().BoolVar(&j.every, "every-key", false,
		"after a linearizability violation on one key, keep checking the remaining keys")
	complete(c, "engine", linearizable.Engines())
}

// within returns a context that carries the options.
func (j judging) within(ctx context.Context) (context.Context, error) {
	o := consistency.CheckOptionsOf(ctx)
	o.EveryKey = j.every
	ctx = o.With(ctx)
	if j.engine == "" {
		return ctx, nil
	}
	ctx, err := linearizable.WithEngine(ctx, j.engine)
	if err != nil {
		return nil, advice.Refuse("--engine: %v", err)
	}
	return ctx, nil
}

// fileFlags are the flags that say how to read a history file.
type fileFlags struct {
	model       string
	format      string
	independent bool
	noGuess     bool
	parsed      *pflag.FlagSet // nil if there is no command line
}

func (f *fileFlags) bind(c *cobra.Command, models []string) {
	f.parsed = c.Flags()
	c.Flags().StringVar(&f.model, "model", "",
		"interpret the history with this `MODEL` (datatype): "+strings.Join(models, ", ")+" (default: guessed)")
	c.Flags().StringVar(&f.format, "format", "",
		"`FORMAT` of the history file: "+strings.Join(formatNames(), ", ")+" (default: guessed)")
	c.Flags().BoolVar(&f.independent, "independent", false,
		"treat each value as a [key value] pair, as written by jepsen.independent (default: guessed)")
	c.Flags().BoolVar(&f.noGuess, "no-guess", false,
		`take the values in the history file literally, so that the string "1" does not match the number 1. `+
			"Type conversions are also disabled if you pass both --format and --model")
	complete(c, "model", models)
	complete(c, "format", formatNames())
}

func (f fileFlags) changed(flag string) bool { return f.parsed != nil && f.parsed.Changed(flag) }

// options returns how to read the file. A user who names both the format and the model has described it completely, so
// values then keep their types.
func (f fileFlags) options() history.ReadOptions {
	return history.ReadOptions{
		Format:      f.format,
		Independent: f.independent,
		NoKeys:      !f.independent && f.changed("independent"),
		ExactTypes:  f.noGuess || f.format != "" && f.changed("model"),
		NoGuess:     f.noGuess,
	}
}

func formatNames() []string {
	return slice.Map(history.Formats(), func(f history.Format) string { return f.Name })
}

// boundMemory makes a command that checks histories fail with a clear error before it runs out of memory, or exceeds
// --check-memory. A checker's budget covers only its search, whereas this also covers the history itself.
func (r *reading) boundMemory(c *cobra.Command) {
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		check := func() error { return run(c, args) }
		megabytes := r.megabytes
		const ownMegabytes = 32 // of the program before it reads anything
		limit := (megabytes + ownMegabytes) << 20
		if megabytes <= 0 || limit >= pool.DefaultMemory() {
			return pool.WithinMemory(pool.DefaultMemory(), check)
		}

		defer debug.SetMemoryLimit(debug.SetMemoryLimit(megabytes << 20)) // garbage would take as much again
		err := pool.WithinMemory(limit, check)
		if errors.Is(err, pool.ErrOutOfMemory) {
			return advice.Error{
				Err: fmt.Errorf("%w: it needs more than the %d MB of --check-memory", pool.ErrOutOfMemory, megabytes),
				Do:  "raise --check-memory, or remove the flag",
			}
		}
		return err
	}
}

// read reads a history as the flags say. Use the returned context to check it.
func (a *app) read(ctx context.Context, ref string, r reading, out string) (context.Context, records.Subject, error) {
	ctx, err := r.within(ctx)
	if err != nil {
		return ctx, records.Subject{}, err
	}
	options := records.ReadOptions{
		File: r.options(), Model: r.model, Require: r.require, Initial: r.initial, Overdraft: r.overdraft,
		Budget: harness.Budget{Time: r.timeout, Memory: r.megabytes << 20}, Flags: r.given(verdictFlags...),
	}
	return a.records.Read(ctx, ref, options, out)
}
