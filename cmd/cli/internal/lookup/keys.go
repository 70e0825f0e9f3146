package lookup

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

const keysIntro = "A plan is a YAML file that describes a test. `capsize run`, `contract` and `nightly` use `capsize.yaml` unless you name " +
	"another plan or a target. A flag overrides its key, and a missing key means what the target recommends. A [nightly plan](../nights.md#plans) " +
	"may also have the lists `targets`, `workloads`, `faults`, `settings` and `bugs`."

func keysPage() reference.Page {
	titles := []struct {
		group plankey.Group
		title string
	}{
		{"", "Keys without a flag"}, {plankey.Workload, "The load"}, {plankey.Faults, "The faults"}, {plankey.Cluster, "The cluster"},
		{plankey.OwnServer, "Your server"}, {plankey.Requests, "Your requests"}, {plankey.Run, "The run and its verdict"},
	}
	page := reference.Page{File: "plan-keys.md", Title: "Plan keys", Summary: "every key of a plan, and its flag", Intro: keysIntro}
	for _, t := range titles {
		section := reference.Section{Title: t.title, Kind: "plan key"}
		for _, key := range plans.Declarations() {
			if key.Group == t.group {
				section.Entries = append(section.Entries, keyEntry(key))
			}
		}
		page.Sections = append(page.Sections, section)
	}
	return page
}

func keyEntry(key plankey.Key) reference.Entry {
	entry := reference.Entry{Name: key.Name, Text: reference.Paragraphs(reference.Sentence(cmp.Or(key.InFile, key.Help)), key.Details)}
	var flags []string
	if name := key.FlagName(); name != "" {
		entry.OtherNames = append(entry.OtherNames, name)
		flags = append(flags, "--"+name)
	}
	if key.Shorthand != "" {
		flags = append(flags, "-"+key.Shorthand)
	}
	entry.Facts = []reference.Fact{{Label: "flag", Text: reference.Code(flags...)}, {Label: "notes", Text: notesOn(key)}}
	if key.Page != "" {
		page, _, _ := strings.Cut(key.Page, "#")
		entry.Facts = append(entry.Facts, reference.Fact{Label: "see", Text: fmt.Sprintf("[%s](../%s)", page, key.Page)})
	}
	return entry
}

func notesOn(key plankey.Key) string {
	var notes []string
	add := func(applies bool, note string) {
		if applies {
			notes = append(notes, note)
		}
	}
	add(key.Is(plankey.Program), "not for a built-in target")
	add(key.Is(plankey.Role), "a role may have it")
	add(key.Is(plankey.Executes), "needs trust")
	add(key.Is(plankey.SendsVariables), "needs trust with `{env:NAME}`")
	add(key.Is(plankey.ZeroIsValue), "an explicit zero counts")
	add(key.Separator != "", "a mapping, or a list of items as the flag takes them")
	return strings.Join(notes, "; ")
}
