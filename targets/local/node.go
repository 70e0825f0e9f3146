package local

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
)

// Node is a member of a [Cluster]: a name, a folder and, unless it is down, a process. Its methods may be called at
// any time and in any order, and do nothing if the node is already in the wanted state.
type Node struct {
	name    string
	cluster *Cluster
	log     string   // file of its standard error
	args    []string // its command line, after "node"

	acting  sync.Mutex // held during an action on the process
	current atomic.Pointer[process]
	stopped bool // by Cluster.Stop: the node never starts again; guarded by acting
}

// Name returns the node's name.
func (n *Node) Name() string { return n.name }

// Dial makes a client with Spec.Dial.
func (n *Node) Dial(ctx context.Context) (harness.Client, error) { return n.cluster.spec.Dial(ctx, n) }

// Address returns the current address of the node, which changes with each restart. Its error wraps
// harness.ErrNotApplied, because nothing can be sent to a node that is down.
func (n *Node) Address() (string, error) {
	if p := n.process(); p != nil {
		if address := p.address.Load(); address != nil {
			return *address, nil
		}
		return "", fmt.Errorf("%w: %s is starting", harness.ErrNotApplied, n.name)
	}
	return "", fmt.Errorf("%w: %s is down", harness.ErrNotApplied, n.name)
}

// process returns the running or paused process, or nil.
func (n *Node) process() *process {
	if p := n.current.Load(); p != nil && p.alive() && !p.killed.Load() {
		return p
	}
	return nil
}

// Kill sends SIGKILL to the process, paused or not, and returns when it has ended.
func (n *Node) Kill(ctx context.Context) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	return n.kill(ctx)
}

func (n *Node) kill(ctx context.Context) error {
	p := n.current.Load()
	if p == nil {
		return nil
	}
	if err := p.kill(ctx); err != nil {
		return fmt.Errorf("kill %s: %w", n.name, err)
	}
	return nil
}

// Restart starts the process if it is down. It returns when the process runs, which is before the node serves.
func (n *Node) Restart(context.Context) error {
	n.acting.Lock()
	defer n.acting.Unlock()
	if n.stopped {
		return fmt.Errorf("cannot restart %s: the cluster was stopped", n.name)
	}
	if n.process() != nil {
		return nil
	}
	return n.start()
}

func (n *Node) start() error {
	p, err := startProcess(n.cluster.spawner, n.cluster.executable, n.args, n.log, func(term uint64) {
		n.cluster.event(harness.Event{Kind: harness.NodeLeads, Node: n.name, Term: term})
	})
	if err != nil {
		return fmt.Errorf("cannot start %s: %w", n.name, err)
	}
	n.cluster.reaper.born(p.pid)
	n.current.Store(p)
	n.cluster.event(harness.Event{Kind: harness.NodeStarted, Node: n.name})
	go func() {
		<-p.exited
		n.cluster.reaper.died(p.pid)
		end := p.end()
		end.Node = n.name
		n.cluster.event(end)
	}()
	return nil
}

// ProcessState reports whether the process is running, paused or dead.
func (n *Node) ProcessState(context.Context) (harness.ProcessState, error) {
	p := n.process()
	switch {
	case p == nil:
		return harness.ProcessState{State: harness.Dead}, nil
	case isStopped(p):
		return harness.ProcessState{State: harness.Paused, PID: p.pid}, nil
	default:
		return harness.ProcessState{State: harness.Running, PID: p.pid}, nil
	}
}

// Faults find what a node can do by type assertions, so a lost method would compile. Only Unix can pause one.
var _ interface {
	harness.Node
	harness.Killer
	harness.ProcessInspector
} = (*Node)(nil)
