package layout

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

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

// TestMarkdownIsCutAtABlock: a summary that is too long is cut between two blocks, with a note.
func TestMarkdownIsCutAtABlock(t *testing.T) {
	m := Markdown{Limit: 1000}
	m.Block("# first")
	for range 10 {
		m.Fence(strings.Repeat("x", 300))
	}
	text := m.Out.String()
	if len(text) > 1000 || !strings.HasSuffix(text, cutNote) || strings.Count(text, "```")%2 != 0 ||
		strings.Count(text, "xxx") == 0 {
		t.Errorf("%d bytes:\n%s", len(text), text)
	}
	if strings.Count(text, cutNote) != 1 {
		t.Error("the note is there more than once")
	}
	small := Markdown{Limit: 1000}
	small.Block("# first")
	if strings.Contains(small.Out.String(), cutNote) {
		t.Error("a short summary says that it was cut")
	}
}

func TestMarkdownFencesHoldBackticks(t *testing.T) {
	m := Markdown{Limit: 1000}
	m.Fence("a ``` b ```` c")
	if text := m.Out.String(); !strings.HasPrefix(text, "`````text\n") || !strings.HasSuffix(text, "\n`````\n") {
		t.Error(text)
	}
}

func TestClean(t *testing.T) {
	for in, want := range map[string]string{
		"plain": "plain", "a\x00b": `a\x00b`, "\x1b[31m": `\x1b[31m`, "\u202eevil": `\u202eevil`, "\xff": `\xff`,
		"a\nb\tc": "a b c", strings.Repeat("x", 12): "xxxxxxxxxx…(+2)", "漢字": "漢字", "\u200b": `\u200b`,
		"\ufffe": `\ufffe`,
	} {
		if got := Clean(in, 10); got != want {
			t.Errorf("clean(%q) = %q, want %q", in, got, want)
		}
	}
}

func TestCells(t *testing.T) {
	for s, want := range map[string]int{"abc": 3, "漢字": 4, "✓ ✗ ├─┤ ▒ ┄ … ·": 15, "🔥": 2, "ｆｕｌｌ": 8} {
		if got := Width(s); got != want {
			t.Errorf("cells(%q) = %d, want %d", s, got, want)
		}
	}
	if got := Clip("漢字漢字", 5); got != "漢字…" || Width(got) != 5 {
		t.Errorf("clip cut to %q", got)
	}
	for _, width := range []int{8, 9, 20} {
		for _, line := range Wrap("漢字漢字漢字漢字漢字 abc "+strings.Repeat("é", 50), width) {
			if Width(line) > width {
				t.Errorf("a wrapped line of %d columns where %d were asked for: %s", Width(line), width, line)
			}
		}
	}
}

func TestABoundIsRoundedUp(t *testing.T) {
	for fraction, want := range map[float64]string{1: "100%", 0.1301: "14%", 0.0512: "5.2%", 0.000149: "0.015%"} {
		if got := PercentRoundedUp(fraction); got != want {
			t.Errorf("%v is %s, want %s", fraction, got, want)
		}
	}
}

func TestUpper(t *testing.T) {
	for text, want := range map[string]string{"": "", "über k1": "Über k1", "a.edn:3: no": "a.edn:3: no"} {
		if got := prose.UpperFirst(text); got != want {
			t.Errorf("%q becomes %q", text, got)
		}
	}
}

func TestALongFullNameIsShownWhole(t *testing.T) {
	const name = "mariadb@11.8.9,innodb_flush_log_at_timeout=10,innodb_flush_log_at_trx_commit=0"
	if got := TargetName(name); got != name {
		t.Errorf("got %s", got)
	}
	if got := TargetName(name + strings.Repeat("0", 900)); len(got) > 2*MaxNameLength {
		t.Errorf("a name of %d bytes is shown", len(got))
	}
}

func TestAFlagStaysOnTheLineOfItsValue(t *testing.T) {
	p := NewPrinter(TextOptions{})
	p.Pasteable("rerun", "capsize run shop --speaks http --call 'read=GET /{key}' --call 'write=PUT /{key} {value}'")
	if got := p.Out.String(); !strings.Contains(got, "--call 'write=PUT /{key} {value}'") {
		t.Errorf("got\n%s", got)
	}
}

func TestMain(m *testing.M) { testtier.Compute(m) }
