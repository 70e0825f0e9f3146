package harness

import (
	"strings"
	"testing"
	"time"
)

func TestWhichVerdictWins(t *testing.T) {
	met, missed := CoverageRule{Rule: "all is well", Met: true}, CoverageRule{Rule: "it rained", Detail: "there was no rain"}
	valid := Check{Verdict: Valid, Guarantee: Linearizable, Reason: "9 operations fit"}
	open := Check{Verdict: Unknown, Guarantee: Linearizable, Reason: "out of time"}
	wrong := Check{Verdict: Invalid, Guarantee: Linearizable, Reason: "1 key is wrong"}
	agreed := Check{Verdict: Valid, Guarantee: Converges, Reason: "all nodes agreed"}
	differed := Finding{Name: "divergence", Guarantee: Converges, Summary: "nodes differed"}
	sequential := wrong
	sequential.Weaker = map[Guarantee]Validity{Sequential: Valid}
	stale := Finding{Name: "stale read", Guarantee: Linearizable, Summary: "6 of 9 reads were stale"}
	lost := Finding{Name: "lost write", Guarantee: Durable, Summary: "2 of 9 acknowledged writes were lost"}
	down := Finding{Name: "crash", Guarantee: StaysUp, Summary: "n2 crashed"}
	promise := func(g ...Guarantee) []Guarantee { return g }
	need := func(g ...Guarantee) Needs { return Needs{Guarantees: g} }
	for name, c := range map[string]struct {
		res     Results
		verdict Validity
		vacuous bool
		reason  string
	}{
		"valid":           {Results{Checks: []Check{valid}}, Valid, false, "9 operations fit"},
		"nothing checked": {Results{}, Unknown, false, "nothing was checked"},
		"a zero check":    {Results{Checks: []Check{{}}}, Unknown, false, ""},
		"vacuous": {Results{Checks: []Check{valid}, Coverage: []CoverageRule{met, missed}}, Unknown, true,
			"the run is inconclusive: there was no rain"},
		"undecided":     {Results{Checks: []Check{open}, Coverage: []CoverageRule{missed}}, Unknown, false, "out of time"},
		"one undecided": {Results{Checks: []Check{valid, open, valid}}, Unknown, false, "out of time"},
		"a guarantee with a check of its own": {Results{Target: "db", Promises: promise(Converges), Checks: []Check{wrong, agreed},
			Findings: []Finding{stale}}, Allowed, false, "db promises only converges"},
		"undecided, but another check is about what was required": {Results{Promises: promise(Nothing), Require: need(Converges),
			Checks: []Check{open, agreed}}, Valid, false, "all nodes agreed"},
		"undecided, and nothing was required": {Results{Target: "db", Promises: promise(Converges), Checks: []Check{open, agreed}},
			Unknown, false, "out of time"},
		"undecided, and more was required": {Results{Promises: promise(Nothing), Require: need(Converges, Durable),
			Checks: []Check{open, agreed}}, Unknown, false, "out of time"},
		"a stronger promise is broken": {Results{Target: "db", Promises: promise(Linearizable), Checks: []Check{wrong},
			Findings: []Finding{differed}}, Invalid, false, "nodes differed, although db promises linearizable"},
		"interrupted": {Results{Checks: []Check{open}, Interrupted: true, DurationMS: 4200}, Unknown, false,
			"interrupted after 4.2 s"},
		"interrupted, met": {Results{Checks: []Check{valid}, Interrupted: true}, Unknown, false, "no violation was found"},
		"killed":           {Results{Checks: []Check{valid}, Unfinished: true, DurationMS: 900}, Unknown, false, "was killed or is still in progress"},
		"failed": {Results{Checks: []Check{valid}, Interrupted: true, Error: "disk full"}, Error, false,
			"the run failed: disk full"},
		"a broken promise": {Results{Target: "db", Promises: promise(Linearizable), Checks: []Check{open, wrong},
			Findings: []Finding{stale}, Error: "disk full", Interrupted: true, Unfinished: true,
			Coverage: []CoverageRule{missed}}, Invalid, false, "6 of 9 reads were stale, although db promises linearizable"},
		"of a history": {Results{Promises: promise(Linearizable), Checks: []Check{wrong}, Findings: []Finding{stale}}, Invalid,
			false, "6 of 9 reads were stale, which violates the linearizable guarantee"},
		"a promise includes weaker guarantees": {Results{Target: "db", Promises: promise(Linearizable), Checks: []Check{wrong},
			Findings: []Finding{lost}}, Invalid, false, "although db promises linearizable"},
		"the broken promise comes first": {Results{Target: "db", Promises: promise(Durable), Checks: []Check{wrong},
			Findings: []Finding{stale, lost}}, Invalid, false, "2 of 9 acknowledged writes were lost, although db promises durable"},
		"not promised": {Results{Target: "db", Promises: promise(Sequential), Checks: []Check{sequential},
			Findings: []Finding{stale}}, Allowed, false, "6 of 9 reads were stale, but db promises only sequential"},
		"nothing promised": {Results{Target: "db", Promises: promise(Nothing), Checks: []Check{wrong},
			Findings: []Finding{lost}}, Allowed, false, "were lost, but db makes no promise about its data"},
		"not promised, but required": {Results{Target: "db", Promises: promise(Nothing), Require: need(Durable),
			Checks: []Check{wrong}, Findings: []Finding{stale, lost}}, Invalid, false, "were lost, which violates the durable requirement"},
		"promised, and not decided": {Results{Target: "db", Promises: promise(Sequential), Checks: []Check{wrong},
			Findings: []Finding{stale}}, Unknown, false, "the check for sequential was inconclusive"},
		"promised of other datatypes": {Results{Target: "db", Promises: promise(SnapshotIsolation), Checks: []Check{wrong},
			Findings: []Finding{stale}}, Allowed, false, "promises only snapshot-isolation"},
		"not promised, vacuous": {Results{Target: "db", Promises: promise(Nothing), Checks: []Check{wrong},
			Coverage: []CoverageRule{missed}}, Unknown, true, "the run is inconclusive"},
		"every target promises to stay up": {Results{Target: "db", Promises: promise(Nothing), Checks: []Check{valid},
			Findings: []Finding{lost, down}}, Invalid, false, "n2 crashed"},
		"every system promises the rest": {Results{Target: "db", Promises: promise(Nothing),
			Checks: []Check{{Verdict: Invalid}}, Findings: []Finding{{Summary: "oversold"}}}, Invalid, false, "oversold"},
		"no majority kept its disk": {Results{Target: "db", Promises: promise(Linearizable), Checks: []Check{wrong},
			Findings: []Finding{{Summary: lost.Summary, Guarantee: Durable, Erased: true}}}, Allowed, false, "were lost"},
		"not measured": {Results{Checks: []Check{valid}, Require: Needs{Recovery: time.Second}}, Unknown, false,
			"the requirement recovery=1s could not be checked, because no fault was injected"},
		"decided anew after a write": {Results{Verdict: Invalid, Vacuous: true, Checks: []Check{valid}}, Valid, false, "fit"},
	} {
		c.res.decide()
		if c.res.Verdict != c.verdict || c.res.Vacuous != c.vacuous || !strings.Contains(c.res.Reason, c.reason) {
			t.Errorf("%s: %s, vacuous %t, %q; expected %s, %t, %q", name, c.res.Verdict, c.res.Vacuous, c.res.Reason,
				c.verdict, c.vacuous, c.reason)
		}
	}
}

