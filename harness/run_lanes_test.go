package harness

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// actingFault logs what it does, and behaves as its fields say.
type actingFault struct {
	name              string
	log               *[]string
	inject            time.Duration // how long Inject takes
	injectErr         error
	heal              func(context.Context) error
	evidence          func(context.Context) (Evidence, error)
	evidenceAfterHeal func(context.Context) (Evidence, error)
	deaf              bool // Inject ignores its context
}

func (f actingFault) Name() string           { return f.name }
func (f actingFault) Supports(Cluster) error { return nil }
func (f actingFault) say(what string) {
	if f.log != nil {
		*f.log = append(*f.log, what+" "+f.name)
	}
}

func (f actingFault) Inject(ctx context.Context, _ Cluster, rng *rand.Rand) (Injection, error) {
	f.say("inject")
	if f.injectErr != nil {
		return Injection{}, f.injectErr
	}
	if f.deaf {
		time.Sleep(f.inject)
	} else if !Wait(ctx, f.inject) {
		return Injection{}, ctx.Err()
	}
	f.say("injected")
	injection := Injection{Nodes: []string{"n1"}, Detail: fmt.Sprint(rng.Uint64()), Evidence: f.evidence,
		EvidenceAfterHeal: f.evidenceAfterHeal}
	if f.evidence == nil {
		injection.Evidence = func(context.Context) (Evidence, error) { return Evidence{true, "seen"}, nil }
	}
	injection.Heal = func(ctx context.Context) error {
		f.say("heal")
		if f.heal != nil {
			return f.heal(ctx)
		}
		return ctx.Err()
	}
	return injection, nil
}

// struck runs lanes for span on a fake clock. It returns the final record of each strike, and all lines of
// faults.jsonl.
func struck(t *testing.T, span time.Duration, lanes ...[]Strike) (seen []history.Strike, records []history.Strike) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		seen, records = strikeFor(t, span, lanes)
	})
	return seen, records
}

func strikeFor(t *testing.T, span time.Duration, schedule [][]Strike) (seen, records []history.Strike) {
	test, err := Test{
		Target: fakeTarget{}, Workload: fakeWorkload(alwaysValid), Schedule: schedule, Seed: 1,
	}.withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	planned, err := planLanes(test)
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex // the lanes record concurrently
	l := newLanes(nil, time.Now(), func(s history.Strike) error {
		mu.Lock()
		defer mu.Unlock()
		records = append(records, s)
		return nil
	}, test.Log)
	ctx, cancel := context.WithTimeout(t.Context(), span)
	defer cancel()
	l.run(ctx, planned)
	return l.snapshot(), records
}

const sec = time.Second

func TestAStrikeIsHealedAndProven(t *testing.T) {
	var log []string
	f := actingFault{name: "f", log: &log, inject: sec / 2, evidenceAfterHeal: func(context.Context) (Evidence, error) {
		return Evidence{true, "new pid"}, nil
	}}
	seen, records := struck(t, 10*sec, []Strike{{At: 2 * sec, For: 3 * sec, Fault: f}})
	s := seen[0]
	if s.State != history.Healed || s.Began != 2*sec || s.Start != 2500*ms || s.End != 5500*ms ||
		s.PlannedAt != 2*sec ||
		s.PlannedFor != 3*sec || !s.TookEffect || s.Evidence != "seen; new pid" || s.Seed == 0 {
		t.Errorf("%+v", s)
	}
	if got := strings.Join(log, ", "); got != "inject f, injected f, heal f" {
		t.Error(got)
	}
	var states []string
	for _, r := range records {
		states = append(states, string(r.State))
	}
	if got := strings.Join(states, " "); got != "planned injected healed" {
		t.Errorf("on record: %s", got)
	}
}

