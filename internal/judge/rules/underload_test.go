package rules_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// everyNth selects every nth write, with the read that follows it.
func everyNth(n int) filter {
	return func(op *history.Pair) bool { return int(op.Call/(200*ms))%n == 0 }
}

var _ = register(
	example{
		rule: "recoveries-decided", fired: "unknown", missed: "valid",
		says: "had neither failed nor fully recovered",
		build: func(fires bool) *run {
			r := application()
			// The last quarter of the tail has 7 writes.
			r.fail(writes, between(loadEnd-pick(fires, 4*200*ms, 2*200*ms), loadEnd))
			return r
		},
	},
	example{
		rule: "failure-under-load", fired: "invalid", missed: "valid",
		says: "the application recovered only in part",
		build: func(fires bool) *run {
			r := application()
			// Against 25 successes, 10 failures among 30 writes are significant, and 6 are not.
			r.fail(writes, between(faultEnd, loadEnd), everyNth(pick(fires, 3, 5)))
			return r
		},
	},
	example{
		rule: "waiting-writes", fired: "invalid", missed: "invalid",
		says: "the writes may still be waiting to be applied",
		build: func(fires bool) *run {
			r := application()
			r.Info.LongestRead = 1000 // otherwise the reads would seem to be paginated
			r.Info.UnderLoad.ShowsWork = true
			r.Info.UnderLoad.Relieved = loadEnd
			r.Info.ExtendedUntil = loadEnd + 2*recoveryTimeout
			// Work has stalled if no write of the last 10 s of the load is applied.
			r.hide(since(pick(fires, loadEnd-10*sec, loadEnd-10*sec+ms)), always)
			return r
		},
	},
)

func TestADifferenceIsBlamedOnAFaultOnlyIfTheControlLacksIt(t *testing.T) {
	soldOut := func() *run {
		r := application()
		r.fail(writes, between(faultEnd, loadEnd))
		r.each(func(op *history.Pair) { op.Rejected = true }, writes, between(faultEnd, loadEnd))
		return r
	}
	controlOf := func(control *run) *record.Control {
		control.History.Strikes = nil
		return facts.Of(soldOut().record()).ControlFrom(control.record())
	}

	for name, c := range map[string]struct {
		control       *record.Control
		verdict, says string
	}{
		"none":              {nil, "unknown", "run the control"},
		"one that failed":   {&record.Control{Error: "no space"}, "unknown", "run the control"},
		"a healthy one":     {controlOf(application()), "invalid", "the application kept rejecting requests"},
		"one that sold out": {controlOf(soldOut()), "unknown", "changes even without faults"},
	} {
		r := soldOut()
		r.Info.Control = c.control
		if got := describe(judgeRun(t.Context(), r)); !strings.HasPrefix(got, c.verdict+":") || !strings.Contains(got, c.says) {
			t.Errorf("%s: want %s and %q, got %s", name, c.verdict, c.says, got)
		}
	}
}

func TestAMemberThatIsNotReadyHasNotRecovered(t *testing.T) {
	for name, c := range map[string]struct {
		change        func(*record.RunInfo)
		verdict, says string
	}{
		"never":  {func(*record.RunInfo) {}, "invalid", "db1 was still not ready 11 s after pause healed: it does not listen"},
		"late":   {func(info *record.RunInfo) { info.UnderLoad.Unready.ReadyAt = loadEnd }, "invalid", "db1 was ready only 12 s after pause healed"},
		"anyway": {func(info *record.RunInfo) { info.Control = &record.Control{Unready: "db1"} }, "unknown", "without faults too"},
	} {
		r := application()
		r.Info.UnderLoad.Unready = &record.UnreadyMember{Node: "db1", Reason: "it does not listen", At: loadEnd - sec}
		c.change(&r.Info)
		if got := describe(judgeRun(t.Context(), r)); !strings.HasPrefix(got, c.verdict+":") || !strings.Contains(got, c.says) {
			t.Errorf("%s: want %s and %q, got %s", name, c.verdict, c.says, got)
		}
	}
}
