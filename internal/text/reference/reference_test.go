package reference

import (
	"strings"
	"testing"
)

var pages = []Page{{File: "keys.md", Title: "Keys", Intro: "All keys.", Sections: []Section{
	{Kind: "key", Entries: []Entry{{
		Name: "time_limit", OtherNames: []string{"length"}, Text: append(Paragraphs("Matches *.wal and `*.log`."), Verbatim("a: *")),
		Facts: []Fact{{"guide", "[Faults](../faults.md#swarms)"}, {"unstated", ""}},
	}}},
	{Title: "System calls", Kind: "call", IsTable: true, Entries: []Entry{
		{Name: "read", OtherNames: []string{"readv"}, Facts: []Fact{{"note", ""}}},
		{Name: "write", Facts: []Fact{{"note", "`a|b`"}}},
	}},
}}}

func TestFindIgnoresTheSpellingOfSeparators(t *testing.T) {
	for name, address := range map[string]string{
		"--time-limit": "keys.md#time_limit", "Time Limit": "keys.md#time_limit", "length": "keys.md#time_limit", "readv": "keys.md#system-calls",
	} {
		if found := Find(pages, name); len(found) != 1 || found[0].Address != Repository+Dir+"/"+address {
			t.Errorf("%s: got %v, want the entry at %s", name, found, address)
		}
	}
	for _, name := range []string{"time", "timelimit", ""} {
		if found := Find(pages, name); found != nil {
			t.Errorf("%q: got %v", name, found)
		}
	}
}

func TestMarkdownEscapesOnlyProse(t *testing.T) {
	got := pages[0].Markdown()
	for _, want := range []string{
		"## time_limit\n\nMatches \\*.wal and `*.log`.\n\n```text\na: *\n```\n\n- **Guide:** [Faults](../faults.md#swarms)\n\n## System calls",
		"| call | note |\n| --- | --- |\n| `read`, `readv` |  |\n| `write` | `a\\|b` |\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the page lacks %q:\n%s", want, got)
		}
	}
}

func TestPlainTextHasWholeAddresses(t *testing.T) {
	for text, want := range map[string]string{
		"See `x`\nin [Faults](../faults.md#swarms).": "See `x` in Faults (" + Repository + "docs/faults.md#swarms).",
		"`kill`, `kill:all`":                         "kill, kill:all",
	} {
		if got := Find(pages, "length")[0].Plain(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