func TestHowAStrikeEnds(t *testing.T) {
	proof := func(e Evidence, err error) func(context.Context) (Evidence, error) {
		return func(context.Context) (Evidence, error) { return e, err }
	}
	hang := func(ctx context.Context) (Evidence, error) {
		<-ctx.Done()
		return Evidence{}, ctx.Err()
	}
	for name, c := range map[string]struct {
		fault  actingFault
		state  history.StrikeState
		effect bool
		text   string // part of evidence, error or detail
	}{
		"sound": {actingFault{}, history.Healed, true, "seen"},
		"nobody": {actingFault{injectErr: fmt.Errorf("%w: all are dead", ErrNoCandidate)}, history.Skipped,
			false, "all are dead"},
		"inject fails": {actingFault{injectErr: errors.New("no hands")}, history.Broken, false,
			"injection failed: no hands"},
		"inject is too slow": {actingFault{inject: time.Minute}, history.Broken, false, "injection failed: context deadline"},
		"heal fails": {actingFault{heal: func(context.Context) error { return errors.New("stuck") }},
			history.Broken, true, "healing failed: stuck"},
		"no effect": {actingFault{evidence: proof(Evidence{false, "0 bytes"}, nil)}, history.Healed, false,
			"0 bytes"},
		"evidence fails": {actingFault{evidence: proof(Evidence{true, "all"}, errors.New("no eyes"))},
			history.Healed, false, "no eyes"},
		"evidence hangs": {actingFault{evidence: hang}, history.Healed, false, "deadline exceeded"},
		"evidenceAfterHeal denies": {actingFault{evidenceAfterHeal: proof(Evidence{false, "same pid"}, nil)}, history.Healed, false,
			"seen; same pid"},
		"evidenceAfterHeal alone": {actingFault{evidence: proof(Evidence{false, "?"}, nil), evidenceAfterHeal: proof(Evidence{true,
			"!"}, nil)}, history.Healed, false, "?; !"},
		"no evidenceAfterHeal after a heal that failed": {actingFault{
			heal:              func(context.Context) error { return errors.New("stuck") },
			evidenceAfterHeal: proof(Evidence{false, "never asked"}, nil)}, history.Broken, true, "healing failed: stuck"},
	} {
		c.fault.name = "f"
		seen, _ := struck(t, 100*sec, []Strike{{At: sec, For: sec, Fault: c.fault}})
		s := seen[0]
		if text := s.Evidence + s.Error + s.Detail; s.State != c.state || s.TookEffect != c.effect ||
			!strings.Contains(text, c.text) || strings.Contains(text, "never asked") {
			t.Errorf("%s: %+v", name, s)
		}
		if s.Struck() != (c.state == history.Healed || strings.HasPrefix(s.Error, "heal")) {
			t.Errorf("%s: struck %t in state %s", name, s.Struck(), s.State)
		}
	}
}

func TestAFaultWithoutACureIsRefused(t *testing.T) {
	seen, _ := struck(t, 10*sec, []Strike{{At: sec, For: sec, Fault: cureless{}}})
	if s := seen[0]; s.State != history.Broken || !strings.Contains(s.Error, "has no heal function") || s.Struck() {
		t.Errorf("%+v", s)
	}
}

func TestEvidenceAfterHealIsEnough(t *testing.T) {
	changed := func(context.Context) (Evidence, error) { return Evidence{true, "another pid"}, nil }
	for _, after := range []func(context.Context) (Evidence, error){changed, nil} {
		fault := provedLater{actingFault{name: "f", evidenceAfterHeal: after}}
		seen, _ := struck(t, 10*sec, []Strike{{At: sec, For: sec, Fault: fault}})
		if s := seen[0]; s.State != history.Healed || s.TookEffect != (after != nil) {
			t.Errorf("evidence after the heal: %t; recorded %+v", after != nil, s)
		}
	}
}

// provedLater is a fault without Injection.Evidence.
type provedLater struct{ actingFault }

func (f provedLater) Inject(ctx context.Context, c Cluster, rng *rand.Rand) (Injection, error) {
	injection, err := f.actingFault.Inject(ctx, c, rng)
	injection.Evidence = nil
	return injection, err
}

type cureless struct{ actingFault }

func (cureless) Inject(context.Context, Cluster, *rand.Rand) (Injection, error) {
	return Injection{}, nil
}

func TestLanesOverlapButActOneAtATime(t *testing.T) {
	var log []string
	slow, quick := actingFault{name: "slow", log: &log, inject: 3 * sec}, actingFault{name: "quick", log: &log}
	seen, _ := struck(t, 20*sec, []Strike{{At: sec, For: 5 * sec, Fault: slow}}, []Strike{{At: 2 * sec, For: sec,
		Fault: quick},
		{At: 10 * sec, For: sec, Fault: quick}})
	if got := strings.Join(log,
		", "); got != "inject slow, injected slow, inject quick, injected quick, heal quick, heal slow, "+
		"inject quick, injected quick, heal quick" {
		t.Error(got)
	}
	if s := seen[1]; s.Began != 4*sec || s.End != 5*sec || s.Lane != 1 {
		t.Errorf("the second lane had to wait, and its harm began only then: %+v", s)
	}
	if !seen[0].Overlaps(seen[1].Began, seen[1].End) || seen[0].Overlaps(seen[2].Began, seen[2].End) {
		t.Errorf("%+v", seen)
	}
}

