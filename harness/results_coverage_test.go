package harness

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// soundRun returns a run that meets every rule: cutRun, with a final read of two keys on each node.
func soundRun() Recorded {
	h := cutRun()
	for _, key := range []string{"k", "l"} {
		for _, n := range twoNodes.Nodes {
			p := call(&h, "read", n, 11*time.Second, 11001*ms, history.OK)
			p.Final, p.Key = true, key
		}
	}
	info := twoNodes
	info.Kinds, info.FinalStart = []string{"read"}, 11*time.Second
	return Recorded{Info: info, History: h}
}

// unmet returns the rules that a run does not meet. It leaves out the rule about each single fault, which has its own tests.
func unmet(t *testing.T, rec Recorded) []string {
	var names []string
	for _, r := range judged(t, rec).Coverage {
		if !r.Met && rules.ByStoredName(r.Rule).ID != "every-fault-worked" {
			names = append(names, r.Rule+" ("+r.Detail+")")
		}
	}
	return names
}

func TestCoverage(t *testing.T) {
	fail := func(rec *Recorded, which func(*history.Pair) bool) {
		for i := range rec.History.Pairs {
			if p := &rec.History.Pairs[i]; which(p) {
				p.Outcome = history.Fail
			}
		}
	}
	for name, c := range map[string]struct {
		change func(*Recorded)
		lacks  string // the unmet rule; "" if there is none
	}{
		"a sound run": {func(*Recorded) {}, ""},
		"a kind that never succeeded": {func(rec *Recorded) { rec.Info.Kinds = []string{"read", "cas"} },
			"every type of operation succeeded often enough (too few operations succeeded: cas succeeded 0 times, " +
				"but each type of operation must succeed at least 5 times)"},
		"no operation": {func(rec *Recorded) { rec.History.Pairs = nil },
			"every type of operation succeeded often enough (no operation was invoked)"},
		"a node that answered finally only": {func(rec *Recorded) {
			fail(rec, func(p *history.Pair) bool { return p.Node == "n1" && !p.Final })
		}, "every node served requests (no operation succeeded on n1)"},
		"all was planned, nothing reached": {func(rec *Recorded) { rec.History.Strikes[0].State = history.Planned },
			"a fault took effect (no fault took effect: partition:one (the load ended before the fault was due))"},
		"all were skipped": {func(rec *Recorded) { rec.History.Strikes[0].State = history.Skipped },
			"a fault took effect (no fault took effect: partition:one (it was not injected))"},
		"one was skipped, one not reached": {func(rec *Recorded) {
			rec.History.Strikes = append(rec.History.Strikes, history.Strike{ID: 1, State: history.Skipped},
				history.Strike{ID: 2, State: history.Planned})
		}, ""},
		"it could not be injected": {func(rec *Recorded) {
			s := &rec.History.Strikes[0]
			s.State, s.Start, s.End, s.Error = history.Broken, 0, 0, "injection failed: no hands"
		}, "a fault took effect (no fault took effect: partition:one (injection failed: no hands))"},
		"no evidence": {func(rec *Recorded) {
			rec.History.Strikes[0].TookEffect,
				rec.History.Strikes[0].Evidence = false, ""
		},
			"a fault took effect (no fault took effect: partition:one (no effect was observed))"},
		"one of two had no effect": {func(rec *Recorded) {
			struckBetween(&rec.History, 6*time.Second, 7*time.Second).TookEffect = false
		}, ""},
		"nobody called while it was on": {func(rec *Recorded) {
			for i := range rec.History.Pairs {
				if p := &rec.History.Pairs[i]; p.Call >= 2900*ms && p.Call <= 5*time.Second {
					p.Call, p.Return = 2900*ms, 2901*ms
				}
			}
		}, "a fault took effect (no fault took effect: partition:one (no operation was in progress while the fault was active))"},
		"nothing succeeded while it was on, as with kill:all": {func(rec *Recorded) {
			fail(rec, func(p *history.Pair) bool { return p.Call >= 2990*ms && p.Call <= 5*time.Second })
		}, ""},
		"it died after the heal": {func(rec *Recorded) {
			fail(rec, func(p *history.Pair) bool { return p.Call > 5*time.Second })
		}, "every key with an acknowledged write was read after the load (key l still could not be read 6.0 s after the last fault"},
		"it died without a fault": {func(rec *Recorded) {
			rec.History.Strikes = nil
			fail(rec, func(p *history.Pair) bool { return p.Call > 4*time.Second })
		}, "every key with an acknowledged write was read after the load (key l still could not be read at the end of the run"},
		"it died, and nothing is read in the end": {func(rec *Recorded) {
			rec.History.Pairs = cutRun().Pairs
			fail(rec, func(p *history.Pair) bool { return p.Return > 4*time.Second })
		}, "the system was available at the end of the run (the last operation succeeded at 3.992 s, and the load ended at 10.000 s)"},
		"nothing is read in the end": {func(rec *Recorded) { rec.History.Pairs = cutRun().Pairs }, ""},
		"it did not settle": {func(rec *Recorded) { rec.Info.Recovered = false },
			"the cluster recovered before the final reads (the cluster did not recover in time for the final reads)"},
		"a final read of one node failed, but another's succeeded": {func(rec *Recorded) {
			fail(rec, func(p *history.Pair) bool { return p.Final && p.Node == "n1" })
		}, ""},
		"half of the keys could not be read in the end": {func(rec *Recorded) {
			fail(rec, func(p *history.Pair) bool { return p.Final && p.Key == "l" })
		}, "every key with an acknowledged write was read after the load (key l still could not be read"},
		"a foreign history": {func(rec *Recorded) { *rec = Recorded{} }, ""},
	} {
		rec := soundRun()
		c.change(&rec)
		lacks := strings.Join(unmet(t, rec), "; ")
		if c.lacks == "" && lacks != "" || !strings.HasPrefix(lacks, c.lacks) {
			t.Errorf("%s: lacks %q, expected %q", name, lacks, c.lacks)
		}
	}
}

// TestAKilledRunCutItsFaultShort checks that nobody is told that such a fault had no effect: its evidence is taken at the end.
func TestAKilledRunCutItsFaultShort(t *testing.T) {
	h := history.History{Strikes: []history.Strike{{Fault: "pause:one", State: history.Injected, Began: 1, Start: 2}}}
	if got := facts.Of(facts.Record{History: h}).Idle().All; len(got) != 1 || !strings.Contains(got[0].Reason, "the run ended before the fault had a measurable effect") {
		t.Errorf("the reason is %q", got)
	}
	for status, notes := range map[string]int{"running": 0, "finished": 1} {
		res := Judge(t.Context(), Recorded{Info: RunInfo{Status: status}, History: h}, fakeWorkload(alwaysValid).Checker, Budget{})
		if len(res.Notes) != notes {
			t.Errorf("the notes of a run that is %s: %q", status, res.Notes)
		}
	}
}
