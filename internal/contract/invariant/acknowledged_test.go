package invariant

import "testing"

func TestOnlyPlaceholdersAreExpanded(t *testing.T) {
	ctx := WithAcknowledged(t.Context(), Acknowledged{"vote": {1, 2}, "set.add": {3}})
	expand := func(text string) string {
		return Expand(ctx, text, func(values []int64) string { return Join(values, " ") })
	}
	if got := expand("a {acknowledged:vote} '{acknowledged:set.add}' [{acknowledged:none}]"); got != "a 1 2 '3' []" {
		t.Errorf("got %q", got)
	}

	for _, text := range []string{
		"awk '{print $1}'", `{"acknowledged":true}`, "{acknowledged: true}", "{acknowledged:true}", "{acknowledged:1}", "jq '{acknowledged:.a}'",
		"${acknowledged:-0}", "${acknowledged:start}", "{value} {a,b}",
	} {
		if got := expand(text); got != text || AcknowledgedCalls(text) != nil {
			t.Errorf("%s became %s", text, got)
		}
	}
}
