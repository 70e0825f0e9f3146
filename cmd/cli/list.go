package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/slice"
	"github.com/capsize-dev/capsize/nemesis"
)

// entry is one item of a list.
type entry struct {
	Name        string                  `json:"name"`
	Summary     string                  `json:"summary"`
	Promises    []harness.Guarantee     `json:"promises,omitempty"`
	Source      string                  `json:"source,omitempty"` // of the promises
	Exclusions  []harness.Exclusion     `json:"exclusions,omitempty"`
	Documented  map[string]string       `json:"documented,omitempty"`
	Runtimes    []string                `json:"runtimes,omitempty"`
	Versioned   bool                    `json:"versioned,omitempty"` // the target accepts NAME@VERSION
	Options     bool                    `json:"options,omitempty"`   // the target accepts NAME,OPTION=VALUE
	Tuning      []parameter             `json:"tuning,omitempty"`    // those that apply in every runtime
	Admin       []string                `json:"admin_commands,omitempty"`
	Bug         string                  `json:"bug,omitempty"`
	Recommended *harness.Recommendation `json:"recommended,omitempty"`
	Functions   []string                `json:"functions,omitempty"`
	Workloads   []string                `json:"workloads,omitempty"` // that the target serves, or that can check the guarantee
	Examples    []string                `json:"examples,omitempty"`
}

// parameter is a tuning parameter of a target.
type parameter struct {
	Name    string   `json:"name"`
	Summary string   `json:"summary"`
	Values  []string `json:"values,omitempty"`
}

func (c Catalogue) lists() map[string][]entry {
	return map[string][]entry{
		"targets": slice.Map(c.Targets, c.targetEntry),
		"workloads": slice.Map(c.Workloads, func(w harness.Workload) entry {
			return entry{Name: w.Name, Summary: w.Doc, Functions: w.Kinds}
		}),
		"faults": slice.Map(c.Faults, func(f nemesis.Kind) entry {
			return entry{Name: f.Name, Summary: f.Doc, Examples: f.Examples}
		}),
		"models": slice.Map(c.Models, func(m checkers.Model) entry {
			return entry{Name: m.Name, Summary: m.Doc, Functions: m.Functions}
		}),
		"guarantees": slice.Map(consistency.Guarantees(), func(g harness.Guarantee) entry { // that --require accepts
			return entry{Name: string(g), Summary: g.Doc(), Workloads: c.Parts().Checking(g)}
		}),
		"formats": slice.Map(history.Formats(), func(f history.Format) entry { return entry{Name: f.Name, Summary: f.Doc} }),
	}
}

// listOrder is the order in which all lists are printed.
var listOrder = [...]string{"targets", "workloads", "faults", "models", "guarantees", "formats"}

func (a *app) listCommand() *cobra.Command {
	var asJSON, bugs bool
	c := &cobra.Command{
		Use:       "list [targets|workloads|faults|models|guarantees|formats]",
		Short:     "list targets, workloads, faults, models, guarantees and formats",
		Args:      takes(0, 1, "takes at most one category", "targets"),
		ValidArgs: listOrder[:],
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				args = listOrder[:]
			}
			return a.list(args, asJSON, bugs)
		},
	}
	c.Flags().BoolVar(&asJSON, "json", false, "print the list as JSON")
	c.Flags().BoolVar(&bugs, "bugs", false, "include the targets that have a planted bug")
	return c
}

func (a *app) list(names []string, asJSON, bugs bool) error {
	all, lists := a.catalogue.lists(), make(map[string][]entry)
	for _, name := range names {
		if _, ok := all[name]; !ok {
			return advice.Refuse("unknown category %q%s", name, prose.DidYouMean(name, listOrder[:])).
				Try("use one of: " + strings.Join(listOrder[:], ", "))
		}
		lists[name] = all[name]
	}
	if asJSON {
		if len(names) == 1 {
			return a.PrintJSON(lists[names[0]])
		}
		return a.PrintJSON(lists)
	}
	for i, name := range names {
		if i > 0 {
			fmt.Fprintln(a.Stdout)
		}
		if len(names) > 1 {
			fmt.Fprintln(a.Stdout, strings.ToUpper(name))
		}
		if name == "targets" {
			a.writeTargets(lists[name], bugs)
			continue
		}
		if err := writeEntries(a.Stdout, lists[name], console.Width(a.Stdout)); err != nil {
			return err
		}
	}
	return nil
}

