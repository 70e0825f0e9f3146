package report

import (
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/prose"
	"github.com/capsize-dev/capsize/internal/replay"
)

// tuningOf describes each tuning parameter of a run: "election=200ms (election timeout)". Runs of earlier releases did
// not record the descriptions.
func tuningOf(info harness.RunInfo) []string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(info.Tuning)) {
		text := clean(name, 40) + "=" + clean(info.Tuning[name], 120)
		if doc := info.TuningDocs[name]; doc != "" {
			text += " (" + clean(doc, 120) + ")"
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
func configurationFacts(info harness.RunInfo) []fact {
	var list []fact
	for _, option := range optionsOf(info.Target) {
		list = append(list, fact{"option", option})
	}
	for _, parameter := range tuningOf(info) {
		list = append(list, fact{"tuning", parameter})
	}
	return list
}

// optionsOf returns the options in a target's full name, as NAME=VALUE.
func optionsOf(target string) []string {
	options := harness.OptionsIn(target).Pairs()
	for i, option := range options {
		options[i] = clean(option, longestSentence)
	}
	return options
}

// targetName returns a target's name as reports show it. A name with options may be longer, because two of them often differ only at the end.
func targetName(target string) string {
	if len(harness.OptionsIn(target)) > 0 {
		return clean(target, longestWord)
	}
	return clean(target, 60)
}

// promisedBy follows "which" in a sentence about a broken promise. capsize cannot know which options void a vendor's promise, as
// fsync=off does, so it names them all.
func promisedBy(target string) string {
	options := optionsOf(target)
	if len(options) == 0 {
		return clean(target, 60) + " promises"
	}
	name, _ := harness.SplitOptions(target)
	return clean(name, 60) + " promises. This run set " + clean(prose.And(options), longestSentence) + ", which may void that promise"
}
