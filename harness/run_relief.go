package harness

import (
	"context"
	"errors"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// This file ends the load of an application.

// extend is [load].extend for an application. healed is closed when no fault is active.
func (m *loadMonitor) extend(ctx context.Context, healed <-chan struct{}) {
	r := m.run
	if r.caught.Load() || ctx.Err() != nil || m.load.recorder.Err() != nil {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.lost, cancel)()

	end := m.now()
	<-healed
	r.info.LoadEnd = end
	if control, _ := replay.ControlOrder(); control == replay.WithoutFaults {
		_ = m.awaitMembers(ctx, m.now()+pacing.MinRest) // it records a member that is not ready
		return
	}
	if healErrors(r.lanes.snapshot()) == nil {
		m.conclude(ctx)
	}
	if m.load.successes != nil && r.info.UnderLoad.Relieved == 0 && !r.caught.Load() {
		r.extendLoad(ctx, m.load, healed)
	}
}

// conclude keeps the load running until the application has recovered from the last fault.
func (m *loadMonitor) conclude(ctx context.Context) {
	r := m.run
	healed := m.lastHeal()
	r.isServing = true
	if healed == 0 {
		return
	}
	defer func() {
		if m.now() > r.info.LoadEnd+monitorInterval || r.info.UnderLoad.Relieved > 0 { // less is only the time of the last look
			r.info.ExtendedUntil = m.now()
		}
	}()

	r.watcher.phase(PhaseHeal, "waiting for the application to recover under load", 0)
	if m.hasGivenUp.Load() || errors.Is(m.awaitRecovery(ctx, healed, 0), errNotRecovered) {
		m.relieve(ctx, healed)
		return
	}

	// A simulation has a control instead.
	if r.hasRestarted.Load() && !r.caught.Load() && r.test.Runtime != VirtualRuntime {
		observation := r.info.UnderLoad.Timeout / 2
		r.watcher.phase(PhaseHeal, "testing whether a service also exits without a fault", observation)
		Wait(ctx, observation)
	}
}

// relieve finds out why the application has not recovered, with two experiments. The first takes the load away. If that helps, the second
// restores it, because a rate that is simply too high is no failure to recover.
func (m *loadMonitor) relieve(ctx context.Context, healed time.Duration) {
	r := m.run
	test := &r.info.UnderLoad
	norm := m.normAt(healed)
	test.Relieved = m.now()
	timeout := facts.ReliefTimeout(*test, test.Relieved-healed)
	deadline := test.Relieved + timeout

	r.watcher.phase(PhaseHeal, "no recovery under load; testing without the load", timeout)
	control, until := replay.ControlOrder()
	if control == replay.WithoutRelief {
		deadline = until
	} else {
		m.load.gate.relieve(reliefInterval)
	}
	isReady := !isUnreadyMember(m.awaitMembers(ctx, deadline))
	r.isServing = m.awaitService(ctx, norm, test.Relieved, deadline) && isReady
	if !r.isServing {
		return
	}

	test.Resumed = m.now()
	if control == 0 {
		r.watcher.phase(PhaseHeal, "recovered; testing the same load without a fault", test.Timeout)
		m.load.gate.relieve(0)
		Wait(ctx, test.Timeout)
	}
}
