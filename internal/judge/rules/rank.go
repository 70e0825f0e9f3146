package rules

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// Ranked returns the findings as results list them: first what breaks a promise or a requirement, and of that, lost data. In a run, the
// earliest comes first otherwise. Each finding says what it breaks, and has its rank by severity.
func (s State) Ranked(rec facts.Record) (confirmed, unconfirmed []record.Finding) {
	claims := s.Standing()
	for i := range claims {
		claims[i].Finding = s.Marked(claims[i].Finding)
	}
	claims = sorted(claims, rec)

	var others []Claim
	for _, c := range claims {
		if !c.IsUnconfirmed {
			others = append(others, c)
			continue
		}
		c.Promised = false
		c.Required = false
		unconfirmed = append(unconfirmed, c.Finding)
	}
	return findingsOf(sorted(others, rec)), unconfirmed
}

// sorted numbers some claims by severity, and puts them into the order of the results.
func sorted(claims []Claim, rec facts.Record) []Claim {
	slices.SortStableFunc(claims, func(a, b Claim) int { return cmp.Or(classOf(a)-classOf(b), a.Rank-b.Rank) })
	for i := range claims {
		claims[i].Rank = i
	}
	if rec.IsRun() {
		slices.SortStableFunc(claims, func(a, b Claim) int {
			return cmp.Or(classOf(a)-classOf(b), cmp.Compare(cmp.Or(a.At, facts.Never), cmp.Or(b.At, facts.Never)))
		})
	}
	return claims
}

// classOf is lower for a violation than for any other finding. Among those, it is lower for lost data, and for a
// violation that outlasts the run, which is the likely cause of the others.
func classOf(c Claim) int {
	class := 0
	if !facts.IsViolation(&c.Finding) {
		class = 2
	}
	isLasting := class == 0 && (c.Name == consistency.Divergence || c.Rule == ignoredCondition)
	if c.Guarantee != consistency.Durable && !isLasting {
		class++
	}
	return class
}