func TestAFaultCanWaitForTheHealOfAnother(t *testing.T) {
	var log []string
	healed := false
	partition := actingFault{name: "partition", log: &log, heal: func(context.Context) error {
		healed = true
		return nil
	}}
	leave := actingFault{name: "leave", log: &log, heal: func(ctx context.Context) error {
		for !healed { // only a lane that is acting reads or writes it
			if err := AllowOtherFaults(ctx, func() error { Wait(ctx, sec/3); return ctx.Err() }); err != nil {
				return err
			}
		}
		return nil
	}}

	seen, _ := struck(t, 20*sec, []Strike{{At: sec, For: 2 * sec, Fault: leave}}, []Strike{{At: 2 * sec, For: 3 * sec, Fault: partition}})
	if s := seen[0]; s.State != history.Healed || s.End < 5*sec || s.End > 6*sec || seen[1].End != 5*sec {
		t.Errorf("%q: %+v", log, seen)
	}
}

func TestAnAbandonedHealDoesNotKeepOtherFaultsWaiting(t *testing.T) {
	stuck := actingFault{name: "stuck", heal: func(ctx context.Context) error {
		return AllowOtherFaults(ctx, func() error {
			time.Sleep(healLimit + 2*faultGrace)
			return nil
		})
	}}
	later := Strike{At: healLimit + 3*faultGrace, For: sec, Fault: actingFault{name: "later"}}

	seen, _ := struck(t, 2*healLimit, []Strike{{At: sec, For: sec, Fault: stuck}}, []Strike{later})
	if seen[0].State != history.Broken || seen[1].State != history.Healed || seen[1].Began != later.At {
		t.Errorf("%+v", seen)
	}
}

func TestTheEndOfTheLoad(t *testing.T) {
	var log []string
	quick := actingFault{name: "quick", log: &log}
	seen, _ := struck(t, 10*sec, []Strike{{At: 8 * sec, For: 5 * sec, Fault: quick}, {At: 9 * sec, For: sec,
		Fault: quick},
		{At: 30 * sec, For: sec, Fault: quick}})
	if s := seen[0]; s.State != history.Healed || s.End != 10*sec || !s.TookEffect {
		t.Errorf("on at the end: %+v", s)
	}
	if seen[1].State != history.Planned || seen[2].State != history.Planned || len(log) != 3 {
		t.Errorf("not reached: %+v, did %q", seen[1:], log)
	}

	late := actingFault{name: "late", inject: 5 * sec}
	seen, _ = struck(t, 10*sec, []Strike{{At: 8 * sec, For: sec, Fault: late}})
	if seen[0].State != history.Planned || seen[0].Error != "" || !strings.Contains(seen[0].Detail, "into the injection, before the fault was active") {
		t.Errorf("the load ended while it was injected, and it undid what it began: %+v", seen[0])
	}
	late.inject = 2*sec + finishing/2
	seen, _ = struck(t, 10*sec, []Strike{{At: 8 * sec, For: sec, Fault: late}})
	if s := seen[0]; s.State != history.Healed || s.End != 10*sec+finishing/2 {
		t.Errorf("nearly injected at the end, and then healed: %+v", s)
	}
	late.inject, late.deaf = 5*sec, true
	seen, _ = struck(t, 10*sec, []Strike{{At: 8 * sec, For: sec, Fault: late}})
	if s := seen[0]; s.State != history.Healed || s.Start != 13*sec || s.End != 13*sec {
		t.Errorf("injected after the end, healed at once: %+v", s)
	}

	log = nil
	slow := actingFault{name: "slow", inject: 7 * sec, deaf: true}
	seen, _ = struck(t, 10*sec, []Strike{{At: 5 * sec, For: sec, Fault: slow}}, []Strike{{At: 6 * sec, For: sec,
		Fault: quick}})
	if seen[1].State != history.Planned || len(log) != 0 {
		t.Errorf("whose turn comes after the end does not strike: %+v, did %q", seen[1], log)
	}
}

func TestTheEndOfTheLoadDoesNotAbandonASlowInjection(t *testing.T) {
	slow := actingFault{name: "slow", inject: injectLimit, deaf: true}
	seen, _ := struck(t, 2*sec, []Strike{{At: sec, For: sec, Fault: slow}})
	if s := seen[0]; s.State != history.Healed || s.Start != sec+injectLimit {
		t.Errorf("the fault was not recorded and healed: %+v", s)
	}
}

