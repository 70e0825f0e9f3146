package facts

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// An indeterminate dequeue could explain the loss of an element on the other nodes.
func TestAnEmptyDequeueOfADamagedNodeIsRemovedAndNotMadeIndeterminate(t *testing.T) {
	dequeue := func(node string, element any) history.Pair {
		return history.Pair{F: "dequeue", Node: node, Output: element, Outcome: history.OK, End: 1, Call: 2 * time.Second, Return: 3 * time.Second}
	}
	d := Damage{{Start: time.Second, Damaged: []string{"n1"}}}
	h := history.History{Pairs: []history.Pair{dequeue("n1", nil), dequeue("n1", int64(7)), dequeue("n2", nil)}}

	masked := d.Hide(h, Mask{Writes: true}).Pairs
	if len(masked) != 2 || masked[0].Outcome != history.Info || masked[1].Node != "n2" || masked[1].Outcome != history.OK {
		t.Errorf("the masked history is %+v", masked)
	}
}
