package report

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	shop "github.com/capsize-dev/capsize/internal/judge/impact/impacttest"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/testing/browsertest"
	"github.com/capsize-dev/capsize/workloads"
)

// staleReads returns a run, as the real checker judges it, in which n3 stops learning while it is cut off.
func staleReads(ops int) figure.Input {
	in := reporttest.Valid(100)
	in.History.Pairs, in.History.Lines = make([]history.Pair, ops), 2*ops
	rng, step := rand.New(rand.NewPCG(1, 2)), in.Info.LoadEnd/time.Duration(ops)
	values := map[string]any{}
	for i := range ops {
		call, process := time.Duration(i)*step+time.Duration(rng.Int64N(int64(step))), rng.IntN(10)
		p := history.Pair{Index: 2 * i, End: 2*i + 1, Process: process, Node: reporttest.Nodes[process%5], F: "read", Key: fmt.Sprint("k", i/400+rng.IntN(4)),
			Call: call, Due: call, Return: time.Duration(i+1) * step, Outcome: history.OK}
		if rng.IntN(2) == 0 {
			p.F, p.Input, values[p.Key] = "write", int64(i), int64(i)
		}
		if p.F == "write" || p.Node != "n3" || call < 11*time.Second || call > 14*time.Second {
			p.Output = values[p.Key]
		}
		in.History.Pairs[i] = p
	}
	in.Results = harness.Judge(context.Background(), harness.Recorded{Info: in.Info, History: in.History}, workloads.Register().Checker, harness.Budget{})
	return in
}

func TestEachWrongReadHasItsProof(t *testing.T) {
	for _, ops := range []int{2000, 40_000} {
		in := staleReads(ops)
		f := in.Results.Findings[0]
		if len(f.Proofs) != min(f.Count, consistency.MaxProofs) || f.Proofs[len(f.Proofs)-1].Wrong < f.Wrong[f.Count*9/10] {
			t.Errorf("%d proofs of %d wrong reads, or none from the end", len(f.Proofs), f.Count)
		}
		for _, p := range f.Proofs {
			alone := history.History{Lines: in.History.Lines}
			for _, index := range slices.Sorted(slices.Values(p.Ops)) {
				alone.Pairs = append(alone.Pairs, in.History.Pairs[index/2])
			}
			if v, err := workloads.Register().Checker.Check(t.Context(), alone); err != nil || v.Validity != harness.Invalid || !slices.Contains(p.Ops, p.Wrong) {
				t.Errorf("%+v proves nothing: %v, %v", p, v.Validity, err)
			}
		}
		if size := len(reporttest.Rendered(t, runreport.HTML, in)); size > 300_000 {
			t.Errorf("the page of %d operations has %d bytes", ops, size)
		}
	}
}

func BenchmarkPage(b *testing.B) {
	for _, ops := range []int{5000, 1_000_000} {
		b.Run(fmt.Sprint(ops), func(b *testing.B) {
			in, size := staleReads(ops), 0
			for b.Loop() {
				size = len(reporttest.Rendered(b, runreport.HTML, in))
			}
			b.ReportMetric(float64(size), "bytes")
		})
	}
}

// tab is a page in the hands of a user.
type tab struct {
	*testing.T
	ctx context.Context
}

func (t tab) do(steps ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	if err := chromedp.Do(t.ctx, steps...); err != nil {
		t.Fatal(err)
	}
}

func evaluate[T any](t tab, expression string) T {
	t.Helper()
	v, err := chromedp.Run(t.ctx, chromedp.Evaluate[T]("{ const $ = s => document.querySelector(s); "+expression+" }"))
	if err != nil {
		t.Fatalf("%s: %v", expression, err)
	}
	return v
}

// sees waits until an element is visible with a text.
func (t tab) sees(selector, text string) {
	t.Helper()
	for !evaluate[bool](t, fmt.Sprintf("!!$(%q)?.checkVisibility() && $(%[1]q).textContent.includes(%q)", selector, text)) {
		time.Sleep(20 * time.Millisecond)
	}
}

// at returns a place in an element, given in shares of its width and height.
func (t tab) at(selector string, right, down float64) (x, y float64) {
	t.Helper()
	box := evaluate[struct{ X, Y, Width, Height float64 }](t,
		fmt.Sprintf("$(%q).scrollIntoView({block: 'nearest'}); $(%[1]q).getBoundingClientRect().toJSON()", selector))
	return box.X + right*box.Width, box.Y + down*box.Height
}

func (t tab) click(selector string) {
	t.Helper()
	t.do(chromedp.MouseClickXY(t.at(selector, 0.5, 0.5)))
}

