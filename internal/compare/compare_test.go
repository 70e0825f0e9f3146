package compare

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/series/runnertest"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestARowSaysThatItIsIncompleteOrOfAnotherDay(t *testing.T) {
	complete := &comparefile.Row{Conditions: []string{"Shared."}, Runs: []*comparefile.Run{{Dir: "20270104T093000Z-etcd"}}}
	added := &comparefile.Row{Conditions: []string{"Shared."}, Runs: []*comparefile.Run{{Dir: "20270105T093000Z-redis"}}}
	added.Plan(comparereport.PowerLoss)

	shared, own := describeConditions([]*comparefile.Row{complete, added})
	want := []string{"The runs began on 2027-01-04.", "The comparison ended before all runs had finished. The runs began on 2027-01-05."}
	if shared != "Shared." || !slices.Equal(own, want) {
		t.Errorf("shared: %q, own: %q", shared, own)
	}
}

func TestTheCommandOfAnExtendedComparisonRepeatsEveryRow(t *testing.T) {
	rows := []*comparefile.Row{{Target: "zookeeper", Product: "zookeeper"}, {Target: "zookeeper/sync-read", Product: "zookeeper", Rung: 1}}
	rows = append(rows, &comparefile.Row{Target: "zookeeper/weak", Product: "zookeeper", IsWeaker: true})
	m := comparison{Options: Options{Stored: &comparefile.File{Command: "capsize compare zookeeper --runs 3", Rows: rows}}}
	for added, want := range map[string]string{
		"etcd":                   "capsize compare zookeeper etcd --runs 3",
		"zookeeper,forceSync=no": "capsize compare zookeeper zookeeper,forceSync=no zookeeper/sync-read zookeeper/weak --runs 3",
	} {
		if got := m.extendedCommand(cmdline.New("compare", added).With("runs", 1).With("budget", "0s")).String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestExitOfAComparison(t *testing.T) {
	ran := comparereport.Compared{Runs: 1}
	of := func(needs map[string]bool, open ...string) *comparereport.Compared {
		c := ran
		c.Needs, c.Open = needs, open
		return &c
	}
	for want, targets := range map[int][]*comparereport.Compared{
		exitcode.Valid:       {&ran, of(map[string]bool{"durable": true})},
		exitcode.Violation:   {of(map[string]bool{"durable": false}), of(nil, "durable"), {}},
		exitcode.Unknown:     {of(nil, "durable"), of(map[string]bool{"recovery=5s": false})},
		exitcode.TooSlow:     {of(map[string]bool{"recovery=5s": false}), &ran},
		exitcode.Environment: {{}, of(nil, "durable")},
	} {
		if got := exitOf(targets, new(runcount.Tally)); got != want {
			t.Errorf("%d, expected %d", got, want)
		}
	}
}

func TestMain(m *testing.M) { runnertest.Main(m) }

func TestAComparisonIsStoredAndExtended(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates clusters")
	}
	r := runnertest.New(t)
	o := Options{Conditions: plans.Plan{Require: "linearizable"}, Runs: 1, Runtime: harness.VirtualRuntime, Out: t.TempDir()}
	add := func(target string) (comparereport.Comparison, int) {
		o.Targets = []plans.Plan{{Target: target}}
		o.Command = cmdline.New("compare", target)
		file, err := Run(t.Context(), r, o)
		if err != nil {
			t.Fatal(err)
		}
		if o.Stored, err = comparefile.Read(file.Path); err != nil {
			t.Fatal(err)
		}
		all, exit, err := Report(r.Parts, o.Stored)
		if err != nil {
			t.Fatal(err)
		}
		return all, exit
	}

	first, exit := add("raft")
	if exit != exitcode.Valid || !first.Targets[0].Correct {
		t.Errorf("exit code %d: %s", exit, first.Answer)
	}
	both, exit := add("lww")
	if exit != exitcode.Violation || !both.Targets[1].Violated || !slices.Equal(both.Targets[0].Folders, first.Targets[0].Folders) {
		t.Errorf("exit code %d: %s", exit, both.Answer)
	}
}
