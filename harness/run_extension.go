package harness

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// A swarm may leave hardly a moment without a fault, so that a type of operation, or a node, has too few successes for a verdict. Virtual
// time is cheap, so a simulated load then continues after the heal. The clients keep their connections, because their locks and sessions
// depend on them.

const (
	// longestExtension, plus twice the target's failover time, is how long a load may continue after its faults were healed.
	longestExtension = 30 * time.Second
	extensionPoll    = 250 * time.Millisecond
)

// successes counts the successful operations of a load. It is safe for concurrent use.
type successes struct {
	info *RunInfo

	mu         sync.Mutex
	byKind     []int    // for each of RunInfo.Kinds
	nodes      []string // that have had one
	firstWrite time.Duration
}

func newSuccesses(info *RunInfo) *successes {
	return &successes{info: info, byKind: make([]int, len(info.Kinds)), firstWrite: facts.Never}
}

func (s *successes) add(op history.Op, input any) {
	if op.Type != history.OK {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()

	if i := slices.Index(s.info.Kinds, op.F); i >= 0 {
		s.byKind[i]++
	}
	if !slices.Contains(s.nodes, op.Node) {
		s.nodes = append(s.nodes, op.Node)
	}
	if p := (history.Pair{F: op.F, Input: input, Declared: s.info.Accesses[op.F]}); s.firstWrite == facts.Never && p.Stores() {
		s.firstWrite = time.Since(s.info.Origin)
	}
}

// areEnough reports whether the load meets the coverage rules about its operations and its nodes.
func (s *successes) areEnough(nodes int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.nodes) >= nodes && !slices.ContainsFunc(s.byKind, func(n int) bool { return n < rules.EnoughOK })
}

// haveTested reports whether a fault was active after a write had been acknowledged. Otherwise the faults had nothing to damage, and
// operations after the heal would only make a run look as if it had tested them.
func (s *successes) haveTested(strikes []history.Strike) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.firstWrite != facts.Never && slices.ContainsFunc(strikes, func(strike history.Strike) bool {
		// The effect of an active fault is known only when it is healed.
		return strike.State == history.Injected || strike.State == history.Healed && strike.TookEffect && strike.End > s.firstWrite
	})
}

// extendLoad is called at the end of a simulated load, and returns when its workers may stop. healed is closed when no fault is active.
func (r *run) extendLoad(ctx context.Context, l *load, healed <-chan struct{}) {
	nodes := min(len(r.serving), r.test.Concurrency)
	if len(facts.DamageIn(r.lanes.snapshot())) > 0 { // a damaged node need not serve anything
		nodes = 0
	}
	mayContinue := func() bool {
		isCut, _ := replay.EndsLoad()
		return !isCut && ctx.Err() == nil && r.lost.Err() == nil && l.recorder.Err() == nil && (!l.successes.areEnough(nodes) || r.checkerNeedsMore(l))
	}
	isOver := time.Since(l.origin) >= r.test.TimeLimit || r.isPaced() && !r.caught.Load()
	if !isOver || !l.successes.haveTested(r.lanes.snapshot()) || !mayContinue() {
		return
	}

	r.info.LoadEnd = cmp.Or(r.info.LoadEnd, time.Since(l.origin))
	<-healed
	deadline := time.Now().Add(longestExtension + 2*AboutOf(r.test.Target).Failover)
	for mayContinue() && l.successes.haveTested(r.lanes.snapshot()) && time.Now().Before(deadline) {
		Wait(ctx, extensionPoll)
	}
	r.info.ExtendedUntil = time.Since(l.origin)
}

// checkerNeedsMore asks a [CoverageChecker] about the history so far. Whatever cannot be written or read is reported when the run ends.
func (r *run) checkerNeedsMore(l *load) bool {
	checker, isDemanding := r.test.Workload.Checker.(consistency.CoverageChecker)
	if !isDemanding || l.recorder.Flush() != nil {
		return false
	}
	h, err := readHistory(r.folder.Path(store.HistoryFile))
	h.Strikes = r.lanes.snapshot()
	return err == nil && checker.NeedsMore(h.WithAccesses(r.info.Accesses))
}
