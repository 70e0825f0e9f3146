package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// How long a fault may take to be injected, measured and healed, and how long after that it is abandoned. These limits
// are far above what a working runtime needs.
const (
	faultGrace    = 5 * time.Second
	injectLimit   = 15 * time.Second
	evidenceLimit = 10 * time.Second
	healLimit     = 30 * time.Second
	finishing     = time.Second // for Inject after the end of the load
)

// lanes injects and heals faults as planned and records each step. The lanes run concurrently, but only one fault is
// injected or healed at a time: a fault first asks which nodes are up and then picks some, and another fault must not
// change that in between. The exception is a fault that waits in [AllowOtherFaults].
type lanes struct {
	cluster Cluster
	origin  time.Time
	record  func(history.Strike) error
	log     *slog.Logger
	// acting is the lock behind each [turn]. It is a channel because in a testing/synctest bubble
	// the clock stands still while a goroutine waits for a mutex.
	acting chan struct{}
	events *occurrences  // what strikes can wait for
	pacer  pacer         // may be nil unless a strike is paced
	quiet  *quietPeriods // may be nil
	bursts *bursts       // nil if the load is even
	event  func(Event)   // records why paced strikes were omitted
	// serves reports whether a node has clients. It may be nil unless a strike is Leaderless or has a Latest.
	serves func(node string) bool

	surveyed atomic.Bool // see surveyBeforeFaults

	writes          latestWrites
	restartedByHeal []string // guarded by the turn; see healWithRestart

	mu      sync.Mutex // guards the fields below
	strikes []history.Strike
	moved   latestMove
	closed  bool // the record no longer changes
	active  int  // the strikes between the start of their injection and the end of their heal
	// endQuiet ends the context of [lanes.untilNextFault]. It may be nil.
	endQuiet context.CancelFunc
}

func newLanes(cluster Cluster, origin time.Time, record func(history.Strike) error, log *slog.Logger) *lanes {
	return &lanes{cluster: cluster, origin: origin, record: record, log: log, acting: make(chan struct{}, 1),
		events: &occurrences{}}
}

// planLanes returns the strikes of each lane. They depend only on the test and its seed.
func planLanes(test Test) ([][]Strike, error) {
	schedule := test.Schedule
	if len(test.Scenario.Steps) > 0 {
		steps, err := test.compile()
		if err != nil {
			return nil, err
		}
		schedule = [][]Strike{steps.strikes}
	}
	if schedule == nil {
		for i, nemesis := range test.Nemesis {
			rng := rand.New(rand.NewPCG(test.Seed, streamLane+uint64(i)))
			schedule = append(schedule, nemesis.Plan(rng, test.TimeLimit))
		}
	}
	if err := checkTriggers(schedule, test.Runtime); err != nil {
		return nil, err
	}
	planned := make([][]Strike, len(schedule))
	for i, lane := range schedule {
		planned[i] = slices.Clone(lane)
		rng := rand.New(rand.NewPCG(test.Seed, streamStrike+uint64(i)))
		for j := range planned[i] {
			s := &planned[i][j]
			if s.Fault == nil || s.At < 0 || s.For <= 0 {
				return nil, fmt.Errorf("invalid injection (lane %d, position %d): the fault must be set, the start time must not be negative, "+
					"and the duration must be positive", i, j)
			}
			if s.When.After < 0 && test.Runtime != VirtualRuntime { // it is optional
				s.When = Trigger{}
			}
			if drawn := rng.Uint64() >> 1; s.Seed == 0 {
				s.Seed = max(drawn, 1)
			}
		}
		slices.SortStableFunc(planned[i], func(a, b Strike) int { return cmp.Compare(a.At, b.At) })
	}
	return planned, nil
}

// run executes the schedule until its end or until ctx ends. It heals every fault before it returns.
func (l *lanes) run(ctx context.Context, schedule [][]Strike) {
	for lane, strikes := range schedule {
		for _, s := range strikes {
			l.plan(s, lane)
		}
	}
	var group sync.WaitGroup
	id, before := 0, l.events.count()
	for _, strikes := range schedule {
		first := id
		id += len(strikes)
		group.Go(func() {
			old := before
			for i, s := range strikes {
				// Without a leader, each of these is another node's turn.
				isSpare := s.Leaderless || s.Latest > 0 && time.Since(l.origin) > s.Latest
				if isSpare && slices.ContainsFunc(l.events.leadersBefore(time.Now()), l.serves) {
					continue
				}
				event := l.await(ctx, s, old)
				if ctx.Err() != nil || s.Paced && !l.awaitRestOrRecord(ctx, StepOmitted) {
					return
				}
				old = l.events.count()
				l.strike(ctx, first+i, s, event, nil)
			}
			if isPaced(strikes) {
				l.awaitRestOrRecord(ctx, Noticed) // no fault is left, so the test of recovery decides
			}
		})
	}
	group.Wait()
}

