package workloads_test

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

// oneAfterAnother returns a history of successful operations that do not overlap.
func oneAfterAnother(pairs ...history.Pair) history.History {
	for i := range pairs {
		p := &pairs[i]
		p.Outcome = history.OK
		p.Index = 2 * i
		p.End = p.Index + 1
		p.Call = time.Duration(p.Index) * time.Millisecond
		p.Return = time.Duration(p.End) * time.Millisecond
	}
	return history.History{Pairs: pairs, Lines: 2 * len(pairs)}
}

// Each history has a write, an anomaly that exactly-once allows, and a final read of some elements.
func TestExactlyOnceInSetsTransactionsAndLogs(t *testing.T) {
	const value = int64(7)
	txn := func(f string, v any) []any { return []any{[]any{f, "k", v}} }
	histories := map[string]func(final []int64) history.History{
		"set": func(final []int64) history.History {
			return oneAfterAnother(
				history.Pair{F: "add", Key: "k", Input: value},
				history.Pair{F: "read", Key: "k", Output: []int64{}},
				history.Pair{F: "read", Key: "k", Output: final, Final: true})
		},
		"list-append": func(final []int64) history.History {
			return oneAfterAnother(
				history.Pair{F: "txn", Input: txn("append", value), Output: txn("append", value)},
				history.Pair{F: "txn", Input: txn("r", nil), Output: txn("r", []int64{})},
				history.Pair{F: "txn", Input: txn("r", nil), Output: txn("r", final), Final: true})
		},
		"log": func(final []int64) history.History {
			records := []any{[]int64{1, 8}}
			for i, element := range final {
				records = append(records, []int64{int64(2 + i), element})
			}
			return oneAfterAnother(
				history.Pair{F: "append", Key: "k", Input: value, Output: int64(2)},
				history.Pair{F: "append", Key: "k", Input: int64(8), Output: int64(1)},
				history.Pair{F: "subscribe", Key: "k", Input: int64(1), Output: int64(1), Final: true},
				history.Pair{F: "poll", Key: "k", Input: int64(100), Output: records, Final: true})
		},
	}

	for name, endingWith := range histories {
		w, _ := workloads.ByName(name)
		for want, final := range map[harness.Validity][]int64{harness.Allowed: {value}, harness.Invalid: {value, value}} {
			rec := harness.Recorded{Info: harness.RunInfo{Promises: []harness.Guarantee{harness.ExactlyOnce}}, History: endingWith(final)}
			if res := harness.Judge(t.Context(), rec, w.Checker, harness.Budget{}); res.Verdict != want {
				t.Errorf("%s with %v is %s (%s), want %s", name, final, res.Verdict, res.Reason, want)
			}
		}
	}
}
