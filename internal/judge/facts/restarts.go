package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// Restarts are the exits of one service of an application that have the same cause, and after which its restart policy started it again.
type Restarts struct {
	Service string
	Exits   []record.Event
	IsClean bool // the exit code was 0, and the log has no failure

	// Faults has the latest fault that each process lived through, by name.
	Faults []string
	// DuringOutage is true if some exit came while such a fault lasted, or while its service was coming back.
	DuringOutage bool
	// Unprovoked is the first exit of a process that lived through no such fault, and InControl the first one without any faults. Either
	// may be nil.
	Unprovoked, InControl *record.Event

	identity string
}

// Has reports whether an event is one of the exits.
func (r Restarts) Has(e record.Event) bool {
	return slices.ContainsFunc(r.Exits, func(exit record.Event) bool { return exit.Kind == e.Kind && exit.Node == e.Node && exit.At == e.At })
}

// MayBeProvoked reports whether the exits are errors that nothing shows to be independent of the faults.
func (r Restarts) MayBeProvoked() bool {
	return !r.IsClean && r.Unprovoked == nil && r.InControl == nil
}

// Restarts groups the exits that a restart policy may make up for. There are none if the application must stay up.
func (rec Record) Restarts() (all []Restarts) {
	info := &rec.Info
	if info.Application == nil || slices.Contains(slices.Concat(info.Require.Guarantees, info.Promises), consistency.StaysUp) {
		return nil
	}

	for _, e := range rec.Events {
		if e.Kind != record.NodeCrashed || !e.WillRestart || nodelog.Unsound(e.Log) {
			continue
		}
		group := restartsLike(e, rec)
		at := slices.IndexFunc(all, group.isLike)
		if at < 0 {
			at = len(all)
			all = append(all, group)
		}
		all[at].add(e, rec)
	}

	if info.Control != nil {
		for _, e := range slices.Backward(info.Control.Crashes) {
			if at := slices.IndexFunc(all, restartsLike(e, rec).isLike); at >= 0 {
				all[at].InControl = &e
			}
		}
	}
	return all
}

func restartsLike(e record.Event, rec Record) Restarts {
	r := Restarts{Service: cmp.Or(rec.Info.Roles.Of(e.Node).Name, e.Node), IsClean: e.IsClean && nodelog.KindOf(e.Log) == nodelog.NoFailure}
	if !r.IsClean {
		r.identity = crash.Describe(e.Log, e.Text)
	}
	return r
}

func (r Restarts) isLike(other Restarts) bool {
	return r.Service == other.Service && r.identity == other.identity
}

func (r *Restarts) add(exit record.Event, rec Record) {
	r.Exits = append(r.Exits, exit)
	started := startOf(exit, rec.Events)
	for _, s := range slices.Backward(rec.History.Strikes) {
		if !s.Struck() || s.Began > exit.At || !cutsOff(s, exit.Node, &rec.Info) {
			continue
		}
		end := endOfOutage(s, rec)
		if started > end {
			continue
		}

		r.DuringOutage = r.DuringOutage || exit.At <= end+pacing.MinRest // a broken connection is noticed when it is next used
		if !slices.Contains(r.Faults, s.Fault) {
			r.Faults = append(r.Faults, s.Fault)
		}
		return
	}
	r.Unprovoked = cmp.Or(r.Unprovoked, &exit)
}

// startOf returns when the process of an exit had started.
func startOf(exit record.Event, events []record.Event) time.Duration {
	started := -Never
	for _, e := range events {
		if e.Kind == record.NodeStarted && e.Node == exit.Node && e.At < exit.At {
			started = e.At
		}
	}
	return started
}

// cutsOff reports whether a fault can break the connections of a running node. It does if it hits another service that is a dependency,
// or if it pauses a node that only uses others.
func cutsOff(s history.Strike, node string, info *record.RunInfo) bool {
	isDependency := func(other string) bool {
		role := info.Roles.Of(other).Name
		return role != info.Roles.Of(node).Name && slices.Contains(info.Application.Dependencies, role)
	}
	isUser := !slices.Contains(info.Application.Dependencies, info.Roles.Of(node).Name)
	isItself := isUser && s.Effects.Pauses && slices.Contains(s.Nodes, node)
	return isItself || slices.ContainsFunc(slices.Concat(s.Nodes, slices.Concat(s.Sides...)), isDependency)
}

// endOfOutage returns when the services of a fault were back. After a restart or a failover, that is later than the heal.
func endOfOutage(s history.Strike, rec Record) time.Duration {
	hasPeers := func(node string) bool { return len(rec.Info.Roles.Of(node).Nodes) > 1 }
	switch {
	case s.End == 0:
		return Never
	case !s.Effects.Restarts && !slices.ContainsFunc(s.Nodes, hasPeers):
		return s.End
	}

	next := rec.Info.LastLoadTime()
	for _, other := range rec.History.Strikes {
		if other.Struck() && other.Began > s.End {
			next = min(next, other.Began)
		}
	}
	if s.Paced && next < rec.Info.LastLoadTime() { // the next fault has waited until every service was ready
		return next
	}

	// A restart gets twice as long as the first start of the project, because it also has data to recover.
	end := s.End - 2*min(rec.Events[0].At, 0)
	for _, op := range rec.Between(s.End, min(next, s.End+rec.Info.UnderLoad.Timeout)).Ops {
		if recovery.HasFailed(&op) && !recovery.IsRejected(&op) {
			end = max(end, op.Call)
		}
	}
	return end
}
