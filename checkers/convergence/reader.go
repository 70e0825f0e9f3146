package convergence

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// reader sorts a history by objects.
type reader struct {
	steps    Steps
	objects  []*object // in the order of their first use
	byKey    map[string]*object
	replicas []string      // the nodes or, if the history names none, the processes that were read last
	answered []string      // those of them that were read last
	asked    time.Duration // when the last of the reads was called
	healed   time.Duration // when the last fault was over; 0 without faults
	routed   bool          // see [history.Endpoint]
	wiped    bool          // a fault took away the disk of a node, and with it what no other node had heard of

	allowSingle bool // a cluster of one node can be checked
}

// object is what clients did with an object.
type object struct {
	key     string
	changes []step
	last    []step // the last answer of each replica
}

// step is a [Step] with its operation.
type step struct {
	Step
	op    *history.Pair
	since *history.Pair // of an answer: the first of the last reads from which on the replica has always given it
}

// read sorts the operations. It returns why nothing can be judged, or "".
func (r *reader) read(h history.History) (missing string, err error) {
	for _, s := range h.Strikes {
		if s.Struck() && s.End == 0 {
			return fmt.Sprintf("the fault %s was never healed, so the replicas had no chance to converge", s.Fault), nil
		}
		r.healed = max(r.healed, s.End)
		r.wiped = r.wiped || s.Effects.ErasesDisks
	}
	for i := range h.Pairs {
		r.routed = r.routed || h.Pairs[i].Routed
		if node := h.Pairs[i].Endpoint().String(); node != "" && !slices.Contains(r.replicas, node) {
			r.replicas = append(r.replicas, node)
		}
	}
	last, err := r.findLast(h)
	if err != nil {
		return "", err
	}
	if last == nil {
		return "no read is marked as final, and the final reads cannot be inferred: " + howToRecord, nil
	}
	err = r.each(h, func(p *history.Pair, s Step) {
		switch o := r.object(s.Key); {
		case !s.Act.reads():
			o.changes = append(o.changes, step{Step: s, op: p})
		case p.Outcome == history.OK && last(p):
			r.answer(o, step{s, p, p})
		}
	})
	if len(r.replicas) == 0 {
		r.replicas = r.answered
	}
	switch {
	case len(r.answered) == 0:
		missing = "no replica served a final read: " + howToRecord
	case len(r.answered) == 1 && !r.allowSingle:
		missing = fmt.Sprintf("only %s served a final read: %s", r.answered[0], howToRecord)
	}
	return missing, err
}

const howToRecord = `read from every node after the last fault and mark those reads as final (:final? true in EDN, "final": true in JSON)`

// each yields what every operation did.
func (r *reader) each(h history.History, do func(p *history.Pair, s Step)) error {
	var steps []Step
	var err error
	for i := range h.Pairs {
		if steps, err = r.steps(steps[:0], &h.Pairs[i]); err != nil {
			return err
		}
		for _, s := range steps {
			do(&h.Pairs[i], s)
		}
	}
	return nil
}

func (r *reader) object(key string) *object {
	o := r.byKey[key]
	if o == nil {
		o = &object{key: key}
		r.byKey[key], r.objects = o, append(r.objects, o)
	}
	return o
}

// answer keeps the last answer of each replica.
func (r *reader) answer(o *object, s step) {
	name := replica(s.op)
	r.asked = s.op.Call
	if !slices.Contains(r.answered, name) {
		r.answered = append(r.answered, name)
	}
	at := slices.IndexFunc(o.last, func(a step) bool { return replica(a.op) == name })
	if at < 0 {
		o.last = append(o.last, s)
		return
	}
	if before := &o.last[at]; before.id() == s.id() {
		s.since = before.since
	}
	o.last[at] = s
}

// noun says what the final reads compare. A routed read shows what a client saw, and not what any particular replica had.
func (r *reader) noun() string {
	if r.routed {
		return "client"
	}
	return "replica"
}

// replica names the replica that served an operation. Without nodes, each process stands for one.
func replica(p *history.Pair) string {
	if p.Node != "" {
		return p.Endpoint().String()
	}
	return fmt.Sprintf("process %d", p.Process)
}

// pause is how long nothing must have changed before reads that are not marked can be the last ones.
const pause = time.Second

// findLast returns which reads show what the replicas came to: those that are marked as final. If none is, they are the
// reads that began a while after the last change and the last fault, provided that no process repeated one. It returns
// nil if there are none.
func (r *reader) findLast(h history.History) (last func(*history.Pair) bool, err error) {
	if slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return p.Final }) {
		return func(p *history.Pair) bool { return p.Final && p.Call >= r.healed }, nil
	}
	quiet := r.healed
	err = r.each(h, func(p *history.Pair, s Step) {
		if !s.Act.reads() {
			quiet = max(quiet, p.Call, p.Return)
		}
	})
	last = func(p *history.Pair) bool { return p.Call >= quiet+pause }
	made := map[string]bool{}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; last(p) {
			call := fmt.Sprint(p.Process, p.Key, p.Input)
			if made[call] {
				return nil, err
			}
			made[call] = true
		}
	}
	if len(made) == 0 {
		return nil, err
	}
	return last, err
}
