package builtin

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/reference"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Reference returns the datastore's page, which says which of some workloads it serves.
func (d Datastore) Reference(workloads []harness.Workload) reference.Page {
	manual := d.Protocol().Family.Manual
	table := func(title, kind string, rowsOf func(harness.Target) []reference.Entry) reference.Section {
		return reference.Section{Title: title, Kind: kind, IsTable: true, Entries: d.distinctRows(rowsOf)}
	}
	imageRows := func(target harness.Target) []reference.Entry {
		about := harness.AboutOf(target)
		return []reference.Entry{{Name: about.Image, Facts: []reference.Fact{{Label: "workloads", Text: servedBy(about.Client, workloads)}}}}
	}
	var targets []reference.Entry
	for _, target := range d.Targets() {
		targets = append(targets, product.EntryOf(target.Name(), harness.AboutOf(target)))
	}
	return reference.Page{
		File: reference.File("datastores/" + d.Name + ".md"), Title: manual.Name,
		Summary: "the targets `" + d.Targets()[0].Name() + "` and so on, and your own cluster",
		Intro:   "[Built-in datastores](../../datastores.md) explains targets, versions and options.",
		Sections: []reference.Section{
			{Kind: "datastore", Entries: []reference.Entry{d.entry(workloads)}},
			{Title: "Targets", Kind: "target", IsTable: true, Entries: targets},
			table("Images and workloads", "image", imageRows),
			table("Changed settings", "setting", overrideRows),
			table("Tuning", "tuning parameter", tuningRows),
			table("Admin commands", "admin command", d.adminRows),
			{Title: "Known bugs", Kind: "known bug", Entries: d.distinctRows(bugEntries)},
		},
	}
}

func (d Datastore) entry(workloads []harness.Workload) reference.Entry {
	protocol := d.Protocol()
	manual, about := protocol.Family.Manual, protocol.Family.About
	return reference.Entry{
		Name: "Using " + manual.Name, OtherNames: append([]string{d.Name}, protocol.Family.Words...), Text: reference.Paragraphs(manual.About),
		Facts: []reference.Fact{
			{Label: "protocol", Text: fmt.Sprintf("`speaks: %s`, on port %d", protocol.Name, protocol.Port)},
			{Label: "your own cluster", Text: manual.OwnCluster},
			{Label: "its promises", Text: product.PromisesEntry(about)},
			{Label: "its workloads", Text: fmt.Sprintf("%s; by default `%s`", servedBy(protocol.Client, workloads), about.Recommended.Workload)},
			{Label: "its login", Text: manual.Login},
			{Label: "as a role", Text: manual.AsRole},
			{Label: "versions and options", Text: manual.Options},
			{Label: "faults", Text: manual.Faults},
		},
	}
}

func servedBy(client harness.Client, workloads []harness.Workload) string {
	var served []string
	for _, w := range workloads {
		if w.Accepts == nil || w.Accepts(client) == nil {
			served = append(served, w.Name)
		}
	}
	return reference.Code(served...)
}

func overrideRows(target harness.Target) (rows []reference.Entry) {
	for _, o := range harness.AboutOf(target).Overrides {
		value := reference.Code(o.Value)
		if o.Timeout {
			value += " (a timeout)"
		}
		facts := []reference.Fact{{Label: "value", Text: value}, {Label: "vendor's default", Text: reference.Code(o.Default)}}
		rows = append(rows, reference.Entry{Name: o.Name, Facts: facts})
	}
	return rows
}

func tuningRows(target harness.Target) (rows []reference.Entry) {
	for _, s := range harness.SettingsIn(target, harness.ContainerRuntime) {
		rows = append(rows, product.ParameterEntry(s))
	}
	return rows
}

func (d Datastore) adminRows(target harness.Target) (rows []reference.Entry) {
	ofProject := d.Protocol().Spec(nodes.Access{}).AdminCommands()
	for _, command := range target.(containers.Target).Spec.Admin {
		inProject := "no"
		if slices.Contains(ofProject, command.Name) {
			inProject = "yes"
		}
		facts := []reference.Fact{{Label: "effect", Text: command.Doc}, {Label: "in Compose", Text: inProject}}
		rows = append(rows, reference.Entry{Name: command.Name, Facts: facts})
	}
	return rows
}

func bugEntries(target harness.Target) (entries []reference.Entry) {
	for _, bug := range harness.AboutOf(target).KnownBugs {
		link := fmt.Sprintf("[the evidence](../../%s)", strings.TrimPrefix(bug.Page, "docs/"))
		facts := []reference.Fact{{Label: "conditions", Text: bug.Conditions}, {Label: "see", Text: link}}
		entries = append(entries, reference.Entry{Name: bug.Title, Facts: facts})
	}
	return entries
}

// distinctRows returns each row of the datastore's targets once. A row that only some targets have names them.
func (d Datastore) distinctRows(rowsOf func(harness.Target) []reference.Entry) (rows []reference.Entry) {
	var owners [][]string
	var all []string
	for _, target := range d.Targets() {
		all = append(all, target.Name())
		for _, row := range rowsOf(target) {
			i := slices.IndexFunc(rows, func(other reference.Entry) bool { return reflect.DeepEqual(other, row) })
			if i < 0 {
				i = len(rows)
				rows = append(rows, row)
				owners = append(owners, nil)
			}
			owners[i] = append(owners[i], target.Name())
		}
	}
	for i := range rows {
		rows[i].Facts = append(rows[i].Facts, reference.Fact{Label: "only for", Text: describeSubset(owners[i], all)})
	}
	return rows
}

// describeSubset names some targets, or the others if they are far fewer. It returns "" for all targets.
func describeSubset(some, all []string) string {
	var others []string
	for _, name := range all {
		if !slices.Contains(some, name) {
			others = append(others, reference.Code(name))
		}
	}
	switch {
	case len(others) == 0:
		return ""
	case 2*len(others) < len(some):
		return "all but " + prose.And(others)
	}
	return reference.Code(some...)
}
