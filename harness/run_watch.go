package harness

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// Phase is a phase of a run.
type Phase string

// The phases of a run, in order.
const (
	PhaseBuild  Phase = "build" // only if [Build] has something to do
	PhaseStart  Phase = "start"
	PhaseLoad   Phase = "load"
	PhaseHeal   Phase = "heal"
	PhaseFinal  Phase = "final reads"
	PhaseCheck  Phase = "check"
	PhaseStop   Phase = "stop"
	PhaseReport Phase = "report"
	PhaseDone   Phase = "done"
)

// Status describes a run while it goes on. See [Test].Watch.
type Status struct {
	Run         string
	Phase       Phase
	PhaseDetail string        // "3 of 5 nodes up", "waiting for every replica to catch up"
	Elapsed     time.Duration // in this phase
	Limit       time.Duration // of this phase; 0 if it has none
	Ops         OpCounts      // completed so far; Total includes the pending ones
	Rate        float64       // completions per second over the last second
	Latency     Latency       // over the last second or so
	Waiting     int           // workers that have had no answer for longer than 300 ms, plus the regions' Allowance
	Nodes       []NodeStatus
	Faults      []history.Strike // the active ones
	Checked     int              // keys checked, in PhaseCheck
	ToCheck     int
	Found       bool // something is proven to be wrong; before PhaseCheck only with Test.Preview or FailFast
	// Warning is the latest reason to expect that the run will be inconclusive, or "".
	Warning string
	Wait    WaitStatus
	// FaultsOver counts those of the FaultsPlanned that were healed or skipped. Both are 0 before the load.
	FaultsOver, FaultsPlanned int

	began   time.Time // when the phase began
	cluster Cluster
	lanes   *lanes
}

// NodeStatus describes a node while a run goes on.
type NodeStatus struct {
	Name   string
	Leader bool
	State  RunState // "" if it is not known
	Faults []string // the names of the active faults that affect it
}

// watcher follows the nodes during the load. It calls Test.Watch, if there is one, with the [Status] of the run, and
// records who leads if the target does not report that. It does both from one goroutine.
type watcher struct {
	run    *run
	events chan func(*Status)
	over   chan struct{}
	done   sync.WaitGroup
	pids   atomic.Pointer[[]int] // of the nodes' processes, when they were last asked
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
	pids := make([]int, len(nodes))
	_ = AtOnce(len(nodes), func(i int) error {
		n := w.run.nodes[i]
		nodes[i] = NodeStatus{Name: n.Name(), Leader: slices.Contains(leaders, n.Name())}
		if p, ok := n.(ProcessInspector); ok {
			state, _ := contain.Call(ctx, 0, p.ProcessState)
			nodes[i].State, pids[i] = state.State, state.PID
		}
		return nil
	})
	w.pids.Store(new(slices.DeleteFunc(pids, func(pid int) bool { return pid == 0 })))
	return nodes
}

func (w *watcher) fill(s *Status, nodes []NodeStatus) {
	s.Elapsed, s.Found = time.Since(s.began), w.run.found.Load()
	w.run.meter.fill(s)
	w.run.waiting.fill(s)
	s.Faults, s.Nodes = nil, nil
	if !s.watchesLoad() {
		return
	}
	faults := make(map[string][]string) // by node
	if s.lanes != nil {
		strikes := s.lanes.snapshot()
		s.FaultsOver, s.FaultsPlanned = 0, len(strikes)
		for _, strike := range strikes {
			if strike.State != history.Planned && strike.State != history.Injected {
				s.FaultsOver++
			}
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

// meter counts operations for [Status], while the load runs. The results are computed from the history instead.
type meter struct {
	allowance time.Duration // see [Regions.Allowance]

	mu      sync.Mutex
	counts  OpCounts
	recent  []time.Duration // a sample of the latencies of successful operations since last
	seen    int             // how many successful operations there were since last
	last    time.Time       // when rate and latency were computed
	lastEnd int             // completions until then
	rate    float64
	latency Latency
	waiting map[int]time.Time // since when a worker has had no answer
}

const meterSample = 2048

func (m *meter) invoked(worker int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.counts.Total++
	if m.waiting == nil {
		m.waiting = make(map[int]time.Time)
	}
	if m.waiting[worker].IsZero() {
		m.waiting[worker] = time.Now()
	}
}

func (m *meter) completed(worker int, op history.Op, took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if op.Answered() {
		m.waiting[worker] = time.Time{}
	}
	facts.CountOutcome(&m.counts, op.Type, op.Hung, op.ConditionFailed, op.Aborted, op.Abandoned)
	if op.Type != history.OK {
		return
	}
	if len(m.recent) < meterSample {
		m.recent = append(m.recent, took)
	} else {
		m.recent[m.seen%meterSample] = took
	}
	m.seen++
}

// fill sets the counts so far, the rate and latency over about the last second, and how many workers wait.
func (m *meter) fill(s *Status) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	s.Waiting = 0
	for _, since := range m.waiting {
		if !since.IsZero() && now.Sub(since) > facts.Patience+m.allowance {
			s.Waiting++
		}
	}
	if m.last.IsZero() {
		m.last = now
	}
	if since := now.Sub(m.last); since >= time.Second {
		ended := m.counts.OK + m.counts.Fail + m.counts.Info
		m.rate = float64(ended-m.lastEnd) / since.Seconds()
		m.latency = Latency(latency.Of(m.recent))
		m.last, m.lastEnd, m.recent, m.seen = now, ended, m.recent[:0], 0
	}
	s.Ops, s.Rate, s.Latency = m.counts, m.rate, m.latency
}
