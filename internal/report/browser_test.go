package report

import (
	"bytes"
	"context"
	"errors"
	"image/png"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/domsnapshot"
	"github.com/chromedp/cdproto/emulation"
	cdplog "github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	cdppage "github.com/chromedp/cdproto/page"
	cdpruntime "github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/testing/browsertest"
)

// TestBrowser opens the report in a real browser. The page must make no requests and report no errors, be readable
// without scripts or a style sheet, follow the colour scheme, and fit on a phone.
func TestBrowser(t *testing.T) {
	var b bytes.Buffer
	if err := runreport.HTML(&b, reporttest.Violation(3000)); err != nil {
		t.Fatal(err)
	}
	whole := b.String()
	bare := regexp.MustCompile(`(?s)<style>.*?</style>`).ReplaceAllString(whole, "")
	if bare == whole {
		t.Fatal("the page has no style sheet to take away")
	}
	browser := browsertest.Start(t)
	cases := []struct {
		name, html, scheme string
		width              int64
	}{
		{"light", whole, "light", 1400},
		{"dark", whole, "dark", 1100},
		{"telephone", whole, "light", 390},
		{"without styles", bare, "light", 1100},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			v := visit(t, browser, c.html, c.scheme, c.width, true, nil)
			if v.asked == 0 || len(v.requests) != 0 {
				t.Errorf("%d requests were seen; beyond the page itself: %v", v.asked, v.requests)
			}
			if len(v.errors) != 0 {
				t.Errorf("the browser complains: %v", v.errors)
			}
			for _, text := range []string{"Violation", "n5 returned 12 for r7, but 310 ms later n3 returned 9 for r7", "n3 returned 9 for r7",
				"acknowledged writing 12 to r7", "n3 was partitioned from n1, n2, n4, n5", "Responses by client", "capsize run raft"} {
				if !strings.Contains(v.text, text) {
					t.Errorf("%q is not on the page", text)
				}
			}
			if bright := brightness(v.shot); (bright < 80) != (c.scheme == "dark" && c.html == whole) {
				t.Errorf("the paper has brightness %d in the %s scheme", bright, c.scheme)
			}
			if c.html == whole && v.contentWidth > c.width {
				t.Errorf("the page is %d pixels wide in a window of %d", v.contentWidth, c.width)
			}
		})
	}
}

// TestEveryPageInABrowser: no page makes a request or has an error, none is wider than its window, and what it is about is
// seen without scrolling.
func TestEveryPageInABrowser(t *testing.T) {
	browser := browsertest.Start(t)
	foreign := reporttest.Violation(400)
	foreign.Info, foreign.Folder = harness.RunInfo{}, ""
	comparison := aComparison()
	page := func(in figure.Input) func(io.Writer) error {
		return func(w io.Writer) error { return runreport.HTML(w, in) }
	}
	for name, c := range map[string]struct {
		render func(io.Writer) error
		seen   string // without scrolling
	}{
		"violation":    {page(reporttest.Violation(400)), "n3 returned 9 for r7"},
		"explained":    {page(reporttest.WithExplanation(reporttest.Violation(400))), "Why: stale read"},
		"many nodes":   {page(reporttest.InLargeCluster(reporttest.WithExplanation(reporttest.Violation(400)))), "Why: stale read"},
		"transactions": {page(reporttest.WriteSkew()), "append 3 to y"},
		"allowed":      {page(reporttest.Allowed(400)), "n3 returned 9 for r7"},
		"valid":        {page(reporttest.Valid(400)), "Responses by client"},
		"unknown":      {page(reporttest.Inconclusive(400)), "? Unknown"},
		"error":        {page(reporttest.Broken(400)), "! Error"},
		"elsewhere":    {page(foreign), "n3 returned 9 for r7"},
		"comparison":   {comparison.HTML, "after acknowledging them"}, // the last row of the map
		"night":        {func(w io.Writer) error { return seriesreport.NightHTML(w, reporttest.Night("")) }, "First seen in db"},
		"hostile":      {page(reporttest.Poisoned(strings.Join(reporttest.HostileStrings()[:5], " "))), "Violation"},
	} {
		var b bytes.Buffer
		if err := c.render(&b); err != nil {
			t.Fatal(err)
		}
		for _, window := range [][2]int64{{1400, 900}, {390, 844}} {
			v := visit(t, browser, b.String(), "light", window[0], false, func(tab) {})
			if len(v.requests) != 0 || len(v.errors) != 0 {
				t.Errorf("%s: requests %v, errors %v", name, v.requests, v.errors)
			}
			if v.contentWidth > window[0] {
				t.Errorf("%s is %d pixels wide in a window of %d", name, v.contentWidth, window[0])
			}
			bottom := 1e9
			for text, at := range v.bottoms {
				if strings.Contains(text, c.seen) {
					bottom = min(bottom, at)
				}
			}
			if bottom > float64(window[1]) {
				t.Errorf("%s: %q ends at %.0f in a window of %d×%d", name, c.seen, bottom, window[0], window[1])
			}
		}
	}
}