func TestAHealHasItsWholeTime(t *testing.T) {
	var left time.Duration
	f := actingFault{name: "f", heal: func(ctx context.Context) error {
		end, _ := ctx.Deadline()
		left = time.Until(end)
		return ctx.Err()
	}, evidence: func(ctx context.Context) (Evidence, error) {
		<-ctx.Done()
		return Evidence{}, ctx.Err()
	}}
	busy := actingFault{name: "busy", inject: 14 * sec, deaf: true}
	seen, _ := struck(t, 60*sec, []Strike{{At: sec, For: sec, Fault: f}}, []Strike{{At: 11 * sec, For: sec,
		Fault: busy}})
	if left != healLimit || seen[0].State != history.Healed {
		t.Errorf("the heal had %s left of %s: %+v", left, healLimit, seen[0])
	}
}

func TestPlans(t *testing.T) {
	f := actingFault{name: "f"}
	for name, lane := range map[string][]Strike{
		"no fault": {{At: sec, For: sec}}, "no length": {{At: sec, Fault: f}}, "before the start": {{At: -sec, For: sec,
			Fault: f}},
	} {
		if _, err := planLanes(Test{Schedule: [][]Strike{lane}}); err == nil {
			t.Errorf("%s was planned", name)
		}
	}
	given := []Strike{{At: 2 * sec, For: sec, Fault: f}, {At: sec, For: sec, Fault: f, Seed: 77}}
	test := Test{Schedule: [][]Strike{given, given}, Seed: 3}
	first, err := planLanes(test)
	if err != nil || first[0][0].Seed != 77 || first[0][0].At != sec || given[0].At != 2*sec {
		t.Fatalf("%+v, %v; the user's schedule %+v", first, err, given)
	}
	again, _ := planLanes(test)
	if again[0][1].Seed != first[0][1].Seed || first[0][1].Seed == first[1][1].Seed || first[0][1].Seed == 0 {
		t.Errorf("%+v, %+v", first, again)
	}
	// removing a strike does not change the seeds of the earlier ones
	test.Schedule = [][]Strike{{given[0]}}
	if one, _ := planLanes(test); one[0][0].Seed != first[0][1].Seed {
		t.Errorf("seed %d, expected %d", one[0][0].Seed, first[0][1].Seed)
	}
	detail := func(seed uint64) string {
		seen, _ := struck(t, 10*sec, []Strike{{At: sec, For: sec, Fault: f, Seed: seed}})
		return seen[0].Detail
	}
	if first := detail(5); detail(5) != first || detail(6) == first {
		t.Error("the seed of a strike does not fix its choices")
	}
}

func TestAFaultThatCannotBeRecordedFailsTheRun(t *testing.T) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("needs /dev/full, which every Linux has")
	}
	test := fakeTest(t)
	test.Target = diskFiller{fakeTarget{}, store.FaultsFile}
	res, err := inBubble(t, test)
	if err == nil || !strings.Contains(err.Error(), "write the faults") || res.Verdict != Error || res.Error == "" {
		t.Errorf("%s (%s), error %v: a fault that is not on record would be judged as if it had never been",
			res.Verdict,
			res.Reason, err)
	}
	if slices.ContainsFunc(res.Faults, func(f record.FaultResult) bool { return f.TookEffect }) {
		t.Errorf("faults %+v", res.Faults)
	}
}

// turnTaker records how often each node counts as hit when it is injected.
type turnTaker struct {
	fakeFault
	seen *[]int
}

func (turnTaker) Name() string   { return "roll:n1" }
func (turnTaker) TakesOwnTurns() {}

func (f turnTaker) Inject(ctx context.Context, cluster Cluster, rng *rand.Rand) (Injection, error) {
	*f.seen = append(*f.seen, Victims(ctx)[f.node])
	return f.fakeFault.Inject(ctx, cluster, rng)
}

func TestARollingRestartCountsOnlyItsOwnStrikes(t *testing.T) {
	var seen []int
	other := fakeFault{node: "n1"}
	roll := turnTaker{other, &seen}
	test := pacedTest(t, outageUntil(0))
	test.Nemesis = []Nemesis{script{{At: sec, For: sec, Fault: other}, {At: 3 * sec, For: sec, Fault: roll}, {At: 5 * sec, For: sec, Fault: roll}}}
	test.TimeLimit = 8 * sec
	if _, err := inBubble(t, test); err != nil || !slices.Equal(seen, []int{0, 1}) {
		t.Errorf("the node counted as hit %v times; error %v", seen, err)
	}
}
