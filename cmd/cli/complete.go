package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/slice"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/program"
)

// completeTarget completes the name of a target or, after an @, its version.
func (a *app) completeTarget(_ *cobra.Command, _ []string, word string) ([]string, cobra.ShellCompDirective) {
	if strings.Contains(word, "@") {
		return slice.Map(a.catalogue.builtFromSource(), func(name string) string { return name + "@latest" }), cobra.ShellCompDirectiveNoFileComp
	}
	return a.catalogue.targetNames(), cobra.ShellCompDirectiveDefault
}

// completePlanFlags completes the flags that run and compare have in common.
func (a *app) completePlanFlags(c *cobra.Command) {
	complete(c, "speaks", program.Protocols())
	complete(c, "workload", a.catalogue.workloadNames())
	complete(c, "nemesis", slice.Map(a.catalogue.Faults, func(k nemesis.Kind) string { return k.Name }))
}

// complete completes a flag with the words that it takes.
func complete(c *cobra.Command, flag string, words []string) {
	// fails only if there is no such flag
	_ = c.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
}

// completeRuns completes the names of runs.
func (a *app) completeRuns(o *output) func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		names := []string{store.Latest, store.LatestFailed}
		runs, _ := records.ListRuns(o.out)
		for _, f := range runs {
			names = append(names, f.ID())
		}
		return names, cobra.ShellCompDirectiveDefault
	}
}
