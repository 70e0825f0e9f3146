package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// advised is a target with a recommendation.
type advised struct{ harness.Target }

func (advised) Name() string { return "advised" }
func (advised) About() harness.About {
	return harness.About{Recommended: harness.Recommendation{
		Workload: "append", Nemesis: "kill:one", Nodes: 3, Concurrency: "4n", Rate: 100, Keys: 7,
		TimeLimit: time.Minute, OpTimeout: time.Second, Interval: 2 * time.Second, Duration: time.Second,
	}}
}

func advisedApp() *app {
	return newApp(Catalogue{Targets: []harness.Target{advised{}}, Workloads: workloads.All(), Faults: nemesis.All()}, io.Discard, io.Discard)
}

// typed returns the plan for the arguments of capsize run.
func typed(t *testing.T, words ...string) (plans.Plan, error) {
	t.Helper()
	var p plans.Plan
	flags := pflag.NewFlagSet("run", pflag.ContinueOnError)
	planflags.Bind(flags, &p)
	if err := flags.Parse(words); err != nil {
		return p, err
	}
	p.Given = planflags.Given(flags)
	switch args := flags.Args(); {
	case len(args) == 1 && plans.IsFile(args[0]):
		file, err := plans.Read(args[0])
		if err != nil {
			return p, err
		}
		p = p.Under(file)
	case len(args) == 1:
		p.Target = args[0]
	}
	return p, nil
}

// resolve returns the test and the complete plan.
func resolve(a *app, p plans.Plan) (harness.Test, plans.Plan, error) {
	run, err := a.runner.Resolve(p)
	return run.Test, run.Plan, err
}

func resolved(t *testing.T, words ...string) (harness.Test, plans.Plan) {
	t.Helper()
	p, err := typed(t, words...)
	if err != nil {
		t.Fatal(err)
	}
	test, p, err := resolve(advisedApp(), p)
	if err != nil {
		t.Fatal(err)
	}
	return test, p
}

// split splits a printed command into words, and undoes quoted.
func split(command string) []string {
	var words []string
	var word strings.Builder
	inside, any := false, false
	for i := 0; i < len(command); i++ {
		switch c := command[i]; {
		case c == '\'':
			inside, any = !inside, true
		case c == '\\' && !inside:
			i++
			word.WriteByte(command[i])
		case c == ' ' && !inside:
			if any || word.Len() > 0 {
				words = append(words, word.String())
			}
			word.Reset()
			any = false
		default:
			word.WriteByte(c)
		}
	}
	return append(words, word.String())
}

var samePlan = cmp.Options{cmpopts.IgnoreFields(plans.Plan{}, "Given")}

func TestThePrintedCommandIsTheSamePlan(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "it's a $HOME")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "plan one.yaml")
	schedule := filepath.Join(dir, "faults.jsonl")
	inline := "target: advised\nnodes: 9\nseed: 4\nrate: 50\nschedule:\n- {at: 1s, for: 2s, fault: \"kill:one\"}\n"
	plain := filepath.Join(dir, "plain.yaml")
	for path, text := range map[string]string{file: inline, schedule: inline[strings.Index(inline, "- {"):],
		plain: "target: advised\nfail_fast: true\nnemesis: pause\n"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, words := range [][]string{
		{"advised", "--seed", "1"},
		{"advised", "--seed", "18446744073709551615", "--workload", "set"},
		{"advised", "--nodes", "5", "--concurrency", "2n"}, // harness's defaults, but not what the target recommends
		{"advised", "--nemesis", "kill:one + pause:leader", "--interval", "90s", "--fault-duration", "1500ms"},
		{"advised", "--nemesis", "none", "--rate", "0", "--keys", "0"},
		{"advised", "--rate", "12.5", "--time-limit", "1h", "--op-timeout", "250ms", "--fail-fast"},
		{"advised", "--schedule", schedule},
		{file},
		{file, "--nodes", "3", "--rate", "0"},
		{file, "--nemesis", "pause"},
		{plain, "--fail-fast=false"},
		{plain},
	} {
		test, p := resolved(t, words...)
		again := split(test.Repro)
		if again[0] != "capsize" || again[1] != "run" || strings.Contains(test.Repro, "--nemesis ''") {
			t.Fatalf("%q", again)
		}
		test2, p2 := resolved(t, again[2:]...)
		if d := cmp.Diff(p, p2, samePlan, cmpopts.IgnoreFields(plans.Plan{}, "File")); d != "" {
			t.Errorf("%q is printed as %s, which is another plan:\n%s", words, test.Repro, d)
		}
		if test2.Repro != test.Repro || test2.Plan != test.Plan {
			t.Errorf("%s prints itself as %s; %q, %q", test.Repro, test2.Repro, test.Plan, test2.Plan)
		}
	}
}

func TestWhatIsTypedGoesFirst(t *testing.T) {
	test, _ := resolved(t, "advised")
	if test.Nodes != 3 || test.Concurrency != 12 || test.Rate != 100 || test.Keys != 7 ||
		test.Workload.Name != "append" ||
		test.TimeLimit != time.Minute || test.OpTimeout != time.Second || test.Plan != "kill:one" {
		t.Errorf("recommended: %+v", test)
	}
	test, _ = resolved(t, "advised", "--nodes", "7", "--rate", "0", "--nemesis", "none")
	if test.Nodes != 7 || test.Concurrency != 28 || test.Rate != 0 || test.Plan != "none" || len(test.Nemesis) != 0 {
		t.Errorf("typed: %+v", test)
	}
	seeds := map[uint64]bool{}
	for range 3 {
		test, _ = resolved(t, "advised")
		seeds[test.Seed] = true
	}
	if len(seeds) == 1 {
		t.Error("a seed that nobody gave is drawn")
	}
}

