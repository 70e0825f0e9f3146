package runcount

import (
	"fmt"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func vacuous(unmet ...string) harness.Results {
	res := harness.Results{Vacuous: true}
	for _, rule := range unmet {
		res.Coverage = append(res.Coverage, record.CoverageRule{Rule: rule})
	}
	return res
}

func TestOnlyAWeakRunIsExcused(t *testing.T) {
	withFinding := vacuous("every type of operation succeeded often enough")
	withFinding.Findings = []harness.Finding{{Name: "stale read"}}
	undecided := vacuous("every type of operation succeeded often enough")
	undecided.Vacuous = false
	weakCheck := record.Check{Reason: "no lease expired", TooWeak: true}

	for _, c := range []struct {
		res  harness.Results
		want cause.Cause
		exit int
	}{
		{vacuous("every type of operation succeeded often enough"), cause.FewOperations, exitcode.Valid},
		{vacuous("a stale read would have been detected"), cause.LowPower, exitcode.Valid},
		{vacuous("every type of operation succeeded often enough", "the cluster recovered before the final reads"), cause.NoRecovery, exitcode.Unknown},
		{vacuous("a fault took effect", "a rule that is added later"), cause.UnmetRule, exitcode.Unknown},
		{vacuous(), "", exitcode.Unknown},
		{withFinding, cause.Anomaly, exitcode.Unknown},
		{undecided, cause.Undecided, exitcode.Unknown},
		{harness.Results{Reason: "no lease expired", Checks: []record.Check{weakCheck}}, cause.FewOperations, exitcode.Valid},
		{harness.Results{Reason: "no lease expired", Checks: []record.Check{weakCheck, {Reason: "it gave up"}}}, cause.Undecided, exitcode.Unknown},
		{harness.Results{Reason: "no checker used 3 responses", Checks: []record.Check{weakCheck}}, cause.Undecided, exitcode.Unknown},
		{harness.Results{Unconfirmed: withFinding.Findings}, cause.Unconfirmed, exitcode.Unknown},
	} {
		var tally Tally
		for range 99 {
			tally.Add(Run{Exit: exitcode.Valid, Simulated: true})
		}
		got := CauseOf(c.res)
		tally.Add(Run{Exit: exitcode.Unknown, Simulated: true, Cause: got})
		strict := tally.Summarize(Policy{})
		lenient := tally.Summarize(Policy{MaxWeak: AnyWeak, Verdicts: []int{exitcode.Valid}})
		if passes := c.exit == exitcode.Valid; lenient.Reasons[0].Tolerated != passes || (lenient.Doubts == "") != passes {
			t.Errorf("%q: the summary contradicts exit code %d: %+v", got, c.exit, lenient)
		}
		if got != c.want || strict.Exit != c.exit || lenient.Exit != c.exit {
			t.Errorf("got the cause %q and exit code %d, want %q and %d", got, strict.Exit, c.want, c.exit)
		}
	}
}

func TestWeakRunsNeedSimulationAndAMajority(t *testing.T) {
	for _, c := range []struct {
		weak Run
		want int
	}{
		{Run{Test: "a", Simulated: true}, exitcode.Valid},
		{Run{Test: "b", Simulated: true}, exitcode.Unknown},
		{Run{Test: "a"}, exitcode.Unknown},
	} {
		var tally Tally
		tally.Add(Run{Test: "a"})
		tally.Add(Run{Test: "a"})
		c.weak.Exit = exitcode.Unknown
		c.weak.Cause = cause.LowPower
		tally.Add(c.weak)
		if got := tally.Summarize(Policy{}).Exit; got != c.want {
			t.Errorf("%+v: got exit code %d, want %d", c.weak, got, c.want)
		}
	}
}

func TestEveryRunIsCountedAndEveryReasonHasASeed(t *testing.T) {
	var tally Tally
	for _, r := range []Run{
		{Seed: 1}, {Seed: 2, Exit: exitcode.Violation}, {Seed: 3, Exit: exitcode.Environment}, {Seed: 4, Exit: exitcode.Interrupted},
		{Seed: 6, Exit: exitcode.Unknown, Cause: cause.LowPower, What: "one text"},
		{Seed: 5, Exit: exitcode.Unknown, Cause: cause.LowPower, What: "another text"},
		{Seed: 7, Exit: exitcode.Unknown, Cause: cause.NoRecovery},
	} {
		tally.Add(r)
	}
	const want = "6: 1 valid, 1 violating, 3 inconclusive, 1 failed " +
		"[a failure to recover in 1 run (--seed 7) an error in 1 run (--seed 3) too little detection power in 2 runs (--seed 5)]"
	if got := fmt.Sprintf("%d: %s %s", tally.Total(), tally.Counts, tally.Summarize(Policy{}).Reasons); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAPolicyReplacesOnlyTheVerdicts(t *testing.T) {
	var tally Tally
	tally.Add(Run{Test: "a", Exit: exitcode.Violation})
	accepting := Policy{Verdicts: []int{exitcode.Valid}}
	if got := tally.Summarize(accepting).Exit; got != exitcode.Valid {
		t.Errorf("an accepted violation gives exit code %d", got)
	}

	tally.Add(Run{Test: "a", Exit: exitcode.Environment, What: "the disk is full"})
	tally.Add(Run{Test: "b", Exit: exitcode.Environment, What: "the node did not start"})
	got := tally.Summarize(accepting)
	if got.Exit != exitcode.Environment || got.Doubts != "an error in 2 runs" || len(got.Reasons) != 2 {
		t.Errorf("two different errors give %+v", got)
	}
}
