package report

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/remedy"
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
	long := noteText("its last words:\n  | " + strings.Repeat("x", 3*longestWord))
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

// TestOutcome: the word and the exit code of each verdict. Green never stands over something that went wrong.
func TestOutcome(t *testing.T) {
	lost := []harness.Finding{{Name: "lost write", Guarantee: harness.Durable}}
	stale := []harness.Finding{{Name: "stale read", Guarantee: harness.Linearizable}}
	nothing := harness.Needs{Guarantees: []harness.Guarantee{harness.Nothing}}
	late := []string{"recovery=5s"}
	for _, c := range []struct {
		res  harness.Results
		word string
		exit int
	}{
		{harness.Results{Verdict: harness.Valid}, "✓ VALID", 0},
		{harness.Results{Verdict: harness.Valid, Missed: late}, "✓ VALID, but too slow", 5},
		{harness.Results{Verdict: harness.Valid, Interrupted: true}, "✓ VALID", 130},
		{harness.Results{Verdict: harness.Allowed, Findings: lost}, "△ DATA LOST", 6},
		{harness.Results{Verdict: harness.Allowed, Findings: stale}, "△ STALE READS", 6},
		{harness.Results{Verdict: harness.Allowed, Findings: stale, Require: nothing}, "△ STALE READS", 0},
		{harness.Results{Verdict: harness.Allowed, Findings: stale, Require: nothing, Missed: late}, "△ STALE READS", 5},
		{harness.Results{}, "? UNKNOWN", 3},
		{harness.Results{Interrupted: true}, "? UNKNOWN", 130},
		{harness.Results{Verdict: harness.Unknown, Findings: stale, Missed: late}, "? UNKNOWN", 3},
		{harness.Results{Verdict: harness.Error, Interrupted: true}, "! ERROR", 4},
		{harness.Results{Verdict: harness.Invalid, Findings: stale, Interrupted: true}, "✗ VIOLATION", 1},
	} {
		if o := OutcomeOf(c.res); o.Glyph+" "+o.Word != c.word || o.Exit != c.exit {
			t.Errorf("%s %s, exit %d; want %s, %d", o.Glyph, o.Word, o.Exit, c.word, c.exit)
		}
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
	if got, want := ranText(info), "etcd 3.6.4, 2 nodes in namespaces"; got != want {
		t.Errorf("without roles: %q, want %q", got, want)
	}

	info.Roles = harness.Roles{{Name: "db", Nodes: []string{"db"}}, {Name: "app", Nodes: []string{"app"}, ServesClients: true}}
	if got, want := ranText(info), "shop with etcd 3.6.4, 2 nodes (1 db, 1 app) in namespaces"; got != want {
		t.Errorf("with roles: %q, want %q", got, want)
	}
}

func TestAComparisonNamesTheDatastoreBehindAService(t *testing.T) {
	info := harness.RunInfo{Target: "shop", Runtime: harness.NativeRuntime, Nodes: []string{"db", "app"},
		Versions: map[string]string{"server": "etcd 3.6.4"}}
	info.Roles = harness.Roles{{Name: "db", Nodes: []string{"db"}}, {Name: "app", Nodes: []string{"app"}, ServesClients: true}}
	var compared Compared
	compared.Add(Input{Info: info})
	if got := compared.versionText(); got != "with etcd 3.6.4" {
		t.Errorf("in a comparison: %q", got)
	}
}

func TestFaultsBehindAServiceHaveOneAvailabilityFigure(t *testing.T) {
	in := Input{Info: harness.RunInfo{Nodes: []string{"db", "app"},
		Roles: harness.Roles{{Name: "db", Nodes: []string{"db"}}, {Name: "app", Nodes: []string{"app"}, ServesClients: true}}}}
	in.Results.Ops.Total = 1
	served := harness.Served{Reads: harness.Sides{Others: new(1.0)}, Writes: harness.Sides{Others: new(0.5)}}
	in.Results.Faults = []harness.FaultResult{{State: "healed", EndMS: new(1000.0), Served: served}}
	if got := figuresOf(in); len(got) != 2 || got[0] != (fact{"Role app unavailable", "reads 0%, writes 50%"}) {
		t.Errorf("got %v", got)
	}
}
