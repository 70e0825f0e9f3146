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

// classOf is lower for a violation than for any other finding, and among both lower for lost data. Replicas that still
// differ precede the other violations, whose likely cause they are, and so does an ignored condition.
func classOf(c Claim) int {
	isViolation := facts.IsViolation(&c.Finding)
	isLoss := c.Guarantee == consistency.Durable
	switch {
	case isViolation && (isLoss || c.Rule == ignoredCondition):
		return 0
	case isViolation && c.Name == consistency.Divergence:
		return 1
	case isViolation:
		return 2
	case isLoss:
		return 3
	}
	return 4
}
