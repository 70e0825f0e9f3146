package investigate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/debug/delve"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// DebugOptions configure a replay under a debugger.
type DebugOptions struct {
	At   *time.Duration // nil means just before the violation
	Node string         // "" means the node of that violation
	// Listen is the address at which Delve waits for an editor. If it is "", Delve uses the terminal.
	Listen string
	Args   []string // for the debugger
}

// DebugResult says whether the debugger has changed the run.
type DebugResult struct {
	Difference Difference
	// Unfinished is true if the run ended early, because the debugger killed its process or the user interrupted it.
	Unfinished bool
}

// stepMargin is how long before an event the step of a server process may have begun that caused it.
const stepMargin = 5 * time.Millisecond

// debug replays the run, holds it, and attaches a debugger. It uses the standard input and output of this process.
func (s *session) debug(ctx context.Context, o DebugOptions) (*DebugResult, error) {
	if err := s.checkDebugOptions(o); err != nil {
		return nil, err
	}
	target, err := s.debugTarget(ctx, o)
	if err != nil {
		return nil, err
	}
	if s.isSupervised(target.node) {
		return s.debugCores(ctx, target, o)
	}

	program, err := delve.Find(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.replayExactly(ctx); err != nil {
		return nil, err
	}
	if nodes := s.replayed.Info.Nodes; !slices.Contains(nodes, target.node) { // unlike those of the stored run, these names are trusted
		target.node = nodes[0]
	}

	order := replay.Order{Hold: true, HoldAt: target.at, HoldNode: replay.NameOf(target.node)}
	if !s.hasServers() {
		if order.HoldAt, err = s.lastHoldable(target.at); err != nil {
			return nil, err
		}
		if o.At != nil && target.at-order.HoldAt >= time.Millisecond {
			target.reason = ", at the last network activity before " + prose.At(target.at)
		}
	}
	return s.replayDebugged(ctx, order, func(held virtualtime.Held) (*delve.Session, error) {
		config, err := s.delveConfig(held, target.node)
		if err != nil {
			return nil, err
		}
		config.Program = program
		config.Listen = o.Listen
		config.Args = o.Args

		s.Progress("")
		fmt.Fprintf(os.Stderr, "Held at %s%s.\n", prose.At(held.At), target.reason)
		return delve.Attach(context.WithoutCancel(ctx), config)
	})
}

// hasServers reports whether the nodes are processes of their own.
func (s *session) hasServers() bool { return len(s.stored.Info.Servers()) > 0 }

func (s *session) checkDebugOptions(o DebugOptions) error {
	nodes := s.stored.Info.Nodes
	if o.Node != "" && !slices.Contains(nodes, o.Node) {
		return advice.Refuse("unknown node %q: the run has %s", o.Node, strings.Join(nodes, ", "))
	}
	if end := s.stored.History.Duration(); o.At != nil && (*o.At < 0 || *o.At > end) {
		return advice.Refuse("invalid --at %s: the run lasts from 0 s to %s", *o.At, prose.At(end))
	}
	return nil
}

// debugTarget is where a debugger is attached.
type debugTarget struct {
	at     time.Duration
	node   string
	reason string // a phrase that begins with a comma, or ""
}

func (s *session) debugTarget(ctx context.Context, o DebugOptions) (debugTarget, error) {
	if o.At != nil && o.Node != "" {
		return debugTarget{at: *o.At, node: o.Node}, nil
	}

	v, found, err := s.chosenViolation(ctx)
	if err != nil {
		return debugTarget{}, err
	}
	if !found && o.At == nil {
		return debugTarget{}, advice.Refuse("run %s has no violation to stop at", s.folder.ID()).Try("choose a time, such as --at 2s")
	}

	target := debugTarget{node: cmp.Or(o.Node, v.Node)}
	if o.At != nil {
		target.at = *o.At
		return target, nil
	}
	target.at = v.Began
	if s.hasServers() {
		target.at = max(v.Began-stepMargin, 0)
	}
	target.reason = fmt.Sprintf(", before the violation: %s at %s", layout.Printable(v.Finding.Name), prose.At(v.At))
	return target, nil
}

// lastHoldable returns the last time, up to the given one, at which a simulation without server processes can be held. It looks at the
// clock only when something crosses the network, so a hold at any other time would come too late.
func (s *session) lastHoldable(at time.Duration) (time.Duration, error) {
	all, err := s.messages()
	last := time.Duration(0)
	for i := range all {
		if all[i].HasContent() && all[i].DeliveredBetween(last, at) {
			last = *all[i].Delivered
		}
	}
	for _, p := range s.replayed.History.Pairs {
		if p.Call <= at {
			last = max(last, p.Call)
		}
	}
	return last, err
}

// delveConfig describes the process that runs a node.
func (s *session) delveConfig(held virtualtime.Held, node string) (delve.Config, error) {
	config := delve.Config{Dir: s.work, Origin: s.replayed.Info.Origin, Node: node}
	if !s.hasServers() {
		config.PID = held.Simulation
		config.SharedProcess = true
		return config, nil
	}

	if held.Node == 0 {
		return config, s.errDown(node, held.At)
	}
	config.PID = held.Node
	for _, server := range s.replayer.Servers() {
		config.Sources = append(config.Sources, server.Source)
	}
	return config, nil
}

func (s *session) errDown(node string, at time.Duration) error {
	return advice.Refuse("%s is down at %s, so it has no process to debug", node, prose.At(at)).Try(s.whenUp(node, at))
}

// whenUp suggests flags for a node that is down at some time.
func (s *session) whenUp(node string, down time.Duration) string {
	for _, e := range s.replayed.Events {
		if e.Kind == harness.NodeStarted && e.Node == node && e.At >= down {
			return fmt.Sprintf("use --at %s, when it has restarted, or choose another --node", (e.At + 2*time.Millisecond).Truncate(time.Millisecond))
		}
	}
	return "choose an earlier --at, or another --node"
}

// replayDebugged runs a replay that is held, calls attach at that point, and waits for both the replay and the debugger.
func (s *session) replayDebugged(ctx context.Context, order replay.Order, attach func(virtualtime.Held) (*delve.Session, error)) (*DebugResult, error) {
	folder, err := s.newFolder()
	if err != nil {
		return nil, err
	}

	// Once Delve runs, Ctrl-C belongs to it, and must not end the replay.
	replaying, abort := context.WithCancelCause(context.WithoutCancel(ctx))
	defer abort(nil)
	stopWatching := context.AfterFunc(ctx, func() { abort(ctx.Err()) })
	defer stopWatching()

	var debugger *delve.Session
	_, failure := s.replayer.Replay(replaying, folder, order, func(held virtualtime.Held) {
		stopWatching()
		var err error
		if debugger, err = attach(held); err != nil {
			abort(err)
			return
		}
		context.AfterFunc(debugger.Canceled(), func() { abort(context.Canceled) })
	})
	if debugger == nil {
		return nil, cmp.Or(context.Cause(replaying), failure, errors.New("the run ended before it could be held"))
	}
	if err := debugger.Wait(); err != nil {
		return nil, err
	}

	difference, err := CompareHistories(s.baseline, folder)
	return &DebugResult{Difference: difference, Unfinished: failure != nil && difference.Differs}, err
}
