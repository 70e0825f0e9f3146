package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/nodelog"
	"github.com/capsize-dev/capsize/internal/prose"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// noteApplication says what limited the test of an [Application], and what was excused.
func (res *Results) noteApplication(rec facts.Record) {
	if rec.Info.Application == nil {
		return
	}
	res.noteRateLimit(rec.History)
	res.noteCuredExits(rec)
	if rec.Info.Runtime == VirtualRuntime && len(rec.History.Strikes) > 0 && res.Verdict != Invalid {
		res.Notes = append(res.Notes, "simulation cannot show an overload of the CPU; "+
			res.advise("to test that, use %s", remedy.Set("runtime", rec.Info.RealRuntime())))
	}
}

func (res *Results) noteRateLimit(h history.History) {
	limited := 0
	var requests []string
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if !p.RateLimited {
			continue
		}
		limited++
		if !slices.Contains(requests, p.F) {
			requests = append(requests, p.F)
		}
	}
	if limited > 0 {
		res.Notes = append(res.Notes, fmt.Sprintf("a rate limit rejected %s of %s (%s), which tested nothing; raise the application's limit",
			Number(limited), Counted(len(h.Pairs), "request"), prose.And(requests)))
	}
}

func (res *Results) noteCuredExits(rec facts.Record) {
	for _, node := range rec.Info.Nodes {
		exits := 0
		var faults []string
		for _, e := range rec.Events {
			cause, isCured := curedExit(e, rec)
			if !isCured || e.Node != node {
				continue
			}
			exits++
			if !slices.Contains(faults, cause.Fault) {
				faults = append(faults, cause.Fault)
			}
		}
		if exits > 0 {
			res.Notes = append(res.Notes, fmt.Sprintf("%s exited %s after %s, and its restart policy started it again; %s", node,
				Counted(exits, "time"), prose.And(faults), res.advise("to forbid that, use %s", remedy.Set("require", string(StaysUp)))))
		}
	}
}

// curedExit reports whether a service of an application exited because a dependency was down, and was restarted by its policy. Many services
// reconnect in that way by design. It returns the fault of the dependency.
func curedExit(e Event, rec facts.Record) (cause history.Strike, isCured bool) {
	info := &rec.Info
	mustStayUp := slices.Contains(info.Require.Guarantees, StaysUp) || slices.Contains(info.Promises, StaysUp)
	if e.Kind != NodeCrashed || info.Application == nil || mustStayUp || nodelog.Unsound(e.Log) || !e.WillRestart {
		return cause, false
	}

	isDependency := func(node string) bool {
		role := info.Roles.Of(node).Name
		return role != info.Roles.Of(e.Node).Name && slices.Contains(info.Application.Dependencies, role)
	}
	for _, s := range slices.Backward(rec.History.Strikes) {
		// A dependency takes time to start, and a broken connection may be noticed only when it is next used.
		isRecent := s.Overlaps(e.At-info.UnderLoad.Timeout, e.At)
		if isRecent && slices.ContainsFunc(slices.Concat(s.Nodes, slices.Concat(s.Sides...)), isDependency) {
			return s, true
		}
	}
	return cause, false
}
