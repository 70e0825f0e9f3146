package logs

import (
	"context"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

func TestTrimmedRecordsAreNotLost(t *testing.T) {
	// In each, the offsets 1 to 4 are written before a fault and 5 to 7 after it. Process 1 has received offset 1 before the fault.
	finally := func(s *script, polls ...[]int64) {
		s.final = true
		s.subscribe(2, 1, 1)
		for _, offsets := range polls {
			s.poll(2, offsets...)
		}
	}
	rest := []int64{4, 5, 6, 7}
	for name, c := range map[string]struct {
		discards  bool
		then      func(*script)
		want      string
		discarded int
	}{
		"a missing prefix":               {true, func(s *script) { finally(s, rest) }, "", 3},
		"everything before the fault":    {true, func(s *script) { finally(s, rest[1:]) }, "", 4},
		"a subscriber that fell behind":  {true, func(s *script) { s.poll(1, 4, 5); finally(s, rest) }, "", 3},
		"another fault":                  {false, func(s *script) { finally(s, rest) }, consistency.LostWrite, 0},
		"a write after the fault":        {true, func(s *script) { finally(s, rest[2:]) }, consistency.LostWrite, 4},
		"a hole after an older record":   {true, func(s *script) { finally(s, []int64{2, 4, 5, 6, 7}) }, consistency.LostWrite, 1},
		"a hole between two final polls": {true, func(s *script) { finally(s, []int64{2}, rest) }, consistency.LostWrite, 1},
		"a skip within a poll":           {true, func(s *script) { s.poll(1, 2, 4); finally(s, rest) }, SkippedRecord, 3},
		"a skip of a later write":        {true, func(s *script) { s.poll(1, 6); finally(s, rest) }, SkippedRecord, 3},
		"a client that reports trims": {true, func(s *script) {
			s.poll(1, 4)
			s.final = true
			s.subscribe(2, 1, 4)
			s.poll(2, rest...)
		}, SkippedRecord, 3},
	} {
		s := script{History: history.History{Retention: history.KeepsRecords}}
		s.appendAt(1, 2, 3, 4)
		s.subscribe(1, 1, 1)
		s.poll(1, 1)
		s.fault(c.discards)
		s.appendAt(5, 6, 7)
		c.then(&s)

		v := verdictOf(t, s.History)
		got := strings.Join(names(v), ", ")
		if got != c.want || v.Stats["discarded"] != c.discarded || c.want == "" && v.Validity != consistency.Valid {
			t.Errorf("%s: %s with %q and %d discarded records; want %q and %d", name, v.Validity, got, v.Stats["discarded"], c.want, c.discarded)
		}
		checkWitnesses(t, v)
	}
}

func TestTrimmedRecordsAddNoPower(t *testing.T) {
	var s script
	for offset := range int64(50) {
		s.appendAt(offset + 1)
	}
	s.fault(true)
	s.final = true
	s.appendAt(51)
	s.subscribe(1, 1, 1)
	s.poll(1, 46, 47, 48, 49, 50, 51)

	v := verdictOf(t, s.History)
	if got := v.Power(context.Background(), s.History).Noticed[consistency.LostWrite]; got != 0.1 || v.WhyUndetected[consistency.LostWrite] == "" {
		t.Errorf("the power for a lost write is %v, want 0.1 with a reason", got)
	}
}
