package cli

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli/internal/comparefile"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/runcount"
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

func TestARowSaysThatItIsIncompleteOrOfAnotherDay(t *testing.T) {
	complete := &comparefile.Row{Conditions: []string{"Shared."}, Runs: []*comparefile.Run{{Dir: "20270104T093000Z-etcd"}}}
	added := &comparefile.Row{Conditions: []string{"Shared."}, Runs: []*comparefile.Run{{Dir: "20270105T093000Z-redis"}}}
	added.Plan(report.PowerLoss)

	shared, own := describeConditions([]*comparefile.Row{complete, added})
	want := []string{"The runs began on 2027-01-04.", "The comparison ended before all runs had finished. The runs began on 2027-01-05."}
	if shared != "Shared." || !slices.Equal(own, want) {
		t.Errorf("shared: %q, own: %q", shared, own)
	}
}

func TestTheCommandOfAnExtendedComparisonRepeatsEveryRow(t *testing.T) {
	rows := []*comparefile.Row{{Target: "zookeeper", Product: "zookeeper"}, {Target: "zookeeper/sync-read", Product: "zookeeper", Rung: 1}}
	m := comparison{stored: &comparefile.File{Command: "capsize compare zookeeper --runs 3", Rows: rows}}
	for added, want := range map[string]string{
		"etcd":                   "capsize compare zookeeper etcd --runs 3",
		"zookeeper,forceSync=no": "capsize compare zookeeper zookeeper,forceSync=no zookeeper/sync-read --runs 3",
	} {
		if got := m.extendedCommand(cmdline.New("compare", added).With("runs", 1).With("budget", "0s")).String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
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
		if got := exitOf(targets, new(runcount.Tally)); got != want {
			t.Errorf("%d, expected %d", got, want)
		}
	}
}
