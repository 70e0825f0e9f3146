package checkers_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
)

func TestIndeterminateDequeuesExplainLowPower(t *testing.T) {
	const drained = "0 invoke enqueue 1\n0 ok enqueue\n0 invoke enqueue 2\n0 ok enqueue\n" +
		"1 invoke dequeue\n1 ok dequeue 1\n1 invoke dequeue\n1 ok dequeue 2\n1 invoke dequeue\n1 ok dequeue nil\n"
	const timeouts = "2 invoke dequeue\n2 info dequeue\n3 invoke dequeue\n3 info dequeue\n"
	for text, want := range map[string]string{
		drained:            "",
		timeouts + drained: "2 dequeues were indeterminate, and each could hide a lost message",
	} {
		h := parseHistory(t, text)
		power := check(t, checkerOf(t, "unordered-queue"), h.Pairs).Power(t.Context(), h)
		if got := power.Advice[consistency.LostWrite]; got != want {
			t.Errorf("with power %v: got %q, want %q", power.Noticed, got, want)
		}
	}
}

func TestALostFirstWriteLeavesNoValue(t *testing.T) {
	h := parseHistory(t, "0 invoke write 1\n0 ok write\n1 invoke read final\n1 ok read nil final\n")
	v := check(t, checkerOf(t, "register"), h.Pairs)
	if len(v.Anomalies) == 0 || !strings.HasSuffix(v.Anomalies[0].Explanation, "found no value.") {
		t.Errorf("got %+v", v.Anomalies)
	}
}

func TestASummarySaysWhatItCounts(t *testing.T) {
	h := parseHistory(t, "0 invoke add 1\n0 ok add\n"+strings.Repeat("1 invoke read final\n1 ok read 0 final\n", 3))
	v := check(t, checkerOf(t, "counter"), h.Pairs)
	if len(v.Anomalies) == 0 || !strings.HasSuffix(v.Anomalies[0].Summary, "(shown by at least 3 reads)") {
		t.Errorf("got %+v", v.Anomalies)
	}
}
