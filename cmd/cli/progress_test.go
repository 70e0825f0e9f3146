package cli

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestProgressText(t *testing.T) {
	now := time.Now()
	for want, c := range map[string]struct {
		soFar soFar
		o     batchOptions
	}{
		"0 of 1,000 runs": {soFar{began: now}, batchOptions{runs: 1000}},
		"10 of 1,000 runs · 6 violations · 1 without verdict · 16 min 30 s left": {
			soFar{began: now.Add(-10 * time.Second), last: now, runs: 10, found: 6, mute: 1}, batchOptions{runs: 1000}},
		"1 run · 3 h 20 min left": {soFar{began: now, runs: 1}, batchOptions{until: now.Add(200 * time.Minute)}},
		"1 of 2 runs · 5 s left": {soFar{began: now.Add(-time.Hour), last: now, runs: 1},
			batchOptions{runs: 2, until: now.Add(5 * time.Second)}},
		"1 of 2 runs · 7 s left": {
			soFar{began: now.Add(-13 * time.Second), last: now.Add(-3 * time.Second), runs: 1}, batchOptions{runs: 2}},
		"7 runs": {soFar{runs: 7, began: now}, batchOptions{}},
	} {
		if got := c.soFar.text(c.o, now); got != want {
			t.Errorf("%q, expected %q", got, want)
		}
	}
}

func TestProgressCountsOnlyVerdicts(t *testing.T) {
	var s soFar
	s.add(jobResult{results: harness.Results{Verdict: harness.Invalid}})
	s.add(jobResult{results: harness.Results{Verdict: harness.Valid}})
	s.add(jobResult{results: harness.Results{Verdict: harness.Unknown}})
	if s.runs != 3 || s.found != 1 || s.mute != 1 {
		t.Errorf("%d runs, %d violations, %d without a verdict", s.runs, s.found, s.mute)
	}
}

func TestStatusLine(t *testing.T) {
	var out strings.Builder
	terminal := &statusLine{w: &out, terminal: true, width: 30}
	terminal.Show("1 of 9")
	fmt.Fprintln(terminal, "found something")
	terminal.Show("too soon for another one")
	terminal.Clear()
	terminal.Clear()
	if want := clearLine + "  1 of 9" + clearLine + "found something\n  1 of 9" + clearLine; out.String() != want {
		t.Errorf("on a terminal %q, expected %q", out.String(), want)
	}

	out.Reset()
	file := &statusLine{w: &out, pause: firstLine}
	file.Show("1 of 9")
	file.Show("2 of 9")
	fmt.Fprintln(file, "found something")
	file.due = time.Time{}
	file.Show("3 of 9")
	file.Clear()
	if want := "  1 of 9\nfound something\n  3 of 9\n"; out.String() != want {
		t.Errorf("elsewhere %q, expected %q", out.String(), want)
	}
	if file.pause != 4*firstLine {
		t.Errorf("the next line comes after %s", file.pause)
	}
}

func TestALongCheckSaysHowFarItIs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said strings.Builder
		ctx, stop := (&console{stderr: &said}).newStatusLine().followCheck(t.Context(), 5000, time.Minute)
		time.Sleep(15500 * time.Millisecond)
		harness.CheckOptionsOf(ctx).Progress(3, 8)
		time.Sleep(20 * time.Second)
		stop()
		if want := "  judging 5,000 operations · 50 s left at most\n  3 of 8 keys checked · 30 s left at most\n"; said.String() != want {
			t.Errorf("it said %q", said.String())
		}
	})
}