func TestAskingPages(t *testing.T) {
	browser, in := browsertest.Start(t), staleReads(1000)
	p := runreport.PageOf(in)
	last := p.Stories[len(p.Stories)-1]
	client := in.History.Pairs[last.ID/2].Process
	line := p.Clients.Strips[slices.IndexFunc(p.Clients.Strips, func(s figure.Strip) bool { return s.Client == client })]
	ask := func(name, html string, use func(tab)) {
		t.Run(name, func(t *testing.T) {
			if v := visit(t, browser, html, "light", 1280, false, use); len(v.errors)+len(v.requests) > 0 {
				t.Errorf("errors %v, requests %v", v.errors, v.requests)
			}
		})
	}
	ask("pointer", reporttest.Rendered(t, runreport.HTML, in), func(t tab) {
		t.sees("#which", fmt.Sprint("of ", len(p.Stories)))
		x, y := t.at("#strips", (last.At+8)/layout.Milliseconds(in.Info.LoadEnd), float64(line.Y+3)/float64(p.Clients.Height))
		t.do(chromedp.MouseEvent("mouseMoved", x, y))
		t.sees("#tip", "anomaly: click to see its timeline")
		t.do(chromedp.MouseClickXY(x, y))
		t.sees("h1", last.Title)
		t.sees("#log .bad", layout.TimeAt(last.At))
		t.click("#next")
		t.sees("#which", "Anomaly 1 of")
		t.click("#previous")
		t.sees("h1", last.Title)
		x, y = t.at("#strips", 0.5, 0.5)
		for i, event := range []input.DispatchMouseEventType{"mousePressed", "mouseMoved", "mouseReleased"} {
			t.do(chromedp.MouseEvent(event, x+25*float64(i), y, chromedp.ButtonLeft, chromedp.ClickCount(1)))
		}
		t.sees(".ticks", "9.8 s")
		t.click("#all")
		t.sees(".ticks", "0 s2 s")
	})
	ask("keys and filters", reporttest.Rendered(t, runreport.HTML, in), func(t tab) {
		t.sees("#client", "1 on n2")
		evaluate[bool](t, "!$('#key').focus()")
		t.do(chromedp.KeyEvent(kb.ArrowDown + kb.Tab + kb.ArrowDown + kb.ArrowDown + kb.Tab + kb.Tab + kb.ArrowRight + "+"))
		t.sees("#tip", "k0, n2, client 1")
		t.sees(".ticks", "1 s")
		t.do(chromedp.KeyEvent(kb.Escape + kb.ArrowDown))
		t.sees("#tip", "n2, client 6")
	})
	ask("copy", reporttest.Rendered(t, runreport.HTML, in), func(t tab) {
		t.sees("#which", "of") // until then the page still grows
		evaluate[bool](t, "!!(navigator.clipboard.writeText = async text => { $('h1').textContent = text })")
		t.click(".commands button")
		t.sees(".commands button", "Copied")
		t.sees("h1", in.Results.Repro)
	})
	evil := reporttest.HostileStrings()[1]
	ask("hostile", reporttest.Rendered(t, runreport.HTML, reporttest.Poisoned(evil)), func(t tab) {
		t.sees("#key", evil)
		evaluate[bool](t, "!$('#area').focus()")
		t.do(chromedp.KeyEvent(kb.ArrowRight))
		if t.sees("#tip", evil); evaluate[bool](t, "!!$('img')") {
			t.Error("a text became an element")
		}
	})
	var night strings.Builder
	if err := seriesreport.NightHTML(&night, reporttest.Night("")); err != nil {
		t.Fatal(err)
	}
	ask("night", night.String(), func(t tab) {
		t.click(`.grid .wrong[href="#night0"]`) // that night was the first to have the failure
		t.sees("#night0", "stale reads under partition")
	})
}

func TestLeaderBandInABrowser(t *testing.T) {
	browser, html := browsertest.Start(t), reporttest.Rendered(t, runreport.HTML, reporttest.Valid(400))
	if v := visit(t, browser, html, "light", 390, false, nil); !strings.Contains(v.text, "\nLeader\n") {
		t.Errorf("the page lacks the band without its script:\n%s", v.text)
	}

	// n3 leads from 4.6 s to 11.5 s of 19 s.
	spans := func(t tab, left, right float64) {
		t.Helper()
		start, _ := t.at("#strips", 0, 0)
		end, _ := t.at("#strips", 1, 0)
		for i, want := range []float64{left, right} {
			x, _ := t.at(`#leaders [title^="n3 was leader (term 3)"]`, float64(i), 0)
			if got := (x - start) / (end - start); math.Abs(got-want) > 0.01 {
				t.Errorf("an end of the bar is at %.3f of the chart, want %.3f", got, want)
			}
		}
	}
	v := visit(t, browser, html, "light", 1280, false, func(t tab) {
		t.sees("#hint", "Drag")
		spans(t, 4.6/19, 11.5/19)
		for i, event := range []input.DispatchMouseEventType{"mousePressed", "mouseMoved", "mouseReleased"} {
			x, y := t.at("#leaders", float64(10+i)/19, 0.5)
			t.do(chromedp.MouseEvent(event, x, y, chromedp.ButtonLeft, chromedp.ClickCount(1)))
		}
		t.sees("#all", "Reset")
		spans(t, 0, 0.75)
		t.click("#all")
		spans(t, 4.6/19, 11.5/19)

		// The band moves the clients' lines down.
		x, y := t.at("#strips", 0.1, 0.02)
		t.do(chromedp.MouseEvent("mouseMoved", x, y))
		t.sees("#tip", "n1, client 0")
	})
	if len(v.errors) > 0 {
		t.Errorf("errors %v", v.errors)
	}
}

func TestACellLeadsToItsTimelineAndLogs(t *testing.T) {
	browser := browsertest.Start(t)
	for width, s := range map[int64]shop.Shop{1200: reporttest.Shop("browse survives tax"), 390: reporttest.ManyRequests()} {
		v := visit(t, browser, reporttest.Rendered(t, runreport.HTML, reporttest.ShopInput(t, s.Record(t))), "light", width, false, func(page tab) {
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
