package runreport

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

// TestTimelineNamesLeaders varies the elections around a write on n2 at 11.671 s, a read on n5, and a stale read on n3 at 11.992 s.
func TestTimelineNamesLeaders(t *testing.T) {
	type events = []harness.Event
	for name, c := range map[string]struct {
		events events
		recent int // how many of the last events the finding has too
		want   []string
	}{
		"no data":    {},
		"other node": {events: events{reporttest.Election("n1", 2, -70)}},
		"deposed": {events{reporttest.Election("n3", 2, -70), reporttest.Election("n1", 3, 11_500)}, 1,
			[]string{"-0.070 s n3 was leader (term 2) until 11.500 s", "11.500 s n1 became leader (term 3)"}},
		"deposed long ago": {events{reporttest.Election("n3", 2, 100), reporttest.Election("n4", 3, 2000), reporttest.Election("n1", 4, 3000), reporttest.Election("n4", 5, 15_000)}, 0,
			[]string{"0.100 s n3 was leader (term 2) until 2.000 s", "3.000 s n1 became leader (term 4)"}},
		"still leader":           {events{reporttest.Election("n3", 2, 100), reporttest.Election("n1", 3, 12_100)}, 0, []string{"0.100 s n3 was leader (term 2)"}},
		"just elected":           {events{reporttest.Election("n3", 2, 11_500)}, 1, []string{"11.500 s n3 became leader (term 2)"}},
		"leader of the write":    {events{reporttest.Election("n2", 2, 100)}, 0, []string{"0.100 s n2 was leader (term 2)"}},
		"writer led much before": {events: events{reporttest.Election("n2", 2, 100), reporttest.Election("n1", 3, 2000)}},
		"same term": {events{reporttest.Election("n3", 2, 100), reporttest.Election("n1", 2, 2000)}, 0,
			[]string{"0.100 s n3 was leader (term 2)", "2.000 s n1 became leader (term 2)"}},
		"late poll": {events{reporttest.Election("n3", 0, 100), reporttest.Election("n1", 0, 12_200)}, 0,
			[]string{"0.100 s n3 was leader until about 12.2 s", "12.200 s n1 was first seen as leader"}},
		"shards": {events{reporttest.Election("n3", 0, 100, "n4"), reporttest.Election("n4", 0, 100, "n3"), reporttest.Election("n1", 0, 2000, "n3")}, 0, []string{"0.100 s n3 was leader"}},
	} {
		in := reporttest.Violation(400)
		in.Events = c.events
		in.Results.Findings[0].Events = c.events[len(c.events)-c.recent:]

		var got []string
		for _, row := range PageOf(in).Story.Rows {
			if strings.Contains(row.Text, "leader") {
				got = append(got, row.Time+" "+row.Text)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the page has %q, want %q", name, got, c.want)
		}
		for _, text := range []string{textOf(t, in, layout.TextOptions{}), explained(t, in, layout.TextOptions{})} {
			for _, row := range c.want {
				if !strings.Contains(strings.Join(strings.Fields(text), " "), row) {
					t.Errorf("%s: the terminal lacks %q:\n%s", name, row, text)
				}
			}
		}
	}
}

// TestLeaderRowsYieldToTheScreen lengthens the output line by line. The leaders must make room, the most important one last.
func TestLeaderRowsYieldToTheScreen(t *testing.T) {
	counts := map[int]bool{} // of rows that say "was leader"
	for words := 0; words < 200; words += 8 {
		in := reporttest.Violation(400)
		in.Results.Notes = []string{strings.Repeat(" long", words/2)}[:min(words, 1)]

		in.Events = []harness.Event{reporttest.Election("n3", 2, 0), reporttest.Election("n5", 3, 11_100), reporttest.Election("n2", 4, 11_200), reporttest.Election("n1", 5, 11_700)}
		text := textOf(t, in, layout.TextOptions{})
		rows := strings.Count(text, "was leader")
		if strings.Count(text, "\n") > maxScreenLines || rows > 0 && !strings.Contains(text, "n3 was leader") {
			t.Fatalf("the output is too long, or lacks the most important leader:\n%s", text)
		}
		counts[rows] = true
	}
	if !counts[3] || !counts[1] || !counts[0] {
		t.Errorf("the outputs had these numbers of leaders: %v, want 3, 1 and 0", counts)
	}
}

func TestAnOldElectionSelectsNoLogLines(t *testing.T) {
	for _, line := range PageOf(reporttest.Violation(400)).Logs {
		if line.Class == "" && line.ms < 9000 {
			t.Fatalf("the page shows %+v", line)
		}
	}
}