func TestPlansThatMakeNoSense(t *testing.T) {
	for want, words := range map[string][]string{
		`unknown target "advisde" (did you mean "advised"?)`: {"advisde"},
		`unknown workload "apend" (did you mean "append"?)`:  {"advised", "--workload", "apend"},
		"at least 1 node":                                   {"advised", "--nodes", "-1"},
		"--concurrency: must be a total number":             {"advised", "--concurrency", "many"},
		"--time-limit must not be negative":                 {"advised", "--time-limit", "-1s"},
		`unknown runtime "docker"`:                          {"advised", "--runtime", "docker"},
		"--schedule and --nemesis cannot be combined":       {"advised", "--schedule", "x", "--nemesis", "kill"},
		"cannot read the schedule /nowhere/x: no such":      {"advised", "--schedule", "/nowhere/x"},
		"cannot read the plan /nowhere/x.yaml: no such":     {"/nowhere/x.yaml"},
		"must be an integer from 0 to 18446744073709551615": {"advised", "--seed", "-1"},
	} {
		p, err := typed(t, words...)
		if err == nil {
			_, _, err = resolve(advisedApp(), p)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, expected %q", words, err, want)
		}
	}
}

// A plan and a schedule may be saved by any editor, under a name in any letters.
func TestPlansInEveryEncoding(t *testing.T) {
	schedule := filepath.Join(t.TempDir(), "faults")
	file := filepath.Join(t.TempDir(), "PLAN.YAML")
	for _, form := range []string{"as it is", "a byte order mark", "CRLF", "UTF-16 LE", "UTF-16 BE"} {
		for path, text := range map[string]string{file: "# für n1\ntarget: advised\nnodes: 4\n", schedule: "- {at: 1s, for: 2s, fault: \"kill:one\"}\n"} {
			if err := os.WriteFile(path, forms[form](text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if test, _ := resolved(t, file, "--schedule", schedule); test.Nodes != 4 || len(test.Schedule) != 1 {
			t.Errorf("%s: %d nodes and the schedule %v", form, test.Nodes, test.Schedule)
		}
	}
	if err := os.WriteFile(file, []byte("target: advised\n# f\xfcr n1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := typed(t, file); err == nil || !strings.Contains(err.Error(), "PLAN.YAML:2:4: found the byte 0xfc, expected UTF-8 text") {
		t.Error(err)
	}
}

func TestQuoted(t *testing.T) {
	for word, want := range map[string]string{
		"kill:one": "kill:one", "": "''", "a b": "'a b'", "it's": `'it'\''s'`, "$HOME": "'$HOME'", "a;b": "'a;b'",
		"partition,kill": "partition,kill",
	} {
		if got := layout.Quoted(word); got != want || len(split(got)) != 1 || split(got)[0] != word {
			t.Errorf("%q is quoted %s, which a shell reads as %q", word, got, split(got))
		}
	}
}

func TestVariablesOfTheEnvironment(t *testing.T) {
	t.Setenv("CAPSIZE_OP_TIMEOUT", "250ms")
	t.Setenv("CAPSIZE_RATE", "0")
	t.Setenv("CAPSIZE_NODES", "9")
	c := advisedApp().runCommand()
	if err := c.ParseFlags([]string{"--nodes", "4"}); err != nil {
		t.Fatal(err)
	}
	if err := fromEnvironment(c); err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]string{"op-timeout": "250ms", "nodes": "4", "rate": "0", "keys": "0"} {
		if got := c.Flags().Lookup(flag).Value.String(); got != want {
			t.Errorf("--%s is %s, expected %s", flag, got, want)
		}
	}
	if !c.Flags().Changed("rate") || c.Flags().Changed("keys") {
		t.Error("a zero of the environment is as good as one that was typed")
	}
	t.Setenv("CAPSIZE_KEYS", "lots")
	if err := fromEnvironment(c); err == nil || !strings.Contains(err.Error(), `CAPSIZE_KEYS="lots"`) {
		t.Errorf("%v", err)
	}
}

func TestHelpFitsAScreen(t *testing.T) {
	root := advisedApp().root()
	for _, c := range append(root.Commands(), root) {
		var text strings.Builder
		c.SetOut(&text)
		if err := c.Help(); err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(text.String()) {
			if n := len([]rune(strings.TrimRight(line, "\n"))); n > helpWidth {
				t.Errorf("%s --help has a line of %d columns: %s", c.CommandPath(), n, line)
			}
		}
	}
}

func TestFolded(t *testing.T) {
	text := "one two three\nfour\n\n  kept as it is, however long\n\naveryverylongword b"
	want := "one two\nthree four\n\n  kept as it is, however long\n\naveryverylongword\nb"
	if got := folded(text, 10); got != want {
		t.Errorf("%q, expected %q", got, want)
	}
}

func TestZerosOfAFileCount(t *testing.T) {
	_, p := resolved(t, "advised", "--rate", "0", "--keys", "0", "--seed", "1")
	text := p.Text()
	file := filepath.Join(t.TempDir(), "repro.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if test, _ := resolved(t, file); test.Rate != 0 || test.Keys != 0 {
		t.Errorf("rate %g and keys %d: the recommended ones count instead of\n%s", test.Rate, test.Keys, text)
	}
}
