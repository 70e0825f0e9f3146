package harness

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// damagedReadTime limits the final reads in which damaged nodes take part, and then the wait for the others to do without them.
const damagedReadTime = 10 * time.Second

// readAroundDamage makes the final reads of a run with damaged nodes.
//
// A node may forward a read to a damaged one, so the history alone cannot show whether the others still have the data. Therefore, if
// damaged nodes run, everything is read twice: with them, and after they have been stopped.
func (r *run) readAroundDamage(ctx context.Context, final Generator, d facts.Damage) error {
	var running []Node
	var down []string
	for _, n := range r.nodes {
		switch {
		case !d.Has(n.Name()):
		case stateOf(ctx, n) == Dead:
			down = append(down, n.Name())
		default:
			running = append(running, n)
		}
	}
	limit := damagedReadTime + AboutOf(r.test.Target).Failover

	if len(running) > 0 {
		r.moveWorkers(down)
		if r.finalReadsAgain == nil {
			return r.readInTheEnd(ctx, final)
		}
		reading, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		if err := r.readInTheEnd(reading, final); err != nil || ctx.Err() != nil {
			return err
		}
		if err := r.stopDamaged(ctx, running, limit); err != nil {
			r.event(Event{Kind: Noticed, Text: "the final reads were not repeated, because a damaged node could not be stopped: " + err.Error()})
			return nil
		}
		final = r.finalReadsAgain()
		r.ended = time.Now()
		r.recoverBy = r.recoveryDeadline()
	}

	r.info.DamagedDown = time.Since(r.info.Origin)
	r.moveWorkers(d.Nodes())
	return r.readInTheEnd(ctx, final)
}

// stateOf returns [Running] if a node's state is unknown.
func stateOf(ctx context.Context, n Node) RunState {
	inspector, ok := n.(ProcessInspector)
	if !ok {
		return Running
	}
	ctx, cancel := context.WithTimeout(ctx, evidenceLimit)
	defer cancel()
	state, err := contain.Call(ctx, callGrace, inspector.ProcessState)
	if err != nil {
		return Running
	}
	return state.State
}

// twice returns the final reads, and a function that returns them again once they have been made. That is nil if they cannot be repeated.
func twice(final Generator) (first Generator, second func() Generator) {
	if _, adaptive := final.(Observer); !adaptive {
		reads := keep(final)
		return reads, func() Generator { return sequence{reads.again(), final} } // the first round may have been cut short
	}
	restartable, ok := final.(interface{ Restart() })
	if !ok {
		return final, nil
	}
	return final, func() Generator {
		restartable.Restart()
		return final
	}
}

// sequence gives each worker the calls of one generator, and then those of another.
type sequence [2]Generator

func (s sequence) Next(ask Ask) (Call, bool) {
	if call, more := s[0].Next(ask); more {
		return call, true
	}
	return s[1].Next(ask)
}

// moveWorkers spreads the workers of some nodes over the others, so that their keys are still read. The latest round must have ended.
func (r *run) moveWorkers(from []string) {
	others := slices.DeleteFunc(slices.Clone(r.serving), func(n Node) bool { return slices.Contains(from, n.Name()) })
	moved := 0
	for _, w := range r.lastRound.workers {
		if len(others) > 0 && slices.Contains(from, w.node.Name()) {
			w.node = others[moved%len(others)]
			moved++
		}
	}
}

// stopDamaged stops nodes, and gives the others some time to take over. If they cannot, the final reads show it.
func (r *run) stopDamaged(ctx context.Context, nodes []Node, limit time.Duration) error {
	r.watcher.detail("reading again without the damaged nodes")
	stopping, cancel := context.WithTimeout(ctx, injectLimit)
	defer cancel()
	if err := AtOnce(len(nodes), func(i int) error {
		stopper, ok := nodes[i].(Stopper)
		if !ok {
			return errors.New(nodes[i].Name() + " cannot be shut down")
		}
		return contain.Do(stopping, faultGrace, stopper.Terminate)
	}); err != nil {
		return err
	}

	waiting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if recoverer, ok := r.cluster.(Recoverer); ok {
		_ = contain.Do(waiting, callGrace, recoverer.Recovered)
	}
	if r.canWriteBesideLoad() {
		_, _ = AwaitWritable(waiting, r.test.Workload, r.serving, r.test.OpTimeout)
	}
	return nil
}
