package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/checkers/convergence"
	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/cmdline"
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
	c := &cobra.Command{
		Use:   "explain RUN|FILE",
		Short: "show each violation with the operations that prove it",
		Long: `explain rechecks a run or a history file and describes each violation
separately. It accepts the same input as capsize check. For each violation,
explain names and defines the anomaly, and shows a counterexample: a few
operations that prove the violation. The output includes the faults that were
active during those operations and the nodes that served them. Finally, explain
lists the weaker guarantees that the history still satisfies.

If several violations are of the same kind, explain shows the clearest example.
Use --key to see the violations on a particular key.

Use --jsonl or --edn to save the counterexamples as a small history file. The
file covers the first violation on each key. If you pass the saved file to
capsize check, it reports a violation too. Without --jsonl or --edn, explain
writes no files.

Exit codes:

  0    valid
  1    violation
  2    usage error
  3    unknown
  6    anomalies were found, but they break no promised guarantee
  130  interrupted`,
		Example: `  capsize explain latest-failed
  capsize explain latest-failed --key k7 --jsonl k7.jsonl
  capsize explain history.edn --model cas-register --edn witness.edn`,
		Args: takes(1, 1, "needs one history file or run", "capsize explain latest-failed, or capsize explain FILE"),
		RunE: func(c *cobra.Command, args []string) error {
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
	r.bind(c, a.catalogue.modelNames())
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
	whole := s.History
	if e.oneKey {
		if s.History, err = only(s.History, e.key, ref); err != nil {
			return err
		}
	}
	res := s.judge(ctx)
	if e.oneKey && res.Vacuous {
		all := s
		all.History = whole
		res = withCoverageOf(all.judge(ctx), res)
	}
	a.exit = report.OutcomeOf(res).Exit
	if ctx.Err() != nil {
		a.exit = ExitInterrupted
	}
	if err := a.presentExplained(res, o); err != nil {
		return err
	}
	return a.writeWitness(ctx, e, s.History, res, r.witnessFlags())
}

// withCoverageOf returns the result of one key that has too few operations to be conclusive by itself. The rules of
// coverage are about a whole run, so the key is inconclusive only if the run is.
func withCoverageOf(run, key harness.Results) harness.Results {
	if run.Vacuous {
		return key
	}
	key.Coverage = run.Coverage
	key.Vacuous = false
	if len(key.Findings) > 0 {
		key.Verdict, key.Reason = harness.Allowed, key.Findings[0].Summary
	} else {
		key.Verdict, key.Reason = harness.Valid, "no violation was found on this key"
	}
	return key
}

func (a *app) presentExplained(res harness.Results, o output) error {
	if o.json {
		return a.printJSON(res)
	}
	in, err := a.gather(res)
	if err != nil {
		return err
	}
	return report.Explain(a.stdout, in, meaning, a.textOptions(o))
}

// meaning explains the name of an anomaly.
func meaning(name string) string {
	for _, term := range slices.Concat(linearizable.Vocabulary(), isolation.Vocabulary(), convergence.Vocabulary(), logs.Vocabulary()) {
		if term.Name == name {
			return term.Means
		}
	}
	return ""
}

// only returns the operations of one key, with all faults.
func only(h history.History, key, ref string) (history.History, error) {
	pairs := slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool { return p.Key != key })
	if len(pairs) > 0 {
		h.Pairs = pairs
		return h, nil
	}
	keys := h.Keys()
	if len(keys) == 1 && keys[0] == "" {
		return h, advice.Refuse("cannot select a key: the operations in %s have no keys", ref).Try("remove --key")
	}
	near, more := nearKeys(key, keys), ""
	if n := len(keys) - len(near); n > 0 {
		more = fmt.Sprintf(" and %d more", n)
	}
	return h, advice.Refuse("unknown key %q in %s", key, ref).Try("use one of: " + strings.Join(near, ", ") + more)
}

// nearKeys returns a few keys, the most similar ones first.
func nearKeys(key string, keys []string) []string {
	const enough = 5
	left := slices.Clone(keys)
	var near []string
	for len(near) < enough && len(left) > 0 {
		at := max(0, slices.Index(left, harness.Nearest(key, left)))
		near = append(near, fmt.Sprintf("%.60q", left[at]))
		left = slices.Delete(left, at, at+1)
	}
	return near
}

// writeWitness writes the operations that prove the violations to the files of the options. flags are those
// that check needs to read them as the history was read.
func (a *app) writeWitness(ctx context.Context, e explanation, h history.History, res harness.Results, flags []cmdline.Flag) error {
	witness, proved := witnessOf(h, res.Findings)
	for i, file := range e.files {
		if file == "" {
			continue
		}
		if proved == 0 {
			fmt.Fprintf(a.stderr, "%s was not written: no violation was found\n", file)
			continue
		}
		form := explainedForms[i]
		if err := a.writeHistory(ctx, file, witness, form); err != nil {
			return err
		}
		fmt.Fprintf(a.stderr, "wrote %s (%s) to %s (%s)\n",
			harness.Counted(proved, "counterexample"), harness.Counted(len(witness.Pairs), "operation"), file, form)
		printSteps(a.stderr, withModel(cmdline.New("check", file), res).Add(flags...).Typed())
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

// witnessOf returns the operations that prove the first violation of each key, and the number of these violations. The
// outputs are those of the anomalies, where a long list may be shortened.
func witnessOf(h history.History, anomalies []harness.Finding) (witness history.History, proved int) {
	seen := map[string]bool{}
	taken := map[int]bool{} // by index
	for _, a := range anomalies {
		// An operation on several keys, such as a Kafka poll, can be written only once.
		if seen[a.Key] || slices.ContainsFunc(a.Ops, func(op harness.OpResult) bool { return taken[op.Index] }) {
			continue
		}
		seen[a.Key] = true
		for _, op := range a.Ops {
			taken[op.Index] = true
			if recorded := h.Find(op.Index); recorded != nil {
				p := *recorded
				p.Output = op.Output
				witness.Pairs = append(witness.Pairs, p)
			}
		}
	}
	slices.SortFunc(witness.Pairs, func(p, q history.Pair) int { return cmp.Compare(p.Index, q.Index) })
	return witness, len(seen)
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
