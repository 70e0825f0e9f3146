package runreport

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// A note that quotes a log shows the last line of the log, where a server that failed says why.
func TestNoteThatQuotesALog(t *testing.T) {
	for note, want := range map[string]string{
		"n1 was slow": "n1 was slow",
		"at 7.1 s: etcd of n1 ended by itself: exit code 1; its last words:\n  | starting\n  | {\"level\":\"info\"}\n" +
			"  | no space left on device": "at 7.1 s: etcd of n1 ended by itself: exit code 1; its last words: " +
			"no space left on device (see results.json for 2 earlier log lines)",
		"its last words:\n  (it wrote nothing)": "its last words: (it wrote nothing)",
	} {
		if got := noteText(note); got != want {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
	long := noteText("its last words:\n  | " + strings.Repeat("x", 3*layout.MaxNameLength))
	if !strings.Contains(long, "…(+600)") {
		t.Errorf("a long line is not cut: %d characters", len(long))
	}
}

// The later lines of an error keep their labels, and indented lines belong to the label above.
func TestTroubles(t *testing.T) {
	var got []string
	for _, f := range errorDetails(remedy.Stored("it broke\n         a word of the compiler\n         and another\n  do     build it\n"+
		"         CGO_ENABLED=0 go install\n\n  more   capsize doctor", nil), "capsize", nil) {
		got = append(got, f.Label+": "+f.Text)
	}
	want := "log: a word of the compiler|: and another|do: build it|: CGO_ENABLED=0 go install|more: capsize doctor"
	if strings.Join(got, "|") != want {
		t.Errorf("got  %s\nwant %s", strings.Join(got, "|"), want)
	}
}

func TestBriefNamesTheRequirementsThatWereNotMet(t *testing.T) {
	brief := Brief(harness.Results{Verdict: harness.Valid, Missed: []string{"available=99%", "recovery=5s"}})
	for _, missed := range []string{"available=99%", "recovery=5s"} {
		if !strings.Contains(brief, missed) {
			t.Errorf("%q does not name the requirement %s", brief, missed)
		}
	}
}

func TestTheTestedLineNamesTheServiceBeforeItsDatastore(t *testing.T) {
	info := harness.RunInfo{Target: "shop", Runtime: harness.NativeRuntime, Nodes: []string{"db", "app"},
		Versions: map[string]string{"server": "etcd 3.6.4"}}
	if got, want := ranText(info), "etcd 3.6.4, 2 nodes, native"; got != want {
		t.Errorf("without roles: %q, want %q", got, want)
	}

	info.Roles = harness.Roles{{Name: "db", Nodes: []string{"db"}}, {Name: "app", Nodes: []string{"app"}, ServesClients: true}}
	if got, want := ranText(info), "shop with etcd 3.6.4, 2 nodes (1 db, 1 app), native"; got != want {
		t.Errorf("with roles: %q, want %q", got, want)
	}
}

func TestFaultsBehindAServiceHaveOneAvailabilityFigure(t *testing.T) {
	in := figure.Input{Info: harness.RunInfo{Nodes: []string{"db", "app"},
		Roles: harness.Roles{{Name: "db", Nodes: []string{"db"}}, {Name: "app", Nodes: []string{"app"}, ServesClients: true}}}}
	in.Results.Ops.Total = 1
	served := record.Served{Reads: record.Sides{Others: new(1.0)}, Writes: record.Sides{Others: new(0.5)}}
	in.Results.Faults = []record.FaultResult{{State: "healed", EndMS: new(1000.0), Served: served}}
	if got := figuresOf(in); len(got) != 2 || got[0] != (layout.Fact{Label: "Role app unavailable", Text: "reads 0%, writes 50%"}) {
		t.Errorf("got %v", got)
	}
}

func TestUpgradesAreListedInTheirOrder(t *testing.T) {
	r := harness.Results{Upgrades: []record.NodeUpgrade{
		{Node: "db1", From: "1", To: "2", AtMS: new(7000.0)},
		{Node: "db2", From: "1", To: "2", AtMS: new(4000.0)},
		{Node: "app", From: "a", To: "b"},
	}}
	if got, want := upgradeText(r), "from 1 to 2: db2 at 4.000 s and db1 at 7.000 s; from a to b: no node; not upgraded: app"; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
	if got, want := upgradeClause(r), "; the upgrade reached only 2 of 3 nodes"; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
	if text := upgradeText(harness.Results{}) + upgradeClause(harness.Results{}); text != "" {
		t.Errorf("a run without an upgrade says %q", text)
	}
}

func TestTheKillThatLostAWriteIsShown(t *testing.T) {
	pauses := strings.Repeat("pause:one ", 8)
	in := reporttest.LostAmongFaults(strings.Fields(pauses + "kill:one " + pauses + "slow:one kill:one slow:one " + pauses)...)
	f := in.Results.Findings[0]

	text := textOf(t, in, layout.TextOptions{})
	for _, want := range []string{"10.000 s  n1 was down", "… 24 more faults (22 pause, 1 kill, 1 slow)"} {
		if !strings.Contains(text, want) {
			t.Errorf("the text lacks %q:\n%s", want, text)
		}
	}
	if strings.Contains(text, "started") || strings.Count(text, "was first seen as leader") != 1 {
		t.Errorf("events take the lines of faults:\n%s", text)
	}
	if when := whenText(f, in.Results.Faults); !strings.Contains(when, "fault #9 kill:one") || !strings.Contains(when, "24 more faults") {
		t.Errorf("when: %s", when)
	}
	if kept, _ := figure.NearestFaults(f, in.Results.Faults, 1); len(kept) != 1 || kept[0].ID != 9 {
		t.Errorf("with room for one fault, got %v", kept)
	}
}

func TestTheTimelineShowsTheFaultsBeforeAViolation(t *testing.T) {
	for _, c := range []struct{ faults, shown, hidden string }{
		{faults: "unplug:one pause:one", shown: "2.000 s  n1 lost power", hidden: "paused"},
		{faults: "slow:one pause:one", shown: "3.000 s  n1 was paused", hidden: "2.000 s"},
	} {
		in := reporttest.LostAmongFaults(strings.Fields(c.faults)...)
		f := &in.Results.Findings[0]
		f.Faults, f.Events = nil, nil
		f.Ops[0].CallMS, f.Ops[0].ReturnMS = 20_000, new(20_001.0)
		if text := textOf(t, in, layout.TextOptions{}); !strings.Contains(text, c.shown) || strings.Contains(text, c.hidden) {
			t.Errorf("after %s, the text should have %q, but not %q:\n%s", c.faults, c.shown, c.hidden, text)
		}
	}
}

func TestAPageNamesTheVersionsOfWhatWasTested(t *testing.T) {
	got := mapText(withoutLibraries(map[string]string{
		"go": "1", "image ghcr.io/a/b:2": "2", "github.com/hashicorp/raft": "3", "golang.org/x/sys": "4", "go.uber.org/zap": "5",
	}))
	if got != "github.com/hashicorp/raft 3, go 1, image ghcr.io/a/b:2 2" {
		t.Error(got)
	}
}
