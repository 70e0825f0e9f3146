package harness

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// This file brings the results.json of earlier releases to today's form, if it has today's schema.

// storedResults is results.json as any release with that schema has written it.
type storedResults struct {
	Results

	StoredFaults      []storedFault     `json:"faults"`
	StoredFindings    []storedFinding   `json:"findings"`
	StoredUnconfirmed []storedFinding   `json:"unconfirmed"`
	StoredErrorKind   *record.ErrorKind `json:"error_kind"` // nil if the release did not classify errors
}

type storedFault struct {
	record.FaultResult
	Effects *history.Effects `json:"effects"` // nil if the release did not record them
}

type storedFinding struct {
	Finding
	FormerCrash string `json:"former_crash"`
}

// resultsMigrations apply in this order. Add a new one at the end, and never remove one.
var resultsMigrations = []func(*storedResults){
	inferEffects,
	cutFaultsFromExplanations,
	classifyResultsError,
	addPhrases,
	markErased,
	measureServed,
	addOutages,
	addEndings,
	respellResults,
}

// current returns the results in today's form. Their Dir must be set.
func (file storedResults) current() Results {
	file.Faults = unwrap(file.StoredFaults, func(f storedFault) record.FaultResult {
		f.FaultResult.Effects = *cmp.Or(f.Effects, &history.Effects{})
		return f.FaultResult
	})
	file.Findings = unwrap(file.StoredFindings, func(f storedFinding) Finding { return f.Finding })
	file.Unconfirmed = unwrap(file.StoredUnconfirmed, func(f storedFinding) Finding { return f.Finding })
	file.ErrorKind = *cmp.Or(file.StoredErrorKind, new(record.ErrorKind))

	migrate(&file, resultsMigrations[min(max(file.Revision, 0), len(resultsMigrations)):])
	file.Revision = len(resultsMigrations)
	return file.Results
}

// unwrap keeps the difference between a missing list and an empty one.
func unwrap[Stored, Current any](stored []Stored, current func(Stored) Current) []Current {
	if stored == nil {
		return nil
	}
	all := make([]Current, len(stored))
	for i, s := range stored {
		all[i] = current(s)
	}
	return all
}

func inferEffects(file *storedResults) {
	for i, f := range file.StoredFaults {
		if f.Effects == nil && f.State != string(history.Skipped) {
			file.Faults[i].Effects = history.InferEffects(f.Fault)
		}
	}
}

// cutFaultsFromExplanations removes a sentence that repeats [Finding].Faults. The releases that wrote it did not
// classify errors either.
func cutFaultsFromExplanations(file *storedResults) {
	if file.StoredErrorKind != nil {
		return
	}
	for i, f := range file.Findings {
		text, _, _ := strings.Cut(f.Explanation, "On at the time: ")
		file.Findings[i].Explanation = strings.TrimSpace(text)
	}
}

func classifyResultsError(file *storedResults) {
	file.ErrorKind = storedErrorKind(file.StoredErrorKind, file.Error)
}

// addPhrases applies to the releases in which datatypes had no phrases. The list is complete for them, so it never grows.
func addPhrases(file *storedResults) {
	if file.Phrases != nil {
		return
	}
	const held = "reported {key} as held"
	file.Phrases = map[string]Phrase{
		"dequeue": {Text: "dequeued {output} from {key}", IfEmpty: "reported {key} as empty"},
		"acquire": {Text: "granted {key}", IfValue: "granted {key}, token {output}", IfFalse: held},
		"lease":   {Text: "granted {key} for {input} ms, token {output}", IfFalse: held},
		"release": {Text: "released {key}"},
	}
}

// markErased relies on the wipe of a majority being the only excuse that left no mark on its finding.
func markErased(file *storedResults) {
	for i, f := range file.Findings {
		isExcused := !f.Promised && !f.Required && f.Breaks(file.Promises) != ""
		if isExcused && f.Excluded == nil && f.Guarantee != DetectsDamage {
			file.Findings[i].Erased = true
		}
	}
}

// measureServed measures who was served slowly, or served at all, if the file does not say. Stored metrics are kept.
func measureServed(file *storedResults) {
	hasSlow := func(f record.FaultResult) bool {
		return f.Served.SlowReads != record.Sides{} || f.Served.SlowWrites != record.Sides{}
	}
	if len(file.Faults) == 0 || slices.ContainsFunc(file.Faults, hasSlow) {
		return
	}
	rec, err := Open(file.Dir)
	if err != nil {
		return // whoever needs the history reports that
	}

	for i, measured := range facts.WithServed(file.Faults, rec.History, rec.Info, file.WrongOps()) {
		served := &file.Faults[i].Served
		if *served == (record.Served{}) {
			*served = measured.Served
		}
		served.SlowReads = measured.Served.SlowReads
		served.SlowWrites = measured.Served.SlowWrites
	}
}

// addOutages takes the lengths of outages from the nearest metrics that the file has.
func addOutages(file *storedResults) {
	for i, f := range file.Faults {
		if f.Served.Outage == nil && f.NoAnswer.Others != nil {
			gap := f.OthersWriteMS
			file.Faults[i].Served.Outage = &record.WriteOutage{LengthMS: *cmp.Or(gap, new(0.0)), UntilHeal: gap == nil}
		}
		if long := file.LongOutage; long != nil && long.Fault == f.ID && long.F == "" {
			long.LengthMS = *cmp.Or(f.Served.StoppedMS, new(0.0))
			long.UntilHeal = f.Served.UntilHeal
		}
	}
}

// addEndings stands in for how a process ended, which only the former identity of a crash depends on. That identity is
// its own ending in the cases in which the ending mattered.
func addEndings(file *storedResults) {
	for i, f := range file.StoredFindings {
		file.Findings[i].Ending = cmp.Or(f.Ending, f.FormerCrash, f.Crash)
	}
	for i, f := range file.StoredUnconfirmed {
		file.Unconfirmed[i].Ending = cmp.Or(f.Ending, f.FormerCrash, f.Crash)
	}
}

func respellResults(file *storedResults) { file.Repro = cmdline.Migrate(file.Repro) }
