package harness

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

func TestARunThatDidNotTestAFaultIsNotPlainlyValid(t *testing.T) {
	works := fakeFault{node: "n1"}
	useless := fakeFault{node: "n1", noEffect: true}
	for name, c := range map[string]struct {
		strikes       script // beside a fault that takes effect
		want          Validity
		reason, note  string
		neverInjected []string
	}{
		"it took effect": {strikes: script{{At: time.Second, Fault: works}}, want: Valid},
		"it took effect only the second time": {
			strikes: script{{At: time.Second, Fault: useless}, {At: 6 * time.Second, Fault: works}}, want: Valid,
		},
		"it had no effect": {
			strikes: script{{At: time.Second, Fault: useless}},
			want:    Unknown, reason: `a fault never took effect: refuse:n1 (evidence: "asked it")`,
		},
		"it found no node": {
			strikes: script{{At: time.Second, Fault: fakeFault{node: "n1", injectErr: ErrNoCandidate}}},
			want:    Unknown, reason: "a fault never took effect: refuse:n1",
		},
		"an earlier fault overran its turn": {
			strikes: script{{At: 8 * time.Second, For: time.Hour, Fault: fakeFault{node: "n3"}}, {At: 9 * time.Second, Fault: works}},
			want:    Unknown, reason: "refuse:n1 (the load ended before the fault was due)",
		},
		"it is optional": {
			strikes: script{{At: time.Second, Fault: useless, Optional: true}},
			want:    Valid, note: `a fault never took effect: refuse:n1 (evidence: "asked it")`,
		},
		"it is scheduled after the time limit": {
			strikes: script{{At: time.Hour, Fault: works}},
			want:    Valid, note: "a fault never took effect: refuse:n1 (the load ended before the fault was due)", neverInjected: []string{"refuse:n1"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for i := range c.strikes {
				c.strikes[i].For = max(c.strikes[i].For, time.Second)
			}
			test := fakeTest(t)
			test.Nemesis = append(lane(fakeFault{node: "n2"}), c.strikes)

			res, err := inBubble(t, test)
			if err != nil || res.Verdict != c.want || !strings.Contains(res.Reason, c.reason) {
				t.Fatalf("%s: %s, error %v", res.Verdict, res.Reason, err)
			}
			if strings.Join(res.Notes, "; ") != c.note || !slices.Equal(res.NeverInjected, c.neverInjected) {
				t.Errorf("notes %q, never injected %q", res.Notes, res.NeverInjected)
			}
		})
	}
}

// A run that could have missed violations still has those that it found. It only cannot vouch for what was required.
func TestLowSensitivityDoesNotReplaceAFinding(t *testing.T) {
	const summary = "2 of 9 reads were stale"
	for name, c := range map[string]struct {
		unnoticed string // the kind of violation with no detection power
		idleFault bool
		require   Guarantee
		want      Validity
		reason    string
	}{
		"low power":                                 {unnoticed: consistency.LostWrite, want: Allowed},
		"a fault without effect":                    {idleFault: true, want: Allowed},
		"low power for what was found":              {unnoticed: consistency.StaleRead, require: ReadYourWrites, want: Allowed},
		"low power for what was required":           {unnoticed: consistency.LostWrite, require: Durable, want: Unknown, reason: "could have gone undetected"},
		"a fault without effect, and a requirement": {idleFault: true, require: Durable, want: Unknown, reason: "never took effect"},
	} {
		t.Run(name, func(t *testing.T) {
			rec := soundRun()
			rec.Info.Promises = []Guarantee{Durable}
			if c.require != "" {
				rec.Info.Require.Guarantees = []Guarantee{c.require}
			}
			if c.idleFault {
				rec.History.Strikes = append(rec.History.Strikes, history.Strike{ID: 1, Fault: "kill:one", State: history.Skipped})
			}
			verdict := Verdict{
				Validity:  Invalid,
				Anomalies: []Anomaly{{Name: consistency.StaleRead, Guarantee: Linearizable, Summary: summary, Impossible: -1}},
				Weaker:    map[Guarantee]Validity{Durable: Valid, ReadYourWrites: Valid},
			}
			if c.unnoticed != "" {
				verdict.Plant = func(int) []Violation { return []Violation{{Kind: c.unnoticed, Try: func() Planted { return Unseen }}} }
			}

			res := Judge(t.Context(), rec, fakeWorkload(func(history.History) Verdict { return verdict }).Checker, Budget{})
			if res.Verdict != c.want || !strings.HasPrefix(res.Reason, summary) || !strings.Contains(res.Reason, c.reason) {
				t.Errorf("%s: %s", res.Verdict, res.Reason)
			}
		})
	}
}

func TestNoNoteOnAFaultThatFailFastPrevented(t *testing.T) {
	for stopped, want := range map[bool]int{false: 2, true: 1} {
		rec := soundRun()
		rec.Info.StoppedAtViolation = stopped
		rec.History.Strikes = append(rec.History.Strikes,
			history.Strike{ID: 1, Fault: "kill:one", State: history.Skipped, Optional: true},
			history.Strike{ID: 2, Fault: "pause:one", State: history.Planned, Optional: true})

		res := judged(t, rec)
		if len(res.Notes) != want || !strings.Contains(res.Notes[0], "kill:one") {
			t.Errorf("stopped at a violation: %v; notes %q", stopped, res.Notes)
		}
	}
}