func TestTheDetailsOfARowAreFoldedUntilItIsClicked(t *testing.T) {
	browser := browsertest.Start(t)
	var html strings.Builder
	if err := aComparison().HTML(&html); err != nil {
		t.Fatal(err)
	}
	visit(t, browser, html.String(), "light", 1400, false, func(page tab) {
		const visible = `[...document.querySelectorAll("article")].flatMap((e, i) => e.checkVisibility() ? [i] : [])`
		before := evaluate[[]int](page, visible)
		after := evaluate[[]int](page, `document.querySelectorAll("tbody summary")[1].click(), `+visible)
		if len(before) > 0 || len(after) != 1 || after[0] != 1 {
			t.Errorf("the details of the rows %v are visible, and after a click on row 1 those of %v", before, after)
		}
	})
}

// TestPagesOnPaper: what a screen folds or scrolls is printed whole, and in dark ink also where the screen is dark.
func TestPagesOnPaper(t *testing.T) {
	browser := browsertest.Start(t)
	comparison := aComparison()
	var others [2]strings.Builder
	if err := errors.Join(comparison.HTML(&others[0]), seriesreport.NightHTML(&others[1], reporttest.Night(""))); err != nil {
		t.Fatal(err)
	}
	const a4 = 718 // pixels between the margins
	for name, html := range map[string]string{"run": reporttest.Rendered(t, runreport.HTML, reporttest.Violation(400)), "comparison": others[0].String(), "night": others[1].String()} {
		v := visit(t, browser, html, "dark", a4, true, func(page tab) {
			if _, err := chromedp.Call(page.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
				Media: "print", Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}}}); err != nil {
				t.Fatal(err)
			}
			if lost := evaluate[[]string](page, `[
				...[...document.querySelectorAll(".scroll, pre, #log")].filter(e => e.scrollWidth > e.clientWidth + 1 || e.scrollHeight > e.clientHeight + 1),
				...[...document.querySelectorAll("article, details > :is(p, ul, dl, div):not(.scripted)")].filter(e => !e.checkVisibility()),
			].map(e => e.textContent.slice(0, 80))`); len(lost) > 0 {
				t.Errorf("%s: these are cut or folded: %q", name, lost)
			}
		})
		if brightness(v.shot) < 200 || v.contentWidth > a4 || strings.ContainsRune(v.text, utf8.RuneError) {
			t.Errorf("%s: the paper has brightness %d and %d pixels:\n%s", name, brightness(v.shot), v.contentWidth, v.text)
		}
	}
}

