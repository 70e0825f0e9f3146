package logs

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestARoutedAcknowledgementIsNotAttributedToTheNode(t *testing.T) {
	s := script{node: "n4"}
	s.appendAt(1, 2, 3)
	s.subscribe(1, 1, 1)
	s.call(1, Poll, int64(100), history.OK, []any{[]int64{1, 10}, []int64{2, 30}})

	for _, c := range []struct {
		history    history.History
		want, deny string
	}{
		{s.History, "by n4", "a client of"},
		{s.WithRouting(), "to a client of n4", "by n4"},
	} {
		var all string
		for _, a := range verdictOf(t, c.history).Anomalies {
			all += a.Explanation + "\n"
		}
		if !strings.Contains(all, c.want) || strings.Contains(all, c.deny) {
			t.Errorf("want %q and not %q in:\n%s", c.want, c.deny, all)
		}
	}
}
