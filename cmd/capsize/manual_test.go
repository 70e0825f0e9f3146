package main

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/workloads"
)

const root = "../.."

var update = flag.Bool("update", false, "regenerate the generated parts of the manual")

// generated is a part of a page that comes from the program.
var generated = regexp.MustCompile(`(?s)<!-- generated: (\w+) -->\n.*?<!-- end -->`)

// TestManualSaysWhatTheProgramDoes compares the generated parts of docs/ with the program.
func TestManualSaysWhatTheProgramDoes(t *testing.T) {
	testtier.Checkout(t, root)
	parts := tables()
	parts["commands"] = commands(t)
	parts["keys"] = keyTable()
	parts["findings"] = knownBugTable()
	parts["found"], parts["costs"] = found(t)
	for _, page := range manualPages(t) {
		text := capsizetest.ReadFile(t, page)
		now := generated.ReplaceAllStringFunc(text, func(part string) string {
			name := generated.FindStringSubmatch(part)[1]
			if parts[name] == "" {
				t.Errorf("%s: there is no list %q", page, name)
			}
			return fmt.Sprintf("<!-- generated: %s -->\n\n%s\n<!-- end -->", name, parts[name])
		})
		if *update {
			if err := os.WriteFile(page, []byte(now), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if now != text {
			t.Errorf("docs/%s is out of date; run: go test ./cmd/capsize -run TestManual -update", filepath.Base(page))
		}
	}
}

// TestManualQuotesTheExamples keeps the Go code of the pages working: all of it is in examples that have tests.
func TestManualQuotesTheExamples(t *testing.T) {
	examples := capsizetest.ReadFile(t, root+"/cmd/cli/testdata/own/main.go") + capsizetest.ReadFile(t, root+"/targets/virtual/quorum/store_test.go") +
		capsizetest.ReadFile(t, "internal/replays/testdata/cache/cache_test.go") + capsizetest.ReadFile(t, root+"/targets/program/examples/relay/main.go")
	quotes := 0
	for _, page := range append(manualPages(t), root+"/README.md") {
		for _, quote := range strings.Split(capsizetest.ReadFile(t, page), "```go\n")[1:] {
			quotes++
			if code, _, _ := strings.Cut(quote, "```"); !strings.Contains(examples, code) {
				t.Errorf("%s has Go code that is in no example:\n%s", page, code)
			}
		}
	}
	if quotes < 6 {
		t.Errorf("only %d pieces of Go code were found", quotes)
	}
}

func TestTheIndexLeadsToEveryPage(t *testing.T) {
	for _, page := range manualPages(t) {
		if filepath.Base(filepath.Dir(page)) == "datastores" {
			continue // the tests in targets generate their index, in docs/datastores.md
		}
		index := filepath.Join(filepath.Dir(page), "README.md")
		if page != index && !strings.Contains(capsizetest.ReadFile(t, index), "]("+filepath.Base(page)) {
			t.Errorf("%s has no link to %s", index, filepath.Base(page))
		}
	}
}

// manualPages returns the paths of the pages in docs/ and its subdirectories.
func manualPages(t *testing.T) []string {
	t.Helper()
	var pages []string
	for _, pattern := range []string{"/docs/*.md", "/docs/*/*.md"} {
		found, err := filepath.Glob(root + pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no page matches %s (%v)", pattern, err)
		}
		pages = append(pages, found...)
	}
	return pages
}

// says returns what capsize prints.
func says(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), capsizetest.Variable+"=1")
	text, err := cmd.Output()
	if err != nil {
		t.Fatalf("capsize %s: %v", strings.Join(args, " "), err)
	}
	return string(text)
}

// commands describes each command by its help, and then the topics that have the other flags. It leaves out a topic whose flags are all in
// the table of plan keys.
func commands(t *testing.T) string {
	index, text := "| command | description |\n| --- | --- |\n", new(strings.Builder)
	for _, listed := range listedCommand.FindAllStringSubmatch(says(t, "help", "commands"), -1) {
		index += fmt.Sprintf("| [%s](#%[1]s) | %s |\n", listed[1], listed[2])
		text.WriteString(section(listed[1], says(t, listed[1], "--help"), "\nUsage:\n"))
	}

	_, topics, _ := strings.Cut(says(t, "--help"), "topics:\n  commands ")
	for topic := range strings.FieldsSeq(topics) {
		if help := says(t, "help", topic); !hasOnlyPlanKeys(help) {
			text.WriteString(section("help "+topic, help, "\nFlags:\n"))
		}
	}
	return index + "\n" + strings.TrimSuffix(text.String(), "\n")
}

var (
	listedCommand = regexp.MustCompile(`(?m)^  ([a-z]+)  +(.*)$`)
	listedFlag    = regexp.MustCompile(`(?m)^  (?:-\w, |    )--([\w-]+)`)
)

// hasOnlyPlanKeys reports whether every flag on a page of the help sets a key of a plan.
func hasOnlyPlanKeys(help string) bool {
	for _, listed := range listedFlag.FindAllStringSubmatch(help, -1) {
		if !slices.ContainsFunc(plans.Declarations(), func(key plankey.Key) bool { return key.FlagName() == listed[1] }) {
			return false
		}
	}
	return true
}

