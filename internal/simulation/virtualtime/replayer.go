package virtualtime

import (
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// Replayer repeats one run, exactly or with changes from some moment on. It serves the commands why, debug and repro --futures; the
// changes are described by an internal package.
type Replayer struct{ launcher launcher }

// Held describes a replay that is waiting for a debugger.
type Held struct {
	At         time.Duration // since the start of the load
	Simulation int           // the process that runs the harness, and the nodes if they are not separate processes
	Node       int           // the process of the requested node; 0 if the node has none, or is down
}

// NewReplayer repeats a test exactly, into a directory that exists, and records the messages between its nodes. It returns that run and
// a replayer for it.
func NewReplayer(ctx context.Context, test harness.Test, child Child, folder store.Folder) (*Replayer, harness.Recorded, error) {
	l, err := newLauncher(ctx, test, child)
	if err != nil {
		return nil, harness.Recorded{}, err
	}

	l.folder = folder
	l.order.Record = true
	recorded, err := l.completeReplay(ctx, l.recordPasses(ctx))
	return &Replayer{l}, recorded, err
}

// Servers returns the executables that the nodes run. There are none if the nodes run inside the simulation's own process.
func (r *Replayer) Servers() harness.Servers { return r.launcher.test.Servers }

// Replay repeats the run as an order says, into a directory that exists. If the order holds the run, Replay calls onHold, and the run
// continues when that returns. After an error, the result still has what was recorded. Replay is safe for concurrent use.
func (r *Replayer) Replay(ctx context.Context, folder store.Folder, order replay.Order, onHold func(Held)) (harness.Recorded, error) {
	l := r.launcher
	l.folder = folder
	l.order = order
	l.onHold = onHold
	l.failFast = l.test.FailFast && !order.ChangesRun()
	return l.completeReplay(ctx, l.recordPass(ctx))
}

func (l launcher) completeReplay(ctx context.Context, p pass) (harness.Recorded, error) {
	if p.inexact != nil {
		return harness.Recorded{}, adviseOnInexact(advice.Error{Err: fmt.Errorf("this machine cannot replay a run exactly: %w", p.inexact)})
	}
	if p.unreadable != nil {
		return harness.Recorded{}, l.explainUnreadable(ctx, p)
	}

	err := l.complete(ctx, &p)
	if ctx.Err() != nil {
		err = ctx.Err()
	}
	return p.Recorded, err
}