func TestAProvenLossKeepsItsVerdict(t *testing.T) {
	lost := Finding{Guarantee: Durable, Summary: "2 writes were lost"}
	stale := Finding{Guarantee: Linearizable, Summary: "6 reads were stale"}
	doubts := map[string]Results{
		"a fault was idle": {Coverage: []CoverageRule{{Detail: "a fault was idle"}}},
		"out of time":      {Checks: []Check{{Verdict: Unknown, Reason: "out of time"}}},
		"was interrupted":  {Interrupted: true},
		"was killed":       {Unfinished: true},
		"not checked":      {Accounting: Accounting{Reasons: []UncheckedGroup{{Count: 1, Inconclusive: true}}}},
		"used io_uring":    {Unconfirmed: []Finding{stale}, Unsimulated: []Event{{Text: "n1 used io_uring"}}},
	}
	for name, c := range map[string]struct {
		finding  Finding
		promise  Guarantee
		required []Guarantee
		want     Validity
	}{
		"a violation":                {lost, Durable, nil, Invalid},
		"a loss":                     {lost, Converges, nil, Allowed},
		"no promise is left to test": {stale, Nothing, nil, Allowed},
		"a routine anomaly":          {stale, Durable, nil, Unknown},
		"an untested requirement":    {lost, Nothing, []Guarantee{Converges}, Unknown},
		"a loss that capsize caused": {Finding{Guarantee: Durable, Erased: true}, Durable, nil, Unknown},
	} {
		for doubt, res := range doubts {
			res.Checks = append([]Check{{Verdict: Invalid}}, res.Checks...)
			res.Findings = []Finding{c.finding}
			res.Promises = []Guarantee{c.promise}
			res.Require.Guarantees = c.required
			res.decide()
			res.decide() // as after a failed write of the results

			keepsDoubt := len(res.Notes) == 1 && strings.Contains(res.Notes[0], doubt) && strings.Contains(res.Inconclusive, doubt)
			if res.Verdict != c.want || keepsDoubt != (c.want == Allowed) {
				t.Errorf("%s, %s: %s (%s), with the notes %q", name, doubt, res.Verdict, res.Reason, res.Notes)
			}
		}
	}
}

