package logs

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestAProgressNotificationMustNotOvertakeARecord(t *testing.T) {
	for name, c := range map[string]struct {
		progress    int64
		resubscribe bool
		want        string
	}{
		"up to the last record":   {progress: 1},
		"between two records":     {progress: 4},
		"before its record":       {progress: 5, want: prematureProgress},
		"of another subscription": {progress: 5, resubscribe: true},
	} {
		var s script
		s.appendAt(1, 5)
		s.subscribe(1, 1, 1)
		s.call(1, Poll, int64(100), history.OK, []any{[]int64{1, 10}, []int64{c.progress}})
		if c.resubscribe {
			s.subscribe(1, 2, 2)
		}
		s.poll(1, 5)

		got := ""
		for _, a := range verdictOf(t, s.History).Anomalies {
			got += a.Name
			if again := verdictOf(t, history.History{Pairs: a.Witness, Lines: s.Lines}); len(again.Anomalies) == 0 {
				t.Errorf("%s: the example does not prove the anomaly", name)
			}
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
