package runreport

import (
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// tuningOf describes each tuning parameter of a run: "election=200ms (election timeout)".
func tuningOf(info harness.RunInfo) []string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(info.Tuning)) {
		text := layout.Clean(name, 40) + "=" + layout.Clean(info.Tuning[name], 120)
		if doc := info.TuningDocs[name]; doc != "" {
			text += " (" + layout.Clean(doc, 120) + ")"
		}
		all = append(all, text)
	}
	return all
}

// tuningText is the sentence about a run's tuning parameters, or "" if it has only its defaults.
func tuningText(info harness.RunInfo) string {
	switch text := strings.Join(tuningOf(info), ", "); {
	case text == "", info.Application != nil && info.Tuning.String() == replay.OrderedJournal:
		return ""
	case info.Runtime == harness.VirtualRuntime:
		return "Simulation parameters (--tuning): " + text
	default:
		return "Tuning parameters (--tuning): " + text
	}
}

// configurationFacts lists the options and the tuning parameters of a run.
func configurationFacts(info harness.RunInfo) []layout.Fact {
	var list []layout.Fact
	for _, option := range optionsOf(info.Target) {
		list = append(list, layout.Fact{Label: "option", Text: option})
	}
	for _, parameter := range tuningOf(info) {
		list = append(list, layout.Fact{Label: "tuning", Text: parameter})
	}
	return list
}

// optionsOf returns the options in a target's full name, as NAME=VALUE.
func optionsOf(target string) []string {
	options := record.OptionsIn(target).Pairs()
	for i, option := range options {
		options[i] = layout.Clean(option, layout.MaxSentenceLength)
	}
	return options
}

// promisedBy follows "which" in a sentence about a broken promise. capsize cannot know which options void a vendor's promise, as
// fsync=off does, so it names them all.
func promisedBy(target string) string {
	options := optionsOf(target)
	if len(options) == 0 {
		return layout.Clean(target, 60) + " promises"
	}
	name, _ := record.SplitOptions(target)
	return layout.Clean(name, 60) + " promises. This run set " + layout.Clean(prose.And(options), layout.MaxSentenceLength) + ", which may void that promise"
}
