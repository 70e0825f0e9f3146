package report

import (
	"bytes"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
)

var noCAS = harness.Omissions{{
	F: "cas", Summary: "no compare-and-set: tested reads and writes", Reason: "the server does not support cas",
	Request: "PUT /registers/k?old=7 8", Response: "405 <script>evil\x1b[2J",
}}

// saysOnce checks that an output has each text once, whatever its case and line breaks, and that it has defused the response.
func saysOnce(t *testing.T, name, output string, texts ...string) {
	t.Helper()
	flat := strings.ToLower(strings.Join(strings.Fields(output), " "))
	for _, text := range texts {
		if n := strings.Count(flat, strings.ToLower(text)); n != 1 || strings.Contains(output, "\x1b[2J") {
			t.Errorf("%s says %q %d times:\n%.3000s", name, text, n, output)
		}
	}
}

func TestEveryReportSaysWhatWasLeftOut(t *testing.T) {
	o := noCAS[0]
	for name, in := range fixtures(200) {
		in.Results.LeftOut = noCAS
		var text, page bytes.Buffer
		if err := Text(&text, in, TextOptions{}); err != nil {
			t.Fatal(err)
		}
		saysOnce(t, name, text.String(), o.Summary, o.Reason, o.Request, "response 405")

		if err := HTML(&page, in); err != nil {
			t.Fatal(err)
		}
		_, body, _ := strings.Cut(page.String(), "<main>")
		saysOnce(t, "the page of "+name, body, o.Summary, o.Reason, o.Request, "405 &lt;script&gt;evil")
	}
}

func TestManyRunsSayWhatWasLeftOut(t *testing.T) {
	summary := noCAS.String()
	in := fixtureOf(200)
	in.Results.LeftOut = noCAS

	runs := Runs{Target: "kv", Wanted: 2}
	runs.Add(Run{Seed: 1, Results: in.Results})
	runs.Add(Run{Seed: 2, Results: in.Results})
	saysOnce(t, "a batch", runs.String(), summary)

	line := nights.Run{Night: "tonight", Cell: "kv", Target: "kv", Verdict: harness.Valid, LeftOut: summary}
	again := line
	again.Seed++
	night := nights.Judge(nights.State{Name: "tonight"}, []nights.Run{line, again})
	var text, markdown bytes.Buffer
	if err := NightText(&text, night, "nightly.html", TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := NightMarkdown(&markdown, night); err != nil {
		t.Fatal(err)
	}
	saysOnce(t, "a nightly run", text.String(), summary)
	saysOnce(t, "its summary", markdown.String(), "tested reads and writes")
}

func TestAComparisonSaysWhatWasLeftOut(t *testing.T) {
	in := fixtureOf(200)
	in.Results.LeftOut = noCAS

	compared := Compared{runs: []Input{in, in}}
	saysOnce(t, "a comparison", strings.Join(compared.notes(), "; "), noCAS.String())
}
