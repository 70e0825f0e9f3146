package cli

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/lookup"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// explanation is the options for showing and writing violations.
type explanation struct {
	key    string
	oneKey bool
	files  [2]string // by explainedForms; "" means that none is written
	force  bool
}

// explainedForms are the formats for the operations of a violation.
var explainedForms = [2]string{history.FormatJSONL, history.FormatEDN}

func (a *app) explainCommand() *cobra.Command {
	var e explanation
	var r reading
	var o output
	const needs = "needs one history file, run or term"
	examples := []string{"latest-failed", "FILE", "write skew"}
	c := &cobra.Command{
		Use:   "explain RUN|FILE|TERM",
		Short: "show the proof of each violation, or define a term",
		Long: `explain rechecks a run or a history file and describes each violation
separately. It accepts the same input as capsize check. For each violation,
explain names and defines the anomaly, and shows a counterexample: a few
operations that prove the violation. The output includes the faults that were
active during those operations and the nodes that served them. explain also
lists the weaker guarantees that the history still satisfies.

Whatever the verdict is, explain ends with the rules that decided it. Each rule
is shown with the values that were measured, and with what you can do.

If several violations are of the same kind, explain shows the clearest example.
Use --key to see the violations on a particular key.

Use --jsonl or --edn to save the counterexamples as a small history file. The
file covers the first violation on each key. If you pass the saved file to
capsize check, it reports a violation too. Without --jsonl or --edn, explain
writes no files.

With a term instead of a run, explain prints its entry of the reference. A term
is the name of an anomaly, a guarantee, a fault, a workload, a plan key, a rule,
a datastore, a command or a system call, or a word of the glossary.

Exit codes:

  0    valid
  1    violation
  2    usage error
  3    unknown
  6    anomalies were found, but they break no promised guarantee
  130  interrupted`,
		Example: `  capsize explain latest-failed
  capsize explain latest-failed --key k7 --jsonl k7.jsonl
  capsize explain history.edn --model cas-register --edn witness.edn
  capsize explain write skew`,
		Args: takes(1, math.MaxInt, needs, examples...),
		RunE: func(c *cobra.Command, args []string) error {
			if isTerm, err := a.explainTerm(c.Root(), args, o); isTerm {
				return err
			}
			if err := takes(1, 1, needs, examples...)(c, args); err != nil {
				return err
			}
			e.oneKey = c.Flags().Changed("key")
			return a.explain(c.Context(), args[0], e, r, o)
		},
		ValidArgsFunction: a.completeRuns(&o),
	}
	o.bind(c)
	c.Flags().StringVar(&e.key, "key", "", "explain only the violations on `KEY` (default: all keys)")
	c.Flags().StringVar(&e.files[0], "jsonl", "", "write the counterexamples to `FILE` in capsize's JSON Lines format")
	c.Flags().StringVar(&e.files[1], "edn", "", "write the counterexamples to `FILE` in Jepsen's EDN format")
	c.Flags().BoolVar(&e.force, "force", false, "overwrite the --jsonl and --edn files if they exist")
	r.bind(c, a.records.ModelNames())
	r.bindRequire(c)
	_ = c.RegisterFlagCompletionFunc("key", a.completeKeys(&r, &o)) // fails only if there is no such flag
	return c
}

func (a *app) explain(ctx context.Context, ref string, e explanation, r reading, o output) error {
	for _, file := range e.files {
		if file == "-" {
			return advice.Refuse("cannot write the counterexamples to stdout: explain prints its report there").
				Try("name a file, such as --jsonl witness.jsonl")
		}
		if err := replaceable(file, e.force); err != nil {
			return err
		}
	}
	if e.files[0] != "" && e.files[0] == e.files[1] {
		return advice.Refuse("--jsonl and --edn cannot write to the same file, %s", e.files[0]).Try("use a different file for each format")
	}
	ctx, s, err := a.read(ctx, ref, r, o.out)
	if err != nil {
		return err
	}
	var res harness.Results
	if !e.oneKey {
		res = s.Check(ctx)
	} else if res, err = s.CheckKey(ctx, e.key, ref); err != nil {
		return err
	}
	a.exit = layout.OutcomeOf(res).Exit
	if ctx.Err() != nil {
		a.exit = ExitInterrupted
	}
	if s.Folder != nil { // it has the requests of the proof
		res.Dir = s.Folder.Dir
	}
	if err := a.presentExplained(res, o); err != nil {
		return err
	}
	return a.writeWitness(ctx, e, s.History, res, r.witnessFlags())
}

func (a *app) presentExplained(res harness.Results, o output) error {
	if o.json {
		return a.PrintJSON(res)
	}
	in, err := a.records.Gather(res)
	if err != nil {
		return err
	}
	return runreport.Explain(a.Stdout, in, lookup.Meaning, a.textOptions(o))
}

// writeWitness writes the operations that prove the violations to the files of the options. flags are those
// that check needs to read them as the history was read.
func (a *app) writeWitness(ctx context.Context, e explanation, h history.History, res harness.Results, flags []cmdline.Flag) error {
	witness, proved := records.WitnessOf(h, res.Findings)
	for i, file := range e.files {
		if file == "" {
			continue
		}
		if proved == 0 {
			fmt.Fprintf(a.Stderr, "%s was not written: no violation was found\n", file)
			continue
		}
		form := explainedForms[i]
		if err := a.writeHistory(ctx, file, witness, form); err != nil {
			return err
		}
		fmt.Fprintf(a.Stderr, "wrote %s (%s) to %s (%s)\n",
			prose.Counted(proved, "counterexample"), prose.Counted(len(witness.Pairs), "operation"), file, form)
		console.PrintSteps(a.Stderr, withModel(cmdline.New("check", file), res).Add(flags...).Typed())
	}
	return nil
}

// withModel adds the flag for checking a part of the history. Without it, the model of the part may be guessed
// wrongly.
func withModel(check cmdline.Command, res harness.Results) cmdline.Command {
	for _, c := range res.Checks {
		if model, ok := c.Stats["model"].(string); ok {
			return check.With("model", model)
		}
	}
	return check
}

// completeKeys completes the keys of the history that was typed.
func (a *app) completeKeys(r *reading, o *output) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		const enough = 1000
		if len(args) != 1 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		_, s, err := a.read(c.Context(), args[0], *r, o.out)
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		keys := slices.DeleteFunc(s.History.Keys(), func(key string) bool { // leave out keys that a shell would change
			return strconv.Quote(key) != `"`+key+`"`
		})
		return keys[:min(len(keys), enough)], cobra.ShellCompDirectiveNoFileComp
	}
}
