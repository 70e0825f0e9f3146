package comparereport

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Search accounts for the simulated swarm runs of one target of a comparison. The seed of each run is in exactly one of its lists.
type Search struct {
	Passed       []uint64 `json:"passed,omitempty"` // the run kept the requirements
	Violated     []uint64 `json:"violated,omitempty"`
	Inconclusive []uint64 `json:"inconclusive,omitempty"`
	// OtherViolations counts the runs that broke a promise that was not required, such as stays-up.
	OtherViolations int `json:"other_violations,omitempty"`
	// Stopped says why the search did not start, or ended before its time was used up without a violation.
	Stopped string `json:"stopped,omitempty"`
	Command string `json:"command,omitempty"` // repeats the runs
	Image   string `json:"image,omitempty"`   // that was simulated; "" for a server that is installed or built from source
}

// Add counts a run. If the comparison needs the run as evidence, the caller must keep it and pass it to [Compared.AddTrial].
func (s *Search) Add(r harness.Results) (isEvidence bool) {
	run := correctness.Run{Kind: correctness.Swarm, Results: r}
	switch {
	case run.Violates():
		s.Violated = append(s.Violated, r.Seed)
		return true
	case run.CanPass():
		s.Passed = append(s.Passed, r.Seed)
	default:
		s.Inconclusive = append(s.Inconclusive, r.Seed)
	}

	if slices.ContainsFunc(r.Findings, promised) {
		s.OtherViolations++
		isEvidence = s.OtherViolations == 1
	}
	return isEvidence || run.IsSuspect()
}

// Runs returns the number of runs, including the inconclusive ones.
func (s *Search) Runs() int { return len(s.Passed) + len(s.Violated) + len(s.Inconclusive) }

// Lacks returns how many more runs must pass before the search supports a recommendation.
func (s *Search) Lacks() int { return max(correctness.EnoughSearchRuns-len(s.Passed), 0) }

// rate counts the violations among the conclusive runs.
func (s *Search) rate() stats.Rate {
	return stats.Rate{Hits: len(s.Violated), Runs: len(s.Violated) + len(s.Passed)}
}

// bound returns the highest failure rate that the runs leave open, with 95% confidence.
func (s *Search) bound() string { return "≤" + layout.PercentRoundedUp(s.rate().UpperBound()) }

// text describes the search in full sentences. It is "" for nil.
func (s *Search) text() string {
	if s == nil {
		return ""
	}
	var sentences []string
	switch rate := s.rate(); {
	case rate.Hits > 0:
		sentences = append(sentences, "The search ended with a violation in "+prose.Number(rate.Hits)+" of "+prose.Counted(rate.Runs, "simulated run"))
	case rate.Runs > 0:
		sentences = append(sentences, "The search found no violation of the requirements in "+prose.Counted(rate.Runs, "simulated run")+
			", so their failure rate is "+s.bound()+" (95% confidence)")
	}
	if s.Image != "" && s.Runs() > 0 {
		sentences = append(sentences, "It simulated the image "+layout.Clean(s.Image, 200))
	}
	if n := len(s.Inconclusive); n > 0 {
		sentences = append(sentences, "It excludes "+prose.Counted(n, "inconclusive run"))
	}
	if s.OtherViolations > 0 {
		sentences = append(sentences, "Another promise was broken in "+prose.Counted(s.OtherViolations, "simulated run"))
	}

	switch reason := layout.Sentence(s.Stopped); {
	case reason == "":
	case s.Runs() == 0:
		sentences = append(sentences, "Not searched: "+reason)
	default:
		sentences = append(sentences, "The search ended early: "+reason)
	}
	if len(sentences) == 0 {
		return ""
	}
	return strings.Join(sentences, ". ") + "."
}

// isWellSearched reports whether a target has passed enough runs of a search to be recommended.
func (c *Compared) isWellSearched() bool {
	mark := c.markOf(Swarm)
	return c.Search != nil && (mark == markKept || mark == markUnpromised)
}
