package harness

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestASystemThatStaysSilentHasNotRecovered(t *testing.T) {
	test := fakeTest(t)
	dead := func(ctx context.Context, _ string, n int) (Result, error) {
		if n > 1000 { // from the time of the fault on
			return Result{}, ErrNotApplied
		}
		return okAfter(ctx, 5*time.Millisecond)
	}
	test.Target = fakeTarget{answer: dead, settle: context.DeadlineExceeded, settles: 12 * time.Second}
	res, err := inBubble(t, test)
	if err != nil || res.Verdict != Invalid || !strings.HasPrefix(res.Reason, "no operation succeeded in the 17.0 s after the last fault healed") {
		t.Errorf("%s: %s, error %v", res.Verdict, res.Reason, err)
	}
	killed := Event{Kind: NodeKilled, Node: "n2", Text: "signal: killed"}
	test.Target = eventful{test.Target.(fakeTarget), time.Second, []Event{killed}}
	if res, _ := inBubble(t, test); res.Verdict != Unknown {
		t.Errorf("somebody killed a node, and the system was accused: %s: %s", res.Verdict, res.Reason)
	}
	test.Target = fakeTarget{answer: dead, settle: context.DeadlineExceeded}
	if res, _ := inBubble(t, test); res.Verdict != Unknown {
		t.Errorf("it had no time to recover, and was accused: %s: %s", res.Verdict, res.Reason)
	}
}

func TestASystemThatNeedsAnOperatorIsNotAccused(t *testing.T) {
	rec := Recorded{Info: RunInfo{Nodes: []string{"n1", "n2", "n3"}}}
	hit := func(node string) {
		rec.History.Strikes = append(rec.History.Strikes, history.Strike{State: history.Healed, Start: 1, Nodes: []string{node}})
	}
	hit("n1")
	hit("n1")
	rec.Info.ManualRecovery = "https://example.com/bootstrap"
	if why := needsOperator(rec); why != "" {
		t.Errorf("after faults on one node: %s", why)
	}

	hit("n2")
	if why := needsOperator(rec); !strings.Contains(why, "example.com/bootstrap") {
		t.Errorf("after faults on two nodes: %q", why)
	}
	rec.Info.ManualRecovery = ""
	if why := needsOperator(rec); why != "" {
		t.Errorf("without such a page: %s", why)
	}
}

func TestWithoutAFaultThereIsNothingToRecoverFrom(t *testing.T) {
	var h history.History
	call(&h, "read", "n1", time.Second, time.Minute, history.Info)
	h.Pairs[0].Final = true
	if _, found := finalOutage(Recorded{History: h}); found {
		t.Error("a history without faults did not recover")
	}
	struckBetween(&h, time.Millisecond, 2*time.Millisecond)
	if _, found := finalOutage(Recorded{History: h}); !found {
		t.Error("a history with a fault and no response recovered")
	}
}

func TestAServerThatIsStillStartingIsNotAccused(t *testing.T) {
	started := func(node string, at time.Duration) Event { return Event{Kind: NodeStarted, Node: node, At: at} }
	starting := Event{Kind: NodeStarting, Node: "n1", At: 35 * time.Second, Text: "the database system is starting up"}
	for name, c := range map[string]struct {
		events []Event
		want   Validity
		reason string
	}{
		"it restarted and does not serve": {[]Event{started("n1", -time.Second), started("n1", 5*time.Second)}, Invalid, "no operation succeeded in the 35 s"},
		"it says that it is starting": {[]Event{started("n1", -time.Second), started("n1", 5*time.Second), starting},
			Unknown, "but n1 was still starting 30 s after its restart (the database system is starting up)"},
		"its first start was slow":      {[]Event{started("n1", -20*time.Second), started("n1", 5*time.Second)}, Unknown, "first start took 20 s"},
		"it was never restarted":        {[]Event{started("n1", -time.Second), starting}, Invalid, "no operation succeeded in the 35 s"},
		"it served after its restart":   {[]Event{started("n1", -time.Second), started("n1", time.Second), starting}, Invalid, "no operation succeeded in the 35 s"},
		"only another node was started": {[]Event{started("n2", 5*time.Second), starting}, Invalid, "no operation succeeded in the 35 s"},
	} {
		t.Run(name, func(t *testing.T) {
			rec := soundRun()
			rec.Events = c.events
			for i := range rec.History.Pairs {
				p := &rec.History.Pairs[i]
				if p.Call >= 4*time.Second {
					p.Outcome = history.Fail
				}
				if p.Final {
					p.Call = 40 * time.Second
					p.Return = p.Call
				}
			}

			res := Judge(t.Context(), rec, fakeWorkload(alwaysValid).Checker, Budget{})
			if res.Verdict != c.want || !strings.Contains(res.Reason, c.reason) {
				t.Errorf("%s: %s", res.Verdict, res.Reason)
			}
		})
	}
}

func TestASystemThatIsSlowerThanTheTimeoutIsNotAccused(t *testing.T) {
	const timeout = 250 * time.Millisecond
	for name, c := range map[string]struct {
		success, failure time.Duration // how long each takes
		want             Validity
		reason           string
	}{
		"slow successes, then timeouts": {145 * time.Millisecond, timeout, Unknown, "but the timeout of 250 ms may be too short"},
		"fast successes, then timeouts": {20 * time.Millisecond, timeout, Invalid, "no operation succeeded in the"},
		"a client that gives up early":  {145 * time.Millisecond, 230 * time.Millisecond, Unknown, "may be too short"},
		"refusals that are as slow":     {145 * time.Millisecond, 145 * time.Millisecond, Invalid, "no operation succeeded in the"},
		"slow successes, then refusals": {145 * time.Millisecond, time.Millisecond, Invalid, "no operation succeeded in the"},
	} {
		t.Run(name, func(t *testing.T) {
			rec := soundRun()
			rec.Info.OpTimeout = timeout
			for i := range rec.History.Pairs {
				p := &rec.History.Pairs[i]
				if p.Final {
					p.Call = 40 * time.Second
				}
				p.Return = p.Call + c.success
				if p.Call >= 4*time.Second {
					p.Outcome = history.Fail
					p.Return = p.Call + c.failure
				}
			}

			res := Judge(t.Context(), rec, fakeWorkload(alwaysValid).Checker, Budget{})
			if res.Verdict != c.want || !strings.Contains(res.Reason, c.reason) {
				t.Errorf("%s: %s", res.Verdict, res.Reason)
			}
		})
	}
}
