package nights

import (
	"cmp"
	"encoding/base64"
	"hash/fnv"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/faultset"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// This file has what the history records about a run so that it can be grouped with others.

// AnomaliesOf names the findings that decide a run's verdict, for [Run].Anomalies. A crash is named with its first or last line. The
// result must not change, because stored histories have it.
func AnomaliesOf(res harness.Results) Names {
	var names []string
	for _, f := range decisiveFindings(res) {
		line, _, _ := strings.Cut(f.Log, "\n")
		if nodelog.Marker(line) == "" { // without a panic, the excerpt is the end of the log
			line = nodelog.LastLines(f.Log, 1)
		}
		if line != "" {
			names = append(names, f.Name+" ("+cmp.Or(crash.WarningTemplate(line), crash.MaskNumbers(line))+")")
		} else {
			names = append(names, f.Name)
		}
	}
	return NamesOf(names...)
}

// InjectedOf returns the kinds of fault that took effect in a run, in alphabetical order: "interrupt:compact", "kill".
func InjectedOf(res harness.Results) Names {
	var kinds []string
	for _, f := range effective(res) {
		kinds = append(kinds, faultname.Parse(f.Fault).Action())
	}
	slices.Sort(kinds)
	return NamesOf(kinds...)
}

// selectedOf returns [Run].Selected. The names of nodes are left out, because no bug depends on them.
func selectedOf(res harness.Results) Names {
	selectors := slices.Concat(faultname.Selectors(), faultname.Shapes())
	var faults []string
	for _, f := range effective(res) {
		if name := faultname.Parse(f.Fault); slices.Contains(selectors, name.Selector) {
			faults = append(faults, faultname.Name{Kind: name.Kind, Selector: name.Selector}.String())
		}
	}
	slices.Sort(faults)
	return NamesOf(faults...)
}

// faultSet returns the faults that took effect in the run.
func (r *Run) faultSet() faultset.Set {
	return faultset.Of(slices.Concat(r.Injected.List(), r.Selected.List())...)
}

func effective(res harness.Results) []record.FaultResult {
	return slices.DeleteFunc(slices.Clone(res.Faults), func(f record.FaultResult) bool {
		return !f.TookEffect || f.State == string(history.Skipped)
	})
}

// SetWork records the operations, the faults and the metrics of a run. The run must have its verdict.
func (r *Run) SetWork(res harness.Results) {
	r.Operations = res.Ops.OK
	r.Strikes = len(effective(res))
	r.Injected = InjectedOf(res)
	r.Selected = selectedOf(res)
	if r.NoVerdict() {
		return
	}

	if res.Available != nil {
		r.Available = Mean{Value: math.Round(*res.Available*1e4) / 1e4, Runs: 1}
	}
	if res.P99 > 0 {
		r.P99 = Mean{Value: res.P99, Runs: 1}
	}
}

// SetWarnings records the warnings and errors in the servers' logs, with names and numbers masked. The run must have its verdict. Most
// runs pass, and are only compared with those that fail, so they record short hashes.
func (r *Run) SetWarnings(templates []string) {
	r.LogsRead = true
	if r.isTracked() {
		r.Warnings = NamesOf(templates...)
		return
	}
	r.WarningHashes = hashesOf(NamesOf(templates...))
}

// hashesOf returns the hashes of some warnings, each followed by a space.
func hashesOf(templates Names) string {
	var hashes []byte
	for _, template := range templates.List() {
		hash := fnv.New32a()
		_, _ = hash.Write([]byte(template))
		hashes = append(base64.RawStdEncoding.AppendEncode(hashes, hash.Sum(nil)), ' ')
	}
	return string(hashes)
}

func (r *Run) hasFault(kind string) bool { return slices.Contains(r.Injected.List(), kind) }

// logged returns a function that reports whether a run has logged a warning.
func logged(warning string) func(*Run) bool {
	hash := hashesOf(Names(warning))
	return func(r *Run) bool {
		return strings.Contains(r.WarningHashes, hash) || slices.Contains(r.Warnings.List(), warning)
	}
}
