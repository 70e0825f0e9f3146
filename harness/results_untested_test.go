package harness

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// A fault lasts from 3 s to 5 s, and the history has a write and a read each second for a minute.
func TestAHistorySatisfiesRecoversOnlyWithEvidence(t *testing.T) {
	const healed = 5 * time.Second
	for name, c := range map[string]struct {
		fails  func(f string, at time.Duration) bool
		end    time.Duration
		want   Validity
		reason string
	}{
		"it recovers":         {func(_ string, at time.Duration) bool { return at > 3*sec && at < 30*sec }, time.Minute, Valid, ""},
		"it stays down":       {func(_ string, at time.Duration) bool { return at > 3*sec }, time.Minute, Invalid, "writes still failed 54"},
		"it goes down again":  {func(_ string, at time.Duration) bool { return at > 9*sec }, time.Minute, Invalid, "writes still failed 54"},
		"it stays read-only":  {func(f string, at time.Duration) bool { return at > 3*sec && f == "write" }, time.Minute, Unknown, "writes still failed 54"},
		"it ends too soon":    {func(_ string, at time.Duration) bool { return at > 3*sec }, 8 * sec, Unknown, "recovers could not be checked"},
		"it ends at the heal": {func(string, time.Duration) bool { return false }, healed, Unknown, "recovers could not be checked"},
	} {
		var rec Recorded
		rec.Info.Require.Guarantees = []Guarantee{Recovers}
		struckBetween(&rec.History, 3*sec, healed)
		for at := time.Duration(0); at < c.end; at += sec {
			for _, f := range []string{"write", "read"} {
				p := call(&rec.History, f, "", at, at+ms, history.OK)
				if c.fails(f, at) {
					p.Outcome = history.Fail
				}
			}
		}

		res := Judge(t.Context(), rec, fakeWorkload(alwaysValid).Checker, Budget{})
		if res.Verdict != c.want || !strings.Contains(res.Reason, c.reason) {
			t.Errorf("%s: %s: %s", name, res.Verdict, res.Reason)
		}
	}
}

func TestAStoredRunThatWasStillStartingIsNotAccused(t *testing.T) {
	started := func(node string, at time.Duration) Event { return Event{Kind: NodeStarted, Node: node, At: at} }
	starting := Event{Kind: NodeStarting, Node: "n1", At: 35 * time.Second, Text: "the database system is starting up"}
	for name, c := range map[string]struct {
		events []Event
		want   Validity
		reason string
	}{
		"it restarted and does not serve": {[]Event{started("n1", -time.Second), started("n1", 5*time.Second)}, Invalid, "reads still failed 35 s"},
		"it says that it is starting": {[]Event{started("n1", -time.Second), started("n1", 5*time.Second), starting},
			Unknown, "n1 may still have been starting 30 s after its restart (the database system is starting up)"},
		"its first start was slow":      {[]Event{started("n1", -20*time.Second), started("n1", 5*time.Second)}, Unknown, "first start took 20 s"},
		"it was never restarted":        {[]Event{started("n1", -time.Second), starting}, Invalid, "reads still failed 35 s"},
		"it served after its restart":   {[]Event{started("n1", -time.Second), started("n1", time.Second), starting}, Invalid, "reads still failed 35 s"},
		"only another node was started": {[]Event{started("n2", 5*time.Second), starting}, Invalid, "reads still failed 35 s"},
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

func TestAStoredRunThatWasSlowerThanItsTimeoutIsNotAccused(t *testing.T) {
	const timeout = 250 * time.Millisecond
	for name, c := range map[string]struct {
		success, failure time.Duration // how long each takes
		want             Validity
		reason           string
	}{
		"slow successes, then timeouts": {145 * time.Millisecond, timeout, Unknown, "the timeout of 250 ms may be too short"},
		"fast successes, then timeouts": {20 * time.Millisecond, timeout, Invalid, "reads still failed"},
		"a client that gives up early":  {145 * time.Millisecond, 230 * time.Millisecond, Unknown, "may be too short"},
		"refusals that are as slow":     {145 * time.Millisecond, 145 * time.Millisecond, Invalid, "reads still failed"},
		"slow successes, then refusals": {145 * time.Millisecond, time.Millisecond, Invalid, "reads still failed"},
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
