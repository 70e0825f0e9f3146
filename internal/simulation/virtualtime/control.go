package virtualtime

import (
	"cmp"
	"context"
	"errors"
	"os"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// runControls finds out whether the faults, and then the load, were the cause of what a run of an application has seen. It returns nil if
// the verdict does not depend on that.
func (l launcher) runControls(ctx context.Context, rec harness.Recorded) *record.Control {
	run := factsOf(rec)
	length := run.ControlLength()
	if length == 0 {
		return nil
	}
	withoutFaults, err := l.recordControl(ctx, replay.WithoutFaults, length)
	if err != nil {
		return &record.Control{Error: err.Error()}
	}
	control := run.ControlFrom(factsOf(withoutFaults).Record)

	rec.Info.Control = control
	if !factsOf(rec).DependsOnRelief() {
		return control
	}
	test := rec.Info.UnderLoad
	underLoad, err := l.recordControl(ctx, replay.WithoutRelief, test.Resumed)
	switch again := underLoad.Info.UnderLoad; {
	case err != nil, again.Relieved != test.Relieved: // it was not the same run up to then
	case again.Resumed > 0:
		control.UnderFullLoad = record.ControlRecovered
	default:
		control.UnderFullLoad = record.ControlNotRecovered
	}
	return control
}

func factsOf(rec harness.Recorded) *facts.Facts {
	return facts.Of(facts.Record{Info: rec.Info, History: rec.History, Events: rec.Events})
}

// recordControl repeats the run with one change, and keeps none of its files. Unlike other replays, it need not be exact.
func (l launcher) recordControl(ctx context.Context, control replay.Control, until time.Duration) (harness.Recorded, error) {
	dir, err := os.MkdirTemp("", "capsize-replay-")
	if err != nil {
		return harness.Recorded{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	if l.test.Watch != nil {
		l.test.Watch(harness.Status{Run: l.folder.ID(), Phase: harness.PhaseCheck, PhaseDetail: "running a control, to find out whether the faults were the cause"})
	}
	l.folder = store.Folder{Dir: dir}
	l.order = replay.Order{Control: control, ControlUntil: until}
	l.failFast = false
	p := l.recordPass(ctx)
	if err := cmp.Or(ctx.Err(), p.failure, p.unreadable); err != nil {
		return harness.Recorded{}, l.secrets().Error(err)
	}
	if p.Info.Error != "" {
		return harness.Recorded{}, errors.New(p.Info.Error)
	}
	return p.Recorded, nil
}