// await waits until a strike is due, or ctx ends. It cannot wait for the oldest events, which were before the previous strike of its
// lane. If an event inside a node has ended the wait, it returns that.
func (l *lanes) await(ctx context.Context, s Strike, old int) nodeEvent {
	at := l.origin.Add(s.At)
	_, led := l.cluster.(Leaders)
	_, inNode := s.When.inNode()
	nobody := s.Optional && (!led && s.When.Who == "leader" || inNode && len(s.When.watched(l.cluster)) == 0)

	switch {
	case s.When == (Trigger{}), nobody:
		Wait(ctx, time.Until(at))
	case s.When.After < 0: // known or not, it waits in the same way, so that the run is the same up to then
		Wait(ctx, time.Until(l.origin.Add(cmp.Or(s.Due, facts.Never))))
	case s.Strict && inNode:
		Wait(ctx, time.Until(at))
		return l.awaitInNode(ctx, s.When, s.Seed, l.origin.Add(facts.Never))
	case s.Strict:
		l.events.awaitFrom(ctx, s.When, old, at)
	case inNode:
		return l.awaitInNode(ctx, s.When, s.Seed, at.Add(nodeevent.MaxLateness))
	default:
		l.events.await(ctx, s.When, old, at.Add(nodeevent.MaxLateness))
	}
	return nodeEvent{}
}

// awaitEnd waits until a fault is to be healed, or ctx ends. started is the number of events when it was injected.
func (l *lanes) awaitEnd(ctx context.Context, s Strike, started int) {
	switch _, inNode := s.Until.inNode(); {
	case s.Until == (Trigger{}):
		Wait(ctx, s.For)
	case inNode:
		l.awaitInNode(ctx, s.Until, s.Seed, time.Now().Add(s.For))
	default:
		l.events.await(ctx, s.Until, started, time.Now().Add(s.For))
	}
}

// plan records a strike that is yet to come, and returns its ID.
func (l *lanes) plan(s Strike, lane int) int {
	l.mu.Lock()
	entry := history.Strike{
		ID: len(l.strikes), Lane: lane, Fault: s.Fault.Name(), PlannedAt: s.At, PlannedFor: s.For, Seed: s.Seed,
		State: history.Planned, When: s.When.String(), Until: s.Until.String(), Optional: s.Optional, Paced: s.Paced,
		Leaderless: s.Leaderless, Latest: s.Latest, Strict: s.Strict, Step: s.Step,
	}
	l.strikes = append(l.strikes, entry)
	l.mu.Unlock()
	l.write(entry)
	return entry.ID
}

// update changes the record of a strike and writes it to disk.
func (l *lanes) update(id int, change func(*history.Strike)) {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return
	}
	change(&l.strikes[id])
	s := l.strikes[id]
	l.mu.Unlock()
	l.write(s)
}

// close ends the record. The faults that are still on then could not be healed; err says why.
func (l *lanes) close(err error) {
	for _, s := range l.snapshot() {
		if s.State == history.Injected {
			l.update(s.ID, func(entry *history.Strike) {
				entry.State, entry.Error = history.Broken, fmt.Sprintf("healing failed: %v", err)
			})
		}
	}
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
}

func (l *lanes) write(s history.Strike) {
	if err := l.record(s); err != nil {
		l.log.Error("could not record a fault", "id", s.ID, "error", err)
	}
}

// snapshot returns a copy of the record of every strike.
func (l *lanes) snapshot() []history.Strike {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.strikes)
}

// heals counts the faults that have ended.
func (l *lanes) heals() (count int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.strikes {
		if l.strikes[i].End > 0 {
			count++
		}
	}
	return count
}

// victims counts, for each node, the faults that have affected it, as the next fault sees them.
func (l *lanes) victims(next Strike) map[string]int {
	_, takesOwnTurns := next.Fault.(interface{ TakesOwnTurns() })
	// Any node may be a leader that nobody names, so each must get each of the standard faults for the leader.
	takesOwnTurns = takesOwnTurns || next.Paced && faultname.Parse(next.Fault.Name()).PrefersLeader()
	counts := map[string]int{}
	for _, s := range l.snapshot() {
		if takesOwnTurns && s.Fault != next.Fault.Name() {
			continue
		}
		for _, node := range s.Nodes {
			counts[node]++
		}
	}
	return counts
}

// untilNextFault returns a context that ends before the next injection, or false if a fault is active. It serves one caller at a time.
func (l *lanes) untilNextFault(ctx context.Context) (quiet context.Context, isQuiet bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.active > 0 {
		return nil, false
	}
	quiet, l.endQuiet = context.WithCancel(ctx)
	return quiet, true
}

