package nodes

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// part is a node of which faults hit only one process.
type part struct {
	node *Node
	name string
}

// Process returns the node as if it had only this process.
func (n *Node) Process(name string) (harness.Node, error) {
	var names []string
	for _, p := range n.cluster.spec.Processes(n.Member()) {
		switch {
		case p.Name == name:
			return part{n, name}, nil
		case slices.Contains(p.Children, name):
			return child{part{n, p.Name}, name}, nil
		}
		names = append(append(names, p.Name), p.Children...)
	}
	return nil, fmt.Errorf("unknown process %q (the node's processes are: %s)", name, strings.Join(names, ", "))
}

// process looks the process up, because a wipe makes it anew.
func (p part) process() (process, error) {
	for _, made := range p.node.made() {
		if made.name == p.name {
			return made, nil
		}
	}
	return process{}, fmt.Errorf("%s is being wiped", p.node.name)
}

// act does something to the process, as one action on those of the node.
func (p part) act(do func(Host, process) error) error {
	p.node.acting.Lock()
	defer p.node.acting.Unlock()
	found, err := p.process()
	if err != nil {
		return err
	}
	return do(p.node.cluster.host, found)
}

func (p part) Name() string { return p.node.name }

func (p part) Role() harness.Role { return p.node.Role() }

func (p part) Dial(ctx context.Context) (harness.Client, error) { return p.node.Dial(ctx) }

func (p part) Kill(ctx context.Context) error {
	return p.act(func(_ Host, found process) error {
		p.node.ended.Store(p.name, true)
		return p.node.kill(ctx, found.id)
	})
}

func (p part) Terminate(ctx context.Context) error {
	return p.act(func(_ Host, found process) error {
		p.node.ended.Store(p.name, true)
		return p.node.terminate(ctx, found)
	})
}

// Restart leaves the process to the restart of its node, if that is down.
func (p part) Restart(ctx context.Context) error {
	return p.act(func(_ Host, found process) error {
		if p.node.down.Load() {
			return nil
		}
		return p.node.startAll(ctx, found)
	})
}

func (p part) CanPause() error { return p.node.CanPause() }

func (p part) Pause(ctx context.Context) error {
	return p.act(func(_ Host, found process) error { return p.node.freeze(ctx, found.id) })
}

func (p part) Resume(ctx context.Context) error {
	return p.act(func(h Host, found process) error { return h.Resume(ctx, found.id) })
}

func (p part) ProcessState(ctx context.Context) (harness.ProcessState, error) {
	found, err := p.process()
	if err != nil {
		return harness.ProcessState{State: harness.Dead}, nil // it is being made anew
	}
	return p.node.stateOf(ctx, found)
}

// wasEnded reports whether the harness has ended a process of the node.
func (n *Node) wasEnded(process string) bool {
	_, alone := n.ended.Load(process)
	_, restarted := n.restarted.Load(process)
	return alone || !restarted && n.down.Load()
}
