package cli_test

import (
	"bufio"
	"context"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	cdplog "github.com/chromedp/cdproto/log"
	cdpruntime "github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/capsize-dev/capsize/internal/testing/browsertest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// resultsWithoutPages returns a directory with two nightly runs that have failed, a valid run and a comparison, but no HTML file.
func resultsWithoutPages(t *testing.T) string {
	t.Helper()
	testtier.Checkout(t, "../..")
	dir := t.TempDir()
	const plan = "{target: lww, require: linearizable, nemesis: partition, runtime: simulation, time_limit: 2s, rate: 100}"
	if err := os.WriteFile(filepath.Join(dir, "plan.yaml"), []byte(plan), 0o644); err != nil {
		t.Fatal(err)
	}
	const nightly = "nightly plan.yaml --runs 2"
	for _, args := range []string{nightly, nightly, "run raft --nemesis kill:one --runtime simulation --time-limit 4s --rate 100 --seed 1"} {
		cmd := exec.CommandContext(t.Context(), "capsize", strings.Fields(args)...)
		cmd.Dir = dir
		if said, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() > 1 {
			t.Fatalf("capsize %s: %v\n%s", args, err, said)
		}
	}

	results := filepath.Join(dir, "results")
	if err := os.CopyFS(filepath.Join(results, "compared"), os.DirFS("../../results/gallery/compared/partition")); err != nil {
		t.Fatal(err)
	}
	for path := range modificationTimes(t, results) {
		if filepath.Ext(path) == ".html" {
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
		}
	}
	return results
}

func modificationTimes(t *testing.T, dir string) map[string]time.Time {
	t.Helper()
	times := map[string]time.Time{}
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			times[path] = info.ModTime()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return times
}

// served is a running capsize serve, and a client that it has admitted.
type served struct {
	*testing.T
	origin  string // without a final slash
	printed string // the address with the token
	client  *http.Client
}

func startServe(t *testing.T, dir string) served {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "capsize", "serve", dir, "--port", "0")
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })

	line, _ := bufio.NewReader(stdout).ReadString('\n')
	found := regexp.MustCompile(`(http://127\.0\.0\.1:\d+)(\S+)`).FindStringSubmatch(line)
	if found == nil {
		t.Fatalf("serve printed no loopback address: %s", line)
	}
	if response, err := http.Get(found[1]); err != nil || response.StatusCode != http.StatusForbidden {
		t.Fatalf("a visitor without the token got %v (%v)", response, err)
	}

	jar, _ := cookiejar.New(nil) // it fails only for some options
	s := served{T: t, origin: found[1], printed: found[0], client: &http.Client{Jar: jar}}
	s.fetch(found[2])
	return s
}

func (t served) fetch(address string) string {
	t.Helper()
	response, err := t.client.Get(t.origin + address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v\n%s", address, response.Status, err, body)
	}
	return string(body)
}

// wholeIndex returns the index once every result has been read.
func (t served) wholeIndex() string {
	t.Helper()
	for {
		if index := t.fetch("/"); !strings.Contains(index, "is incomplete") {
			return index
		}
	}
}

func TestServeBuildsEveryPageAndChangesNothing(t *testing.T) {
	t.Parallel()
	dir := resultsWithoutPages(t)
	before := modificationTimes(t, dir)
	site := startServe(t, dir)

	kinds := map[string]int{}
	for _, link := range regexp.MustCompile(`<td><a href="(/files/[^"]*/(\w+)\.html[^"]*)"`).FindAllStringSubmatch(site.wholeIndex(), -1) {
		kinds[link[2]]++
		if page := site.fetch(strings.ReplaceAll(link[1], "&#43;", "+")); !strings.Contains(page, "<h1") {
			t.Errorf("%s is not a page:\n%s", link[1], page)
		}
	}
	if kinds["nightly"] != 2 || kinds["report"] < 3 || len(kinds) != 3 {
		t.Errorf("the index links to %v, want two nightly runs, a comparison and their runs", kinds)
	}
	if !maps.Equal(before, modificationTimes(t, dir)) {
		t.Error("the directory has changed")
	}
}

func TestLsAndLatestFailedSeeTheRunsOfNights(t *testing.T) {
	t.Parallel()
	project := filepath.Dir(resultsWithoutPages(t))
	for args, want := range map[string]string{
		"ls": `(?s)✗  lww .*✓  raft `, "show latest-failed": `VIOLATION  lww`, "show latest": `VALID  raft`,
	} {
		cmd := exec.CommandContext(t.Context(), "capsize", strings.Fields(args)...)
		cmd.Dir = project
		if said, _ := cmd.CombinedOutput(); !regexp.MustCompile(want).Match(said) {
			t.Errorf("capsize %s does not print %#q:\n%s", args, want, said)
		}
	}
}

func TestServeInABrowser(t *testing.T) {
	ctx, cancel := context.WithTimeout(browsertest.Start(t), 2*time.Minute)
	defer cancel()
	site := startServe(t, resultsWithoutPages(t))
	site.wholeIndex()

	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var complaints sync.Map
	must(nil, chromedp.Listen(ctx, func(event any) {
		switch e := event.(type) {
		case *cdpruntime.EventExceptionThrown:
			complaints.Store(e.ExceptionDetails.Exception.Description, true)
		case *cdplog.EventEntryAdded:
			complaints.Store(e.Entry.Text, true)
		}
	}))
	must(chromedp.Call(ctx, cdplog.Enable, cdp.Empty{}))

	// act runs a script, and waits for a page on which a condition holds. Evaluating fails while the browser is between pages.
	act := func(script, condition string) {
		t.Helper()
		must(chromedp.Run(ctx, chromedp.Evaluate[bool]("{"+script+"}; true")))
		for {
			holds, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`document.readyState == "complete" && !!(`+condition+")"))
			if holds {
				return
			}
			if ctx.Err() != nil {
				t.Fatalf("after %s, it never held that %s (%v)", script, condition, err)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}
	shows := func(text string) string { return `document.body.innerText.includes("` + text + `")` }

	must(nil, chromedp.Do(ctx, chromedp.Navigate(site.printed)))
	act("", shows("Nightly runs")+" && "+shows("Comparisons")+" && "+shows("✓ valid"))
	act(`const f = document.forms[0]; f.verdict.value = "violation"; f.target.value = "lww"; f.fault.value = "partition"; f.querySelector("button").click()`,
		`location.search && `+shows("✗ violation")+" && !"+shows("✓ valid")+" && !"+shows("Comparisons"))
	act(`document.querySelector("a[href$='report.html']").click()`, shows("Responses by client")+" && "+shows("Copy")) // a script adds the button

	must(nil, chromedp.Do(ctx, chromedp.Navigate(site.origin+"/trends")))
	act("", `document.querySelectorAll("svg").length == 3 && document.querySelectorAll("svg a").length == 6`)
	act(`document.querySelector("svg a").dispatchEvent(new MouseEvent("click"))`, `location.search.includes("night=") && `+shows("lww"))

	complaints.Range(func(text, _ any) bool {
		t.Errorf("the browser complains: %s", text)
		return true
	})
}
