package series

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
)

func TestEveryReportOfANightSaysWhatWasTested(t *testing.T) {
	n := nights.Night{
		// As in the nightly.json of an earlier release, the failure has no identity.
		Known:  []nights.Failure{{Fingerprint: nights.Fingerprint{Target: "db", Anomaly: "lost write"}}},
		Groups: []nights.Group{{Target: "db", Anomalies: []string{"lost write"}, Runs: 9, Warning: "orphaned <stream>", ByWarning: true, Passed: 2}},
		Tested: []nights.Tested{{Target: "db", Runs: 300, Operations: 45000, Strikes: 2100, Bound: 0.00985, Repeats: 3, Recurred: 1}},
		Coverage: []nights.Coverage{{
			Server: "db", Profile: "coverage/db.out", Runs: 300, Blocks: 80, Reached: 20, Functions: 7, Window: time.Hour,
			Files: []nights.FileCoverage{{File: "wal.go", NeverRan: []string{"wal.repair", "wal.cut"}}},
		}},
	}
	var text, markdown, page bytes.Buffer
	for _, err := range []error{NightText(&text, n, "out/nightly.html", layout.TextOptions{}), NightMarkdown(&markdown, n), NightHTML(&page, n)} {
		if err != nil {
			t.Fatal(err)
		}
	}

	common := []string{
		"45,000", "2,100", "at most 0.99%", "1 of 3 seeds", "so did 2 runs that passed", "20 of 80 blocks", "2 of 7 functions", "no new block",
	}
	for report, own := range map[string]string{
		text.String(): "go tool cover -html out/coverage/db.out", markdown.String(): "What was tested", page.String(): "wal.repair, wal.cut",
	} {
		for _, want := range append(common, own) {
			if !strings.Contains(strings.Join(strings.Fields(report), " "), want) {
				t.Errorf("%q is missing from\n%s", want, report)
			}
		}
	}
	if strings.Contains(page.String(), "<stream>") {
		t.Error("the page has a log line as markup")
	}
}

func TestANightWithoutRunsSaysWhy(t *testing.T) {
	for _, runs := range []int{0, 1} {
		n := nights.Night{Runs: runs, Refused: []nights.Run{{Target: "db", Refused: true, What: "the server does not support write"}}}
		var text strings.Builder
		if err := NightText(&text, n, "nightly.html", layout.TextOptions{Width: 80}); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text.String(), "does not support write") != (runs == 0) {
			t.Errorf("with %d runs:\n%s", runs, &text)
		}
	}
}