// aComparison compares the [reporttest.Contenders].
func aComparison() *comparereport.Comparison {
	c := &comparereport.Comparison{Require: "durable", For: "sessions", MaxOutageMS: 2000}
	for _, given := range reporttest.Contenders() {
		target := &comparereport.Compared{Target: given.Name}
		for _, in := range given.Runs {
			target.Add(in)
		}
		if given.Passed > 0 {
			target.Search = &comparereport.Search{Passed: make([]uint64, given.Passed)}
		}
		if given.Overrides != nil {
			target.Overrides = given.Overrides
		}
		c.Targets = append(c.Targets, target)
	}
	c.Finish()
	return c
}

// seen describes a page as a browser shows it.
type seen struct {
	asked        int      // requests, the page itself included
	requests     []string // beyond the page itself
	errors       []string
	text         string // the visible text
	shot         []byte
	contentWidth int64
	bottoms      map[string]float64 // of the texts, in pixels from the top
}

// visit opens a page from a file. Scripts run only if there is somebody to use them.
func visit(t *testing.T, browser context.Context, html, scheme string, width int64, picture bool, use func(tab)) seen {
	t.Helper()
	file := filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(file, []byte(html), 0o644); err != nil {
		t.Fatal(err)
	}
	address := (&url.URL{Scheme: "file", Path: filepath.ToSlash(file)}).String()
	opened, cancelTab := chromedp.NewContext(browser)
	defer cancelTab()
	var v seen
	var lock sync.Mutex
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(nil, chromedp.Listen(opened, func(event any) {
		lock.Lock()
		defer lock.Unlock()
		switch e := event.(type) {
		case *network.EventRequestWillBeSent:
			v.asked++
			if e.Request.URL != address && !strings.HasPrefix(e.Request.URL, "data:") {
				v.requests = append(v.requests, e.Request.URL)
			}
		case *cdpruntime.EventExceptionThrown:
			v.errors = append(v.errors, e.ExceptionDetails.Exception.Description)
		case *cdplog.EventEntryAdded:
			v.errors = append(v.errors, e.Entry.Text)
		}
	}))
	ctx, cancel := context.WithTimeout(opened, time.Minute)
	defer cancel()
	must(chromedp.Call(ctx, network.Enable, network.EnableParams{}))
	must(chromedp.Call(ctx, cdplog.Enable, cdp.Empty{}))
	must(chromedp.Call(ctx, emulation.SetScriptExecutionDisabled,
		emulation.SetScriptExecutionDisabledParams{Value: use == nil}))
	must(chromedp.Call(ctx, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{
		Width: width, Height: 900, DeviceScaleFactor: 1, Mobile: width < 600}))
	must(chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}}))
	must(nil, chromedp.Do(ctx, chromedp.Navigate(address)))
	if use != nil {
		use(tab{t, ctx})
	}
	snapshot, err := chromedp.Call(ctx, domsnapshot.CaptureSnapshot,
		domsnapshot.CaptureSnapshotParams{ComputedStyles: []string{}})
	must(nil, err)
	v.bottoms = map[string]float64{}
	boxes := snapshot.Documents[0].Layout
	for i, at := range boxes.Text {
		if at >= 0 {
			text, place := snapshot.Strings[at], boxes.Bounds[i]
			v.text += text + "\n"
			v.bottoms[strings.TrimSpace(text)] = place[1] + place[3]
		}
	}
	metrics, err := chromedp.Call(ctx, cdppage.GetLayoutMetrics, cdp.Empty{})
	must(nil, err)
	v.contentWidth = int64(metrics.CSSContentSize.Width)
	if picture {
		v.shot, err = chromedp.Run(ctx, chromedp.CaptureScreenshot())
		must(nil, err)
	}
	lock.Lock()
	defer lock.Unlock()
	return v
}

// brightness returns the brightness of the background, at a corner of the page.
func brightness(shot []byte) uint32 {
	picture, err := png.Decode(bytes.NewReader(shot))
	if err != nil {
		return 0
	}
	red, green, blue, _ := picture.At(2, 2).RGBA()
	return (red + green + blue) / 3 >> 8
}