func TestBoundedIsSaidInWords(t *testing.T) {
	fault := func(name string, hit, others *float64) FaultResult {
		return FaultResult{Fault: name, StartMS: 3000, NoAnswer: Sides{hit, others}}
	}
	for _, c := range []struct {
		res  Results
		want string
	}{
		{Results{}, ""},
		{Results{Available: new(1.0)}, "The system was slow or unavailable to clients for 0% of the time."},
		{Results{Available: new(0.0)}, "The system was slow or unavailable to clients for 100% of the time."},
		{Results{Available: new(0.99999)}, "The system was slow or unavailable to clients for <0.1% of the time."},
		{Results{Available: new(0.75), Faults: []FaultResult{fault("pause:all", new(1.0), nil)}},
			"After the first fault began, the system was slow or unavailable to clients for 25% of the time."},
		{Results{Available: new(0.75), Faults: []FaultResult{fault("kill:one", new(1.0), new(0.0))}},
			"After the first fault began, the system was slow or unavailable to clients for 25% of the time. " +
				"Nodes that a fault did not target were always available."},
		{Results{Available: new(0.75), Faults: []FaultResult{fault("kill:one", new(1.0), new(0.0)),
			fault("partition:leader", new(0.9), new(0.55)), fault("pause:one", new(1.0), new(0.1))}},
			"After the first fault began, the system was slow or unavailable to clients for 25% of the time. " +
				"For nodes that a fault did not target, the worst fraction was 55%, during partition:leader at 3.000 s."},
	} {
		if got := c.res.boundedText(); got != c.want {
			t.Errorf("%q, expected %q", got, c.want)
		}
	}
}

func TestObservableIsSaidInWords(t *testing.T) {
	for _, c := range []struct {
		res  Results
		want string
	}{
		{Results{Verdict: Unknown}, "No operation was invoked, so nothing was observed."},
		{Results{Verdict: Valid, Ops: OpCounts{Total: 9, OK: 7, Fail: 2, ConditionFailed: 2}},
			"Every operation got a response. No anomaly was found."},
		{Results{Verdict: Valid, Ops: OpCounts{Total: 9, OK: 8, Info: 1}},
			"0 operations definitely failed, and 1 operation may or may not have taken effect. No anomaly was found."},
		{Results{Verdict: Unknown, Ops: OpCounts{Total: 9, OK: 2, Fail: 5, ConditionFailed: 1, Info: 2}},
			"4 operations definitely failed, and 2 operations may or may not have taken effect. " +
				"The run could not establish whether all responses were correct."},
		{Results{Verdict: Invalid, Ops: OpCounts{Total: 1, OK: 1}, Findings: []Finding{{Summary: "3 reads were stale"},
			{Summary: "1 write was lost"}}}, "Every operation got a response. Findings: 3 reads were stale, 1 write was lost."},
	} {
		if got := c.res.observableText(); got != c.want {
			t.Errorf("%+v:\n%q, expected\n%q", c.res.Ops, got, c.want)
		}
	}
}

func TestBrokenPromiseNamesTheOptions(t *testing.T) {
	if got := (&Results{Target: "db"}).promiseText(Durable); got != "db promises durable" {
		t.Errorf("without options: %s", got)
	}
	got := (&Results{Target: "db,fsync=off"}).promiseText(Durable)
	if !strings.HasPrefix(got, "db promises durable, unless") || !strings.Contains(got, "fsync=off") {
		t.Errorf("with an option: %s", got)
	}
}