// isHealed reports whether no fault is active, being injected or being healed.
func (l *lanes) isHealed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.active == 0
}

// countActive changes the number of active strikes.
func (l *lanes) countActive(change int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.active += change
	if l.endQuiet != nil {
		l.endQuiet()
	}
}

// strike injects one fault, waits, and heals it. hold, unless it is nil, does the waiting instead of the strike's plan.
func (l *lanes) strike(ctx context.Context, id int, s Strike, event nodeEvent, hold func(Injection)) {
	l.countActive(1) // first, so that a test which pauses the faults now waits for this one
	defer l.countActive(-1)
	if l.quiet.isNow() {
		l.update(id, func(entry *history.Strike) {
			entry.State = history.Skipped
			entry.Detail = "a test had asked for a time without faults"
		})
		return
	}

	var awaitReaction awaitReaction
	if s.Paced {
		awaitReaction = l.pacer.beforeFault(ctx, s)
	}
	if l.bursts != nil {
		l.bursts.precede(ctx, s)
	}
	injection, began, err := l.inject(ctx, id, s, event.node)
	now := time.Since(l.origin)
	switch {
	case errors.Is(err, ErrNothingLeft):
		return
	case errors.Is(err, ErrNoCandidate):
		l.update(id, func(entry *history.Strike) {
			entry.State, entry.Began, entry.Detail = history.Skipped, began, err.Error()
			entry.Event = event.String()
			entry.RuledOut = errors.As(err, new(FixedAddress))
		})
		return
	case err != nil && ctx.Err() != nil && !errors.Is(err, contain.ErrAbandoned):
		// The load ended, and Inject left the cluster as it was.
		if began > 0 {
			l.update(id, func(entry *history.Strike) {
				entry.Began = began
				entry.Detail = fmt.Sprintf("the load ended %s into the injection, before the fault was active", prose.HowLong(now-began))
			})
		}
		return
	case err != nil:
		l.log.Error("could not inject a fault", "fault", s.Fault.Name(), "error", err)
		l.update(id, func(entry *history.Strike) {
			entry.State, entry.Began, entry.Error = history.Broken, began, fmt.Sprintf("injection failed: %v", err)
		})
		return
	}
	injection.Detail += explainStart(s.When, event)
	l.log.Info("fault", "name", s.Fault.Name(), "detail", injection.Detail)
	l.events.add(s.Fault.Name(), "starts")
	started := l.events.count()
	sites := askSites(ctx, injection)
	l.update(id, func(entry *history.Strike) {
		entry.State, entry.Began, entry.Start = history.Injected, began, now
		entry.Nodes, entry.Sides, entry.OneWay, entry.Detail = injection.Nodes, injection.Sides, injection.OneWay, injection.Detail
		entry.Event = event.String()
		entry.Effects = injection.Effects
		entry.Prerequisites = injection.Prerequisites
		entry.MayEnd = injection.MayEnd
		entry.Damaged = injection.Damaged
		entry.Discards = injection.Discards
		entry.Sites = sites
	})
	switch {
	case hold != nil:
		hold(injection)
	case s.Paced:
		active, cancel := context.WithTimeout(ctx, s.For)
		awaitReaction(active, injection)
		cancel()
	default:
		active, healed := l.quiet.duringFault(ctx)
		defer healed()
		l.awaitEnd(active, s, started)
	}
	l.heal(ctx, id, injection)
	l.observeHeal(ctx, id)
	l.events.add(s.Fault.Name(), "ends")
	if l.bursts != nil {
		l.bursts.fire()
	}
}