// section converts a page of the help to Markdown. What follows verbatimFrom keeps its layout.
func section(title, help, verbatimFrom string) string {
	about, verbatim, _ := strings.Cut(help, verbatimFrom)
	text := "### " + title + "\n\n"
	for paragraph := range strings.SplitSeq(strings.TrimSpace(about), "\n\n") {
		if strings.HasPrefix(paragraph, " ") {
			paragraph = "```text\n" + paragraph + "\n```"
		}
		text += paragraph + "\n\n"
	}
	return text + "```text\n" + strings.TrimRight(verbatim, "\n") + "\n```\n\n"
}

// tables returns the lists of the program, by name.
func tables() map[string]string {
	faults, models := []string{"fault | effect | examples"}, []string{"model | description | functions"}
	for _, f := range nemesis.All() {
		faults = append(faults, row(f.Name, f.Doc, f.Examples...))
	}
	for _, m := range workloads.Models() {
		models = append(models, row(m.Name, m.Doc, m.Functions...))
	}
	loads, guarantees := []string{"workload | description | functions"}, []string{"guarantee | meaning | implies"}
	for _, w := range workloads.All() {
		loads = append(loads, row(w.Name, w.Doc, w.Kinds...))
	}
	for _, g := range harness.Guarantees() {
		var weaker []string
		for _, h := range harness.Guarantees() {
			if g != h && g.Includes(h) {
				weaker = append(weaker, string(h))
			}
		}
		guarantees = append(guarantees, row(string(g), g.Doc(), weaker...))
	}
	sound, bugs := []string{"target | description | promises"}, []string{"target | planted bug | workload and faults that expose it"}
	settings := []string{"parameter | meaning | values other than the default"}
	for _, t := range targets.All() {
		if _, isServer := t.(harness.Builder); isServer {
			continue // each datastore has a page of its own
		}
		about := t.(harness.Describer).About()
		promises := make([]string, len(about.Promises))
		for i, g := range about.Promises {
			promises[i] = string(g)
		}
		if about.Bug == "" {
			for i, page := range strings.Fields(about.Source) {
				about.Summary += fmt.Sprintf(" [%d](%s)", i+1, page)
			}
			line := row(t.Name(), about.Summary, promises...)
			for _, e := range about.Exclusions {
				line += fmt.Sprintf("; excludes [%s](%s)", e, e.Source)
			}
			sound = append(sound, line)
		} else {
			bugs = append(bugs, row(t.Name(), about.Bug, about.Recommended.Workload, about.Recommended.Nemesis))
		}
		for _, s := range harness.SettingsOf(t) {
			if line := row(s.Name, s.Doc, s.Values...); !slices.Contains(settings, line) {
				settings = append(settings, line)
			}
		}
	}
	made := map[string]string{}
	for name, rows := range map[string][]string{"faults": faults, "models": models, "workloads": loads, "guarantees": guarantees,
		"targets": sound, "bugs": bugs, "settings": settings} {
		made[name] = "| " + strings.Join(slices.Insert(rows, 1, "--- | --- | ---"), " |\n| ") + " |\n"
	}
	return made
}

// row returns the cells of a table.
func row(name, about string, words ...string) string {
	line := fmt.Sprintf("`%s` | %s | ", name, about)
	if len(words) > 0 {
		line += "`" + strings.ReplaceAll(strings.Join(words, "`, `"), "|", `\|`) + "`"
	}
	return line
}

// keyTable lists the keys of a plan for one run, under the groups of their flags.
func keyTable() string {
	keys := plans.Declarations()
	slices.SortStableFunc(keys, func(a, b plankey.Key) int {
		return slices.Index(plankey.Groups, a.Group) - slices.Index(plankey.Groups, b.Group)
	})
	notes := []struct {
		trait plankey.Traits
		text  string
	}{
		{plankey.Program, "own server"}, {plankey.Role, "role"}, {plankey.Executes | plankey.SendsVariables, "approval"},
		{plankey.Shell, "shell"}, {plankey.ZeroIsValue, "zero counts"},
	}

	rows := []string{"key | flag | meaning | notes", "--- | --- | --- | ---"}
	for _, key := range keys {
		name := "`" + key.Name + "`"
		if key.Page != "" {
			name = fmt.Sprintf("[%s](%s)", name, key.Page)
		}
		flag := ""
		if key.FlagName() != "" {
			flag = "`--" + key.FlagName() + "`"
		}
		if key.Shorthand != "" {
			flag += ", `-" + key.Shorthand + "`"
		}
		var marks []string
		for _, note := range notes {
			if key.Is(note.trait) {
				marks = append(marks, note.text)
			}
		}
		if key.Separator != "" {
			marks = append(marks, "pairs")
		}
		rows = append(rows, strings.Join([]string{name, flag, cmp.Or(key.InFile, key.Help), strings.Join(marks, ", ")}, " | "))
	}
	return "| " + strings.Join(rows, " |\n| ") + " |\n"
}
