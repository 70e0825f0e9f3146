package workloads

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/gen"
)

// QueueClient puts values into queues and takes them out by key. A revision is the position in the system's own order
// at which the call was served, or 0 if the system has none.
type QueueClient interface {
	// Enqueue puts the value into the queue.
	Enqueue(ctx context.Context, key string, value int64) (revision int64, err error)
	// Dequeue takes a value out of the queue, or returns found = false if the queue is empty.
	Dequeue(ctx context.Context, key string) (value int64, found bool, revision int64, err error)
}

// QueueCreator is an optional interface of a [QueueClient] whose system has to create a queue before its first use.
type QueueCreator interface {
	// CreateQueue creates an empty queue, unless it exists.
	CreateQueue(ctx context.Context, key string) error
}

// Queue is the workload of queues that are first in, first out. The history has enqueue (a value unique to the run) and
// dequeue (its result nil if the queue was empty).
//
// Queues stay short, and the last calls to each queue are dequeues: an empty queue shows which values were lost.
func Queue() harness.Workload {
	return queueWorkload("queue", "enqueue unique values and dequeue them in FIFO order",
		queue.Checker(harness.Budget{}))
}

// UnorderedQueue is the workload of queues whose values may come out in any order. Its calls are those of [Queue].
func UnorderedQueue() harness.Workload {
	return queueWorkload("unordered-queue", "enqueue unique values and dequeue them in any order",
		unorderedQueue.Checker(harness.Budget{}))
}

func queueWorkload(name, doc string, checker harness.Checker) harness.Workload {
	return harness.Workload{
		Name:         name,
		Doc:          doc,
		Details:      "Duplicates do not break `durable`, so require that guarantee to test at-least-once delivery.",
		Datatype:     "queue",
		New:          newQueue,
		Invoke:       invoker(invokeQueue),
		Accepts:      accepts[QueueClient](name),
		Kinds:        []string{enqueue, dequeue},
		Contract:     fromZero(queueContract),
		ContractFrom: queueContract,
		Checker:      checker,
		Precreate:    queueCreations,
	}
}

// queueLife is how many calls a queue gets. A dequeue without an answer may have taken any later element of its queue,
// so that one of them could be lost without a trace: the shorter the life, the fewer there are.
const queueLife = 40

// queuesInUse is the default number of queues that are in use at a time.
const queuesInUse = 5

// createQueue is the name of a call that is never recorded.
const createQueue = "create"

func queueCreations(load harness.Load, operations int) []harness.Call {
	// The first and the last queue in each position of the ring get fewer calls than the others.
	calls := make([]harness.Call, operations/queueLife+2*cmp.Or(load.Keys, queuesInUse))
	for i := range calls {
		calls[i] = harness.Call{F: createQueue, Key: keyName(i)}
	}
	return calls
}

func newQueue(load harness.Load) (calls, final harness.Generator) {
	q := &queueCalls{ring: newKeyring(load, queuesInUse, queueLife)}
	return gen.Func(q.next), gen.Seq(gen.Func(q.drain), finalReads(q.ring, load, 1, dequeueKey))
}

// queueCalls is the state of a run's calls.
type queueCalls struct {
	ring     *keyring
	enqueued int64 // the last value enqueued; the next one is new to the run
}

// spareDequeues are the calls that a key keeps for dequeues beyond the expected number of values, because some dequeues
// fail.
const spareDequeues = queueLife / 10

// next enqueues or dequeues with equal chances, as long as enough calls are left to empty the queue.
func (q *queueCalls) next(ask harness.Ask) (harness.Call, bool) {
	k := q.ring.pick(ask.Rand)
	if k.left > k.length+spareDequeues && ask.Rand.IntN(2) == 0 {
		k.length++
		q.enqueued++
		return harness.Call{F: enqueue, Key: k.name(), Value: q.enqueued}, true
	}
	k.length = max(k.length-1, 0)
	return dequeueKey(k.number), true
}

// drain dequeues what the queues in use are expected to hold, and some more. A queue holds more than expected if dequeues have
// failed, and the harness then repeats its final dequeue.
func (q *queueCalls) drain(harness.Ask) (harness.Call, bool) {
	for _, k := range q.ring.keys {
		if k != nil && k.length > -spareDequeues {
			k.length--
			return dequeueKey(k.number), true
		}
	}
	return harness.Call{}, false
}

func dequeueKey(number int) harness.Call { return harness.Call{F: dequeue, Key: keyName(number)} }

func invokeQueue(ctx context.Context, client QueueClient, call harness.Call) (harness.Result, error) {
	value, isValue := call.Value.(int64)
	switch {
	case call.F == enqueue && isValue:
		return done(client.Enqueue(ctx, call.Key, value))
	case call.F == dequeue && call.Value == nil:
		return found(client.Dequeue(ctx, call.Key))
	case call.F == createQueue:
		if creator, creates := client.(QueueCreator); creates {
			return harness.Result{}, creator.CreateQueue(ctx, call.Key)
		}
		return harness.Result{}, nil
	}
	return harness.Result{}, badCall("queue", call)
}

