package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// leads returns an election at a time in milliseconds, beside the leaders of other shards.
func leads(node string, term uint64, at float64, others ...string) harness.Event {
	return harness.Event{Kind: harness.NodeLeads, Node: node, Term: term, At: duration(at), OtherLeaders: strings.Join(others, ",")}
}

func nodeEvent(node string, kind harness.EventKind, at float64) harness.Event {
	return harness.Event{Kind: kind, Node: node, At: duration(at)}
}

func TestLeaderships(t *testing.T) {
	type events = []harness.Event
	const started, stopped = harness.NodeStarted, harness.NodeStopped
	roles := harness.Roles{{Name: "db", Nodes: []string{"db1", "db2"}}, {Name: "app", Nodes: []string{"app1"}}}
	for name, c := range map[string]struct {
		events events
		want   string // node/term from..to
	}{
		"no data":      {events{nodeEvent("n1", started, -9), nodeEvent("n1", stopped, 9)}, ""},
		"replacement":  {events{leads("n1", 2, -70), leads("n2", 3, 400)}, "n1/2 -70..400, n2/3 400..+Inf"},
		"polled":       {events{leads("n1", 0, 50), leads("n2", 0, 550)}, "n1/0 50..550, n2/0 550..+Inf"},
		"second term":  {events{leads("n1", 2, 0), leads("n1", 4, 400)}, "n1/2 0..400, n1/4 400..+Inf"},
		"crash":        {events{leads("n1", 2, 0), nodeEvent("n1", harness.NodeCrashed, 100), leads("n2", 3, 400)}, "n1/2 0..100, n2/3 400..+Inf"},
		"killed":       {events{leads("n1", 2, 0), nodeEvent("n1", harness.NodeKilled, 100)}, "n1/2 0..100"},
		"follower":     {events{leads("n1", 2, 0), nodeEvent("n2", stopped, 100)}, "n1/2 0..+Inf"},
		"only restart": {events{leads("n1", 0, 0), nodeEvent("n1", stopped, 100), nodeEvent("n1", started, 200)}, "n1/0 0..100"},
		"leader after a restart": {events{leads("n1", 0, 0), nodeEvent("n1", stopped, 100), nodeEvent("n1", started, 200), leads("n1", 0, 900)},
			"n1/0 0..100, n1/0 900..+Inf"},
		"poll during an exit": {events{nodeEvent("n1", stopped, 100), leads("n1", 0, 120)}, "n1/0 120..120"},
		"roles": {events{leads("db1", 0, 0), leads("app1", 0, 0), leads("db2", 0, 500)},
			"db1/0 0..500, app1/0 0..+Inf, db2/0 500..+Inf"},
		"shards": {events{leads("n1", 0, 0, "n11"), leads("n11", 0, 0, "n1"), leads("n2", 0, 500, "n11")},
			"n1/0 0..500, n11/0 0..+Inf, n2/0 500..+Inf"},
		"shards in an older run": {events{leads("n1", 0, 0), leads("n2", 0, 0.1), leads("n3", 0, 500), nodeEvent("n1", stopped, 700)},
			"n1/0 0..700, n2/0 0.1..+Inf, n3/0 500..+Inf"},
		"same term":           {events{leads("n1", 4, 0), leads("n2", 4, 100), leads("n3", 5, 400)}, "n1/4 0..400, n2/4 100..400, n3/5 400..+Inf"},
		"late report":         {events{leads("n2", 5, 0), leads("n1", 4, 100)}, "n2/5 0..+Inf, n1/4 100..+Inf"},
		"events out of order": {events{leads("n1", 2, 400), leads("n2", 3, 100)}, "n1/2 400..400, n2/3 100..+Inf"},
	} {
		var got []string
		for _, l := range leadershipsOf(c.events, roles) {
			got = append(got, fmt.Sprintf("%s/%d %v..%v", l.Node, l.Term, l.From, l.To))
		}
		if text := strings.Join(got, ", "); text != c.want {
			t.Errorf("%s: got %q, want %q", name, text, c.want)
		}
	}
}

