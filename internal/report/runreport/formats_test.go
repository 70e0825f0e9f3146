package runreport

import (
	"bytes"
	"encoding/xml"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func TestJUnitDialect(t *testing.T) {
	interrupted := reporttest.Valid(400)
	interrupted.Results.Interrupted = true
	broke := reporttest.Violation(400)
	broke.Results.Error = "disk full"
	slow := reporttest.Valid(400)
	slow.Results.Missed = []string{"p99=1ms"}
	set := reporttest.Violation(400)
	set.Results.Checks[0].Name = "set"
	for name, test := range map[string]struct {
		in                 figure.Input
		failure, errorType string
	}{
		"valid":                           {reporttest.Valid(400), "", ""},
		"violation":                       {reporttest.Violation(400), "linearizability", ""},
		"violation of another check":      {set, "set", ""},
		"violation, and the disk is full": {broke, "linearizability", ""},
		"too slow":                        {slow, "slow", ""},
		"unknown":                         {reporttest.Inconclusive(400), "", "unknown"},
		"environment":                     {reporttest.Broken(400), "", "environment"},
		"interrupted":                     {interrupted, "", "interrupted"},
		"nothing":                         {figure.Input{}, "", "unknown"},
	} {
		var b strings.Builder
		if err := JUnit(&b, test.in); err != nil {
			t.Fatal(err)
		}
		var suite layout.JUnitSuite
		if err := xml.Unmarshal([]byte(b.String()), &suite); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if (test.failure != "") != (suite.Failures == 1) || (test.errorType != "") != (suite.Errors == 1) ||
			suite.Tests != 1 {
			t.Errorf("%s: %d failures and %d errors of %d tests", name, suite.Failures, suite.Errors, suite.Tests)
		}
		if p := suite.Cases[0].Failure; (p != nil) != (test.failure != "") || p != nil && p.Type != test.failure {
			t.Errorf("%s: failure %+v", name, p)
		}
		if p := suite.Cases[0].Error; (p != nil) != (test.errorType != "") || p != nil && p.Type != test.errorType {
			t.Errorf("%s: error %+v", name, p)
		}
	}
}

func TestForeignHistory(t *testing.T) {
	in := reporttest.Violation(400)
	in.Info, in.Folder, in.Results.Run, in.Results.Repro = harness.RunInfo{}, "", "store/latest/history.edn",
		"capsize check store/latest/history.edn"
	in.Results.Notes = []string{"guessed the model cas-register."}
	all := renderAll(t, in)
	for name, text := range all {
		command := "capsize check store/latest/history.edn"
		if name == "text" { // the first screen has only the next step
			command = "capsize explain store/latest/history.edn"
		}
		if !strings.Contains(text, command) {
			t.Errorf("%s does not say: %s", name, command)
		}
		if name != "junit" && name != "markdown" && !strings.Contains(text, "uessed the model cas-register") {
			t.Errorf("%s does not say what was guessed", name)
		}
		if strings.Contains(text, "seed 8821") || strings.Contains(text, "/report.html") {
			t.Errorf("%s speaks of a run that there was none of", name)
		}
	}
}

func TestNoGuaranteeIsClaimedBesideMalformedResponses(t *testing.T) {
	res := reporttest.Valid(400).Results
	claimed := strongest(res)
	res.Accounting.Malformed = 1
	if got := strongest(res); got != "unknown" || claimed == got {
		t.Errorf("the strongest guarantee is %q with a malformed response, and %q without", got, claimed)
	}
}

func TestEveryReportSaysWhatWasLeftOut(t *testing.T) {
	o := reporttest.NoCAS[0]
	for name, in := range reporttest.EveryVerdict(200) {
		in.Results.LeftOut = reporttest.NoCAS
		var text, page bytes.Buffer
		if err := Text(&text, in, layout.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		reporttest.SaysOnce(t, name, text.String(), o.Summary, o.Reason, o.Request, "response 405")

		if err := HTML(&page, in); err != nil {
			t.Fatal(err)
		}
		_, body, _ := strings.Cut(page.String(), "<main>")
		reporttest.SaysOnce(t, "the page of "+name, body, o.Summary, o.Reason, o.Request, "405 &lt;script&gt;evil")
	}
}

func TestEveryReportShowsTheChecks(t *testing.T) {
	const hostile = "<script>x</script>\x1b[2J]]>"
	rows := slices.Repeat([][]string{{hostile + strings.Repeat("界", 60), "4711"}}, 20)
	rec := harness.Recorded{Info: harness.RunInfo{Target: "shop", Invariants: []record.InvariantResult{
		{Name: "once", Text: hostile, Verdict: harness.Invalid,
			Failure: &harness.InvariantFailure{Node: "db", Columns: []string{"customer", "charges"}, Rows: rows, RowCount: 500}},
		{Name: "audit", Verdict: harness.Invalid, Failure: &harness.InvariantFailure{Node: "api", ExitCode: 1, Output: hostile + "\nunbalanced"}},
		{Name: "stocked", Verdict: harness.Valid, Waited: 30 * time.Second},
	}}}
	in := figure.Input{Info: rec.Info, Results: harness.Judge(t.Context(), rec, nil, harness.Budget{})}

	screen := func(w io.Writer, in figure.Input) error { return Text(w, in, layout.TextOptions{}) }
	for name, write := range map[string]func(io.Writer, figure.Input) error{"screen": screen, "page": HTML, "Markdown": Markdown, "JUnit": JUnit} {
		var out strings.Builder
		if err := write(&out, in); err != nil {
			t.Fatal(err)
		}
		text := out.String()
		want := []string{"500 rows", "charges", "4711", "more rows", "audit", "unbalanced", "stocked", "passed 30 s after"}
		lines := strings.Split(text, "\n")
		if name == "screen" && (len(lines) > layout.ScreenLines || slices.ContainsFunc(lines, func(line string) bool { return layout.Width(line) > 80 })) {
			t.Errorf("the text does not fit a screen:\n%s", text)
		}

		for _, part := range want {
			if !strings.Contains(text, part) {
				t.Errorf("%s lacks %q", name, part)
			}
		}
		if strings.Contains(text, "\x1b") || name == "page" && strings.Contains(text, "<script>x") {
			t.Errorf("%s has unescaped text", name)
		}
	}
}
