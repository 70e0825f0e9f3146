package flawed

import (
	"cmp"
	"encoding/json"
	"net/http"
	"os"
	"sync/atomic"
	"time"
)

type primary struct {
	*node
	hasRestarted bool
	sent         map[string]int // how many records each follower has been sent; guarded by mu
}

// The requests of followers.
type (
	forwarded struct {
		Record record
		SentAt time.Time
	}
	fetch struct {
		Follower string
		From     int
	}
)

func startPrimary(n *node, routes *http.ServeMux) *primary {
	p := &primary{node: n, hasRestarted: n.length() > 0, sent: map[string]int{}}
	if p.hasRestarted && p.flaw == SwallowsAfterRestart {
		p.sleep(slowRestart)
	}
	routes.HandleFunc("POST /forward", p.serveForwarded)
	routes.HandleFunc("POST /fetch", p.serveFetch)
	routes.HandleFunc("POST /compact", func(w http.ResponseWriter, _ *http.Request) { succeeded(w, p.compact()) })
	routes.HandleFunc("POST /subscribe", func(http.ResponseWriter, *http.Request) { <-p.alive.Done() })
	return p
}

func (*primary) refresh() error { return nil }

func (p *primary) write(r record) error {
	switch {
	case p.flaw == SwallowsAfterRestart && p.hasRestarted:
		return nil
	case p.flaw == RejectsSlowSyncs:
		return orIfLate(func() error { return p.store(r) }, reject)
	case p.flaw == SleepsToSynchronize:
		return p.store(p.handOver(r))
	case p.flaw == RejectsSlowWork:
		return cmp.Or(p.store(r), p.index())
	}
	return p.store(r)
}

// handOver passes a record through another goroutine, and returns the zero record if that one is delayed.
func (p *primary) handOver(r record) record {
	var buffer atomic.Pointer[record]
	buffer.Store(&r)
	taken := make(chan record, 1)
	go func() {
		// A stall selects few call sites, so this passes several. Under the supervisor, they are system calls, and the stall must last
		// until Go's runtime gives up on the blocked thread.
		for range 10 {
			_, _ = p.Journal.Write(nil)
			_, _ = os.ReadFile(os.DevNull)
		}
		p.WallClock()
		taken <- *buffer.Load()
	}()
	time.Sleep(time.Millisecond)
	buffer.Store(&record{})
	return <-taken
}

// index stands for a computation with a deadline. It makes system calls, because only those take time in a simulation.
func (p *primary) index() error {
	const steps, deadline = 200, 15 * time.Millisecond
	began := time.Now()
	for range steps {
		_, _ = p.Journal.Write(nil)
	}
	time.Sleep(time.Millisecond) // a simulated process is throttled only when it waits
	if time.Since(began) > deadline {
		return errRejected
	}
	return nil
}

func (p *primary) serveForwarded(w http.ResponseWriter, r *http.Request) {
	const oldestWrite = 10 * time.Second
	var request forwarded
	if !succeeded(w, json.NewDecoder(r.Body).Decode(&request)) {
		return
	}
	if p.flaw != TrustsTimestamps || p.WallClock().Sub(request.SentAt) < oldestWrite {
		succeeded(w, p.write(request.Record))
	}
}

func (p *primary) serveFetch(w http.ResponseWriter, r *http.Request) {
	var request fetch
	if !succeeded(w, json.NewDecoder(r.Body).Decode(&request)) {
		return
	}

	defer p.mu.lock()()
	records := p.journal.records
	if p.flaw == RemembersPositions {
		request.From = p.sent[request.Follower]
	}
	p.sent[request.Follower] = len(records)
	_ = json.NewEncoder(w).Encode(records[min(request.From, len(records)):]) // the follower may have given up
}

// compact does nothing unless it is flawed, because every record is live.
func (p *primary) compact() error {
	const rewriteTime = 2 * time.Second
	defer p.mu.lock()()
	switch p.flaw {
	case CompactsTooMuch:
		clear(p.journal.records)
	case CompactsInPlace:
		if err := p.journal.rewrite(nil); err != nil {
			return err
		}
		p.sleep(rewriteTime)
	default:
		return nil
	}
	return p.journal.rewrite(p.journal.records)
}
