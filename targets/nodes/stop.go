package nodes

import (
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// stopTimeout is how long a process may take to exit after its stop signal, as with docker stop.
const stopTimeout = 10 * time.Second

// Terminate sends every process its stop signal (see Process.StopSignal), and SIGKILL to those that still run after ten
// seconds or when ctx ends: they would end later, when nobody restarts them any more. [Node.ProcessState] and an event
// say when that happened.
func (n *Node) Terminate(ctx context.Context) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	n.down.Store(true)
	return inParallel(n.made(), func(p process) error { return n.terminate(ctx, p) })
}

func (n *Node) terminate(ctx context.Context, p process) error {
	if n.container() != nil && n.isServer(p.id) {
		n.lifecycle.prepareStop(ctx)
	}
	stop := func(ctx context.Context) bool { return n.cluster.host.End(ctx, p.id, "TERM") == nil }
	kill := func(ctx context.Context) error {
		if err := n.kill(ctx, p.id); err != nil {
			return fmt.Errorf("process %s on %s: %w", p.name, n.name, err)
		}
		return nil
	}
	return n.stopOrKill(ctx, p.name, stop, kill)
}

func (n *Node) gracePeriod() time.Duration {
	if c := n.container(); c != nil && c.StopTimeout > 0 {
		return c.StopTimeout
	}
	return stopTimeout
}

// stopOrKill gives stop until the stop timeout to report that the process has exited. If it has not, stopOrKill calls kill and
// records that the stop was forced.
func (n *Node) stopOrKill(ctx context.Context, process string, stop func(context.Context) bool, kill func(context.Context) error) error {
	began := time.Now()
	stopping, cancel := context.WithTimeout(ctx, n.gracePeriod())
	defer cancel()
	if stop(stopping) {
		return nil
	}
	waited := time.Since(began).Round(100 * time.Millisecond)

	// Kill even if ctx has ended. Otherwise the process could exit later, when nothing restarts it.
	killing, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	if err := kill(killing); err != nil {
		return err
	}

	n.markForced(process, waited)
	return ctx.Err()
}

// markForced records that a process was killed because it outlasted a stop. The record of each fault says so; one note for each
// process is enough for the report.
func (n *Node) markForced(process string, waited time.Duration) {
	n.forced.Store(process, true)
	if _, again := n.warned.LoadOrStore(process, true); again {
		return
	}
	n.cluster.env.Event(harness.Event{Kind: harness.Noticed, Node: n.name, Text: fmt.Sprintf(
		"process %s on %s was killed because it was still running %s after the stop signal", process, n.name, prose.HowLong(waited))})
}
