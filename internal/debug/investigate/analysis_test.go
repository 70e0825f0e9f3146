package investigate

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
)

const (
	ms          = time.Millisecond
	violationAt = 5 * time.Second
)

// model stands in for a simulated system. Its run has faults that begin at 1 s, 2 s and so on, and a violation at 5 s.
type model struct {
	faults   int
	messages []messages.Message
	// chance returns the probability that a replay fails. One with the run's own random numbers fails if that is at least one half.
	chance func(replay.Order) float64
	seed   uint64
	// silences is set if a node does not respond at all once a needed message is withheld.
	silences bool
}

func (m model) recorded() harness.Recorded {
	rec := harness.Recorded{Info: harness.RunInfo{TimeLimit: 10 * time.Second, LoadEnd: 10 * time.Second}}
	for id := range m.faults {
		began := time.Duration(id+1) * time.Second
		rec.History.Strikes = append(rec.History.Strikes, history.Strike{
			ID: id, Fault: "partition:one", Nodes: []string{"n1"}, State: history.Healed,
			Began: began, Start: began, Heal: began + 500*ms, End: began + 500*ms,
		})
	}
	return rec
}

func (m model) replay(_ context.Context, o replay.Order) (outcome, error) {
	if m.silences && o.Withhold != (replay.Stream{}) && m.chance(o) == 0 {
		return outcome{silent: true}, nil
	}
	if o.Future == 0 {
		return outcome{failed: m.chance(o) >= 0.5}, nil
	}
	return outcome{failed: rand.New(rand.NewPCG(m.seed<<32+o.Future, uint64(o.ForkAt))).Float64() < m.chance(o)}, nil
}

func (m model) analysis(jobs int) *analysis {
	v := why.Violation{At: violationAt, Began: violationAt, Node: "n1", Finding: harness.Finding{Name: "crash", Impossible: -1}}
	return newAnalysis(newLab(jobs, m.replay), m.recorded(), m.messages, v, DefaultFutures)
}

func (m model) explain(t *testing.T) *analysis {
	t.Helper()
	a := m.analysis(2)
	if err := a.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	return a
}

// ifFaults returns a chance that is p if all the faults are injected, and otherwise 0.
func ifFaults(p float64, ids ...int) func(replay.Order) float64 {
	return func(o replay.Order) float64 {
		for _, id := range ids {
			if o.Omit.Has(id) {
				return 0
			}
		}
		return p
	}
}

// keepsPast reports whether a replay has the run's own random numbers up to and including some time.
func keepsPast(o replay.Order, at time.Duration) bool { return o.Future == 0 || o.ForkAt > at }

func needsOf(a *analysis) []why.Need {
	var needs []why.Need
	for _, f := range a.Faults {
		needs = append(needs, f.Need)
	}
	return needs
}

func TestFindsTheNeededFaults(t *testing.T) {
	const needed, notNeeded = why.Needed, why.NotNeeded
	either := func(o replay.Order) float64 { return max(ifFaults(1, 0)(o), ifFaults(1, 2)(o)) }
	for name, c := range map[string]struct {
		chance func(replay.Order) float64
		want   []why.Need
		moment time.Duration
	}{
		"the last one":      {ifFaults(1, 3), []why.Need{notNeeded, notNeeded, notNeeded, needed}, 4 * time.Second},
		"an early one":      {ifFaults(1, 1), []why.Need{notNeeded, needed, notNeeded, notNeeded}, 2 * time.Second},
		"two together":      {ifFaults(1, 0, 2), []why.Need{needed, notNeeded, needed, notNeeded}, 3 * time.Second},
		"either one of two": {either, []why.Need{why.OneCause, notNeeded, notNeeded, notNeeded}, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			a := model{faults: 4, chance: c.chance}.explain(t)
			if diff := cmp.Diff(c.want, needsOf(a)); diff != "" || a.NeedsNoFault() {
				t.Errorf("needs no fault: %v\n%s", a.NeedsNoFault(), diff)
			}
			if m := a.Moment; m.Before.At != c.moment || m.After.At != c.moment+1 || m.Event != "partition:one on n1 begins" {
				t.Errorf("the moment is %+v to %+v (%s), want %s", m.Before, m.After, m.Event, c.moment)
			}
		})
	}
}

