package facts

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// The test of recovery continues for as long as there is a shortfall.
func TestAFunctionThatWasLeftFailingIsAwaited(t *testing.T) {
	op := func(f string, second time.Duration, outcome history.Type) history.Pair {
		at := second * time.Second
		return history.Pair{F: f, Node: "n1", Input: int64(1), Call: at, Return: at, Outcome: outcome}
	}
	for last, want := range map[history.Type]int{history.OK: 0, history.Fail: 1} {
		load := history.History{Pairs: []history.Pair{op("subscribe", 1, history.OK), op("poll", 2, history.OK), op("poll", 3, last)}}
		normal := NormalServiceOf(load, record.RunInfo{Schema: record.RunSchema})

		var test Service
		test.Add(new(op("subscribe", 4, history.OK)), 0)
		shortfalls := normal.Shortfalls(test)
		if _, isFailing := FirstFailing(shortfalls); len(shortfalls) != want || isFailing {
			t.Errorf("after a poll that was %v: %+v", last, shortfalls)
		}

		test.Add(new(op("poll", 5, history.OK)), 0)
		if shortfalls := normal.Shortfalls(test); len(shortfalls) > 0 {
			t.Errorf("after a further poll: %+v", shortfalls)
		}
	}
}