// TestTimelineNamesLeaders varies the elections around a write on n2 at 11.671 s, a read on n5, and a stale read on n3 at 11.992 s.
func TestTimelineNamesLeaders(t *testing.T) {
	type events = []harness.Event
	for name, c := range map[string]struct {
		events events
		recent int // how many of the last events the finding has too
		want   []string
	}{
		"no data":    {},
		"other node": {events: events{leads("n1", 2, -70)}},
		"deposed": {events{leads("n3", 2, -70), leads("n1", 3, 11_500)}, 1,
			[]string{"-0.070 s n3 was leader (term 2) until 11.500 s", "11.500 s n1 became leader (term 3)"}},
		"deposed long ago": {events{leads("n3", 2, 100), leads("n4", 3, 2000), leads("n1", 4, 3000), leads("n4", 5, 15_000)}, 0,
			[]string{"0.100 s n3 was leader (term 2) until 2.000 s", "3.000 s n1 became leader (term 4)"}},
		"still leader":           {events{leads("n3", 2, 100), leads("n1", 3, 12_100)}, 0, []string{"0.100 s n3 was leader (term 2)"}},
		"just elected":           {events{leads("n3", 2, 11_500)}, 1, []string{"11.500 s n3 became leader (term 2)"}},
		"leader of the write":    {events{leads("n2", 2, 100)}, 0, []string{"0.100 s n2 was leader (term 2)"}},
		"writer led much before": {events: events{leads("n2", 2, 100), leads("n1", 3, 2000)}},
		"same term": {events{leads("n3", 2, 100), leads("n1", 2, 2000)}, 0,
			[]string{"0.100 s n3 was leader (term 2)", "2.000 s n1 became leader (term 2)"}},
		"late poll": {events{leads("n3", 0, 100), leads("n1", 0, 12_200)}, 0,
			[]string{"0.100 s n3 was leader until about 12.2 s", "12.200 s n1 was first seen as leader"}},
		"shards": {events{leads("n3", 0, 100, "n4"), leads("n4", 0, 100, "n3"), leads("n1", 0, 2000, "n3")}, 0, []string{"0.100 s n3 was leader"}},
	} {
		in := violation(400)
		in.Events = c.events
		in.Results.Findings[0].Events = c.events[len(c.events)-c.recent:]

		var got []string
		for _, row := range pageOf(in).Story.Rows {
			if strings.Contains(row.Text, "leader") {
				got = append(got, row.Time+" "+row.Text)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the page has %q, want %q", name, got, c.want)
		}
		for _, text := range []string{textOf(t, in, TextOptions{}), explained(t, in, TextOptions{})} {
			for _, row := range c.want {
				if !strings.Contains(strings.Join(strings.Fields(text), " "), row) {
					t.Errorf("%s: the terminal lacks %q:\n%s", name, row, text)
				}
			}
		}
	}
}

// TestLeaderRowsYieldToTheScreen lengthens the output line by line. If it fits without leaders, it must fit with them.
func TestLeaderRowsYieldToTheScreen(t *testing.T) {
	counts := map[int]bool{} // of rows that say "was leader"
	for words := 0; words < 200; words += 8 {
		in := violation(400)
		in.Results.Findings[0].Summary += strings.Repeat(" long", words/2)
		in.Results.Repro += strings.Repeat(" --flag", words/2)
		in.Events = nil
		if strings.Count(textOf(t, in, TextOptions{}), "\n") >= screenLines {
			break
		}

		in.Events = []harness.Event{leads("n3", 2, 0), leads("n5", 3, 11_100), leads("n2", 4, 11_200), leads("n1", 5, 11_700)}
		text := textOf(t, in, TextOptions{})
		rows := strings.Count(text, "was leader")
		if strings.Count(text, "\n") >= screenLines || rows > 0 && !strings.Contains(text, "n3 was leader") {
			t.Fatalf("the output is too long, or lacks the most important leader:\n%s", text)
		}
		counts[rows] = true
	}
	if !counts[3] || !counts[1] || !counts[0] {
		t.Errorf("the outputs had these numbers of leaders: %v, want 3, 1 and 0", counts)
	}
}

func TestAnOldElectionSelectsNoLogLines(t *testing.T) {
	for _, line := range pageOf(violation(400)).Logs {
		if line.Class == "" && line.ms < 9000 {
			t.Fatalf("the page shows %+v", line)
		}
	}
}
