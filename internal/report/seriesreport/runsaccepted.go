package seriesreport

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultset"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// occurrence counts the runs with one outcome that one key of the plan accepts, or none.
type occurrence struct {
	nights.Observation // in the run with the lowest seed
	key                string
	seed               uint64
	rank               int            // among the outcomes of that run
	faults             []faultset.Set // of each run
	isViolation        bool
}

type occurrenceKey struct {
	identity nights.Identity
	key      string
}

// observe counts the outcomes of a run. It returns its first violation that the plan does not accept, or else its first. It reports whether
// there are any outcomes, and the plan accepts them all.
func (r *Runs) observe(run Run) (violation nights.Identity, isAccepted bool) {
	line := nights.Run{Target: r.Target}
	line.SetWork(run.Results)
	faults := faultset.Of(slices.Concat(line.Injected.List(), line.Selected.List())...)
	if run.Exit == exitcode.Valid || run.Exit == exitcode.Allowed {
		r.passedFaults = append(r.passedFaults, faults)
	}
	if !slices.Contains([]int{exitcode.Violation, exitcode.Allowed, exitcode.Unknown}, run.Exit) {
		return "", false
	}
	if r.outcomes == nil {
		r.outcomes = map[occurrenceKey]occurrence{}
		r.usedKeys = map[string]bool{}
	}

	var accepted, refused []nights.Identity
	for rank, o := range nights.ObservationsOf(run.Results) {
		key, isAccepted := r.Accepted.KeyFor(line, o)
		r.usedKeys[key] = true
		switch {
		case o.SymptomOf != "":
			continue
		case isAccepted:
			accepted = append(accepted, o.Identity)
		default:
			refused = append(refused, o.Identity)
		}

		at := occurrenceKey{o.Identity, key}
		r.outcomes[at] = r.outcomes[at].with(occurrence{
			Observation: o, key: key, seed: run.Seed, rank: rank, faults: []faultset.Set{faults}, isViolation: run.Exit == exitcode.Violation,
		})
	}
	return violationOf(run, refused), len(accepted) > 0 && len(refused) == 0
}

// violationOf returns the first violation of a run that is among some failures, or else its first.
func violationOf(run Run, failures []nights.Identity) nights.Identity {
	findings := run.Results.Findings
	if run.Exit != exitcode.Violation || len(findings) == 0 {
		return ""
	}
	i := slices.IndexFunc(findings, func(f harness.Finding) bool { return slices.Contains(failures, nights.IdentityOf(f)) })
	return nights.IdentityOf(findings[max(i, 0)])
}

// with returns the sum of two occurrences, of which the first may be the zero value.
func (o occurrence) with(other occurrence) occurrence {
	sum := o
	if len(o.faults) == 0 || other.seed < o.seed {
		sum = other
	}
	sum.faults = append(o.faults, other.faults...)
	sum.isViolation = o.isViolation || other.isViolation
	return sum
}

// HasViolation reports whether a run had a violation that is not accepted.
func (r *Runs) HasViolation() bool { return r.unexpected(exitcode.Violation) > 0 }

// unexpected returns how many runs had an exit code, and an outcome that is not accepted.
func (r *Runs) unexpected(exit int) (n int) {
	for _, k := range r.kept {
		if k.Exit == exit && !r.tally.Expects(k.counted) {
			n += k.count
		}
	}
	return n
}

// occurrences returns the outcomes in the order of their first seeds, and then the worst first. Crashes that differ only in names are one.
func (r *Runs) occurrences() []occurrence {
	bySeed := func(a, b occurrence) int { return cmp.Or(cmp.Compare(a.seed, b.seed), a.rank-b.rank) }
	all := slices.SortedFunc(maps.Values(r.outcomes), bySeed)

	var crashes []string
	for _, o := range all {
		if description := o.crash(); description != "" {
			crashes = append(crashes, slices.Repeat([]string{description}, len(o.faults))...)
		}
	}
	patterns := crash.Patterns(crashes)

	merged := map[occurrenceKey]occurrence{}
	for _, o := range all {
		if pattern := patterns[o.crash()]; pattern != "" {
			o.Identity = nights.IdentityOf(harness.Finding{Name: o.Anomaly, Crash: pattern})
		}
		at := occurrenceKey{o.Identity, o.key}
		merged[at] = merged[at].with(o)
	}
	return slices.SortedFunc(maps.Values(merged), bySeed)
}

// crash returns the description of a crash, or "" for another outcome.
func (o occurrence) crash() string {
	if o.Cause != "" {
		return ""
	}
	return o.Identity.Detail()
}

// acceptanceNotes says which outcomes the plan accepts and which not, and which accepted failures did not occur.
func (r *Runs) acceptanceNotes() (notes []string) {
	if len(r.Accepted) == 0 {
		return nil
	}
	for _, o := range r.occurrences() {
		text := fmt.Sprintf("%s in %s (--seed %d)", layout.Clean(string(o.Identity), 300), prose.Counted(len(o.faults), "run"), o.seed)
		if o.key != "" {
			notes = append(notes, "Accepted: "+text+": "+layout.Clean(r.Accepted[o.key], 300))
		} else if o.isViolation {
			notes = slices.Insert(notes, 0, "Not accepted: "+text)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(r.Accepted)) {
		if !r.usedKeys[key] {
			notes = append(notes, fmt.Sprintf("Accepted, but not found in %s: %s", prose.Counted(r.tally.Total(), "run"), layout.Clean(key, 300)))
		}
	}
	return notes
}

// offers returns the lines that accept the violations, or limit them to their faults.
func (r *Runs) offers() []figure.Offer {
	var more, narrower []acceptance
	for _, o := range r.occurrences() {
		if !o.isViolation {
			continue
		}
		needs := faultset.Needed(o.faults, r.passedFaults).Offered()
		_, limit, _ := faultset.Split(o.key) // the plan has been checked
		if o.key == "" {
			more = append(more, acceptanceOf("", o.Identity, needs, o.KnownBug, fmt.Sprintf("seed %d", o.seed)))
		} else if needs != "" && len(limit) == 0 {
			narrower = append(narrower, acceptance{faultset.Join(string(o.Identity), needs), r.Accepted[o.key]})
		}
	}
	return offersOf(more, narrower)
}

// AcceptedText writes what the plan accepts of the runs, and the lines with which it would accept the other violations. If only accepted
// failures have occurred, it is the whole result, and begins with a headline.
func (r *Runs) AcceptedText(w io.Writer, options layout.TextOptions) error {
	p := layout.NewPrinter(options)
	if r.OnlyAccepted() {
		p.Paragraph("", 0, p.Style.Bold, r.String()+".")
	}
	for _, note := range r.acceptanceNotes() {
		p.Paragraph("  ", 4, p.Style.Plain, note)
	}
	if r.OnlyAccepted() && options.Page != "" {
		p.Pasteable("report", layout.Clean(layout.Quoted(options.Page), 300))
	}
	printOffers(p, r.offers())
	_, err := w.Write(p.Out.Bytes())
	return err
}

// OnlyAccepted reports whether the worst of the runs has findings, and the plan accepts them.
func (r *Runs) OnlyAccepted() bool {
	kept := r.Kept()
	return len(kept) > 0 && kept[0].Exit != exitcode.Unknown && r.tally.Expects(r.kept[0].counted)
}
