// Package browsertest starts a headless Chromium for tests of the system tier.
package browsertest

import (
	"context"
	"os/exec"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// Start returns the context of a browser that ends with the test. It skips the test outside the system tier.
func Start(t *testing.T) context.Context {
	t.Helper()
	testtier.Browser.Add(t)
	testtier.System(t)
	path := ""
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "headless-shell"} {
		if found, err := exec.LookPath(name); err == nil && path == "" {
			path = found
		}
	}
	if path == "" {
		t.Fatal("no chromium, chromium-browser or google-chrome in PATH; install one: apt-get install -y chromium")
	}
	options := append(slices.Clone(chromedp.DefaultExecAllocatorOptions[:]), chromedp.ExecPath(path),
		chromedp.NoSandbox)
	allocator, cancelAllocator := chromedp.NewExecAllocator(context.WithoutCancel(t.Context()), options...)
	browser, cancelBrowser := chromedp.NewContext(allocator)
	t.Cleanup(func() {
		if err := chromedp.Cancel(browser); err != nil { // waits until the browser has ended and its folder is removed
			t.Logf("end the browser: %v", err)
		}
		cancelBrowser()
		cancelAllocator()
	})
	if err := chromedp.Do(browser, chromedp.Navigate("about:blank")); err != nil {
		t.Fatalf("start %s: %v", path, err)
	}
	return browser
}
