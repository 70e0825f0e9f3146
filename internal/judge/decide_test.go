package judge

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// evidence is what the checker and the earlier stages have established. Its findings are neither marked nor ranked.
type evidence struct {
	Target, Status, Error string
	Duration              time.Duration
	Events                []record.Event

	Promises              []consistency.Guarantee
	Require               record.Needs
	Checks                []record.Check
	Findings, Unconfirmed []record.Finding
	Accounting            record.Accounting
	Coverage              []rules.Entry
}

// judgement applies the stage Require, ranks the findings, and calls [Decide].
func (e evidence) judgement(t *testing.T) Judgement {
	t.Helper()
	rec := facts.Record{Info: record.RunInfo{Target: e.Target, Status: e.Status, Error: e.Error}, Events: e.Events}
	rec.History.Pairs = []history.Pair{{End: 1, Return: e.Duration, Outcome: history.OK}}

	s := rules.State{Standard: facts.Standard{Promises: e.Promises, Require: e.Require}, Checks: e.Checks, Accounting: e.Accounting, Entries: e.Coverage}
	for i, f := range slices.Concat(e.Findings, e.Unconfirmed) {
		s.Claims = append(s.Claims, rules.Claim{Finding: f, Rule: ruleWithID(t, "anomaly"), IsUnconfirmed: i >= len(e.Findings)})
	}
	j := &session{ctx: t.Context(), facts: facts.Of(rec)}
	return j.decide(j.apply(s, runRules(rules.Require)))
}

