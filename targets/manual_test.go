package targets_test

import (
	"flag"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/workloads"
)

var update = flag.Bool("update", false, "regenerate the tables on the datastores' pages")

const pages = "../docs/datastores"

func TestManualHasAPageForEachDatastore(t *testing.T) {
	testtier.Checkout(t, "..")
	index := table{{"datastore", "`speaks`", "port"}}
	for _, d := range builtin.Datastores() {
		page := checkPage(t, path.Join(pages, d.Name+".md"), "targets/"+d.Name, describe(d))
		title, _, _ := strings.Cut(strings.TrimPrefix(page, "# "), "\n")
		index.add(fmt.Sprintf("[%s](datastores/%s.md)", title, d.Name), code(d.Protocol().Name), fmt.Sprint(d.Protocol().Port))
	}
	checkPage(t, pages+".md", "targets/internal/builtin", index.String())

	if files, _ := os.ReadDir(pages); len(files) != len(builtin.Datastores()) {
		t.Errorf("%s has %d files, but there are %d datastores", pages, len(files), len(builtin.Datastores()))
	}
}

// checkPage compares or updates the part of a page that is generated from a package, and returns the page.
func checkPage(t *testing.T, file, source, content string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	begin, end := "<!-- generated from "+source+" -->\n", "<!-- end -->"
	part := regexp.MustCompile("(?s)" + begin + ".*?" + end)
	if !part.Match(text) {
		t.Fatalf("%s lacks these lines:\n%s%s", file, begin, end)
	}

	now := part.ReplaceAllLiteralString(string(text), begin+"\n"+content+end)
	if *update {
		if err := os.WriteFile(file, []byte(now), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if now != string(text) {
		t.Errorf("%s is out of date; run: go test ./targets -run TestManual -update", file)
	}
	return now
}

// describe returns the sections that follow from a datastore's declaration.
func describe(d builtin.Datastore) string {
	var text strings.Builder
	section := func(title string, tables ...table) {
		if len(tables[0]) > 1 {
			fmt.Fprintf(&text, "## %s\n\n", title)
			for _, t := range tables {
				text.WriteString(t.String())
			}
		}
	}
	section("Targets", promiseTable(d), runtimeTable(d))
	section("Settings", overrideTable(d), tuningTable(d))
	section("Admin commands", adminTable(d))
	section("Known bugs", bugTable(d))
	return text.String()
}

func promiseTable(d builtin.Datastore) table {
	t := table{{"target", "description", "promises"}}
	add := func(name, summary string, about harness.About) {
		for i, page := range strings.Fields(about.Source) {
			summary += fmt.Sprintf(" [%d](%s)", i+1, page)
		}
		promises := code(about.Promises...)
		for _, e := range about.Exclusions {
			promises += fmt.Sprintf("; excludes [%s](%s)", e, e.Source)
		}
		t.add(name, summary, promises)
	}
	for _, target := range d.Targets() {
		about := harness.AboutOf(target)
		add(code(target.Name()), about.Summary, about)
	}
	about := d.Protocol().Family.About
	add("a Compose project", "by default with the workload "+code(about.Recommended.Workload), about)
	return t
}

func runtimeTable(d builtin.Datastore) table {
	t := grouped(d, []string{"default image", "workloads"}, func(target harness.Target) [][]string {
		about := harness.AboutOf(target)
		return [][]string{{code(about.Image), servedBy(about.Client)}}
	})
	if own := servedBy(d.Protocol().Client); own != t[1][1] {
		t.add("your own", own, "a Compose project, or a server that speaks the protocol")
	}
	return t
}

func servedBy(client harness.Client) string {
	var served []string
	for _, w := range workloads.All() {
		if w.Accepts(client) == nil {
			served = append(served, w.Name)
		}
	}
	return code(served...)
}

func overrideTable(d builtin.Datastore) table {
	return grouped(d, []string{"setting", "value", "vendor's default"}, func(target harness.Target) (rows [][]string) {
		for _, o := range harness.AboutOf(target).Overrides {
			name := code(o.Name)
			if o.Timeout {
				name += " (timeout)"
			}
			rows = append(rows, []string{name, code(o.Value), code(o.Default)})
		}
		return rows
	})
}

func tuningTable(d builtin.Datastore) table {
	return grouped(d, []string{"tuning parameter", "meaning", "values"}, func(target harness.Target) (rows [][]string) {
		for _, s := range harness.SettingsIn(target, harness.ContainerRuntime) {
			rows = append(rows, []string{code(s.Name), s.Doc, code(s.Values...)})
		}
		return rows
	})
}

func adminTable(d builtin.Datastore) table {
	ofProject := d.Protocol().Spec(nodes.Access{}).AdminCommands()
	return grouped(d, []string{"command", "effect", "in Compose"}, func(target harness.Target) (rows [][]string) {
		for _, command := range target.(containers.Target).Spec.Admin {
			inProject := "no"
			if slices.Contains(ofProject, command.Name) {
				inProject = "yes"
			}
			rows = append(rows, []string{code(command.Name), command.Doc, inProject})
		}
		return rows
	})
}

// bugTable leaves the details to docs/evidence/README.md.
func bugTable(d builtin.Datastore) table {
	return grouped(d, []string{"bug"}, func(target harness.Target) (rows [][]string) {
		for _, bug := range harness.AboutOf(target).KnownBugs {
			rows = append(rows, []string{fmt.Sprintf("[%s](../%s)", bug.Title, strings.TrimPrefix(bug.Page, "docs/"))})
		}
		return rows
	})
}

// grouped returns each distinct row of a datastore's targets once. Unless all targets have all rows, a last column says which have it.
func grouped(d builtin.Datastore, header []string, rowsOf func(harness.Target) [][]string) table {
	var rows [][]string
	var owners [][]string
	var all []string
	for _, target := range d.Targets() {
		all = append(all, target.Name())
		for _, row := range rowsOf(target) {
			i := slices.IndexFunc(rows, func(other []string) bool { return slices.Equal(other, row) })
			if i < 0 {
				i = len(rows)
				rows = append(rows, row)
				owners = append(owners, nil)
			}
			owners[i] = append(owners[i], target.Name())
		}
	}
	if !slices.ContainsFunc(owners, func(names []string) bool { return len(names) < len(all) }) {
		return append(table{header}, rows...)
	}

	t := table{append(header, "targets")}
	for i, row := range rows {
		t.add(append(row, describeSubset(owners[i], all))...)
	}
	return t
}

// describeSubset names some targets, or the others if they are fewer.
func describeSubset(some, all []string) string {
	var others []string
	for _, name := range all {
		if !slices.Contains(some, name) {
			others = append(others, code(name))
		}
	}
	switch {
	case len(others) == 0:
		return "all"
	case 2*len(others) < len(some):
		return "all but " + prose.And(others)
	}
	return code(some...)
}

// table has a header, followed by its rows.
type table [][]string

func (t *table) add(cells ...string) { *t = append(*t, cells) }

// String returns the table in Markdown, or "" if it has no rows.
func (t table) String() string {
	if len(t) == 1 {
		return ""
	}
	var text strings.Builder
	for _, row := range slices.Insert(slices.Clone(t), 1, slices.Repeat([]string{"---"}, len(t[0]))) {
		fmt.Fprintf(&text, "| %s |\n", strings.Join(row, " | "))
	}
	return text.String() + "\n"
}

// code returns a list of words in code spans.
func code[Word ~string](words ...Word) string {
	spans := make([]string, len(words))
	for i, word := range words {
		spans[i] = "`" + strings.ReplaceAll(string(word), "|", `\|`) + "`"
	}
	return strings.Join(spans, ", ")
}