func TestTheFirstAnswerTakesOneReplayForEachFault(t *testing.T) {
	const faults = 4
	for at, wantReplays := range map[time.Duration]int{violationAt: faults + 1, 11 * time.Second: faults} {
		a := model{faults: faults, chance: ifFaults(1, 1)}.analysis(2)
		a.Violation.At = at
		ctx, cancel := context.WithCancel(t.Context())
		a.onAnswer = func(why.Topic, why.Explanation) { cancel() }
		if err := a.run(ctx); !errors.Is(err, context.Canceled) || a.lab.replays != wantReplays {
			t.Errorf("the first answer took %d replays, want %d: %v", a.lab.replays, wantReplays, err)
		}

		got := a.Conclusions(why.AboutFirstLook)
		if len(got) != 2 || got[0].Time != "2.000 s" || got[0].Text != "without partition:one on n1, no crash" {
			t.Errorf("it is %+v", got)
		}
	}
}

func TestNeedsNoFault(t *testing.T) {
	// A rare one is missed by the first small sample with some of the seeds.
	for seed := range uint64(20) {
		chance := func(o replay.Order) float64 {
			if keepsPast(o, violationAt-ms) && o.Omit == omittedFrom(nil, 0) {
				return 1
			}
			return 0.45
		}
		a := model{faults: 2, chance: chance, seed: seed}.explain(t)
		if diff := cmp.Diff([]why.Need{why.NotNeeded, why.NotNeeded}, needsOf(a)); diff != "" || !a.NeedsNoFault() {
			t.Errorf("seed %d: without faults %+v\n%s", seed, a.WithoutFaults, diff)
		}
	}
}

// If nearly any change makes the violation vanish, omitting a fault is inconclusive.
func TestAFragileViolationNeedsNothingForSure(t *testing.T) {
	fragile := func(o replay.Order) float64 {
		if keepsPast(o, violationAt) && !o.Omit.Has(0) && !o.Omit.Has(1) && o.Withhold == (replay.Stream{}) {
			return 1
		}
		return 0
	}
	a := model{faults: 2, messages: stream1(4990*ms, 8, ms), chance: fragile}.explain(t)

	if diff := cmp.Diff([]why.Need{why.Unclear, why.Unclear}, needsOf(a)); diff != "" || a.NeedsNoFault() {
		t.Errorf("needs no fault: %v\n%s", a.NeedsNoFault(), diff)
	}
	if a.Moment.After != nil {
		t.Errorf("there is a moment: %+v", a.Moment.After)
	}
	for _, m := range a.Messages.Found {
		if m.Need == why.Needed {
			t.Errorf("message %d is said to be needed: %+v", m.ID, m.Evidence)
		}
	}
}

func TestFindsAMomentBetweenEvents(t *testing.T) {
	const decided = 3210 * ms
	a := model{faults: 1, chance: func(o replay.Order) float64 {
		if keepsPast(o, decided) {
			return ifFaults(1, 0)(o)
		}
		return 0
	}}.explain(t)

	if m := a.Moment; m.Before.At > decided || m.After.At <= decided || m.After.At-m.Before.At > 120*ms || m.Event != "" {
		t.Errorf("the moment is %+v to %+v (%s), want a short interval around %s", m.Before, m.After, m.Event, decided)
	}
}

// A search for the time from which nearly all futures fail would end at an arbitrary point of the plateau.
func TestFindsTheRiseToAPlateau(t *testing.T) {
	const seeds = 50
	found := 0
	for seed := range uint64(seeds) {
		m := model{faults: 3, chance: ifFaults(0.65, 1), seed: seed}.explain(t).Moment
		if m.After != nil && m.After.At == 2*time.Second+1 {
			found++
		}
	}
	if found < seeds*8/10 {
		t.Errorf("the fault was found to be the moment with %d of %d seeds", found, seeds)
	}
}

// stream1 returns messages on one connection from n2 to n1, which are delivered at regular intervals.
func stream1(first time.Duration, count int, interval time.Duration) []messages.Message {
	return appendStream(nil, "n2", first, count, interval)
}

func appendStream(all []messages.Message, from string, first time.Duration, count int, interval time.Duration) []messages.Message {
	connection := len(all) + 1
	for i := range count {
		at := first + time.Duration(i)*interval
		all = append(all, messages.Message{
			ID: len(all) + 1, From: from, FromPort: connection, To: "n1", ToPort: 80, Connection: connection, Type: messages.Data,
			Sent: at - ms, Delivered: &at,
		})
	}
	return all
}

func TestBisectsForTheNeededMessage(t *testing.T) {
	all := appendStream(stream1(2*time.Second, 1000, 2*ms), "n3", 2*time.Second, 1000, 2*ms)
	needed := all[1000+617]
	m := model{faults: 1, messages: all, chance: func(o replay.Order) float64 {
		if o.Withhold.From == replay.NameOf("n3") && o.WithholdAt <= *needed.Delivered {
			return 0
		}
		return ifFaults(1, 0)(o)
	}}

	a := m.explain(t)
	if found := a.Messages.Found; len(found) != 1 || found[0].ID != needed.ID || found[0].Need != why.Needed || a.Messages.Tested != len(all) {
		t.Errorf("%+v, want only message %d", a.Messages, needed.ID)
	}
	if a.lab.replays > 50 {
		t.Errorf("%d replays for %d messages", a.lab.replays, len(all))
	}
}

