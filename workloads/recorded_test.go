package workloads_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// firstPosition is where the revisions, tokens and offsets of a recording begin, so that none equals a written value.
const firstPosition = 1_000_000

// recording runs the calls of a workload on a correct fake, one at a time. Without concurrency, each call has one possible result.
type recording struct {
	t        *testing.T
	workload harness.Workload
	load     harness.Load
	rng      *rand.Rand
	began    time.Time
	store    *store
	lessor   *renewer
	clients  []harness.Client // by worker
	history  history.History
}

// validHistory returns a valid history of a workload, with its final reads.
func validHistory(t *testing.T, w harness.Workload, calls int) (h history.History) {
	synctest.Test(t, func(t *testing.T) {
		r := newRecording(t, w)
		load, final := w.New(r.load)
		for i := range calls {
			r.call(load, i%len(r.clients), false)
		}
		for worker := range r.clients {
			for final != nil && r.call(final, worker, true) {
			}
		}
		h = r.history
	})
	return h
}

func newRecording(t *testing.T, w harness.Workload) *recording {
	r := &recording{
		t: t, workload: w, load: load(0), rng: rand.New(rand.NewPCG(1, 1)), began: time.Now(), store: newStore(),
		lessor: &renewer{lessor: lessor{times: 1, holder: map[string]int{}, until: map[string]time.Duration{}}},
	}
	r.load.Nodes = []string{"n1", "n2", "n3"}
	r.store.revision = firstPosition
	logs := &logServer{first: firstPosition, logs: map[string][][2]int64{}}

	for worker := range r.load.Workers {
		for _, client := range []harness.Client{r.store, r.lessor, &logClient{logNode: logNode{server: logs}}} {
			if len(r.clients) == worker && w.Accepts(client) == nil {
				r.clients = append(r.clients, client)
			}
		}
	}
	if len(r.clients) == 0 {
		t.Fatalf("add the methods of %s to the fake: %v", w.Name, w.Accepts(r.store))
	}
	return r
}

// call records the next call of a worker. It returns false if there is none.
func (r *recording) call(calls harness.Generator, worker int, final bool) bool {
	node := r.load.Nodes[worker%len(r.load.Nodes)]
	call, more := calls.Next(harness.Ask{Worker: worker, Node: node, Now: time.Since(r.began), Rand: r.rng})
	if !more {
		return false
	}
	time.Sleep(10 * time.Millisecond)

	index := 2 * len(r.history.Pairs)
	p := history.Pair{Index: index, End: index + 1, Process: worker, Node: node, F: call.F, Key: call.Key, Input: call.Value, Final: final}
	p.Call = time.Since(r.began)
	p.Due = p.Call
	r.store.worker = worker
	r.lessor.worker = worker
	r.lessor.now = p.Call
	result, err := r.workload.Invoke(r.t.Context(), r.clients[worker], call)
	p.Return = time.Since(r.began) + time.Millisecond

	switch {
	case err == nil:
		p.Outcome = history.OK
		p.Output = normal(result.Value)
	case errors.Is(err, harness.ErrNotApplied):
		p.Outcome = history.Fail
		p.ConditionFailed = errors.Is(err, harness.ErrConditionFailed)
		p.Error = fmt.Sprint(err)
	default:
		r.t.Fatalf("%s: %v", call.F, err)
	}
	r.history.Pairs = append(r.history.Pairs, p)

	if observer, observes := calls.(harness.Observer); observes {
		observer.Observe(worker, call, history.Op{Type: p.Outcome, F: p.F, Key: p.Key, Value: p.Output, ConditionFailed: p.ConditionFailed})
	}
	return true
}
