package runreport

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

func TestAReportLinksToTheEntriesThatExplainIt(t *testing.T) {
	with := func(verdict harness.Validity, rule record.RuleID, findings ...harness.Finding) harness.Results {
		return harness.Results{Verdict: verdict, Rules: []record.RuleResult{{ID: rule}, {ID: rule}}, Findings: findings}
	}
	for name, c := range map[string]struct {
		results harness.Results
		want    []string
	}{
		"an anomaly": {
			with(harness.Invalid, "anomaly", harness.Finding{Name: "write skew", Guarantee: harness.Serializable}),
			[]string{"anomalies.md#write-skew", "guarantees.md#serializable", "rules.md#anomaly"},
		},
		"a check": {
			with(harness.Invalid, "failed-check", harness.Finding{Name: `failed check "stock"`}),
			[]string{"anomalies.md#failed-check", "rules.md#failed-check"},
		},
		"a dependency": {
			with(harness.Invalid, "survival", harness.Finding{Name: "browse depends on db", Check: impact.Check}), []string{"rules.md#survival"},
		},
		"an inconclusive run":         {with(harness.Unknown, "enough-power"), []string{"rules.md#enough-power"}},
		"the rule of a later release": {with(harness.Unknown, "new-rule"), nil},
		"a valid run":                 {with(harness.Valid, "restarted-service"), nil},
	} {
		var got []string
		for _, term := range termsOf(c.results) {
			got = append(got, strings.TrimPrefix(term.Address, reference.Repository+reference.Dir+"/"))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
