package investigate

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// why explains the violation, and saves the explanation and the messages in the run's directory. If the experiments are
// interrupted or run out of time, the explanation is incomplete, which is no error.
func (s *session) why(ctx context.Context, o WhyOptions) (*why.Explanation, error) {
	violation, err := s.requireViolation(ctx)
	if err != nil {
		return nil, err
	}
	s.answer(why.AboutViolation, why.Explanation{Violation: violation})
	if err := s.replayExactly(ctx); err != nil {
		return nil, err
	}
	recorded, err := s.messages()
	if err != nil {
		return nil, err
	}
	err = store.Replace(s.folder.Path(store.MessagesFile), func(w io.Writer) error { return messages.Write(w, recorded) })
	if err != nil {
		return nil, advice.Error{Err: fmt.Errorf("cannot write %s: %w", store.MessagesFile, err), Do: "copy the run to a writable directory"}
	}

	a := newAnalysis(s.newLab(violation), s.replayed, recorded, violation, o.Futures)
	a.lab.onReplay = func() { s.Progress(a.stage + " · " + prose.Counted(a.lab.replays, "replay")) }
	a.hasControl = s.stored.Info.Control != nil && s.stored.Info.Control.Error == ""
	a.onAnswer = s.answer
	limited, cancel := context.WithTimeout(ctx, o.Budget)
	defer cancel()
	err = a.run(limited)
	if err != nil && limited.Err() == nil {
		return nil, err
	}

	a.Incomplete = err != nil
	a.Replays = a.lab.replays
	a.Others = a.lab.others()
	a.Points = a.points()
	a.Diagram = a.diagram()
	return &a.Explanation, s.save(&a.Explanation)
}

func (s *session) answer(about why.Topic, e why.Explanation) {
	if s.Answer != nil {
		s.Answer(Answer{About: about, Explanation: e})
	}
}

// save writes why.json, unless that would replace a complete analysis with less. Once the bug is fixed, it could not be made again.
func (s *session) save(e *why.Explanation) error {
	isComplete := func(e *why.Explanation) bool { return e.Futures > 0 && !e.Incomplete }
	if stored, _ := why.Read(s.folder); stored != nil && isComplete(stored) && !isComplete(e) {
		return nil
	}
	return s.folder.WriteJSON(store.WhyFile, e)
}

func (s *session) requireViolation(ctx context.Context) (why.Violation, error) {
	violation, found, err := s.chosenViolation(ctx)
	if err == nil && !found {
		err = advice.Refuse("run %s has no violation or anomaly to investigate", s.folder.ID())
	}
	return violation, err
}

// analysis fills in an explanation by running experiments.
type analysis struct {
	why.Explanation
	lab        *lab
	recorded   harness.Recorded
	messages   []messages.Message
	hasControl bool                             // the stored run was compared with the same load without faults
	onAnswer   func(why.Topic, why.Explanation) // may be nil
	stage      string                           // what is being done
}

func newAnalysis(l *lab, recorded harness.Recorded, all []messages.Message, v why.Violation, futures int) *analysis {
	return &analysis{
		Explanation: why.Explanation{Schema: why.Schema, Violation: v, Futures: futures}, lab: l, recorded: recorded, messages: all,
	}
}

// stage is one search of an analysis.
type stage struct {
	name    string
	run     func(context.Context) error
	answers why.Topic // "" if it only prepares later stages
}

// stages returns the searches that can explain the kind of violation. No single message decides whether a system recovers. The messages
// of an application are its queries, without each of which any check may pass.
func (a *analysis) stages() []stage {
	isRecovery := a.Violation.Finding.Guarantee == harness.Recovers
	if isRecovery && a.hasControl && len(a.faults()) > 0 {
		return []stage{{"omitting the earlier faults", a.isolateLastFault, why.AboutFaults}}
	}

	stages := []stage{
		{"omitting each fault once", a.lookAtFaults, why.AboutFirstLook},
		{"shortening the run", a.findHorizon, ""},
		{"replaying without faults", func(ctx context.Context) error { return a.tryWithoutFaults(ctx, 2) }, ""},
		{"finding the decisive moment", a.findMoment, why.AboutMoment},
		{"omitting faults", a.findNeededFaults, why.AboutFaults},
	}
	if a.isDuringLoad() && !a.isLasting() { // then one short replay usually makes all others shorter
		stages[0], stages[1] = stages[1], stages[0]
	}
	if isRecovery || a.recorded.Info.Application != nil {
		return stages
	}
	return append(stages, stage{"withholding messages", a.findNeededMessages, why.AboutMessages})
}

func (a *analysis) run(ctx context.Context) error {
	if a.Futures == 0 {
		return nil
	}

	for _, stage := range a.stages() {
		a.stage = stage.name
		if err := stage.run(ctx); err != nil {
			return err
		}
		if stage.answers != "" && a.onAnswer != nil {
			a.onAnswer(stage.answers, a.Explanation)
		}
	}
	return nil
}

// ExpectedReplays estimates how many replays a complete analysis takes. The moment and the messages each cost about four samples of
// futures, and a fault about one.
func ExpectedReplays(e *why.Explanation) int { return e.Futures * (8 + e.Violation.Faults) }

// end returns the time from which nothing in the load can matter to the violation.
func (a *analysis) end() time.Duration { return endOf(a.Violation, a.Horizon) }

// endOf is [analysis.end] for any horizon. It includes the instant of the violation, because an event at that instant can still cause it.
func endOf(v why.Violation, h why.Horizon) time.Duration {
	return min(v.At+1, cmp.Or(h.LoadEnd, never))
}

// wasAttempted reports whether the injection of a fault began. Only then does omitting the fault change the run.
func wasAttempted(s history.Strike) bool { return s.State != history.Planned || s.Detail != "" }

// omittedFrom returns the faults of a run that had not begun before some time. An experiment must omit them even if they never came in the
// run, because they might come in a future.
func omittedFrom(strikes []history.Strike, at time.Duration) (omit replay.Faults) {
	for _, s := range strikes {
		if !wasAttempted(s) || s.Began >= at {
			omit = omit.With(s.ID)
		}
	}
	return omit
}

func (a *analysis) omittedFrom(at time.Duration) replay.Faults {
	return omittedFrom(a.recorded.History.Strikes, at)
}

// faults returns the faults that the experiments have, in order.
func (a *analysis) faults() []history.Strike {
	return injectedBefore(a.recorded.History.Strikes, a.end())
}

func injectedBefore(strikes []history.Strike, end time.Duration) []history.Strike {
	faults := slices.DeleteFunc(slices.Clone(strikes), func(s history.Strike) bool { return !s.Struck() || s.Began >= end })
	slices.SortStableFunc(faults, func(p, q history.Strike) int { return cmp.Compare(p.Began, q.Began) })
	return faults
}
