package figure_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
	"github.com/capsize-dev/capsize/harness/report/internal/reporttest"
)

func nodeEvent(node string, kind harness.EventKind, at float64) harness.Event {
	return harness.Event{Kind: kind, Node: node, At: layout.Duration(at)}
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
		"replacement":  {events{reporttest.Election("n1", 2, -70), reporttest.Election("n2", 3, 400)}, "n1/2 -70..400, n2/3 400..+Inf"},
		"polled":       {events{reporttest.Election("n1", 0, 50), reporttest.Election("n2", 0, 550)}, "n1/0 50..550, n2/0 550..+Inf"},
		"second term":  {events{reporttest.Election("n1", 2, 0), reporttest.Election("n1", 4, 400)}, "n1/2 0..400, n1/4 400..+Inf"},
		"crash":        {events{reporttest.Election("n1", 2, 0), nodeEvent("n1", harness.NodeCrashed, 100), reporttest.Election("n2", 3, 400)}, "n1/2 0..100, n2/3 400..+Inf"},
		"killed":       {events{reporttest.Election("n1", 2, 0), nodeEvent("n1", harness.NodeKilled, 100)}, "n1/2 0..100"},
		"follower":     {events{reporttest.Election("n1", 2, 0), nodeEvent("n2", stopped, 100)}, "n1/2 0..+Inf"},
		"only restart": {events{reporttest.Election("n1", 0, 0), nodeEvent("n1", stopped, 100), nodeEvent("n1", started, 200)}, "n1/0 0..100"},
		"leader after a restart": {events{reporttest.Election("n1", 0, 0), nodeEvent("n1", stopped, 100), nodeEvent("n1", started, 200), reporttest.Election("n1", 0, 900)},
			"n1/0 0..100, n1/0 900..+Inf"},
		"poll during an exit": {events{nodeEvent("n1", stopped, 100), reporttest.Election("n1", 0, 120)}, "n1/0 120..120"},
		"roles": {events{reporttest.Election("db1", 0, 0), reporttest.Election("app1", 0, 0), reporttest.Election("db2", 0, 500)},
			"db1/0 0..500, app1/0 0..+Inf, db2/0 500..+Inf"},
		"shards": {events{reporttest.Election("n1", 0, 0, "n11"), reporttest.Election("n11", 0, 0, "n1"), reporttest.Election("n2", 0, 500, "n11")},
			"n1/0 0..500, n11/0 0..+Inf, n2/0 500..+Inf"},
		"shards in an older run": {events{reporttest.Election("n1", 0, 0), reporttest.Election("n2", 0, 0.1), reporttest.Election("n3", 0, 500), nodeEvent("n1", stopped, 700)},
			"n1/0 0..700, n2/0 0.1..+Inf, n3/0 500..+Inf"},
		"same term":           {events{reporttest.Election("n1", 4, 0), reporttest.Election("n2", 4, 100), reporttest.Election("n3", 5, 400)}, "n1/4 0..400, n2/4 100..400, n3/5 400..+Inf"},
		"late report":         {events{reporttest.Election("n2", 5, 0), reporttest.Election("n1", 4, 100)}, "n2/5 0..+Inf, n1/4 100..+Inf"},
		"events out of order": {events{reporttest.Election("n1", 2, 400), reporttest.Election("n2", 3, 100)}, "n1/2 400..400, n2/3 100..+Inf"},
	} {
		var got []string
		for _, l := range figure.LeadershipsOf(c.events, roles) {
			got = append(got, fmt.Sprintf("%s/%d %v..%v", l.Node, l.Term, l.From, l.To))
		}
		if text := strings.Join(got, ", "); text != c.want {
			t.Errorf("%s: got %q, want %q", name, text, c.want)
		}
	}
}