// inject waits until no other lane is acting and injects the fault, unless the load has ended by then. began is when
// Inject was called: the fault cannot have had an effect earlier. The fault prefers the node aimedAt, unless that is "".
func (l *lanes) inject(ctx context.Context, id int, s Strike, aimedAt string) (injection Injection, began time.Duration, err error) {
	ctx, endTurn := takeTurn(ctx, l.acting)
	defer endTurn()
	if ctx.Err() != nil {
		return Injection{}, 0, ctx.Err()
	}
	if replay.Omits(id) {
		return Injection{}, 0, ErrNothingLeft
	}
	l.surveyBeforeFaults(ctx)
	began = time.Since(l.origin)
	if s.Next > 0 {
		ctx = context.WithValue(ctx, nextLeaderKey{}, l.cluster.Nodes()[s.Next-1].Name())
	}
	inEffect := func(other history.Strike) bool { return other.State == history.Injected }
	ctx = context.WithValue(ctx, overlapsKey{}, slices.ContainsFunc(l.snapshot(), inEffect))
	load := ctx
	victims := l.victims(s)
	if aimedAt != "" {
		victims[aimedAt] = -1 // faults prefer the nodes with the lowest count
	}
	ctx, cancel := context.WithTimeout(WithVictims(context.WithoutCancel(ctx), victims), injectionTimeout(s.Fault))
	defer cancel()
	late := make(chan Injection, 1)
	injection, err = contain.Call(ctx, faultGrace, func(ctx context.Context) (Injection, error) {
		defer close(late)

		// The end of the load cancels Inject, but does not abandon it sooner: what it has done, such as damage, must be recorded.
		// It may also finish first, because an engine might freeze a node after nobody waits for that any more.
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(load, func() { time.AfterFunc(finishing, cancel) })()

		if s.Optional {
			if err := s.Fault.Supports(l.cluster); err != nil {
				return Injection{}, fmt.Errorf("%w: %w", ErrNoCandidate, err)
			}
		}
		injection, err := s.Fault.Inject(ctx, l.cluster, rand.New(rand.NewPCG(s.Seed, 0)))
		if err == nil {
			late <- injection
		}
		return injection, err
	})
	if errors.Is(err, contain.ErrAbandoned) {
		go func() { // if it is in effect after all, it must not stay so
			if injection, ok := <-late; ok && injection.Heal != nil {
				l.update(id, func(entry *history.Strike) { entry.Damaged = injection.Damaged }) // no heal undoes that
				_, _ = l.callHeal(context.WithoutCancel(ctx), injection)
			}
		}()
	}
	if err == nil && injection.Heal == nil {
		err = errors.New("the fault has no heal function (Injection.Heal is nil)")
	}
	return injection, began, err
}

func injectionTimeout(fault Fault) time.Duration {
	if slow, ok := fault.(interface{ InjectionTimeout() time.Duration }); ok {
		return slow.InjectionTimeout()
	}
	return injectLimit
}

// heal collects the evidence and heals the fault. It does so even if ctx has ended, because the run was interrupted.
func (l *lanes) heal(ctx context.Context, id int, injection Injection) {
	ctx = context.WithoutCancel(ctx)
	proof := Evidence{Text: "this fault provides no evidence that it took effect"}
	if injection.Evidence != nil {
		proof = askEvidence(ctx, injection.Evidence)
	}
	sites := askSites(ctx, injection)
	if injection.Prerequisites.Restart && proof.TookEffect {
		injection.Heal = l.healWithRestart(id, injection)
	}
	began, err := l.callHeal(ctx, injection)
	end := time.Since(l.origin)
	if injection.EvidenceAfterHeal != nil && err == nil {
		after := askEvidence(ctx, injection.EvidenceAfterHeal)
		if injection.Evidence != nil {
			after = proof.and(after)
		}
		proof = after
	}
	l.log.Info("healed", "evidence", proof.Text, "took_effect", proof.TookEffect, "error", err)
	l.update(id, func(entry *history.Strike) {
		entry.State, entry.Heal, entry.End = history.Healed, began, end
		entry.TookEffect, entry.Evidence = proof.TookEffect, proof.Text
		entry.Sites = sites
		if err != nil {
			entry.State, entry.Error = history.Broken, fmt.Sprintf("healing failed: %v", err)
		}
	})
}

// callHeal waits until no other lane is acting and heals the fault. began is when Heal was called.
func (l *lanes) callHeal(ctx context.Context, injection Injection) (began time.Duration, err error) {
	ctx, endTurn := takeTurn(ctx, l.acting)
	defer endTurn()
	ctx, cancel := context.WithTimeout(ctx, healLimit)
	defer cancel()
	began = time.Since(l.origin)
	return began, contain.Do(ctx, faultGrace, injection.Heal)
}

// askEvidence calls a function of an [Injection] that returns evidence. If it fails, the fault counts as having had no
// effect.
func askEvidence(ctx context.Context, ask func(context.Context) (Evidence, error)) Evidence {
	ctx, cancel := context.WithTimeout(ctx, evidenceLimit)
	defer cancel()
	proof, err := contain.Call(ctx, faultGrace, ask)
	if err != nil {
		return Evidence{Text: fmt.Sprintf("could not measure whether the fault took effect: %v", err)}
	}
	return proof
}

// askSites returns the call sites at which a fault has acted so far, or nil if there are none or the fault cannot tell.
func askSites(ctx context.Context, injection Injection) map[string]int {
	if injection.Sites == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), evidenceLimit)
	defer cancel()
	sites, err := contain.Call(ctx, faultGrace, func(context.Context) (map[string]int, error) { return injection.Sites(), nil })
	if err != nil || len(sites) == 0 {
		return nil
	}
	return sites
}

// and combines two measurements. The fault took effect only if both say so.
func (e Evidence) and(f Evidence) Evidence {
	separator := "; "
	if strings.HasSuffix(e.Text, ".") {
		separator = " "
	}
	return Evidence{TookEffect: e.TookEffect && f.TookEffect, Text: e.Text + separator + f.Text}
}
