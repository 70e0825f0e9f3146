package logs

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// onKey makes some calls of a script use another log.
func (s *script) onKey(key string, calls func()) {
	first := len(s.Pairs)
	calls()
	for i := range s.Pairs[first:] {
		s.Pairs[first+i].Key = key
	}
}

func TestATransactionIsAtomic(t *testing.T) {
	// The transaction appends 10 to the logs a and b, at offset 1 of each.
	for name, c := range map[string]struct {
		outcome    history.Type
		inA, inB   bool
		finalStart int64
		want       consistency.Validity
		anomalies  string
	}{
		"committed":                {history.OK, true, true, 0, consistency.Valid, ""},
		"committed in part":        {history.OK, true, false, 0, consistency.Invalid, consistency.LostWrite},
		"aborted":                  {history.Fail, false, false, 0, consistency.Valid, ""},
		"aborted in part":          {history.Fail, true, false, 0, consistency.Invalid, AbortedRead},
		"indeterminate, and whole": {history.Info, true, true, 0, consistency.Valid, ""},
		"indeterminate, and gone":  {history.Info, false, false, 0, consistency.Valid, ""},
		"indeterminate, and torn":  {history.Info, true, false, 0, consistency.Invalid, consistency.LostWrite},
		"perhaps before the start": {history.Info, true, false, 2, consistency.Unknown, ""},
	} {
		var s script
		var offsets any
		if c.outcome == history.OK {
			offsets = []int64{1, 1}
		}
		s.onKey("", func() { s.call(0, AppendAll, []any{[]any{"a", int64(10)}, []any{"b", int64(10)}}, c.outcome, offsets) })

		s.final = true
		readFinally := func(key string, start int64, hasRecord bool) {
			s.onKey(key, func() {
				s.appendAt(2)
				s.subscribe(1, start, start)
				if hasRecord {
					s.poll(1, 1)
				}
				s.poll(1, 2)
			})
		}
		readFinally("a", 0, c.inA)
		readFinally("b", c.finalStart, c.inB)

		v := verdictOf(t, s.History)
		if got := strings.Join(names(v), ", "); v.Validity != c.want || got != c.anomalies {
			t.Errorf("%s: got %s (%s): %s; want %s (%s)", name, v.Validity, got, v.Reason, c.want, c.anomalies)
		}
		checkWitnesses(t, v)
	}
}

func TestMalformedTransactionsAreNotChecked(t *testing.T) {
	appends := []any{[]any{"a", int64(10)}}
	for want, p := range map[string]history.Pair{
		"[key value] pairs":      {F: AppendAll, Input: []any{[]any{"a", "b"}}, Outcome: history.Fail},
		"offset for each record": {F: AppendAll, Input: appends, Output: []int64{1, 2}, Outcome: history.OK},
		"the next offset":        {F: Commit, Input: int64(1), Outcome: history.OK},
	} {
		if _, err := Checker().Check(t.Context(), history.History{Pairs: []history.Pair{p}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
