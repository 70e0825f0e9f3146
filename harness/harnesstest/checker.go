package harnesstest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// CheckerCases holds histories whose verdicts are known. Each list needs at least one history.
type CheckerCases struct {
	Valid   []history.History
	Invalid []history.History
	Vacuous []history.History // in which nothing was observed, such as writes without reads; their verdict is unknown
}

// The rules for checkers.
const (
	checkerTwoSided rule = "a checker must report valid histories as valid and invalid histories as invalid"
	checkerVacuous  rule = "a history in which nothing was observed must get the verdict unknown, with a reason"
	checkerNoError  rule = "Check must return an error only if it cannot check the history, never for a violation or a timeout"
	checkerCounts   rule = "a valid verdict must report how many operations were checked"
	checkerWitness  rule = "an anomaly must have a name, an explanation and a witness of operations from the history; Impossible must be" +
		" the index of a witness operation, or -1"
	checkerProof   rule = "an anomaly's witness must prove the anomaly without the rest of the history"
	checkerPure    rule = "a checker must not modify the history"
	checkerShared  rule = "a checker must be safe for concurrent use and return the same verdict in every goroutine"
	checkerContext rule = "when its context is canceled, a checker must return promptly and report anything undecided as unknown"
	checkerName    rule = "a checker must have a name"
)

// checkPatience is how long a check may go on after its context has ended.
const checkPatience = 10 * time.Second

// TestChecker tests a checker on histories whose verdicts are known.
func TestChecker(t testing.TB, checker harness.Checker, cases CheckerCases) {
	t.Helper()
	if len(cases.Valid) == 0 || len(cases.Invalid) == 0 || len(cases.Vacuous) == 0 {
		t.Fatalf("TestChecker needs at least one history of each kind, but got %d valid, %d invalid and %d vacuous",
			len(cases.Valid), len(cases.Invalid), len(cases.Vacuous))
	}
	if checker.Name() == "" {
		checkerName.broken(t, "the checker's name is empty")
	}
	vacuous := append([]history.History{{}}, cases.Vacuous...)
	for want, histories := range [...][]history.History{
		harness.Unknown: vacuous, harness.Valid: cases.Valid, harness.Invalid: cases.Invalid,
	} {
		for i, h := range histories {
			k := checkerKit{t, checker, harness.Validity(want), h, fmt.Sprintf("%s history %d", harness.Validity(want), i)}
			k.test()
		}
	}
}

// checkerKit tests a checker on one history.
type checkerKit struct {
	t       testing.TB
	checker harness.Checker
	want    harness.Validity
	history history.History
	name    string
}

func (k checkerKit) test() {
	k.t.Helper()
	before := fmt.Sprintf("%#v", k.history)
	verdict, err := k.checker.Check(k.t.Context(), k.history)
	if fmt.Sprintf("%#v", k.history) != before {
		checkerPure.broken(k.t, "%s: Check modified the history", k.name)
		return
	}
	if err != nil {
		checkerNoError.broken(k.t, "%s: Check returned an error: %v", k.name, err)
		return
	}
	k.compare(verdict)
	k.checkConcurrently()
	k.checkAfterDeadline()
}

// compare compares a verdict with the expected one.
func (k checkerKit) compare(v harness.Verdict) {
	k.t.Helper()
	if v.Validity != k.want {
		r := checkerTwoSided
		if k.want == harness.Unknown {
			r = checkerVacuous
		}
		r.broken(k.t, "%s: the verdict is %s (%s)", k.name, v.Validity, v.Reason)
		return
	}
	switch {
	case k.want == harness.Unknown && strings.TrimSpace(v.Reason) == "":
		checkerVacuous.broken(k.t, "%s: the verdict gives no reason", k.name)
	case k.want == harness.Valid && v.Ops == 0:
		checkerCounts.broken(k.t, "%s: no operation was checked", k.name)
	case k.want == harness.Valid && len(v.Anomalies) > 0:
		checkerTwoSided.broken(k.t, "%s: the verdict is valid but has the anomaly %q", k.name, v.Anomalies[0].Name)
	case k.want == harness.Invalid && len(v.Anomalies) == 0:
		checkerWitness.broken(k.t, "%s: the verdict is invalid but has no anomaly", k.name)
	}
	for _, a := range v.Anomalies {
		k.checkWitness(a)
	}
}