func TestCountsTheMessagesThatItDidNotTest(t *testing.T) {
	var all []messages.Message
	for range 3 * DefaultFutures {
		all = appendStream(all, "n2", 2*time.Second, 2, ms)
	}
	got := model{faults: 1, messages: all, chance: ifFaults(1, 0)}.explain(t).Messages
	if len(got.Found) != 0 || got.Untested == 0 || got.Tested+got.Untested != len(all) {
		t.Errorf("%+v of %d messages", got, len(all))
	}
}

func TestShortensALoadWhoseViolationShowsInTheFinalReads(t *testing.T) {
	a := model{faults: 8, chance: func(o replay.Order) float64 {
		if !o.FinalReads || o.EndAt < 3*time.Second {
			return 0
		}
		return ifFaults(1, 2)(o)
	}}.analysis(2)
	a.Violation.At = 12 * time.Second
	if err := a.run(t.Context()); err != nil {
		t.Fatal(err)
	}

	if h := a.Horizon; !h.FinalReads || h.LoadEnd > 4*time.Second {
		t.Errorf("the horizon is %+v, want soon after the third fault", h)
	}
	for _, f := range a.Faults {
		if (f.Need == why.Needed) != (f.ID == 2) || f.Need == why.Unclear {
			t.Errorf("fault %d is %s", f.ID, f.Need)
		}
	}
	if len(a.Faults) != 8 {
		t.Errorf("%d of 8 faults are listed", len(a.Faults))
	}
}

// The shortened load lacks the later fault, so its experiments alone would call the earlier one needed.
func TestAFaultIsNotNeededIfTheWholeScheduleFailsWithoutIt(t *testing.T) {
	a := model{faults: 8, chance: func(o replay.Order) float64 {
		causes := func(id int) bool { return !o.Omit.Has(id) && o.EndAt > time.Duration(id+1)*time.Second }
		if o.FinalReads && (causes(1) || causes(6)) {
			return 1
		}
		return 0
	}}.analysis(2)
	a.Violation.At = 12 * time.Second
	if err := a.run(t.Context()); err != nil {
		t.Fatal(err)
	}

	want := why.Conclusion{
		Time: "2.000 s", Text: "partition:one on n1: one of several causes", Need: why.OneCause,
		Evidence: "10 of 10 futures fail with it, and 0 of 10 without it; with the later faults, 1 of 1 fail without it",
	}
	if diff := cmp.Diff(want, a.FaultConclusions()[0]); diff != "" {
		t.Error(diff)
	}
}

func TestAPanicDuringTheLoadNeedsNoFinalReads(t *testing.T) {
	a := model{faults: 1, chance: ifFaults(1, 0)}.analysis(2)
	a.recorded.Info.LoadEnd = 0
	if err := a.findHorizon(t.Context()); err != nil || a.Horizon.FinalReads {
		t.Errorf("the horizon is %+v: %v", a.Horizon, err)
	}
}

func TestTheNumberOfJobsChangesNothing(t *testing.T) {
	m := model{faults: 3, messages: stream1(3*time.Second, 50, ms), chance: ifFaults(0.7, 0, 2)}
	var explanations []why.Explanation
	for _, jobs := range []int{1, 7} {
		a := m.analysis(jobs)
		if err := a.run(t.Context()); err != nil {
			t.Fatal(err)
		}
		a.Replays = a.lab.replays
		explanations = append(explanations, a.Explanation)
	}
	if diff := cmp.Diff(explanations[0], explanations[1]); diff != "" {
		t.Error(diff)
	}
}

func TestReplaysWithoutAVerdictAreNoEvidence(t *testing.T) {
	m := model{faults: 1, chance: ifFaults(1, 0)}
	a := m.analysis(2)
	a.lab.replay = func(ctx context.Context, o replay.Order) (outcome, error) {
		if o.Omit.Has(0) {
			return outcome{noVerdict: true}, nil
		}
		return m.replay(ctx, o)
	}
	if err := a.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if f := a.Faults[0]; f.Need != why.Unclear || f.Without.Runs != 0 {
		t.Errorf("%+v", f)
	}
}

