package harness

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/contain"
)

// watcher follows the nodes during the load. It calls Test.Watch, if there is one, with the [Status] of the run, and
// records who leads if the target does not report that. It does both from one goroutine.
type watcher struct {
	run    *run
	events chan func(*Status)
	over   chan struct{}
	done   sync.WaitGroup
}

const (
	watchEvery = 100 * time.Millisecond
	askEvery   = 500 * time.Millisecond
	askLimit   = time.Second
)

func newWatcher(r *run) *watcher {
	w := &watcher{run: r, events: make(chan func(*Status)), over: make(chan struct{})}
	w.done.Go(w.loop)
	return w
}

// update changes the status and has Watch called with it.
func (w *watcher) update(change func(*Status)) {
	select {
	case w.events <- change:
	case <-w.over:
	}
}

// phase starts a phase of the run.
func (w *watcher) phase(phase Phase, detail string, limit time.Duration) {
	w.run.test.Log.Info("phase", "phase", phase, "detail", detail)
	began, cluster, lanes := time.Now(), w.run.cluster, w.run.lanes
	w.update(func(s *Status) {
		if s.Phase != phase {
			s.Elapsed = 0
		}
		s.Phase, s.PhaseDetail, s.Limit = phase, detail, limit
		s.began, s.cluster, s.lanes = began, cluster, lanes
	})
}

// detail changes the text beside the current phase.
func (w *watcher) detail(text string) {
	text = w.run.secrets.Redact(text)
	w.run.test.Log.Info("progress", "detail", text)
	w.update(func(s *Status) { s.PhaseDetail = text })
}

// progress updates the number of keys that were checked.
func (w *watcher) progress(done, total int) {
	select {
	case w.events <- func(s *Status) { s.Checked, s.ToCheck = done, total }:
	default: // never block a checker; the next update will do
	}
}

func (w *watcher) close() {
	close(w.over)
	w.done.Wait()
}

func (w *watcher) loop() {
	ticker := time.NewTicker(watchEvery)
	defer ticker.Stop()
	status := Status{Run: w.run.folder.ID(), began: time.Now()}
	answers := make(chan []NodeStatus, 1)
	asking, lastAsked, nodes := false, time.Time{}, []NodeStatus(nil)
	var asked sync.WaitGroup
	stopAsking := func() {}
	defer func() { stopAsking(); asked.Wait() }()
	for {
		select {
		case <-w.over:
			return
		case change := <-w.events:
			change(&status)
		case now := <-answers:
			w.recordLeaders(nodes, now)
			asking, nodes = false, now
		case <-ticker.C:
		}
		if !status.watchesLoad() {
			stopAsking() // the cluster may be stopped soon
		}
		if !asking && status.watchesLoad() && time.Since(lastAsked) >= askEvery {
			asking, lastAsked = true, time.Now()
			ctx, cancel := context.WithTimeout(context.Background(), askLimit)
			stopAsking = cancel
			asked.Go(func() { defer cancel(); answers <- w.askNodes(ctx) })
		}
		if w.run.test.Watch != nil {
			w.fill(&status, nodes)
			w.run.test.Watch(status)
		}
	}
}

// recordLeaders records the nodes that lead now and did not when they were last asked.
func (w *watcher) recordLeaders(before, now []NodeStatus) {
	for i, n := range now {
		if n.Leader && (before == nil || !before[i].Leader) && !w.run.tellsLeader.Load() {
			w.run.event(Event{Kind: NodeLeads, Node: n.Name, OtherLeaders: otherLeaders(n.Name, now, w.run.info.Roles)})
		}
	}
}

// otherLeaders returns [Event].OtherLeaders for a leader. It allocates nothing if the node is the only leader of its role.
func otherLeaders(leader string, nodes []NodeStatus, roles Roles) string {
	var others []string
	for _, n := range nodes {
		if n.Leader && n.Name != leader && roles.Of(n.Name).Name == roles.Of(leader).Name {
			others = append(others, n.Name)
		}
	}
	return strings.Join(others, ",")
}

// watchesLoad reports whether the run is in a phase in which the cluster can be queried.
func (s *Status) watchesLoad() bool {
	return s.cluster != nil && (s.Phase == PhaseLoad || s.Phase == PhaseHeal || s.Phase == PhaseFinal)
}

// askNodes asks the cluster who leads, and each node for the state of its process. What is not answered in time stays
// empty.
func (w *watcher) askNodes(ctx context.Context) []NodeStatus {
	var leaders []string
	if l, ok := w.run.cluster.(Leaders); ok {
		leaders, _ = contain.Call(ctx, 0, l.Leaders)
	}
	nodes := make([]NodeStatus, len(w.run.nodes))
	_ = AtOnce(len(nodes), func(i int) error {
		n := w.run.nodes[i]
		nodes[i] = NodeStatus{Name: n.Name(), Leader: slices.Contains(leaders, n.Name())}
		if p, ok := n.(ProcessInspector); ok {
			state, _ := contain.Call(ctx, 0, p.ProcessState)
			nodes[i].State = state.State
		}
		return nil
	})
	return nodes
}

func (w *watcher) fill(s *Status, nodes []NodeStatus) {
	s.Elapsed, s.Found = time.Since(s.began), w.run.found.Load()
	w.run.meter.fill(s)
	s.Faults, s.Nodes = nil, nil
	if !s.watchesLoad() {
		return
	}
	faults := make(map[string][]string) // by node
	if s.lanes != nil {
		for _, strike := range s.lanes.snapshot() {
			if strike.State == history.Injected {
				s.Faults = append(s.Faults, strike)
				for _, n := range strike.Nodes {
					faults[n] = append(faults[n], strike.Fault)
				}
			}
		}
	}
	for _, n := range nodes {
		n.Faults = faults[n.Name]
		s.Nodes = append(s.Nodes, n)
	}
}
