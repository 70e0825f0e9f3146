package figure_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func TestSequenceOfAStaleRead(t *testing.T) {
	in := reporttest.WithExplanation(reporttest.Violation(400))
	in.Logs["n5"] = append(in.Logs["n5"], "2026-11-23T12:37:22.500Z election won\n"...)
	s := figure.SequenceOf(in)

	var rows []string
	for _, row := range s.Rows {
		rows = append(rows, row.Time+" "+figure.JoinNotes(row.Text, row.Log, row.Note, string(row.Need)))
	}
	want := []string{
		"4.600 s n3 became leader (term 3)",
		"11.000 s n3 was partitioned from n1, n2, n4, n5; needed",
		"11.000 s From here on, 10 of 10 futures fail; 0 of 10 failed just before",
		"11.001 s n1 → n3: heartbeat accepted, term 3; held by the partition",
		"11.100 s n3 → n2: 87 bytes; “PING”; dropped",
		"11.200 s n4 → n5: 9 bytes; waited unread in the socket of n5, and was not delivered before the violation",
		"11.500 s n5; election won",
		"11.500 s n5 became leader (term 4)",
		"11.671 s n2 acknowledged writing 12 to r7",
		"11.682 s n5 returned 12 for r7",
		"11.900 s n1 → n3: heartbeat accepted, term 3; delivered 899 ms after it was sent; term 4 already had a leader; needed",
		"11.993 s n3 returned 9 for r7; stale read",
	}
	if diff := cmp.Diff(want, rows); diff != "" {
		t.Fatal(diff)
	}

	// n3 is deposed from the election of n5 to the end.
	deposed := figure.SequenceSpan{Class: figure.DeposedSpan, Left: s.Lanes[2].At, From: s.Rows[7].Line, To: figure.FirstRowLine + len(rows), OpenBottom: true}
	if !slices.Contains(s.Spans, deposed) {
		t.Errorf("the spans %+v lack %+v", s.Spans, deposed)
	}
}

func TestSequenceTakesLeadersFromEventsWithoutLabels(t *testing.T) {
	in := reporttest.WithExplanation(reporttest.Violation(400))
	in.Why.Diagram.Terms = nil
	if !slices.ContainsFunc(figure.SequenceOf(in).Rows, func(r *figure.SequenceRow) bool { return r.Text == "n5 became leader (term 4)" }) {
		t.Error("the election is missing")
	}
}

func TestSequenceOfALargeClusterKeepsTheNodeOfTheViolation(t *testing.T) {
	s := figure.SequenceOf(reporttest.InLargeCluster(reporttest.WithExplanation(reporttest.Violation(400))))
	hasNode := slices.ContainsFunc(s.Lanes, func(lane figure.Placed) bool { return lane.Text == "n3" })
	if len(s.Lanes) != figure.MaxLanes || !hasNode || !strings.Contains(s.Caption, "12 of 40 nodes") {
		t.Errorf("the lanes are %v: %s", s.Lanes, s.Caption)
	}
}