func TestWhichVerdictWins(t *testing.T) {
	met := rules.Entry{Rule: ruleWithID(t, "enough-operations"), Kind: rules.Met}
	missed := rules.Entry{Rule: ruleWithID(t, "every-node-served"), Kind: rules.Unmet, Text: "there was no rain"}
	valid := record.Check{Verdict: consistency.Valid, Guarantee: consistency.Linearizable, Reason: "9 operations fit"}
	open := record.Check{Verdict: consistency.Unknown, Guarantee: consistency.Linearizable, Reason: "out of time"}
	wrong := record.Check{Verdict: consistency.Invalid, Guarantee: consistency.Linearizable, Reason: "1 key is wrong"}
	agreed := record.Check{Verdict: consistency.Valid, Guarantee: consistency.Converges, Reason: "all nodes agreed"}
	differed := record.Finding{Name: "divergence", Guarantee: consistency.Converges, Summary: "nodes differed"}
	sequential := wrong
	sequential.Weaker = map[consistency.Guarantee]consistency.Validity{consistency.Sequential: consistency.Valid}
	stale := record.Finding{Name: "stale read", Guarantee: consistency.Linearizable, Summary: "6 of 9 reads were stale"}
	lost := record.Finding{Name: "lost write", Guarantee: consistency.Durable, Summary: "2 of 9 acknowledged writes were lost"}
	down := record.Finding{Name: "crash", Guarantee: consistency.StaysUp, Summary: "n2 crashed"}
	promise := func(g ...consistency.Guarantee) []consistency.Guarantee { return g }
	need := func(g ...consistency.Guarantee) record.Needs { return record.Needs{Guarantees: g} }
	for name, c := range map[string]struct {
		given   evidence
		verdict consistency.Validity
		vacuous bool
		reason  string
	}{
		"valid":           {evidence{Checks: []record.Check{valid}}, consistency.Valid, false, "9 operations fit"},
		"nothing checked": {evidence{}, consistency.Unknown, false, "nothing was checked"},
		"a zero check":    {evidence{Checks: []record.Check{{}}}, consistency.Unknown, false, ""},
		"vacuous": {evidence{Checks: []record.Check{valid}, Coverage: []rules.Entry{met, missed}}, consistency.Unknown, true,
			"the run is inconclusive: there was no rain"},
		"undecided":     {evidence{Checks: []record.Check{open}, Coverage: []rules.Entry{missed}}, consistency.Unknown, false, "out of time"},
		"one undecided": {evidence{Checks: []record.Check{valid, open, valid}}, consistency.Unknown, false, "out of time"},
		"a guarantee with a check of its own": {evidence{Target: "db", Promises: promise(consistency.Converges), Checks: []record.Check{wrong, agreed},
			Findings: []record.Finding{stale}}, consistency.Allowed, false, "db promises only converges"},
		"undecided, but another check is about what was required": {evidence{Promises: promise(consistency.Nothing), Require: need(consistency.Converges),
			Checks: []record.Check{open, agreed}}, consistency.Valid, false, "all nodes agreed"},
		"undecided, and nothing was required": {evidence{Target: "db", Promises: promise(consistency.Converges), Checks: []record.Check{open, agreed}},
			consistency.Unknown, false, "out of time"},
		"undecided, and more was required": {evidence{Promises: promise(consistency.Nothing), Require: need(consistency.Converges, consistency.Durable),
			Checks: []record.Check{open, agreed}}, consistency.Unknown, false, "out of time"},
		"a stronger promise is broken": {evidence{Target: "db", Promises: promise(consistency.Linearizable), Checks: []record.Check{wrong},
			Findings: []record.Finding{differed}}, consistency.Invalid, false, "nodes differed, although db promises linearizable"},
		"interrupted": {evidence{Checks: []record.Check{open}, Status: "interrupted", Duration: 4200 * time.Millisecond}, consistency.Unknown, false,
			"interrupted after 4.2 s"},
		"interrupted, met": {evidence{Checks: []record.Check{valid}, Status: "interrupted"}, consistency.Unknown, false, "no violation was found"},
		"killed":           {evidence{Checks: []record.Check{valid}, Status: "running", Duration: 900 * time.Millisecond}, consistency.Unknown, false, "was killed or is still in progress"},
		"failed": {evidence{Checks: []record.Check{valid}, Status: "interrupted", Error: "disk full"}, consistency.Error, false,
			"the run failed: disk full"},
		"a broken promise": {evidence{Target: "db", Promises: promise(consistency.Linearizable), Checks: []record.Check{open, wrong},
			Findings: []record.Finding{stale}, Error: "disk full", Status: "running",
			Coverage: []rules.Entry{missed}}, consistency.Invalid, false, "6 of 9 reads were stale, although db promises linearizable"},
		"a broken promise, interrupted": {evidence{Target: "db", Promises: promise(consistency.Linearizable), Checks: []record.Check{open, wrong},
			Findings: []record.Finding{stale}, Error: "disk full", Status: "interrupted",
			Coverage: []rules.Entry{missed}}, consistency.Invalid, false, "6 of 9 reads were stale, although db promises linearizable"},
		"of a history": {evidence{Promises: promise(consistency.Linearizable), Checks: []record.Check{wrong}, Findings: []record.Finding{stale}}, consistency.Invalid,
			false, "6 of 9 reads were stale, which violates the linearizable guarantee"},
		"a promise includes weaker guarantees": {evidence{Target: "db", Promises: promise(consistency.Linearizable), Checks: []record.Check{wrong},
			Findings: []record.Finding{lost}}, consistency.Invalid, false, "although db promises linearizable"},
		"the broken promise comes first": {evidence{Target: "db", Promises: promise(consistency.Durable), Checks: []record.Check{wrong},
			Findings: []record.Finding{stale, lost}}, consistency.Invalid, false, "2 of 9 acknowledged writes were lost, although db promises durable"},
		"not promised": {evidence{Target: "db", Promises: promise(consistency.Sequential), Checks: []record.Check{sequential},
			Findings: []record.Finding{stale}}, consistency.Allowed, false, "6 of 9 reads were stale, but db promises only sequential"},
		"nothing promised": {evidence{Target: "db", Promises: promise(consistency.Nothing), Checks: []record.Check{wrong},
			Findings: []record.Finding{lost}}, consistency.Allowed, false, "were lost, but db makes no promise about its data"},
		"not promised, but required": {evidence{Target: "db", Promises: promise(consistency.Nothing), Require: need(consistency.Durable),
			Checks: []record.Check{wrong}, Findings: []record.Finding{stale, lost}}, consistency.Invalid, false, "were lost, which violates the durable requirement"},
		"promised, and not decided": {evidence{Target: "db", Promises: promise(consistency.Sequential), Checks: []record.Check{wrong},
			Findings: []record.Finding{stale}}, consistency.Unknown, false, "the check for sequential was inconclusive"},
		"promised of other datatypes": {evidence{Target: "db", Promises: promise(consistency.SnapshotIsolation), Checks: []record.Check{wrong},
			Findings: []record.Finding{stale}}, consistency.Allowed, false, "promises only snapshot-isolation"},
		"not promised, vacuous": {evidence{Target: "db", Promises: promise(consistency.Nothing), Checks: []record.Check{wrong},
			Coverage: []rules.Entry{missed}}, consistency.Unknown, true, "the run is inconclusive"},
		"every target promises to stay up": {evidence{Target: "db", Promises: promise(consistency.Nothing), Checks: []record.Check{valid},
			Findings: []record.Finding{lost, down}}, consistency.Invalid, false, "n2 crashed"},
		"every system promises the rest": {evidence{Target: "db", Promises: promise(consistency.Nothing),
			Checks: []record.Check{{Verdict: consistency.Invalid}}, Findings: []record.Finding{{Summary: "oversold"}}}, consistency.Invalid, false, "oversold"},
		"no majority kept its disk": {evidence{Target: "db", Promises: promise(consistency.Linearizable), Checks: []record.Check{wrong},
			Findings: []record.Finding{{Summary: lost.Summary, Guarantee: consistency.Durable, Erased: true}}}, consistency.Allowed, false, "were lost"},
		"not measured": {evidence{Checks: []record.Check{valid}, Require: record.Needs{Recovery: time.Second}}, consistency.Unknown, false,
			"the requirement recovery=1s could not be checked, because no fault was injected"},
	} {
		got := c.given.judgement(t).Decision
		if got.Verdict != c.verdict || got.Vacuous != c.vacuous || !strings.Contains(got.Reason, c.reason) {
			t.Errorf("%s: %s, vacuous %t, %q; expected %s, %t, %q", name, got.Verdict, got.Vacuous, got.Reason,
				c.verdict, c.vacuous, c.reason)
		}
	}
}

