package runreport

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	shop "github.com/capsize-dev/capsize/internal/judge/impact/impacttest"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestTheGridFitsOnAScreen(t *testing.T) {
	stuck := reporttest.Shop("")
	stuck.Rules = append(stuck.Rules, shop.When("order", 70, 99, shop.Fails))
	down := stuck.Record(t)
	down.Info.UnderLoad = record.RecoveryUnderLoad{Timeout: 8 * time.Second, Relieved: 78 * time.Second}
	down.Info.ExtendedUntil = 94 * time.Second
	unnoticed := reporttest.Shop("")
	unnoticed.Rules = nil
	unnoticed.Faults[0].Paced = true

	jargon := regexp.MustCompile(`(?i)majority|minority|linearizab|(was|became) leader|>leader<`)
	for name, rec := range map[string]harness.Recorded{
		"valid": reporttest.Shop("browse survives worker").Record(t), "violation": reporttest.Shop("browse survives tax").Record(t),
		"down": down, "untested": unnoticed.Record(t), "many": reporttest.ManyRequests().Record(t),
	} {
		in := reporttest.ShopInput(t, rec)
		if isViolation := name == "violation" || name == "down"; isViolation != (in.Results.Verdict == harness.Invalid) {
			t.Errorf("%s: the verdict is %s", name, in.Results.Verdict)
		}
		var text strings.Builder
		if err := Text(&text, in, layout.TextOptions{Page: "results/runs/latest/report.html"}); err != nil {
			t.Fatal(err)
		}
		compareGolden(t, filepath.Join("testdata", "shop."+name+".txt"), []byte(text.String()))
		for i, line := range strings.Split(text.String(), "\n") {
			if layout.Width(line) > 80 || i >= layout.ScreenLines {
				t.Errorf("%s: line %d is off the screen: %s", name, i+1, line)
			}
		}
		if word := jargon.FindString(fullText(in) + reporttest.Rendered(t, HTML, in)); word != "" {
			t.Errorf("%s: a report speaks of %q", name, word)
		}
	}
}

func TestTheGridInMarkdown(t *testing.T) {
	var text strings.Builder
	if err := Markdown(&text, reporttest.ShopInput(t, reporttest.Shop("").Record(t))); err != nil {
		t.Fatal(err)
	}
	for _, row := range []string{"| failed service | fault | browse | order |", "| tax | kill | ✓ served | × failed, recovered at once |"} {
		if !strings.Contains(text.String(), row) {
			t.Errorf("%q is missing in:\n%s", row, &text)
		}
	}
}

func TestSurvivalAcceptsNoOtherAnomaly(t *testing.T) {
	for require, want := range map[string]int{
		"browse survives worker": exitcode.Allowed, "browse survives worker,nothing": exitcode.Valid, "browse survives tax": exitcode.Violation,
	} {
		rec := reporttest.Shop(require).Record(t)
		rec.Info.Promises = []harness.Guarantee{harness.Nothing}
		res := shop.Judge(t, rec, harness.Anomaly{Name: consistency.LostWrite, Guarantee: harness.Durable, Impossible: -1})
		if got := layout.OutcomeOf(res).Exit; got != want {
			t.Errorf("%s: exit code %d, want %d: %s", require, got, want, res.Reason)
		}
	}
}

func TestAHostileGridStaysText(t *testing.T) {
	in := reporttest.ShopInput(t, reporttest.Shop("").Record(t))
	name := "<img src=x>\x1b[31m|" + strings.Repeat("漢", 500)
	spread := in.Results.Spread
	spread.Requests[0].Name = name
	spread.Rows[0].Services = []string{name}
	spread.Rows[0].Kinds = []string{name}
	spread.Rows[1].Cells = nil
	spread.Rows[2].Cells[0].Outcome = "<img src=x>"

	var text strings.Builder
	if err := Text(&text, in, layout.TextOptions{Width: 60}); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(text.String()) {
		if layout.Width(line) > 60 || strings.Contains(line, "\x1b") {
			t.Errorf("the terminal gets %q", line)
		}
	}
	if strings.Contains(reporttest.Rendered(t, HTML, in), "<img") {
		t.Error("a name became an element of the page")
	}
}
