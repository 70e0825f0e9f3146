package judge

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

func TestOnlyRulesWithABearingDecide(t *testing.T) {
	account := Account{Fired: []Firing{
		{Rule: rules.ByID("stalled-host"), Kind: rules.Noted, Text: "stalled"},
		{Rule: rules.ByID("anomaly"), Kind: rules.Acted, Text: "found"},
		{Rule: rules.ByID("paginated-reads"), Kind: rules.Acted, Text: "hidden"},
		{Rule: rules.ByID("paginated-reads"), Kind: rules.Unmet, Text: "doubted"},
	}}
	for verdict, want := range map[consistency.Validity][]string{
		consistency.Unknown: {"doubted", "found"},
		consistency.Invalid: {"found", "hidden"},
		consistency.Error:   {"found", "hidden"},
	} {
		var got []string
		for _, result := range account.Deciding(verdict) {
			got = append(got, result.Detail)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", verdict, got, want)
		}
	}
}
