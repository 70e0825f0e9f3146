package linearizable

import "testing"

// The checker needs this proof when it runs out of time to look past the first wrong response.
func TestAWrongEmptyResponseNeitherProvesNorHidesALoss(t *testing.T) {
	var ops []Operation
	add := func(kind Kind, input, output any) {
		ops = append(ops, Operation{op: &Op{Kind: kind}, Input: input, Output: output, Call: 2 * len(ops), Return: 2*len(ops) + 1})
	}
	s := &spec{fast: unorderedQueues}

	add(Enqueue, int64(1), nil)
	add(Enqueue, int64(2), nil)
	add(DequeueAny, nil, nil)
	add(DequeueAny, nil, int64(2))
	if s.overdue(ops) == nil || s.provenLoss(ops) != nil {
		t.Errorf("before the queue is drained, %d operations show a missing element and %d prove a loss", len(s.overdue(ops)), len(s.provenLoss(ops)))
	}

	add(DequeueAny, nil, nil)
	if proof := s.provenLoss(ops); len(proof) != 2 || proof[0].Input != int64(1) || proof[1].Call != ops[4].Call {
		t.Errorf("the proof has %d operations; want the enqueue of 1 and the last dequeue", len(proof))
	}
}
