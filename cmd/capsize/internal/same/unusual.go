package main

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// unusualChecks reach the rules that depend on the checker, the context or the target, and not on the record.
var unusualChecks = map[string]func(subject) harness.Results{
	"no-checker":          withoutChecker,
	"check-interrupted":   interruptCheck,
	"responses-unused":    withLedger(func(*harness.Ledger, int) {}),
	"responses-skipped":   withLedger(func(ledger *harness.Ledger, op int) { ledger.Skip(op, "reads may be stale") }),
	"power-unmeasured":    withFailingPower,
	"only-weaker-decided": decideOnlyWeaker,
	"known-bugs":          recognizeBugs,
}

func withoutChecker(s subject) harness.Results {
	s.checker = nil
	return judge(context.Background(), s)
}

func interruptCheck(s subject) harness.Results {
	ctx, interrupt := context.WithCancel(context.Background())
	defer interrupt()
	s.checker = harness.CheckerFunc(s.checker.Name(), s.checker.Guarantee(), func(context.Context, history.History) (harness.Verdict, error) {
		interrupt()
		return harness.Verdict{Validity: harness.Unknown, Reason: "1 key is undecided"}, nil
	})
	return judge(ctx, s)
}

// withVerdict checks a record with a checker whose verdicts are edited.
func withVerdict(s subject, edit func(*harness.Verdict, history.History)) harness.Results {
	original := s.checker
	s.checker = harness.CheckerFunc(original.Name(), original.Guarantee(), func(ctx context.Context, h history.History) (harness.Verdict, error) {
		verdict, err := original.Check(ctx, h)
		edit(&verdict, h)
		return verdict, err
	})
	return judge(context.Background(), s)
}

// withLedger replaces the checker's ledger with one in which account has dealt with the reads.
func withLedger(account func(ledger *harness.Ledger, op int)) func(subject) harness.Results {
	return func(s subject) harness.Results {
		return withVerdict(s, func(verdict *harness.Verdict, h history.History) {
			verdict.Ledger = harness.NewLedger(h)
			for op := range h.Pairs {
				if h.Pairs[op].OnlyReads() {
					account(verdict.Ledger, op)
				} else {
					verdict.Ledger.Use(op)
				}
			}
		})
	}
}

// decideOnlyWeaker imitates a checker that gives up on its own guarantee, but verifies the weaker one that is promised.
func decideOnlyWeaker(s subject) harness.Results {
	s.rec.Info.Promises = []harness.Guarantee{harness.Durable}
	return withVerdict(s, func(verdict *harness.Verdict, _ history.History) {
		verdict.Validity = harness.Unknown
		verdict.Reason = "1 key is undecided"
		verdict.Anomalies = nil
		verdict.Weaker = map[harness.Guarantee]harness.Validity{harness.Durable: harness.Valid}
		verdict.WhyUnknown = map[harness.Guarantee]string{harness.Sequential: "the search gave up"}
	})
}

func recognizeBugs(s subject) harness.Results {
	s.rec.Info.Versions = map[string]string{"server": "db 1.2.3"}
	res := judge(context.Background(), s)
	res.RecognizeBugs(buggyTarget{}, store.Folder{Dir: s.name})
	return res
}

// buggyTarget has a bug for each reason why a signature does not match, and then one that matches.
type buggyTarget struct{}

func (buggyTarget) Name() string { return "buggy" }

func (buggyTarget) Start(context.Context, harness.Env) (harness.Cluster, error) {
	return nil, errors.ErrUnsupported
}

func (buggyTarget) About() harness.About {
	anomalies := []string{consistency.LostWrite, consistency.StaleRead}
	return harness.About{KnownBugs: []harness.KnownBug{
		{Title: "a bug that is fixed", FixedIn: "1.2.0", Signature: harness.Signature{Anomalies: anomalies}},
		{Title: "a bug with another fault", Signature: harness.Signature{Anomalies: anomalies, Faults: []string{"throttle"}}},
		{Title: "a bug with another error", Signature: harness.Signature{Anomalies: anomalies, Error: "no such entry"}},
		{Title: "a bug with another log", Signature: harness.Signature{Anomalies: anomalies, Log: "no such entry"}},
		{Title: "the bug that was found", Page: "https://example.com/bugs/1", FixedIn: "1.3.0", Signature: harness.Signature{Anomalies: anomalies}},
	}}
}

func withFailingPower(s subject) harness.Results {
	return withVerdict(s, func(verdict *harness.Verdict, _ history.History) { verdict.Plant = failToPlant })
}

// The results quote the place of this panic. The two builds have their source in different directories, so the directive gives it a fixed
// place. It must remain the last declaration of the file.
//
//line /same/plant.go:1
func failToPlant(int) []harness.Violation { panic("cannot plant a violation") }
