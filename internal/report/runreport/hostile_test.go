package runreport

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestHostileStrings renders an input full of each hostile string, and checks that the reports are intact.
func TestHostileStrings(t *testing.T) {
	var b strings.Builder
	if err := HTML(&b, reporttest.Poisoned("harmless")); err != nil {
		t.Fatal(err)
	}
	want := skeleton(b.String())
	for i, evil := range reporttest.HostileStrings() {
		all := renderAll(t, reporttest.Poisoned(evil))
		all["explain"] = explained(t, reporttest.Poisoned(evil), layout.TextOptions{})
		for name, text := range all {
			if !utf8.ValidString(text) {
				t.Errorf("string %d: %s is no UTF-8", i, name)
			}
			for _, r := range text {
				if r != '\n' && r != '\t' && (unicode.IsControl(r) || unicode.Is(unicode.Cf, r)) {
					t.Errorf("string %d: %s holds %U", i, name, r)
					break
				}
			}
			if n := len(text); n > 2_000_000 {
				t.Errorf("string %d: %s is %d bytes", i, name, n)
			}
		}
		if evil != "" && evil != " " { // an empty name is not shown
			if got := skeleton(all["html"]); got != want {
				t.Errorf("string %d changes the elements of the page:\n%s\nwant\n%s", i, got, want)
			}
		}
		checkXML(t, i, all["junit"])
		if len(all["markdown"]) > layout.MarkdownLimit {
			t.Errorf("string %d: the Markdown is %d bytes", i, len(all["markdown"]))
		}
		// no HTML tag may occur outside of code blocks
		prose := regexp.MustCompile("(?s)\n(`{3,})text\n.*?\n`{3,}\n").ReplaceAllString("\n"+all["markdown"], "\n")
		if strings.ContainsAny(prose, "<\x00") {
			t.Errorf("string %d: the Markdown holds a tag", i)
		}
	}
}

// skeleton counts the elements of a page by name and attributes. Hostile strings must not change these counts.
func skeleton(page string) string {
	counts := map[string]int{}
	elements := regexp.MustCompile(`<(/?[a-zA-Z][a-zA-Z0-9]*)((?:\s+[a-zA-Z:-]+(?:="[^"]*")?)*)\s*/?>`)
	values := regexp.MustCompile(`="[^"]*"`)
	for _, m := range elements.FindAllStringSubmatch(page, -1) {
		name := strings.ToLower(m[1])
		switch name {
		case "em", "/em": // whether a label has room depends on its length
			continue
		}
		counts[name+" "+strings.Join(strings.Fields(values.ReplaceAllString(m[2], "")), " ")]++
	}
	for _, name := range []string{"path class d fill", "rect class x y width height fill fill-opacity"} {
		delete(counts, name) // a node has a strip only if its name is not empty
	}
	return fmt.Sprint(counts)
}

func checkXML(t *testing.T, i int, text string) {
	t.Helper()
	decoder, cases := xml.NewDecoder(strings.NewReader(text)), 0
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Errorf("string %d: the JUnit file is no XML: %v", i, err)
			return
		}
		if start, ok := token.(xml.StartElement); ok && start.Name.Local == "testcase" {
			cases++
		}
	}
	if cases != 1 {
		t.Errorf("string %d: %d test cases", i, cases)
	}
}

func TestHostileTextFitsItsWidth(t *testing.T) {
	for i, evil := range reporttest.HostileStrings() {
		in := reporttest.Poisoned(evil)
		in.Folder, in.Results.Repro, in.Results.Run = "", "", "" // texts to be pasted may be wider
		for line := range strings.Lines(textOf(t, in, layout.TextOptions{})) {
			if n := layout.Width(strings.TrimSuffix(line, "\n")); n > 80 {
				t.Errorf("string %d: %d columns: %s", i, n, line)
			}
		}
	}
}

// TestEverySizeOfRun checks the size of the page, with latencies spread widely and many faults.
func TestEverySizeOfRun(t *testing.T) {
	for _, ops := range testtier.Quick([]int{10, 10_000}, []int{10, 10_000, 100_000}) {
		in := reporttest.Violation(ops)
		for i := range in.History.Pairs {
			p := &in.History.Pairs[i]
			p.Return = p.Call + 1000<<(uint(i*7919)%24)
			p.Outcome = history.Type([]history.Type{history.OK, history.Fail, history.Info}[i*31%3])
			p.Error = strings.Repeat("no answer from the leader ", 8)
			in.Results.Findings[0].Wrong = append(in.Results.Findings[0].Wrong, p.Index)
		}
		for i := range 700 {
			f := in.Results.Faults[0]
			f.ID, f.StartMS, f.EndMS = 100+i, float64(i*28), new(float64(i*28+9))
			in.Results.Faults = append(in.Results.Faults, f)
		}
		var b strings.Builder
		if err := HTML(&b, in); err != nil {
			t.Fatal(err)
		}
		if b.Len() > 2_000_000 {
			t.Errorf("%d operations make a page of %d bytes", ops, b.Len())
		}
		if !strings.Contains(b.String(), "more faults are in results.json") ||
			!strings.Contains(b.String(), "more anomalous operations are listed in results.json") {
			t.Errorf("%d operations: the page does not say what was left out", ops)
		}
		var m strings.Builder
		if err := Markdown(&m, in); err != nil || m.Len() > layout.MarkdownLimit {
			t.Errorf("the Markdown is %d bytes, error %v", m.Len(), err)
		}
	}
}
