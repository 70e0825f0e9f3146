package harness

import (
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/harness/history"
)

// This file ends the run of an application as soon as one of its services has crashed for good. The crash is a violation whatever follows,
// and a test of recovery would wait for minutes for a process that nothing starts again.

// crashedNodes has the nodes that have exited by themselves and have no restart policy. It is safe for concurrent use.
type crashedNodes struct {
	mu    sync.Mutex
	names []string // not a map, whose creation would change the history of every simulated seed
}

func (c *crashedNodes) observe(e Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case e.Kind == NodeCrashed && !e.WillRestart:
		c.names = append(c.names, e.Node)
	case e.Kind == NodeStarted:
		c.names = slices.DeleteFunc(c.names, func(name string) bool { return name == e.Node })
	}
}

func (c *crashedNodes) has(node string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.names, node)
}

// endIfDead stops at the violation if all replicas of a service have crashed for good.
func (r *run) endIfDead() {
	load := r.loading.Load()
	if load == nil || !r.isMonitored() {
		return
	}
	isAlive := func(node string) bool { return !r.crashed.has(node) || r.lanes.mayRevive(node) }
	for _, service := range r.info.Services() {
		if !slices.ContainsFunc(service.Nodes, isAlive) {
			r.caught.Store(true)
			load.cancel()
		}
	}
}

// mayRevive reports whether a fault may still restart a node, or may excuse its exit.
func (l *lanes) mayRevive(node string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	injected := 0
	for _, s := range l.strikes {
		isActive := s.State == history.Injected
		if isActive {
			injected++
		}
		if (isActive || s.MayEnd) && slices.Contains(s.Nodes, node) || slices.Contains(s.Damaged, node) {
			return true
		}
	}
	return l.active > injected // the nodes of a fault are known only after its injection
}
