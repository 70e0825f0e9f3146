package lookup

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/reference"
	"github.com/capsize-dev/capsize/internal/text/slice"
	"github.com/capsize-dev/capsize/nemesis"
)

func faultsPage(faults []nemesis.Kind) reference.Page {
	entries := slice.Map(faults, func(f nemesis.Kind) reference.Entry {
		return reference.Entry{
			Name: f.Name, Text: reference.Paragraphs(reference.Sentence(f.Doc), f.Details),
			Facts: []reference.Fact{{Label: "examples", Text: reference.Code(f.Examples...)}},
		}
	})
	return reference.Page{
		File: "faults.md", Title: "Faults", Summary: "what each fault does, with its arguments",
		Intro:    "Name a fault with `--nemesis`. [Choose faults](../faults.md) explains the selectors after the colon, and which runtimes support each fault.",
		Sections: []reference.Section{{Kind: "fault", Entries: entries}},
	}
}

func workloadsPage(parts plans.Parts) reference.Page {
	entries := slice.Map(parts.Workloads, func(w harness.Workload) reference.Entry {
		isUnchecked := func(g harness.Guarantee) bool { return !slices.Contains(parts.Checking(g), w.Name) }
		return reference.Entry{
			Name: w.Name, Text: reference.Paragraphs(reference.Sentence(w.Doc), w.Details),
			Facts: []reference.Fact{
				{Label: "operations", Text: reference.Code(w.Kinds...)},
				{Label: "checks", Text: reference.Code(strongest(slices.DeleteFunc(consistency.Guarantees(), isUnchecked))...)},
			},
		}
	})
	return reference.Page{
		File: "workloads.md", Title: "Workloads", Summary: "what the clients do, and which guarantees that checks",
		Intro: "Choose a workload with `--workload`. Each one checks the [guarantees](guarantees.md) that its entry names, and most of those " +
			"that they imply.",
		Sections: []reference.Section{{Kind: "workload", Entries: entries}},
	}
}

// strongest leaves out the guarantees that others of the list imply.
func strongest(all []harness.Guarantee) []harness.Guarantee {
	return slices.DeleteFunc(slices.Clone(all), func(g harness.Guarantee) bool {
		return slices.ContainsFunc(all, func(other harness.Guarantee) bool { return other != g && other.Includes(g) })
	})
}

func modelsPage(models []checkers.Model) reference.Page {
	row := func(name, doc string) reference.Entry {
		return reference.Entry{Name: name, Facts: []reference.Fact{{Label: "description", Text: doc}}}
	}
	return reference.Page{
		File: "models.md", Title: "Models and formats", Summary: "the histories that `capsize check` reads",
		Intro: "[`capsize check`](../histories.md) guesses both from the file. To override a guess, pass `--model` or `--format`.",
		Sections: []reference.Section{
			{Title: "Models", Kind: "model", IsTable: true, Entries: slice.Map(models, func(m checkers.Model) reference.Entry {
				return row(m.Name, m.Doc)
			})},
			{Title: "Formats", Kind: "format", IsTable: true, Entries: slice.Map(history.Formats(), func(f history.Format) reference.Entry {
				return row(f.Name, f.Doc)
			})},
		},
	}
}

func guaranteesPage(parts plans.Parts) reference.Page {
	entries := slice.Map(consistency.Guarantees(), func(g harness.Guarantee) reference.Entry {
		implied := slices.DeleteFunc(consistency.Guarantees(), func(other harness.Guarantee) bool { return other == g || !g.Includes(other) })
		checking := parts.Checking(g)
		workloads := reference.Code(checking...)
		if len(checking) == len(parts.Workloads) {
			workloads = "all"
		}
		return reference.Entry{
			Name: string(g), Text: reference.Paragraphs(reference.Sentence(g.Doc())),
			Facts: []reference.Fact{{Label: "implies", Text: reference.Code(implied...)}, {Label: "workloads", Text: workloads}},
		}
	})
	return reference.Page{
		File: reference.Guarantees, Title: "Guarantees", Summary: "what `--require` and `promises` accept",
		Intro: "A target [promises](../verdicts.md#promises-and-requirements) some of these guarantees, and you can require others. " +
			"Each entry names the workloads that can check it. [Anomalies](anomalies.md) shows what a violation looks like. The key " +
			"[`require`](plan-keys.md#require) also takes limits such as `recovery=5s`.",
		Sections: []reference.Section{{Kind: "guarantee", Entries: entries}},
	}
}

func storesPage(targets []harness.Target) reference.Page {
	var sound, planted, parameters []reference.Entry
	for _, target := range targets {
		if !isCompiledIn(target) {
			continue
		}
		about := harness.AboutOf(target)
		if about.Bug == "" {
			sound = append(sound, product.EntryOf(target.Name(), about))
		} else {
			planted = append(planted, reference.Entry{Name: target.Name(), Facts: []reference.Fact{
				{Label: "planted bug", Text: about.Bug},
				{Label: "exposed by", Text: reference.Code(about.Recommended.Workload, about.Recommended.Nemesis)},
			}})
		}
		for _, s := range harness.SettingsOf(target) {
			if !slices.ContainsFunc(parameters, func(e reference.Entry) bool { return e.Name == s.Name }) {
				parameters = append(parameters, product.ParameterEntry(s))
			}
		}
	}
	return reference.Page{
		File: "raft-and-lww.md", Title: "The stores raft and lww", Summary: "the stores that are compiled into capsize, and their planted bugs",
		Intro: "These stores are part of capsize, so they run on any machine. The variants with planted bugs test capsize itself. " +
			"The parameters `disks` and `links` work only in simulation, and so does the fault `clock` for `raft`.",
		Sections: []reference.Section{
			{Title: "Targets", Kind: "target", IsTable: true, Entries: sound},
			{Title: "Tuning", Kind: "tuning parameter", IsTable: true, Entries: parameters},
			{Title: "Planted bugs", Kind: "target", IsTable: true, Entries: planted},
		},
	}
}
