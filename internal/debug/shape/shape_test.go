package shape

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

func TestStaleReadsDifferByTheirProofs(t *testing.T) {
	const oldValue, noValue, oldForGood, final = 0, 1, 2, 3
	reads := []history.Pair{
		{Index: oldValue, F: "read", Key: "a", Output: 1},
		{Index: noValue, F: "read", Key: "a"},
		{Index: oldForGood, F: "read", Key: "b", Output: 1},
		{Index: final, F: "read", Key: "b", Output: 1, Final: true},
	}
	finding := func(example int, others ...int) harness.Finding {
		return harness.Finding{Impossible: example, Ops: []record.OpResult{{Index: example}}, Wrong: others}
	}
	recorded := &harness.Recorded{History: history.History{Pairs: reads}}
	run := In(harness.Results{Recorded: recorded, Findings: []harness.Finding{finding(final)}})

	for example, want := range []string{"a value, passing", "no value, passing", "a value, lasting"} {
		s := run.Of(finding(example))
		if got := s.Name("stale read"); got != "stale read ("+want+")" {
			t.Errorf("read %d is a %s, want %s", example, got, want)
		}
		for other := range final {
			if run.Has(finding(other), s) != (other == example) {
				t.Errorf("read %d is confused with read %d", example, other)
			}
		}
		if !run.Has(finding((example+1)%final, example), s) {
			t.Errorf("read %d does not count unless it is the example", example)
		}
	}
}

func TestCrashesDifferByTheirDescriptionsWithoutAHistory(t *testing.T) {
	run := In(harness.Results{Dir: t.TempDir()})
	empty := harness.Finding{Crash: "panic: the log is empty, in wal.Open"}
	if s := run.Of(empty); !run.Has(empty, s) || run.Has(harness.Finding{Crash: "panic: nil map, in wal.Open"}, s) {
		t.Errorf("%+v does not tell the crashes apart", s)
	}
}
