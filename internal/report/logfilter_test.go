package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/testing/browsertest"
)

func TestLogFilters(t *testing.T) {
	in := reporttest.Violation(400)
	evil := `<img src=x onerror=alert(1)> (.*`
	in.Logs["n4"] = append([]byte("2026-11-23T12:37:22.9Z "+evil+"\n"), in.Logs["n4"]...)
	rows := len(runreport.PageOf(in).Story.Rows) - 1 // without the gap
	browser, html := browsertest.Start(t), reporttest.Rendered(t, runreport.HTML, in)
	if v := visit(t, browser, html, "light", 1280, false, nil); strings.Contains(v.text, "\nText") || !strings.Contains(v.text, evil) {
		t.Errorf("without its script, the page has filters or lacks a line:\n%s", v.text)
	}

	shows := func(t tab, count string, lines int) {
		t.Helper()
		t.sees("#log-count", count)
		visible := evaluate[[]int](t, `["tr:not(.told)", ".told"].map(s => [...$("#log").querySelectorAll(s)].filter(r => r.checkVisibility()).length)`)
		if !slices.Equal(visible, []int{lines, rows}) {
			t.Errorf("%s: %v lines and timeline rows are visible, want %d and %d", count, visible, lines, rows)
		}
	}
	inView := func(t tab, selector string) {
		t.Helper()
		_, top := t.at("#log", 0, 0)
		_, bottom := t.at("#log", 0, 1)
		if y := evaluate[float64](t, fmt.Sprintf("$(%q).getBoundingClientRect().y", selector)); y < top || y > bottom {
			t.Errorf("%s is at %.0f, outside %.0f to %.0f", selector, y, top, bottom)
		}
	}
	v := visit(t, browser, html, "light", 1280, false, func(t tab) {
		shows(t, "51 lines", 51)
		t.click("#log-text")
		t.do(chromedp.KeyEvent("[info]"))
		shows(t, "50 of 51 lines", 50)
		t.do(chromedp.KeyEvent("  raft: HEARTBEAT 22"))
		shows(t, "5 of 51 lines", 5)
		evaluate[bool](t, "$('#log-node').value = 'n2'; $('#log-node').dispatchEvent(new Event('change'))")
		shows(t, "1 of 51 lines", 1)
		t.do(chromedp.KeyEvent("x"))
		shows(t, "No match", 0)
		t.click("#log-clear")
		shows(t, "51 lines", 51)
		inView(t, "#log .bad")

		// A click on an operation near 13 s scrolls to the next visible line, although the filter hides the nearest one.
		t.do(chromedp.KeyEvent("[info]"))
		evaluate[bool](t, "$('#log').style.maxHeight = '4em'; $('#log-node').value = 'n2'; $('#log-node').dispatchEvent(new Event('change'))")
		t.do(chromedp.MouseClickXY(t.at("#strips", 13.2/19, 0.02)))
		evaluate[bool](t, "!!([...$('#log tbody').rows].find(r => r.cells[0].textContent == '13.001 s').id = 'near')")
		inView(t, "#near")

		t.click("#log-clear")
		t.do(chromedp.KeyEvent(evil))
		shows(t, "1 of 51 lines", 1)
		if evaluate[bool](t, "!!$('img')") {
			t.Error("a text became an element")
		}

		if _, err := chromedp.Call(t.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"}); err != nil {
			t.Fatal(err)
		}
		if !evaluate[bool](t, "!$('#log-text').checkVisibility() && $('#log .unmatched').checkVisibility()") {
			t.Error("the printed page has the filters, or lacks lines")
		}
	})
	if len(v.errors) > 0 {
		t.Errorf("errors %v", v.errors)
	}
}
