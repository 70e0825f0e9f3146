package workloads_test

import (
	"context"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

// lessor has locks whose leases last some times as long as was asked for.
type lessor struct {
	times  float64
	now    time.Duration
	worker int
	holder map[string]int
	until  map[string]time.Duration
}

func (*lessor) Close() error { return nil }

func (l *lessor) Lease(_ context.Context, key string, length time.Duration) (int64, bool, error) {
	maps.DeleteFunc(l.holder, func(_ string, worker int) bool { return worker == l.worker }) // it falls silent about that one
	if l.now < l.until[key] {
		return 0, false, nil
	}
	l.holder[key], l.until[key] = l.worker, l.now+time.Duration(l.times*float64(length))
	return int64(l.now), true, nil
}

func (l *lessor) EndLease(_ context.Context, key string) error {
	if worker, held := l.holder[key]; !held || worker != l.worker {
		return harness.ErrConditionFailed
	}
	delete(l.until, key)
	return nil
}

func TestLease(t *testing.T) {
	w := workloads.Lease()
	if w.Accepts(&lessor{}) != nil || w.Accepts(poor{}) == nil {
		t.Error("it does not tell its clients from others")
	}
	for times, want := range map[float64]string{1: "", 0.9: "split lock", 100: "stuck lock"} {
		l := &lessor{times: times, holder: map[string]int{}, until: map[string]time.Duration{}}
		calls, _ := w.New(load(0))
		var h history.History
		for i, call := range take(t, calls, 1, 3000) {
			l.worker, l.now = i%10, l.now+10*time.Millisecond
			result, err := w.Invoke(t.Context(), l, call)
			p := history.Pair{Index: 2 * i, End: 2*i + 1, Process: l.worker, F: call.F, Key: call.Key, Input: call.Value,
				Output: result.Value, Outcome: history.OK, Call: l.now, Return: l.now + time.Millisecond}
			if err != nil {
				p.Outcome, p.ConditionFailed = history.Fail, true
			}
			h.Pairs = append(h.Pairs, p)
		}
		v, err := w.Checker.Check(t.Context(), h)
		if err != nil || want == "" && v.Validity != harness.Valid || want != "" && (len(v.Anomalies) != 1 || v.Anomalies[0].Name != want) {
			t.Errorf("leases of %v times their length: %s, %s, %v", times, v.Validity, v.Reason, err)
		}
	}
}

// renewer is a lessor that renews leases. If it is sloppy, it does not notice that one has expired.
type renewer struct {
	lessor
	isSloppy bool
}

func (r *renewer) RenewLease(_ context.Context, key string, length time.Duration) error {
	if worker, held := r.holder[key]; !r.isSloppy && (!held || worker != r.worker || r.now >= r.until[key]) {
		return harness.ErrConditionFailed
	}
	r.until[key] = r.now + length
	return nil
}

func TestRenewedLeaseFindsARenewalOfAnExpiredLease(t *testing.T) {
	w := workloads.RenewedLease()
	if w.Accepts(&renewer{}) != nil || w.Accepts(&lessor{}) == nil {
		t.Error("it does not tell its clients from others")
	}
	for isSloppy, want := range map[bool]harness.Validity{false: harness.Valid, true: harness.Invalid} {
		r := &renewer{lessor{times: 1, holder: map[string]int{}, until: map[string]time.Duration{}}, isSloppy}
		calls, _ := w.New(load(0))
		rng := rand.New(rand.NewPCG(1, 0))
		var h history.History
		for i := range 2000 {
			r.worker = i % 10
			r.now += 10 * time.Millisecond
			call, _ := calls.Next(harness.Ask{Worker: r.worker, Now: r.now, Rand: rng})
			result, err := w.Invoke(t.Context(), r, call)
			p := history.Pair{Index: 2 * i, End: 2*i + 1, Process: r.worker, F: call.F, Key: call.Key, Input: call.Value,
				Output: result.Value, Outcome: history.OK, Call: r.now, Return: r.now + time.Millisecond}
			if err != nil {
				p.Outcome = history.Fail
				p.ConditionFailed = true
			}
			calls.(harness.Observer).Observe(r.worker, call, history.Op{Type: p.Outcome, Value: p.Output})
			h.Pairs = append(h.Pairs, p)
		}
		if v, err := w.Checker.Check(t.Context(), h); err != nil || v.Validity != want {
			t.Errorf("sloppy %t: %s, %s, %v", isSloppy, v.Validity, v.Reason, err)
		}
	}
}
