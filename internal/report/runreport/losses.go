package runreport

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/figure"
)

// LossFindings returns the findings that count the lost writes of a run. Others that break durability, such as lost
// updates, may be about the same writes, so they count only if there are no others.
func LossFindings(r harness.Results) []harness.Finding {
	var direct, indirect []harness.Finding
	for _, f := range r.Findings {
		if f.Guarantee == harness.Durable {
			direct = append(direct, f)
		} else if correctness.LosesData(f) {
			indirect = append(indirect, f)
		}
	}
	if len(direct) > 0 {
		return direct
	}
	return indirect
}

// LostWrites counts the writes that a run is proven to have lost. atLeast is true if there may be more.
func LostWrites(in figure.Input) (lost int, atLeast bool) {
	for _, f := range LossFindings(in.Results) {
		lost += lostBy(f, in.History)
		atLeast = atLeast || f.AtLeast
	}
	return lost, atLeast
}

// AcknowledgedWrites counts the writes that a run could have lost.
func AcknowledgedWrites(in figure.Input) (count int) {
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.Outcome == history.OK && p.Stores() {
			count++
		}
	}
	for _, f := range in.Results.Findings {
		if f.Name == consistency.LostWrite { // a transaction may write several records of a log, and each counts as lost
			count = max(count, f.Of)
		}
	}
	return count
}

// lostBy returns how many writes a finding shows to be lost. All the wrong reads of one key may have missed the same one.
func lostBy(f harness.Finding, h history.History) int {
	lost, read := f.Count, map[string]bool{}
	for _, index := range f.Wrong {
		if p := h.Find(index); p != nil && p.OnlyReads() {
			if read[p.Key] {
				lost--
			}
			read[p.Key] = true
		}
	}
	return lost
}
