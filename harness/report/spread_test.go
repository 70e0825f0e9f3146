package report

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	shop "github.com/capsize-dev/capsize/harness/internal/impact/impacttest"
	"github.com/capsize-dev/capsize/internal/browsertest"
	"github.com/capsize-dev/capsize/internal/exitcode"
)

// aShop has four services. All requests need db, and all hang while tax does not respond.
func aShop(require string, requests ...string) shop.Shop {
	isPending := func(p *history.Pair) { p.Pending = p.Outcome != history.OK }
	return shop.Shop{
		Require: require, Requests: requests,
		Faults: []history.Strike{
			shop.Pause("db", 5, 12), shop.Pause("tax", 15, 22), shop.Pause("api1", 25, 28), shop.Kill("api2", 31, 34),
			shop.Pause("worker", 37, 44), shop.Kill("db", 47, 50), shop.Kill("tax", 57, 60), shop.Partition("db", "api1,api2", 63, 70),
		},
		Rules: []shop.Rule{
			shop.When("", 5, 12, shop.WaitsUntil(12)), shop.When("", 15, 22, shop.WaitsUntil(22)),
			shop.When("api1", 25, 28, shop.WaitsUntil(28)), shop.When("api2", 31, 34, shop.Fails),
			shop.When("order", 37, 44, shop.WaitsUntil(44)), shop.When("order", 37, 44, isPending),
			shop.When("", 47, 53, shop.Fails), shop.When("order", 57, 60, shop.Fails), shop.When("", 63, 72, shop.WaitsUntil(72)),
		},
	}
}

// shopInput adds a log with a line for each request, and the election of the only database node.
func shopInput(t *testing.T, rec harness.Recorded, anomalies ...harness.Anomaly) Input {
	rec.Info.Origin = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	rec.Events = []harness.Event{{Kind: harness.NodeLeads, Node: "db", At: 16 * time.Second}}
	logs := map[string][]byte{}
	for _, p := range rec.History.Pairs {
		logs[p.Node] = fmt.Appendf(logs[p.Node], "%s %s %d %s\n", rec.Info.Origin.Add(p.Call).Format(time.RFC3339Nano), p.F, 1000+p.Index, p.Error)
	}
	return Input{Info: rec.Info, History: rec.History, Events: rec.Events, Results: shop.Judge(t, rec, anomalies...), Logs: logs}
}

func manyRequests() shop.Shop {
	return aShop("", "browse", "order", "search", "log in", "add to cart", "checkout", "recommendations-for-returning-customers",
		"download-invoice-as-pdf", "profile", "health")
}

func TestTheGridFitsOnAScreen(t *testing.T) {
	stuck := aShop("")
	stuck.Rules = append(stuck.Rules, shop.When("order", 70, 99, shop.Fails))
	down := stuck.Record(t)
	down.Info.UnderLoad = harness.RecoveryUnderLoad{Timeout: 8 * time.Second, Relieved: 78 * time.Second}
	down.Info.ExtendedUntil = 94 * time.Second
	unnoticed := aShop("")
	unnoticed.Rules = nil
	unnoticed.Faults[0].Paced = true

	jargon := regexp.MustCompile(`(?i)majority|minority|linearizab|(was|became) leader|>leader<`)
	for name, rec := range map[string]harness.Recorded{
		"valid": aShop("browse survives worker").Record(t), "violation": aShop("browse survives tax").Record(t),
		"down": down, "untested": unnoticed.Record(t), "many": manyRequests().Record(t),
	} {
		in := shopInput(t, rec)
		if isViolation := name == "violation" || name == "down"; isViolation != (in.Results.Verdict == harness.Invalid) {
			t.Errorf("%s: the verdict is %s", name, in.Results.Verdict)
		}
		var text strings.Builder
		if err := Text(&text, in, TextOptions{Page: "results/runs/latest/report.html"}); err != nil {
			t.Fatal(err)
		}
		compareGolden(t, filepath.Join("testdata", "shop."+name+".txt"), []byte(text.String()))
		for i, line := range strings.Split(text.String(), "\n") {
			if cells(line) > 80 || i >= screenLines {
				t.Errorf("%s: line %d is off the screen: %s", name, i+1, line)
			}
		}
		if word := jargon.FindString(fullText(in) + rendered(t, HTML, in)); word != "" {
			t.Errorf("%s: a report speaks of %q", name, word)
		}
	}
}

func TestTheGridInMarkdown(t *testing.T) {
	var text strings.Builder
	if err := Markdown(&text, shopInput(t, aShop("").Record(t))); err != nil {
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
		rec := aShop(require).Record(t)
		rec.Info.Promises = []harness.Guarantee{harness.Nothing}
		res := shop.Judge(t, rec, harness.Anomaly{Name: harness.LostWrite, Guarantee: harness.Durable, Impossible: -1})
		if got := OutcomeOf(res).Exit; got != want {
			t.Errorf("%s: exit code %d, want %d: %s", require, got, want, res.Reason)
		}
	}
}

func TestAHostileGridStaysText(t *testing.T) {
	in := shopInput(t, aShop("").Record(t))
	name := "<img src=x>\x1b[31m|" + strings.Repeat("漢", 500)
	spread := in.Results.Spread
	spread.Requests[0].Name = name
	spread.Rows[0].Services = []string{name}
	spread.Rows[0].Kinds = []string{name}
	spread.Rows[1].Cells = nil
	spread.Rows[2].Cells[0].Outcome = "<img src=x>"

	var text strings.Builder
	if err := Text(&text, in, TextOptions{Width: 60}); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(text.String()) {
		if cells(line) > 60 || strings.Contains(line, "\x1b") {
			t.Errorf("the terminal gets %q", line)
		}
	}
	if strings.Contains(rendered(t, HTML, in), "<img") {
		t.Error("a name became an element of the page")
	}
}

func TestACellLeadsToItsTimelineAndLogs(t *testing.T) {
	browser := browsertest.Start(t)
	for width, s := range map[int64]shop.Shop{1200: aShop("browse survives tax"), 390: manyRequests()} {
		v := visit(t, browser, rendered(t, HTML, shopInput(t, s.Record(t))), "light", width, false, func(page tab) {
			page.sees("#hint", "Drag")
			page.click(".spread a.is-failed")
			page.sees(".moment:target", "From 47.000 s to 50.000 s, db was down")
			page.sees("#all", "Reset")
			if start := evaluate[string](page, `$("#faults").style.getPropertyValue("--start")`); start != "45000" {
				t.Errorf("the timeline starts at %s ms", start)
			}
			top := evaluate[string](page, `[...$("#log tbody").rows].filter(r => r.offsetTop >= $("#log").scrollTop - 1).slice(0, 2).map(r => r.textContent).join()`)
			if !strings.Contains(top, "db was down") || !strings.Contains(top, "503 Service Unavailable (and 14 similar lines)") {
				t.Errorf("the log begins with %q", top)
			}
		})
		if len(v.errors)+len(v.requests) > 0 || v.contentWidth > width {
			t.Errorf("errors %v, requests %v, %d pixels in a window of %d", v.errors, v.requests, v.contentWidth, width)
		}
	}
}