func TestAProvenLossKeepsItsVerdict(t *testing.T) {
	lost := record.Finding{Guarantee: consistency.Durable, Summary: "2 writes were lost"}
	stale := record.Finding{Guarantee: consistency.Linearizable, Summary: "6 reads were stale"}
	doubts := map[string]evidence{
		"a fault was idle": {Coverage: []rules.Entry{{Rule: ruleWithID(t, "enough-operations"), Kind: rules.Unmet, Text: "a fault was idle"}}},
		"out of time":      {Checks: []record.Check{{Verdict: consistency.Unknown, Reason: "out of time"}}},
		"was interrupted":  {Status: "interrupted"},
		"was killed":       {Status: "running"},
		"not checked":      {Accounting: record.Accounting{Reasons: []record.UncheckedGroup{{Count: 1, Inconclusive: true}}}},
		"used io_uring":    {Unconfirmed: []record.Finding{stale}, Events: []record.Event{{Kind: record.Unsimulated, Text: "n1 used io_uring"}}},
	}
	for name, c := range map[string]struct {
		finding  record.Finding
		promise  consistency.Guarantee
		required []consistency.Guarantee
		want     consistency.Validity
	}{
		"a violation":                {lost, consistency.Durable, nil, consistency.Invalid},
		"a loss":                     {lost, consistency.Converges, nil, consistency.Allowed},
		"no promise is left to test": {stale, consistency.Nothing, nil, consistency.Allowed},
		"a routine anomaly":          {stale, consistency.Durable, nil, consistency.Unknown},
		"an untested requirement":    {lost, consistency.Nothing, []consistency.Guarantee{consistency.Converges}, consistency.Unknown},
		"a loss that capsize caused": {record.Finding{Guarantee: consistency.Durable, Erased: true}, consistency.Durable, nil, consistency.Unknown},
	} {
		for doubt, given := range doubts {
			given.Checks = append([]record.Check{{Verdict: consistency.Invalid}}, given.Checks...)
			given.Findings = []record.Finding{c.finding}
			given.Promises = []consistency.Guarantee{c.promise}
			given.Require.Guarantees = c.required
			j := given.judgement(t)
			got, notes := j.Decision, j.Account.Notes
			// The action that the simulator could not reproduce has a note of its own.
			notes = slices.DeleteFunc(notes, func(note string) bool { return note == "n1 used io_uring" })

			keepsDoubt := len(notes) == 1 && strings.Contains(notes[0], doubt) && strings.Contains(got.Inconclusive, doubt)
			if got.Verdict != c.want || keepsDoubt != (c.want == consistency.Allowed) {
				t.Errorf("%s, %s: %s (%s), with the notes %q", name, doubt, got.Verdict, got.Reason, notes)
			}
		}
	}
}

func TestBrokenPromiseNamesTheOptions(t *testing.T) {
	if got := promiseText("db", consistency.Durable); got != "db promises durable" {
		t.Errorf("without options: %s", got)
	}
	got := promiseText("db,fsync=off", consistency.Durable)
	if !strings.HasPrefix(got, "db promises durable, unless") || !strings.Contains(got, "fsync=off") {
		t.Errorf("with an option: %s", got)
	}
}