// checkWitness checks that the witness of an anomaly consists of operations of the history and proves a violation by
// itself. Its values are not compared, because a witness may show only the relevant elements of a list.
func (k checkerKit) checkWitness(a harness.Anomaly) {
	k.t.Helper()
	if a.Name == "" || a.Explanation == "" || len(a.Witness) == 0 {
		checkerWitness.broken(k.t, "%s: incomplete anomaly (name %q, explanation %q, %d witness operations)",
			k.name, a.Name, a.Explanation, len(a.Witness))
		return
	}
	for _, w := range a.Witness {
		i := slices.IndexFunc(k.history.Pairs, func(p history.Pair) bool { return p.Index == w.Index })
		if i < 0 || !sameOperation(k.history.Pairs[i], w) {
			checkerWitness.broken(k.t, "%s: the witness of anomaly %q includes operation %d (%s %s), which is not in the history",
				k.name, a.Name, w.Index, w.F, w.Key)
			return
		}
	}
	if a.Impossible != -1 &&
		!slices.ContainsFunc(a.Witness, func(p history.Pair) bool { return p.Index == a.Impossible }) {
		checkerWitness.broken(k.t, "%s: anomaly %q has Impossible set to %d, which is not in its witness", k.name, a.Name, a.Impossible)
	}
	alone := history.History{Pairs: slices.Clone(a.Witness), Lines: 2 * len(a.Witness)}
	v, err := k.checker.Check(k.t.Context(), alone)
	if err != nil || v.Validity == harness.Valid {
		checkerProof.broken(k.t, "%s: checking only the witness of anomaly %q gives the verdict %s (error: %v)",
			k.name, a.Name, v.Validity, err)
	}
}

func sameOperation(a, b history.Pair) bool {
	return a.Process == b.Process && a.F == b.F && a.Key == b.Key && a.Outcome == b.Outcome && a.Call == b.Call
}

// checkConcurrently checks the history in several goroutines at once. Run the test with the race detector to find more.
func (k checkerKit) checkConcurrently() {
	k.t.Helper()
	var group sync.WaitGroup
	verdicts := make([]harness.Validity, 4)
	for i := range verdicts {
		group.Go(func() {
			v, err := k.checker.Check(k.t.Context(), k.history)
			if verdicts[i] = v.Validity; err != nil {
				verdicts[i] = harness.Unknown
			}
		})
	}
	group.Wait()
	for _, v := range verdicts {
		if v != k.want {
			checkerShared.broken(k.t, "%s: a concurrent check returned the verdict %s", k.name, v)
			return
		}
	}
}

// checkAfterDeadline calls the checker with a context that has already ended.
func (k checkerKit) checkAfterDeadline() {
	k.t.Helper()
	ctx, cancel := context.WithCancel(k.t.Context())
	cancel()
	done := make(chan struct{})
	var verdict harness.Verdict
	var err error
	go func() {
		defer close(done)
		verdict, err = k.checker.Check(ctx, k.history)
	}()
	timer := time.NewTimer(checkPatience)
	defer timer.Stop()
	select {
	case <-timer.C:
		checkerContext.fatal(k.t, "%s: Check was still running %s after its context was canceled", k.name, checkPatience)
	case <-done:
	}
	switch {
	case err != nil:
		checkerNoError.broken(k.t, "%s: Check returned an error for a canceled context: %v", k.name, err)
	case verdict.Validity != harness.Unknown && verdict.Validity != k.want:
		checkerContext.broken(k.t, "%s: Check returned the verdict %s for a canceled context", k.name, verdict.Validity)
	}
}
