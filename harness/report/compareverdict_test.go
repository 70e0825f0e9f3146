package report

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestAComparisonSaysThatATargetConvergedOnlyIfEveryRunDid(t *testing.T) {
	stale := harness.Finding{Name: "stale read", Guarantee: harness.Linearizable, StaleMS: 100, Required: true}
	lost := harness.Finding{Name: "lost write", Guarantee: harness.Durable, Required: true}
	run := func(f harness.Finding, operation string, convergence ...harness.Validity) Input {
		in := withWrong(usualPartition(minority{true, true}), f, operation)
		for _, verdict := range convergence {
			in.Results.Checks = append(in.Results.Checks, harness.Check{Guarantee: harness.Converges, Verdict: verdict})
		}
		return in
	}
	converged := run(stale, "read", harness.Valid)

	for name, c := range map[string]struct {
		runs []Input
		want bool
	}{
		"every run converged":    {[]Input{converged, converged}, true},
		"it was not checked":     {[]Input{run(stale, "read")}, false},
		"one check is undecided": {[]Input{converged, run(stale, "read", harness.Unknown)}, false},
		"one run diverged":       {[]Input{converged, run(stale, "read", harness.Invalid)}, false},
		"writes were lost":       {[]Input{run(lost, "write", harness.Valid)}, false},
	} {
		comparison := &Comparison{Targets: []*Compared{targetWith("kv", c.runs...)}, Require: "linearizable"}
		texts := forms(t, comparison)
		texts["answer"] = comparison.Answer
		texts["choice"] = comparison.Choices[0].Text
		for form, text := range texts {
			if strings.Contains(text, "converged afterwards") != c.want {
				t.Errorf("%s: the %s is: %s", name, form, text)
			}
		}
	}
}

func TestTheTableMarksAndExplainsAKnownViolation(t *testing.T) {
	stale := harness.Finding{Name: "stale read", Guarantee: harness.Linearizable, StaleMS: 100, Required: true}
	for name, c := range map[string]struct {
		in       Input
		isMarked bool
	}{
		"the run missed it": {usualPartition(minority{}), true},
		"the run showed it": {withWrong(usualPartition(minority{servesReads: true}), stale, "read"), false},
	} {
		target := targetWith("kv", c.in)
		target.KnownViolations = map[harness.Guarantee]string{harness.Linearizable: "failed in version 1"}
		comparison := &Comparison{Targets: []*Compared{target}, Require: "linearizable"}
		comparison.Finish()

		screen := strings.Join(strings.Fields(screenOf(t, comparison)), " ")
		for _, text := range []string{"incorrect†", "† in an earlier test, kv failed in version 1"} {
			if strings.Contains(screen, text) != c.isMarked {
				t.Errorf("%s: looking for %q in: %s", name, text, screen)
			}
		}
	}
}
