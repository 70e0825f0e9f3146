package checkers_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

func TestRoutedReadsSayNothingAboutAReplica(t *testing.T) {
	has, lacks := []int64{1}, []int64{}
	for name, reads := range map[string][2][]int64{"agreement": {has, has}, "divergence": {has, lacks}, "a lost write": {lacks, lacks}} {
		direct := history.History{Pairs: []history.Pair{
			{Index: 0, End: 1, Process: 0, Node: "n1", F: "add", Input: int64(1), Outcome: history.OK},
			{Index: 2, End: 3, Process: 0, Node: "n1", F: "read", Output: reads[0], Outcome: history.OK, Final: true},
			{Index: 4, End: 5, Process: 1, Node: "n2", F: "read", Output: reads[1], Outcome: history.OK, Final: true},
		}}

		validities := map[consistency.Validity]bool{}
		for _, h := range []history.History{direct, direct.WithRouting()} {
			v := check(t, consistency.Convergence(checkerOf(t, "set")), h.Pairs)
			validities[v.Validity] = true
			text := v.Reason
			for _, a := range v.Anomalies {
				text += " " + a.Explanation
			}
			if routed := h.Pairs[0].Routed; strings.Contains(text, "replica") == routed || strings.Contains(text, "client") != routed {
				t.Errorf("%s, routed %t: %s", name, routed, text)
			}
		}
		if len(validities) != 1 {
			t.Errorf("%s: routing has changed the verdict", name)
		}
	}
}
