package harness

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// TestABusyMachineMakesNoFailure: silence and slowness prove nothing on a machine without time for the cluster. Wrong answers
// stay proven.
func TestABusyMachineMakesNoFailure(t *testing.T) {
	from := func(first int) fakeTarget { // silent from the first-th call on, for long enough to be a failure
		return fakeTarget{settle: context.DeadlineExceeded, settles: 12 * time.Second,
			answer: func(ctx context.Context, _ string, n int) (Result, error) {
				if n >= first {
					return Result{}, ErrNotApplied
				}
				return okAfter(ctx, 5*time.Millisecond)
			}}
	}
	stale := func(h history.History) Verdict {
		return Verdict{Validity: Invalid, Anomalies: []Anomaly{{Name: "stale read", Summary: "a read was stale", Witness: h.Pairs[:1]}}}
	}
	for name, c := range map[string]struct {
		target  fakeTarget
		still   bool // capsize stood still for 3 s
		check   func(history.History) Verdict
		require string
		verdict Validity
		reason  string
	}{
		"never recovered":            {from(1000), false, alwaysValid, "", Invalid, "writes still failed "},
		"stood still":                {from(1000), true, alwaysValid, "", Unknown, "the run is inconclusive: the host was overloaded"},
		"silent from the beginning":  {from(3), false, alwaysValid, "", Unknown, "the run is inconclusive: the cluster was barely available before the first fault"},
		"killed at once":             {from(3), false, alwaysValid, "", Unknown, "the run is inconclusive: something other than capsize killed n2"},
		"wrong, and stood still":     {fakeTarget{}, true, stale, "", Invalid, "a read was stale"},
		"right, and stood still":     {fakeTarget{}, true, alwaysValid, "", Valid, "everything was fine"},
		"a guarantee is no figure":   {fakeTarget{}, true, alwaysValid, "linearizable", Valid, "everything was fine"},
		"fast enough, stood still":   {fakeTarget{}, true, alwaysValid, "recovery=1m", Unknown, "the requirement recovery=1m0s could not be checked: the host"},
		"too slow, stood still":      {fakeTarget{}, true, alwaysValid, "p99=1ms", Unknown, "the requirement p99=1ms could not be checked: the host"},
		"too slow":                   {fakeTarget{}, false, alwaysValid, "p99=1ms", Valid, "everything was fine"},
		"recovers to hardly nothing": {from(3), false, alwaysValid, "recovery=1m", Unknown, "the requirement recovery=1m0s could not be checked: the cluster"},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			test.Require, _ = record.ParseNeeds(c.require)
			test.Workload, test.Target = fakeWorkload(c.check), c.target
			if c.still {
				test.Target = eventful{c.target, time.Second, []Event{{Kind: Stalled, For: 3 * time.Second}}}
			}
			if name == "killed at once" {
				test.Target = eventful{c.target, time.Second, []Event{{Kind: NodeKilled, Node: "n2", Text: "signal: killed"},
					{Kind: Stalled, For: 3 * time.Second}}}
			}
			res, err := inBubble(t, test)
			if err != nil || res.Verdict != c.verdict || !strings.HasPrefix(res.Reason, c.reason) {
				t.Errorf("%s: %s, error %v; expected %s: %s", res.Verdict, res.Reason, err, c.verdict, c.reason)
			}
			if missed := name == "too slow"; missed != (len(res.Missed) > 0) {
				t.Errorf("missed %q", res.Missed)
			}
			if note := "capsize stalled for 3 s and resumed at 1.000 s"; (c.still || name == "killed at once") != slices.Contains(res.Notes, note) {
				t.Errorf("notes %q", res.Notes)
			}
		})
	}
}
