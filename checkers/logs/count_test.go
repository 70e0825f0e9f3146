package logs

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

func anomalyNamed(t *testing.T, v consistency.Verdict, name string) consistency.Anomaly {
	t.Helper()
	at := slices.Index(names(v), name)
	if at < 0 {
		t.Fatalf("found %q, want %s", names(v), name)
	}
	return v.Anomalies[at]
}

func TestCountsAreOfDistinctRecords(t *testing.T) {
	// The log has the values 10 to 40 at the offsets 1 to 4, and the appends of 7 and 8 have failed.
	for _, c := range []struct {
		anomaly string
		start   int64
		records [][]int64
		count   int
		summary string
	}{
		{consistency.Duplicate, 4, [][]int64{{4, 40}, {5, 10}, {6, 20}, {7, 20}}, 2, "2 records were delivered at a second offset"},
		{consistency.Duplicate, 4, [][]int64{{4, 40}, {5, 10}}, 1, "1 record was delivered at a second offset"},
		{AbortedRead, 4, [][]int64{{4, 40}, {5, 7}, {6, 8}}, 2, "2 records were delivered although the write had failed"},
		{PhantomRecord, 4, [][]int64{{4, 40}, {5, 99}, {6, 99}}, 2, "2 records were delivered that no client had written"},
		{OffsetConflict, 3, [][]int64{{3, 7}, {4, 8}}, 2, "2 records were reported at the offset of another record"},
		{SkippedRecord, 1, [][]int64{{1, 10}, {4, 40}}, 2, "2 records were skipped by a subscription"},
		{RecordBeforeStart, 3, [][]int64{{1, 10}, {2, 20}, {3, 30}}, 2, "2 records were delivered from before the start of a subscription"},
		{prematureProgress, 1, [][]int64{{2}, {1, 10}, {2, 20}}, 2, "2 records were delivered after a progress notification that included the offset"},
	} {
		for _, subscribers := range []int{1, 5} {
			var s script
			s.appendAt(1, 2, 3, 4)
			s.call(0, Append, int64(7), history.Fail, nil)
			s.call(0, Append, int64(8), history.Fail, nil)
			var records []any
			for _, r := range c.records {
				records = append(records, r)
			}
			for process := 1; process <= subscribers; process++ {
				s.subscribe(process, c.start, c.start)
				s.call(process, Poll, int64(100), history.OK, records)
			}

			a := anomalyNamed(t, verdictOf(t, s.History), c.anomaly)
			if a.Count != c.count || a.Summary != c.summary || len(a.Wrong) != subscribers {
				t.Errorf("%s with %d subscribers: count %d, %d wrong polls, summary %q", c.anomaly, subscribers, a.Count, len(a.Wrong), a.Summary)
			}
		}
	}
}

func TestOverlappingGapsCountEachRecordOnce(t *testing.T) {
	var s script
	s.appendAt(1, 2, 3, 4, 5, 6, 7, 8)
	for process, offsets := range [][]int64{{1, 2, 6, 7, 8}, {1, 4, 5, 6, 8}, {1, 2, 3, 5}} {
		s.subscribe(process, 1, 1)
		s.poll(process, offsets...)
	}
	if a := anomalyNamed(t, verdictOf(t, s.History), SkippedRecord); a.Count != 5 {
		t.Errorf("%s, want those at the offsets 2, 3, 4, 5 and 7", a.Summary)
	}
}

func TestEachRewindOfASubscriptionCounts(t *testing.T) {
	var s script
	s.appendAt(1, 2, 3)
	for process := range 2 {
		s.subscribe(process, 1, 1)
		s.poll(process, 1, 2, 3)
		s.poll(process, 1, 2, 3)
	}
	if a := anomalyNamed(t, verdictOf(t, s.History), SubscriptionWentBack); a.Count != 2 || !strings.HasPrefix(a.Summary, "2 polls") {
		t.Errorf("count %d, summary %q", a.Count, a.Summary)
	}
}

func TestEachLostRecordOfATransactionCounts(t *testing.T) {
	text := edn("txn", "[[:send 5 1] [:send 6 1]]", "ok", "[[:send 5 [1 1]] [:send 6 [1 1]]]") +
		sent(5, 2, 2) + sent(6, 2, 2) + polled("{5 [[2 2]], 6 [[2 2]]}")
	h, _, err := history.Read(strings.NewReader(text), "kafka.edn", history.ReadOptions{Literal: true})
	if err != nil {
		t.Fatal(err)
	}
	if a := anomalyNamed(t, verdictOf(t, h), consistency.LostWrite); a.Summary != "2 of 4 acknowledged writes were lost" || a.Count != 2 {
		t.Errorf("count %d, summary %q", a.Count, a.Summary)
	}
}
