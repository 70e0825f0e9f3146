package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/internal/exitcode"
)

// occurrence counts the runs with one outcome.
type occurrence struct {
	nights.Observation // in the run with the lowest seed
	seed               uint64
	rank               int // among the outcomes of that run
	runs               int
	isViolation        bool
}

// observe counts the outcomes of a run. It reports whether there are any, and the plan accepts them all.
func (r *Runs) observe(run Run) (isAccepted bool) {
	if !slices.Contains([]int{exitcode.Violation, exitcode.Allowed, exitcode.Unknown}, run.Exit) {
		return false
	}
	if r.outcomes == nil {
		r.outcomes = map[nights.Identity]occurrence{}
	}

	observations := nights.ObservationsOf(run.Results)
	for rank, o := range observations {
		seen := r.outcomes[o.Identity]
		if seen.runs == 0 || run.Seed < seen.seed {
			seen.Observation = o
			seen.seed = run.Seed
			seen.rank = rank
		}
		seen.runs++
		seen.isViolation = seen.isViolation || run.Exit == exitcode.Violation
		r.outcomes[o.Identity] = seen
	}
	return len(observations) > 0 && !slices.ContainsFunc(observations, func(o nights.Observation) bool { return !r.accepts(o.Identity) })
}

func (r *Runs) accepts(id nights.Identity) bool {
	_, isAccepted := r.Accepted.KeyOf(r.Target, id)
	return isAccepted
}

// violationOf returns the first violation of a run that the plan does not accept, or else its first.
func (r *Runs) violationOf(run Run) nights.Identity {
	findings := run.Results.Findings
	if run.Exit != exitcode.Violation || len(findings) == 0 {
		return ""
	}
	i := slices.IndexFunc(findings, func(f harness.Finding) bool { return (f.Promised || f.Required) && !r.accepts(nights.IdentityOf(f)) })
	return nights.IdentityOf(findings[max(i, 0)])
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

// occurrences returns the outcomes in the order of their first seeds, and then the worst first.
func (r *Runs) occurrences() []occurrence {
	return slices.SortedFunc(maps.Values(r.outcomes), func(a, b occurrence) int {
		return cmp.Or(cmp.Compare(a.seed, b.seed), a.rank-b.rank)
	})
}

// acceptanceNotes says which outcomes the plan accepts and which not, and which accepted failures did not occur.
func (r *Runs) acceptanceNotes() (notes []string) {
	if len(r.Accepted) == 0 {
		return nil
	}
	occurred := map[string]bool{}
	for _, o := range r.occurrences() {
		text := fmt.Sprintf("%s in %s (--seed %d)", clean(string(o.Identity), 300), harness.Counted(o.runs, "run"), o.seed)
		if key, isAccepted := r.Accepted.KeyOf(r.Target, o.Identity); isAccepted {
			occurred[key] = true
			notes = append(notes, "Accepted: "+text+": "+clean(r.Accepted[key], 300))
		} else if o.isViolation {
			notes = slices.Insert(notes, 0, "Not accepted: "+text)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(r.Accepted)) {
		if !occurred[key] {
			notes = append(notes, fmt.Sprintf("Accepted, but not found in %s: %s", harness.Counted(r.tally.Total(), "run"), clean(key, 300)))
		}
	}
	return notes
}

// acceptLines returns the lines that accept the violations.
func (r *Runs) acceptLines() string {
	var all []acceptance
	for _, o := range r.occurrences() {
		if o.isViolation && !r.accepts(o.Identity) {
			all = append(all, acceptanceOf("", o.Identity, o.KnownBug, fmt.Sprintf("seed %d", o.seed)))
		}
	}
	return acceptLines(all)
}

// AcceptedText writes what the plan accepts of the runs, and the lines with which it would accept the other violations. If only accepted
// failures have occurred, it is the whole result, and begins with a headline.
func (r *Runs) AcceptedText(w io.Writer, options TextOptions) error {
	p := newPrinter(options)
	if r.OnlyAccepted() {
		p.paragraph("", 0, p.style.bold, r.String()+".")
	}
	for _, note := range r.acceptanceNotes() {
		p.paragraph("  ", 4, p.style.plain, note)
	}
	if r.OnlyAccepted() && options.Page != "" {
		p.pasted("report", clean(Quoted(options.Page), 300))
	}
	p.accept(r.acceptLines())
	_, err := w.Write(p.out.Bytes())
	return err
}

// OnlyAccepted reports whether the worst of the runs has findings, and the plan accepts them.
func (r *Runs) OnlyAccepted() bool {
	kept := r.Kept()
	return len(kept) > 0 && kept[0].Exit != exitcode.Unknown && r.tally.Expects(r.kept[0].counted)
}