// queue is first in, first out. Its state is a text with a line for each element.
var queue = linearizable.Datatype[string]{
	Name: "queue",
	Doc:  "a FIFO queue per key; supports enqueue and dequeue (nil if the queue is empty)",
	Ops: []linearizable.Op{
		{F: enqueue, Kind: linearizable.Enqueue, IgnoresResult: true},
		{F: dequeue, Kind: linearizable.Dequeue, Phrase: dequeuePhrase},
	},
	Apply: func(elements string, op linearizable.Operation) (string, bool) {
		first, rest, some := strings.Cut(elements, "\n")
		switch {
		case op.F == enqueue:
			return elements + linearizable.Line(op.Input), true
		case !some:
			return elements, op.Pending || op.Output == nil
		}
		return rest, op.Pending || first+"\n" == linearizable.Line(op.Output)
	},
	Explain: func(c linearizable.Counterexample) (anomaly, sentence string) {
		elements := queueElements(&c)
		if anomaly, sentence = explainElements(&c, elements); anomaly == "" {
			anomaly, sentence = explainOrder(&c, elements)
		}
		return anomaly, sentence + tooFewTakers(&c, anomaly)
	},
}

// bag is the state of a queue whose elements come out in any order.
type bag struct {
	elements string // a line for each, sorted
	// taken is how many elements pending dequeues took. Which ones is open until a dequeue finds the queue empty.
	taken int
}

var unorderedQueue = linearizable.Datatype[bag]{
	Name: "unordered-queue",
	Doc:  "a queue per key that may deliver elements in any order; supports enqueue and dequeue",
	Noun: "queue",
	Ops: []linearizable.Op{
		{F: enqueue, Kind: linearizable.Enqueue, IgnoresResult: true},
		{F: dequeue, Kind: linearizable.DequeueAny, Phrase: dequeuePhrase},
	},
	Apply: func(b bag, op linearizable.Operation) (bag, bool) {
		elements := slices.Collect(strings.Lines(b.elements))
		switch {
		case op.F == enqueue:
			elements = append(elements, linearizable.Line(op.Input))
			slices.Sort(elements)
		case op.Pending:
			return bag{b.elements, b.taken + 1}, true
		case op.Output == nil:
			return bag{taken: b.taken - len(elements)}, len(elements) <= b.taken
		default:
			i := slices.Index(elements, linearizable.Line(op.Output))
			if i < 0 {
				return b, false
			}
			elements = slices.Delete(elements, i, i+1)
		}
		return bag{strings.Join(elements, ""), b.taken}, true
	},
	Explain: func(c linearizable.Counterexample) (anomaly, sentence string) {
		if anomaly, sentence = explainElements(&c, queueElements(&c)); anomaly == "" {
			return linearizable.NonLinearizable, ""
		}
		return anomaly, sentence + tooFewTakers(&c, anomaly)
	},
}

// tooFewTakers says that a lost element may as well be another one, if dequeues without an answer are part of the proof.
func tooFewTakers(c *linearizable.Counterexample, anomaly string) string {
	end := 0 // the last completion of a dequeue
	for i := range c.Ops {
		if op := &c.Ops[i]; op.F == dequeue && !op.Pending {
			end = max(end, op.Return)
		}
	}

	takers := 0
	for i := range c.Ops {
		if op := &c.Ops[i]; op.F == dequeue && op.Pending && op.Call < end {
			takers++
		}
	}
	if takers == 0 || anomaly != linearizable.LostWrite {
		return ""
	}
	return fmt.Sprintf(" %d elements are missing, but indeterminate dequeues can account for only %d.", takers+1, takers)
}

// queueElement is an element with the operations that enqueued and dequeued it, by invocation.
type queueElement struct{ in, out []*linearizable.Operation }

// deliveries says who dequeued the element, and when.
func (e *queueElement) deliveries() string {
	var all []string
	for _, out := range e.out {
		all = append(all, out.String())
	}
	return strings.Join(all, ", and ")
}

// queueElements returns the elements of a counterexample that were enqueued or dequeued, in this order.
func queueElements(c *linearizable.Counterexample) []*queueElement {
	var all []*queueElement
	byValue := map[any]*queueElement{}
	for i := range c.Ops {
		op := &c.Ops[i]
		value := linearizable.Identity(op.Input)
		if op.F == dequeue {
			value = linearizable.Identity(op.Output)
		}
		if value == nil {
			continue // a dequeue that found the queue empty, or is pending
		}
		e := byValue[value]
		if e == nil {
			e = &queueElement{}
			byValue[value], all = e, append(all, e)
		}
		if op.F == enqueue {
			e.in = append(e.in, op)
		} else {
			e.out = append(e.out, op)
		}
	}
	return all
}

