package cli

import (
	"encoding"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// TestWhatIsReleasedIsStillThere compares what people type, and what their programs read, with the list of the release.
// What is new since then may still change. A release adds it with -release.
func TestWhatIsReleasedIsStillThere(t *testing.T) {
	a := newApp(everything(), io.Discard, io.Discard)
	root := a.root()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	lines := slices.Concat(commandLines(root), a.wordLines(), exitLines(),
		keysOf("run.json "+record.RunSchema, reflect.TypeFor[harness.RunInfo]()),
		keysOf("results.json "+harness.ResultsSchema, reflect.TypeFor[harness.Results]()),
		keysOf("faults.jsonl", reflect.TypeFor[history.Strike]()),
		keysOf("events.jsonl", reflect.TypeFor[harness.Event]()),
		keysOf("why.json "+why.Schema, reflect.TypeFor[why.Explanation]()),
		keysOf("messages.jsonl", reflect.TypeFor[messages.Message]()),
		keysOf("nightly.json", reflect.TypeFor[nights.Night]()),
		keysOf("history of nights", reflect.TypeFor[nights.Run]()))
	added := keeps(t, "surface.txt", lines)
	t.Logf("not released yet:\n  %s", strings.Join(added, "\n  "))
}

// commandLines describes a command with its arguments and flags, and the commands below it.
func commandLines(c *cobra.Command) []string {
	if c.Hidden {
		return nil
	}
	name := "capsize" + strings.TrimPrefix(c.CommandPath(), c.Root().Name())
	var lines []string
	for n := range 4 {
		if c.ValidateArgs(slices.Repeat([]string{"x"}, n)) == nil {
			lines = append(lines, fmt.Sprintf("command %s takes %s", name, prose.Counted(n, "argument")))
		}
	}
	for _, alias := range c.Aliases {
		lines = append(lines, fmt.Sprintf("command %s, or %s", name, alias))
	}
	c.LocalFlags().VisitAll(func(f *pflag.Flag) { lines = append(lines, flagLines(name, f)...) })
	for _, sub := range c.Commands() {
		lines = append(lines, commandLines(sub)...)
	}
	return lines
}

// usualValue matches the default in the description of a flag whose zero value stands for it.
var usualValue = regexp.MustCompile(`\(default ([^\s:;)]+)`)

func flagLines(command string, f *pflag.Flag) []string {
	name := fmt.Sprintf("flag %s --%s", command, f.Name)
	value := "VALUE"
	if f.NoOptDefVal != "" {
		value = "[VALUE]"
	}
	lines := []string{name + " " + value}
	if f.Shorthand != "" {
		lines = append(lines, name+", or -"+f.Shorthand)
	}
	usual := f.DefValue
	if found := usualValue.FindStringSubmatch(f.Usage); found != nil {
		usual = found[1]
	}
	if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, usual) {
		lines = append(lines, name+" is "+usual+" by default")
	}
	return lines
}

// wordLines lists the names that arguments, flags and plans can have.
func (a *app) wordLines() []string {
	var lines []string
	add := func(kind string, names ...string) {
		for _, name := range names {
			lines = append(lines, kind+" "+name)
		}
	}
	for _, t := range a.catalogue.Targets {
		add("target", t.Name())
		add("runtime of "+t.Name(), plans.Runtimes(t)...)
	}
	add("workload", a.catalogue.workloadNames()...)
	for _, f := range a.catalogue.Faults {
		add("fault", f.Name)
		add("fault", f.Examples...)
	}
	add("model", a.records.ModelNames()...)
	add("model", slices.Collect(maps.Keys(records.Levels))...)
	for _, g := range append(consistency.Guarantees(), harness.Nothing) {
		add("guarantee", string(g))
	}
	add("format to read", formatNames()...)
	add("format to write", exportForms()...)
	add("engine", linearizable.Engines()...)
	one, many := plans.Keys()
	add("key of a plan", one...)
	add("key of a plan for nightly", many...)
	return lines
}

// exitLines lists the exit codes with their meaning.
func exitLines() []string {
	lines := []string{fmt.Sprintf("exit code %d: usage", ExitUsage)}
	for what, res := range map[string]harness.Results{
		"valid": {Verdict: harness.Valid}, "violation": {Verdict: harness.Invalid}, "unknown": {},
		"environment": {Verdict: harness.Error}, "allowed": {Verdict: harness.Allowed},
		"a required figure was missed":     {Verdict: harness.Valid, Missed: []string{"p99"}},
		"allowed, and the rest was needed": {Verdict: harness.Allowed, Require: harness.Needs{P99: time.Second}},
		"interrupted":                      {Interrupted: true},
	} {
		lines = append(lines, fmt.Sprintf("exit code %d: %s", layout.OutcomeOf(res).Exit, what))
	}
	return lines
}

// keysOf lists the keys of a JSON file. A key that goes, or changes its meaning, needs a new name of the format.
func keysOf(file string, of reflect.Type) []string {
	for of.Kind() == reflect.Pointer || of.Kind() == reflect.Slice {
		of = of.Elem()
	}
	if of.Kind() != reflect.Struct || reflect.PointerTo(of).Implements(reflect.TypeFor[encoding.TextMarshaler]()) ||
		reflect.PointerTo(of).Implements(reflect.TypeFor[json.Marshaler]()) {
		return nil
	}
	var lines []string
	for f := range of.Fields() {
		key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && key == "":
			lines = append(lines, keysOf(file, f.Type)...)
		case f.IsExported() && key != "" && key != "-":
			lines = append(append(lines, file+" "+key), keysOf(file+" "+key, f.Type)...)
		}
	}
	return lines
}