// Wherever an analysis is stopped, what it has concluded by then must be true.
func TestAStoppedAnalysisClaimsNothingFalse(t *testing.T) {
	m := model{faults: 3, messages: stream1(3*time.Second, 50, ms), chance: ifFaults(1, 1)}
	stopped := errors.New("stopped")
	for limit := range int32(m.explain(t).lab.replays) {
		a := m.analysis(1)
		var replays atomic.Int32
		a.lab.replay = func(ctx context.Context, o replay.Order) (outcome, error) {
			if replays.Add(1) > limit {
				return outcome{}, stopped
			}
			return m.replay(ctx, o)
		}
		if err := a.run(t.Context()); !errors.Is(err, stopped) {
			t.Fatalf("after %d replays: %v", limit, err)
		}

		a.Diagram = a.diagram()
		for _, f := range a.Faults {
			if (f.Need == why.Needed) != (f.ID == 1) {
				t.Errorf("after %d replays, fault %d is %s", limit, f.ID, f.Need)
			}
		}
		if a.NeedsNoFault() || a.Messages != nil && len(a.Messages.Found) > 0 {
			t.Errorf("after %d replays: %+v", limit, a.Explanation)
		}
	}
}

func TestAFaultThatWasSkippedStaysOut(t *testing.T) {
	// The second fault was skipped because of the first. Either one causes the violation.
	a := model{faults: 2, chance: func(o replay.Order) float64 { return max(ifFaults(1, 0)(o), ifFaults(1, 1)(o)) }}.analysis(2)
	a.recorded.History.Strikes[1].State = history.Skipped
	if err := a.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]why.Need{why.Needed}, needsOf(a)); diff != "" || a.NeedsNoFault() {
		t.Errorf("needs no fault: %v\n%s", a.NeedsNoFault(), diff)
	}
}

func TestAMessageThatAnyResponseNeedsIsNoCause(t *testing.T) {
	all := stream1(2*time.Second, 100, 20*ms)
	m := model{faults: 1, messages: all, silences: true, chance: func(o replay.Order) float64 {
		if o.Withhold != (replay.Stream{}) && o.WithholdAt <= *all[60].Delivered {
			return 0
		}
		return ifFaults(1, 0)(o)
	}}
	if got := m.explain(t).Messages; len(got.Found) != 0 || got.Routine != 1 {
		t.Errorf("%+v, want one routine message and no cause", got)
	}

	all[60].Kind = "install snapshot"
	if got := m.explain(t).Messages; len(got.Found) != 1 || got.Found[0].ID != all[60].ID {
		t.Errorf("%+v, want the rare message as the cause", got)
	}
}

func TestAFailedRecoveryWithAControlTakesAtMostOneReplay(t *testing.T) {
	for name, c := range map[string]struct {
		model
		want    []why.Need
		replays int
	}{
		"one fault":               {model{faults: 1}, []why.Need{why.Needed}, 0},
		"the last fault suffices": {model{faults: 3, chance: unlessOmitted(2)}, []why.Need{why.NotNeeded, why.NotNeeded, why.Needed}, 1},
		"it needs an earlier one": {model{faults: 2, chance: unlessOmitted(0)}, []why.Need{why.Unclear, why.Needed}, 1},
	} {
		a := c.analysis(2)
		a.Violation.Finding.Guarantee = harness.Recovers
		a.hasControl = true
		if err := a.run(t.Context()); err != nil {
			t.Fatal(err)
		}

		var got []why.Need
		for _, f := range a.Faults {
			got = append(got, f.Need)
		}
		if !slices.Equal(got, c.want) || a.lab.replays != c.replays || !a.IsAboutLastingState() {
			t.Errorf("%s: got %q after %d replays", name, got, a.lab.replays)
		}
	}
}

// unlessOmitted returns the chance of a violation that needs exactly one fault.
func unlessOmitted(fault int) func(replay.Order) float64 {
	return func(o replay.Order) float64 {
		if o.Omit.Has(fault) || o.Future != 0 && o.ForkAt == 0 {
			return 0
		}
		return 1
	}
}

func TestEachAnswerIsToldBeforeTheNextSearch(t *testing.T) {
	for isApplication, want := range map[bool][]why.Topic{
		false: {why.AboutFirstLook, why.AboutMoment, why.AboutFaults, why.AboutMessages},
		true:  {why.AboutFirstLook, why.AboutMoment, why.AboutFaults},
	} {
		a := model{faults: 1, chance: unlessOmitted(0)}.analysis(2)
		if isApplication {
			a.recorded.Info.Application = &harness.Application{}
		}
		var got []why.Topic
		a.onAnswer = func(about why.Topic, e why.Explanation) {
			got = append(got, about)
			if about != why.AboutMessages && (len(e.Conclusions(about)) == 0 || e.Messages != nil) {
				t.Errorf("the answer about the %s is %+v", about, e)
			}
		}
		if err := a.run(t.Context()); err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q, want %q; %v", got, want, err)
		}
	}
}