// explainElements looks for an element that comes out of nowhere or too often, and then for a dequeue that wrongly
// found the queue empty. If it finds neither, every element was enqueued.
func explainElements(c *linearizable.Counterexample, elements []*queueElement) (anomaly, sentence string) {
	for _, e := range elements {
		if len(e.in) > 0 && len(e.out) > len(e.in) {
			return linearizable.DuplicateDelivery, fmt.Sprintf("Element %s was enqueued %s but dequeued %s. %s.",
				linearizable.Spell(e.in[0].Input), linearizable.Times(len(e.in)), linearizable.Times(len(e.out)), upper(e.deliveries()))
		}
		for _, out := range e.out {
			anomaly, sentence = c.Unwritten(out, func(op *linearizable.Operation) bool {
				return op.F == enqueue && linearizable.Same(op.Input, out.Output)
			})
			if anomaly != "" {
				return anomaly, sentence
			}
		}
	}
	for i := range c.Ops {
		if op := &c.Ops[i]; op.F == dequeue && op.Output == nil && !op.Pending {
			return explainEmpty(c, op, elements)
		}
	}
	return "", ""
}

// begin says what an operation did, at the beginning of a sentence.
func begin(op *linearizable.Operation) string { return upper(op.String()) }

func upper(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// explainEmpty finds an element that was in the queue when a dequeue found it empty.
func explainEmpty(c *linearizable.Counterexample, empty *linearizable.Operation,
	elements []*queueElement) (anomaly, sentence string) {
	for _, e := range elements {
		at := slices.IndexFunc(e.in, func(in *linearizable.Operation) bool { return in.Precedes(empty) })
		if at < 0 || len(e.out) > 0 && e.out[0].Call < empty.Return {
			continue
		}
		sentence = fmt.Sprintf("A dequeue returned no element while %s was still in the queue. %s, %s.", linearizable.Spell(e.in[0].Input),
			begin(empty), empty.After(e.in[at]))
		if len(e.out) > 0 {
			return linearizable.FalseEmpty, fmt.Sprintf("%s Later, %s.", sentence, e.deliveries())
		}
		if everDequeued(c, e) {
			return linearizable.FalseEmpty, sentence + " The element was dequeued later."
		}
		if other := withheld(c, empty); other != nil {
			return linearizable.FalseEmpty, fmt.Sprintf("%s The queue also held %s, which was dequeued later.", sentence, linearizable.Spell(other))
		}
		return linearizable.LostWrite, sentence + " The element was never dequeued."
	}
	return linearizable.FalseEmpty, ""
}

// withheld returns an element that was in the queue when a dequeue found it empty, and first came out later, or nil. Such a dequeue
// does not prove that any other element is lost.
func withheld(c *linearizable.Counterexample, empty *linearizable.Operation) any {
	enqueues := map[any]int{} // an element that was enqueued twice may have been absent in between
	for op := range c.History {
		if op.F == enqueue && !op.Failed {
			enqueues[linearizable.Identity(op.Input)]++
		}
	}

	held := map[any]bool{}
	for op := range c.History {
		switch element := linearizable.Identity(op.Output); {
		case op.Pending || op.Failed:
		case op.F == enqueue && op.Precedes(empty):
			input := linearizable.Identity(op.Input)
			held[input] = enqueues[input] == 1
		case op.F == dequeue && held[element] && empty.Precedes(op):
			return op.Output
		case op.F == dequeue:
			delete(held, element)
		}
	}
	return nil
}

// everDequeued reports whether an element came out at any time, also after the end of the counterexample.
func everDequeued(c *linearizable.Counterexample, e *queueElement) bool {
	for op := range c.History {
		if op.F == dequeue && linearizable.Same(op.Output, e.in[0].Input) {
			return true
		}
	}
	return false
}

// explainOrder finds two elements that were enqueued one after the other, of which the second came out first or alone.
func explainOrder(c *linearizable.Counterexample, elements []*queueElement) (anomaly, sentence string) {
	anomaly = linearizable.NonLinearizable
	for _, a := range elements {
		for _, b := range elements {
			if len(b.out) == 0 || !a.in[0].Precedes(b.in[0]) {
				continue
			}
			first, second := linearizable.Spell(a.in[0].Input), linearizable.Spell(b.in[0].Input)
			proof := fmt.Sprintf("%s had completed %s, but %s", upper(a.in[0].Title()), a.in[0].Before(b.in[0]), b.out[0])
			switch {
			case len(a.out) == 0 && everDequeued(c, a):
				return linearizable.Reordered, fmt.Sprintf("Element %s was enqueued before %s but dequeued after it. %s.", first, second, proof)
			case len(a.out) == 0 && sentence == "":
				anomaly, sentence = linearizable.LostWrite, fmt.Sprintf("Element %s was never dequeued, although the later element %s was. %s.",
					first, second, proof)
			case len(a.out) > 0 && b.out[0].Precedes(a.out[0]):
				return linearizable.Reordered, fmt.Sprintf("Element %s was enqueued before %s but dequeued after it. %s before %s.",
					first, second, proof, a.out[0])
			}
		}
	}
	return anomaly, sentence
}
