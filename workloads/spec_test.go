package workloads

import (
	"testing"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestDatatypes compares what the datatypes say about themselves with their Apply.
func TestDatatypes(t *testing.T) {
	if testing.Short() {
		t.Skip("checks each datatype against many random histories")
	}
	type op = linearizable.Operation
	registerOps := []op{
		{F: write, Input: 1}, {F: write, Input: 2}, {F: read}, {F: read, Output: 1}, {F: read, Output: 2}, {F: del},
	}
	casOps := append([]op{
		{F: cas, Input: []int{1, 2}}, {F: cas, Input: []int{2, 1}}, {F: cas, Input: []int{1, 3}}, {F: cas, Input: []int{1, 2}, Mismatch: true},
	}, registerOps...)
	queueOps := []op{
		{F: enqueue, Input: 1}, {F: enqueue, Input: 2}, {F: enqueue, Input: 3}, {F: dequeue}, {F: dequeue, Output: 1},
		{F: dequeue, Output: 2}, {F: dequeue, Output: 3},
	}
	cases := []struct {
		name     string
		verify   func(...op) error
		examples []op
	}{
		{"register", register.Verify, registerOps},
		{"cas-register", casRegister.Verify, casOps},
		{"versioned-register", versionedRegister.Verify, []op{
			{F: write, Input: 1, Output: 1}, {F: write, Input: 2}, {F: read}, {F: read, Output: []int{1, 1}},
			{F: read, Output: []int{2, 7}}, {F: cas, Input: []int{1, 2}}, {F: cas, Input: []int{1, 2}, Mismatch: true},
			{F: del, Output: 3},
		}},
		{"append", list.Verify, []op{
			{F: push, Input: 1}, {F: push, Input: 2}, {F: read, Output: []int{}}, {F: read, Output: []int{1}},
			{F: read, Output: []int{2}}, {F: read, Output: []int{1, 2}}, {F: read, Output: []int{2, 1}},
			{F: read, Output: []int{1, 1}},
		}},
		{"text", text.Verify, []op{
			{F: write, Input: "a"}, {F: push, Input: "b"}, {F: read}, {F: read, Output: "a"}, {F: read, Output: "ab"}, {F: read, Output: "ba"},
		}},
		{"set", growingSet.Verify, []op{
			{F: add, Input: 1}, {F: add, Input: 2}, {F: read, Output: []int{}}, {F: read, Output: []int{1}},
			{F: read, Output: []int{2}}, {F: read, Output: []int{1, 2}}, {F: read, Output: []int{2, 1}},
			{F: read, Output: []int{1, 1}},
		}},
		{"queue", queue.Verify, queueOps},
		{"unordered-queue", unorderedQueue.Verify, queueOps},
		{"lock", lock.Verify, []op{{F: acquire}, {F: acquire, Output: false}, {F: release}, {F: release, Mismatch: true}}},
		{"fenced-lock", fencedLock.Verify, []op{
			{F: acquire, Output: 1}, {F: acquire, Output: 2}, {F: acquire, Output: 3}, {F: acquire, Output: false}, {F: release},
			{F: release, Mismatch: true}, {F: acquire, Output: []any{[]any{"fence", 2}}},
		}},
		{"counter", counter.Verify, []op{
			{F: add, Input: 1}, {F: add, Input: 2}, {F: read, Output: 0}, {F: read, Output: 1}, {F: read, Output: 2},
			{F: read, Output: 3},
		}},
		{"counter that goes down", counter.Verify, []op{
			{F: add, Input: 1}, {F: add, Input: -1}, {F: read, Output: 0}, {F: read, Output: 1}, {F: read, Output: -1},
		}},
		{"mutable-set", mutableSet.Verify, []op{
			{F: add, Input: 1}, {F: add, Input: 2}, {F: add, Input: 1, Output: true}, {F: remove, Input: 1},
			{F: remove, Input: 2, Output: false}, {F: contains, Input: 1, Output: true}, {F: read, Output: []int{}},
			{F: read, Output: []int{1}}, {F: read, Output: []int{2}}, {F: read, Output: []int{2, 1}}, {F: read, Output: []int{1, 1}},
		}},
		{"member-set", memberSet.Verify, []op{
			{F: add, Input: 1}, {F: add, Input: 1, Output: true}, {F: add, Input: 1, Output: false}, {F: remove, Input: 1},
			{F: remove, Input: 1, Output: true}, {F: remove, Input: 1, Output: false}, {F: contains, Input: 1, Output: true},
			{F: contains, Input: 1, Output: false}, {F: add, Input: 2}, {F: contains, Input: 2, Output: false},
		}},
	}
	for _, c := range testtier.QuickSample(3, cases) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if err := c.verify(c.examples...); err != nil {
				t.Error(err)
			}
		})
	}
}
