package logs

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// refuseDelete adds a delete that did not find its value.
func (s *script) refuseDelete(value int64) {
	s.call(0, Delete, value, history.Fail, nil)
	s.Pairs[len(s.Pairs)-1].ConditionFailed = true
}

// overlap makes the last two operations concurrent.
func (s *script) overlap() {
	first, second := &s.Pairs[len(s.Pairs)-2], &s.Pairs[len(s.Pairs)-1]
	first.End, second.Index = second.Index, first.End
}

func TestTheOutcomeOfADeleteIsARead(t *testing.T) {
	// In each, 10 and 20 have been appended and delivered.
	for name, c := range map[string]struct {
		then func(*script)
		want string
	}{
		"a delete":                      {func(s *script) { s.call(0, Delete, int64(10), history.OK, int64(3)) }, ""},
		"a delete that fails otherwise": {func(s *script) { s.call(0, Delete, int64(10), history.Fail, nil) }, ""},
		"an acknowledged value":         {func(s *script) { s.refuseDelete(10) }, missingValue},
		"a value that was never there":  {func(s *script) { s.refuseDelete(30) }, ""},
		"a concurrent append":           {func(s *script) { s.appendAt(3); s.refuseDelete(30); s.overlap() }, ""},
		"an indeterminate append":       {func(s *script) { s.call(0, Append, int64(30), history.Info, nil); s.refuseDelete(30) }, ""},
		"after an indeterminate delete": {func(s *script) { s.call(0, Delete, int64(10), history.Info, nil); s.refuseDelete(10) }, ""},
		"before another delete":         {func(s *script) { s.refuseDelete(10); s.call(0, Delete, int64(10), history.OK, int64(3)) }, missingValue},
		"after a trim":                  {func(s *script) { s.fault(true); s.refuseDelete(10) }, ""},
		"after a trim that kept it":     {func(s *script) { s.fault(true); s.refuseDelete(10); s.subscribe(1, 1, 1); s.poll(1, 1) }, missingValue},
		"a lost write":                  {func(s *script) { s.refuseDelete(10); s.final = true; s.subscribe(1, 1, 1); s.poll(1, 2) }, consistency.LostWrite},

		"of a value that nobody appended": {func(s *script) { s.call(0, Delete, int64(30), history.OK, int64(3)) }, phantomDelete},
		"before its append":               {func(s *script) { s.call(0, Delete, int64(40), history.OK, int64(3)); s.appendAt(4) }, phantomDelete},
		"at a lower offset than its append": {func(s *script) {
			s.appendAt(4)
			s.call(1, Delete, int64(40), history.OK, int64(3))
			s.overlap()
		}, phantomDelete},
		"of a failed append": {func(s *script) {
			s.call(0, Append, int64(30), history.Fail, nil)
			s.call(0, Delete, int64(30), history.OK, int64(3))
		}, abortedDelete},
		"of an indeterminate append": {func(s *script) {
			s.call(0, Append, int64(30), history.Info, nil)
			s.call(0, Delete, int64(30), history.OK, int64(4))
		}, ""},
	} {
		var s script
		s.appendAt(1, 2)
		s.subscribe(1, 1, 1)
		s.poll(1, 1, 2)
		c.then(&s)

		v := verdictOf(t, s.History)
		if got := strings.Join(names(v), ", "); got != c.want {
			t.Errorf("%s: found %q, want %q", name, got, c.want)
		}
		checkWitnesses(t, v)
	}
}