// writeTargets prints a table of targets, with the strongest guarantee that each one promises and its description.
func (a *app) writeTargets(entries []entry, bugs bool) {
	listed := slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.Bug != "" && !bugs })
	hidden := len(entries) - len(listed)

	const promiseWidth = 19
	nameWidth := len("target")
	for _, e := range listed {
		nameWidth = max(nameWidth, len(e.Name))
	}
	textWidth := max(console.Width(a.Stdout)-nameWidth-promiseWidth-2, 30)
	writeRow := func(name, promise, text string) {
		for _, line := range console.Wrap(text, textWidth) {
			fmt.Fprintf(a.Stdout, "%-*s %-*s %s\n", nameWidth, name, promiseWidth, promise, line)
			name = ""
			promise = ""
		}
	}

	writeRow("target", "promises", "description")
	for _, e := range listed {
		switch {
		case e.Bug != "":
			writeRow(e.Name, "planted bug", e.Bug)
		case len(e.Promises) > 0:
			writeRow(e.Name, string(e.Promises[0]), e.Summary)
		default:
			writeRow(e.Name, "strongest checked", e.Summary)
		}
	}
	a.writeServed(entries)
	a.writeFullName()
	if hidden > 0 {
		fmt.Fprintf(a.Stdout, "To see %d more targets with planted bugs: %s\n", hidden, cmdline.New("list", "targets").Enable("bugs").Typed())
	}
}

// writeFullName prints how to give a target a version and options.
func (a *app) writeFullName() {
	text := "A target's full name is NAME[@VERSION][,OPTION=VALUE...], as in etcd@3.5.2,snapshot-count=100. " +
		"Options have the server's own spelling; you can also pass them with --option. VERSION is a tag of the server's image."
	systems := slices.DeleteFunc(a.catalogue.builtFromSource(), func(name string) bool { return strings.Contains(name, "/") })
	if len(systems) > 0 {
		text += fmt.Sprintf(" In all their settings, %s are built from source at any version, and also run with --runtime simulation.", prose.And(systems))
	}
	text += " Run an admin command with --nemesis admin:one:COMMAND."
	fmt.Fprintf(a.Stdout, "\n%s\n", strings.Join(console.Wrap(text, console.Width(a.Stdout)), "\n"))
}

// writeServed prints the workloads, tuning parameters and admin commands of each system. A setting is listed only for the admin
// commands that it adds.
func (a *app) writeServed(entries []entry) {
	var rows []entry
	listed := map[string][]string{} // the admin commands, by system
	for _, e := range entries {
		system, _, _ := strings.Cut(e.Name, "/")
		commands, isListed := listed[system]
		more := slices.DeleteFunc(slices.Clone(e.Admin), func(name string) bool { return slices.Contains(commands, name) })
		if isListed && len(more) > 0 {
			rows = append(rows, entry{Name: e.Name, Summary: "further admin commands: " + strings.Join(more, ", ")})
		} else if !isListed {
			rows = append(rows, a.systemRows(system, e)...)
		}
		listed[system] = slices.Concat(commands, e.Admin)
	}
	if len(rows) > 0 {
		fmt.Fprintln(a.Stdout)
		_ = writeEntries(a.Stdout, rows, console.Width(a.Stdout))
	}
}

// systemRows describes a system by its first target. Only the first row has a name.
func (a *app) systemRows(system string, e entry) []entry {
	workloads := e.Workloads
	if len(workloads) == len(a.catalogue.Workloads) {
		workloads = []string{"all workloads"}
	}

	var rows []entry
	add := func(label string, items []string) {
		if len(items) > 0 {
			rows = append(rows, entry{Name: system, Summary: label + strings.Join(items, ", ")})
			system = ""
		}
	}
	add("supports ", workloads)
	add("tuning: ", slice.Map(e.Tuning, func(p parameter) string { return p.Name + "=" + strings.Join(p.Values, "|") }))
	add("admin commands: ", e.Admin)
	return rows
}

// writeEntries prints a list: the names on the left, and their descriptions on the right, wrapped to the width.
func writeEntries(w io.Writer, entries []entry, width int) error {
	longest := 0
	for _, e := range entries {
		longest = max(longest, len(e.Name))
	}
	var text strings.Builder
	for _, e := range entries {
		name := e.Name
		for _, line := range e.lines(max(width-longest-2, 30)) {
			fmt.Fprintf(&text, "%-*s  %s\n", longest, name, line)
			name = ""
		}
	}
	_, err := io.WriteString(w, text.String())
	return err
}

// lines returns the description of an entry: its summary and, indented, examples.
func (e entry) lines(width int) []string {
	lines := console.Wrap(e.Summary, width)
	if len(e.Examples) > 0 {
		for _, line := range console.Wrap(strings.Join(e.Examples, " "), width-2) {
			lines = append(lines, "  "+line)
		}
	}
	return lines
}

func (c Catalogue) targetEntry(t harness.Target) entry {
	about := harness.AboutOf(t)
	_, versioned := t.(harness.VersionSelector)
	_, configurable := t.(harness.Configurable)
	var tuning []parameter
	for _, s := range about.Settings {
		if s.AnyRuntime {
			tuning = append(tuning, parameter{s.Name, s.Doc, s.Values})
		}
	}
	return entry{Name: t.Name(), Workloads: c.Parts().ServedBy(t), Summary: about.Summary, Promises: about.Promises, Source: about.Source,
		Exclusions: about.Exclusions, Documented: about.Documented, Bug: about.Bug, Recommended: &about.Recommended, Runtimes: about.Runtimes,
		Versioned: versioned, Options: configurable, Tuning: tuning, Admin: about.AdminCommands}
}
