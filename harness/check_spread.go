package harness

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/impact"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/prose"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// judgeSpread sets [Results].Spread, and checks the requirements and the coverage rule that follow from it.
func (res *Results) judgeSpread(rec facts.Record) {
	info := rec.Info
	if err := res.Require.CheckNames(info); err != nil {
		res.Coverage = append(res.Coverage, CoverageRule{Rule: rulename.SurvivalTested, Detail: err.Error()})
		return
	}
	if info.Application == nil {
		return
	}

	grid, periods := impact.Measure(impact.Run{
		History: rec.History, Services: info.Services(), Requests: info.RequestNames(), Timeout: info.OpTimeout,
		End: cmp.Or(info.UnderLoad.Relieved, facts.LoadEnd(rec.History, info)), GaveUp: info.UnderLoad.Relieved > 0,
		RecoveryTimeout: info.UnderLoad.Timeout, ShowsWork: info.UnderLoad.ShowsWork,
	})
	res.Spread = (*FailureSpread)(&grid)
	for _, need := range res.Require.Survivals {
		res.judgeSurvival(rec, need, periods)
	}
	res.judgeUnnoticed(rec)
}

// judgeUnnoticed names the untested services. If they include every dependency, the standard faults have shown nothing. Other faults were
// chosen to answer a narrower question, such as whether a fix works, so their run can pass.
func (res *Results) judgeUnnoticed(rec facts.Record) {
	untested := res.Spread.Untested
	if len(untested) == 0 || len(res.Spread.Requests) == 0 {
		return
	}

	dependencies := rec.Info.Application.Dependencies
	isTested := func(service string) bool { return !slices.Contains(untested, service) }
	isStandard := slices.ContainsFunc(rec.History.Strikes, func(s history.Strike) bool { return s.Paced })
	if len(dependencies) == 0 || slices.ContainsFunc(dependencies, isTested) || !isStandard {
		res.Notes = append(res.Notes, fmt.Sprintf("untested, because no request noticed the faults: %s", prose.And(untested)))
		return
	}

	example := Survival{Request: res.Spread.Requests[0].Name, Service: dependencies[0]}
	advice := res.advise("Add a request that uses %s to the plan's calls. If the application has a fallback, state that with %s",
		example.Service, remedy.Set("require", example.String()))
	res.requireSensitivity(CoverageRule{
		Rule:   rulename.DependencyNoticed,
		Detail: fmt.Sprintf("no request noticed the faults of %s, so every dependency is untested. %s", prose.And(untested), advice),
	})
}
