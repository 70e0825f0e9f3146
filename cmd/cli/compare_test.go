package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/report"
)

// TestTheComparisonIsAlwaysPrinted: its page may no longer be writable after all the runs.
func TestTheComparisonIsAlwaysPrinted(t *testing.T) {
	for _, o := range []output{{}, {json: true}} {
		var out strings.Builder
		a := &app{console: console{stdout: &out}}
		page := filepath.Join(t.TempDir(), "missing", "compare.html")
		all := report.Comparison{Targets: []*report.Compared{{Target: "lww"}}}
		all.Finish()
		err := a.presentComparison(all, comparison{page: page}, o)
		if err == nil || !strings.Contains(out.String(), "lww") || strings.Contains(out.String(), page) {
			t.Errorf("%v, and printed:\n%s", err, &out)
		}
	}
}

func TestAnIncompleteComparisonClaimsNoRunCount(t *testing.T) {
	m := comparison{runs: 100}
	if got := m.describeRuns(true); !strings.Contains(got, "tested 100 times") {
		t.Errorf("complete: %s", got)
	}
	if got := m.describeRuns(false); strings.Contains(got, "100") || !strings.Contains(got, "ended before all runs had finished") {
		t.Errorf("incomplete: %s", got)
	}
}

func TestExitOfAComparison(t *testing.T) {
	ran := report.Compared{Runs: 1}
	of := func(needs map[string]bool, open ...string) *report.Compared {
		c := ran
		c.Needs, c.Open = needs, open
		return &c
	}
	for want, targets := range map[int][]*report.Compared{
		ExitValid:       {&ran, of(map[string]bool{"durable": true})},
		ExitViolation:   {of(map[string]bool{"durable": false}), of(nil, "durable"), {}},
		ExitUnknown:     {of(nil, "durable"), of(map[string]bool{"recovery=5s": false})},
		ExitTooSlow:     {of(map[string]bool{"recovery=5s": false}), &ran},
		ExitEnvironment: {{}, of(nil, "durable")},
	} {
		if got := exitOf(report.Comparison{Targets: targets}, nil); got != want {
			t.Errorf("%d, expected %d", got, want)
		}
	}
}
