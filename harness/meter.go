package harness

import (
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/latency"
)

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
	m.counts.end(op.Type, op.Hung, op.ConditionFailed, op.Aborted)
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
		if !since.IsZero() && now.Sub(since) > patience+m.allowance {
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

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func duration(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }
