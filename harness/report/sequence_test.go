package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/messages"
	"github.com/capsize-dev/capsize/internal/stats"
	"github.com/capsize-dev/capsize/internal/why"
)

// withExplanation adds what capsize why might find out about the fixture [violation].
func withExplanation(in Input) Input {
	needed := why.Evidence{Need: why.Needed, With: stats.Rate{Hits: 10, Runs: 10}, Without: stats.Rate{Runs: 10}}
	all := []messages.Message{
		{
			ID: 1, From: "n1", To: "n3", Type: messages.Data, Sent: duration(11_001), Held: new(duration(11_001)), Delivered: new(duration(11_900)),
			MessageLabel: harness.MessageLabel{Kind: "heartbeat accepted", Term: 3},
		},
		{ID: 2, From: "n3", To: "n2", Type: messages.Datagram, Size: 87, Excerpt: "PING", Sent: duration(11_100), Dropped: new(duration(11_100))},
		{ID: 3, From: "n4", To: "n5", Type: messages.Data, Size: 9, Sent: duration(11_200), Arrived: new(duration(11_201))},
	}
	end := duration(11_993.1)
	extrasOf(&in).Why = &why.Explanation{
		Violation: why.Violation{Finding: in.Results.Findings[0], At: end, Began: duration(11_992.5), Node: "n3", Faults: 1},
		Futures:   10, Replays: 40,
		Faults: []why.Fault{{ID: 3, Name: "partition:leader on n3", Began: 11 * time.Second, Evidence: needed}},
		Moment: &why.Moment{
			Before: &why.Point{At: 11 * time.Second, Rate: needed.Without}, After: &why.Point{At: 11*time.Second + 1, Rate: needed.With},
		},
		Messages: &why.Messages{Tested: 3, Found: []why.Message{{Message: all[0], Evidence: needed}}},
		Diagram: why.Diagram{
			From: duration(10_995), To: end, Messages: all, Recorded: 900,
			Terms: []why.Term{{Node: "n3", Term: 3, From: duration(4600), Until: end}, {Node: "n5", Term: 4, From: duration(11_500), Until: end}},
		},
	}
	return in
}

// inLargeCluster gives an explained run 40 nodes, of which 15 send a message.
func inLargeCluster(in Input) Input {
	in.Info.Nodes = slices.Clone(in.Info.Nodes)
	for i := len(in.Info.Nodes); i < 40; i++ {
		in.Info.Nodes = slices.Insert(in.Info.Nodes, 0, fmt.Sprint("storage", i))
	}
	for i, node := range in.Info.Nodes[:15] {
		m := messages.Message{ID: 10 + i, From: node, To: "n3", Type: messages.Data, Sent: duration(11_300), Delivered: new(duration(11_301))}
		extrasOf(&in).Why.Diagram.Messages = append(extrasOf(&in).Why.Diagram.Messages, m)
	}
	return in
}

func TestSequenceOfAStaleRead(t *testing.T) {
	in := withExplanation(violation(400))
	in.Logs["n5"] = append(in.Logs["n5"], "2026-11-23T12:37:22.500Z election won\n"...)
	s := sequenceOf(in)

	var rows []string
	for _, row := range s.Rows {
		rows = append(rows, row.Time+" "+joinNotes(row.Text, row.Log, row.Note, string(row.Need)))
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
	deposed := sequenceSpan{Class: deposedSpan, Left: s.Lanes[2].At, From: s.Rows[7].Line, To: firstRowLine + len(rows), OpenBottom: true}
	if !slices.Contains(s.Spans, deposed) {
		t.Errorf("the spans %+v lack %+v", s.Spans, deposed)
	}
}

func TestSequenceTakesLeadersFromEventsWithoutLabels(t *testing.T) {
	in := withExplanation(violation(400))
	extrasOf(&in).Why.Diagram.Terms = nil
	if !slices.ContainsFunc(sequenceOf(in).Rows, func(r *sequenceRow) bool { return r.Text == "n5 became leader (term 4)" }) {
		t.Error("the election is missing")
	}
}

func TestSequenceOfALargeClusterKeepsTheNodeOfTheViolation(t *testing.T) {
	s := sequenceOf(inLargeCluster(withExplanation(violation(400))))
	hasNode := slices.ContainsFunc(s.Lanes, func(lane placed) bool { return lane.Text == "n3" })
	if len(s.Lanes) != maxLanes || !hasNode || !strings.Contains(s.Caption, "12 of 40 nodes") {
		t.Errorf("the lanes are %v: %s", s.Lanes, s.Caption)
	}
}

// poisonExplanation adds an explanation in which every text is the hostile one.
func poisonExplanation(in Input, evil string) Input {
	in = withExplanation(in)
	e := extrasOf(&in).Why
	label := harness.MessageLabel{Kind: evil, Detail: evil}
	e.Violation.Node = evil
	e.Faults[0].Name = evil
	e.Moment.Event = evil
	e.Messages.Found[0].MessageLabel = label
	e.Messages.Found[0].From = evil
	e.Faults = append(e.Faults, why.Fault{ID: 1, Evidence: why.Evidence{Need: why.Need(evil)}})
	e.Diagram.From = 0
	e.Diagram.Terms[0].Node = evil
	e.Diagram.Messages[0].MessageLabel = label
	e.Diagram.Messages[0].From = evil
	e.Diagram.Messages[0].To = evil
	e.Diagram.Messages[1].Excerpt = evil
	return in
}
