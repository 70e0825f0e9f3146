package facts

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Question is a call as it was made on one node.
type Question struct{ node, f, key, input string }

// QuestionOf returns the call that an operation made.
func QuestionOf(p *history.Pair) Question { return Question{p.Node, p.F, p.Key, fmt.Sprint(p.Input)} }

// LastAnswers returns the history in which only the last answer of each node to a final read is final. The others came while the
// nodes were still about to agree.
func LastAnswers(h history.History) history.History {
	answered, pairs := map[Question]bool{}, h.Pairs
	for i, p := range slices.Backward(h.Pairs) {
		if !p.Final || p.Outcome != history.OK {
			continue
		}
		asked := QuestionOf(&p)
		if answered[asked] {
			if &pairs[0] == &h.Pairs[0] {
				pairs = slices.Clone(pairs)
			}
			pairs[i].Final = false
		}
		answered[asked] = true
	}
	h.Pairs = pairs
	return h
}

// FinalKey identifies what a final read is about. The input is part of it because a transaction has its keys there.
type FinalKey struct{ Key, input string }

// FinalKeyOf returns what a final read with a key and an input is about.
func FinalKeyOf(key string, input any) FinalKey { return FinalKey{key, fmt.Sprint(input)} }

// KeyReads is what the final reads of one key have shown.
type KeyReads struct {
	ID       FinalKey
	keys     []string
	complete bool // a response showed the whole state of the key
	// succeeded says whether the latest operation succeeded, where a key is read in several steps. It has an entry for each node if each
	// takes those steps by itself, and otherwise one for all.
	succeeded map[string]bool

	Responded   bool // to any of them
	Failures    int
	LastFailure *history.Pair
	LastProcess int // of the latest operation
	Backlog     int // set by [UndrainedQueues]: how many acknowledged elements have not come out
}

// WasRead reports whether the final reads of the key have succeeded.
func (k *KeyReads) WasRead() bool {
	return k.complete || slices.Contains(slices.Collect(maps.Values(k.succeeded)), true)
}

func (k *KeyReads) add(p *history.Pair, adaptive bool) {
	served := p.WasServed()
	k.Responded = k.Responded || served
	k.LastProcess = p.Process
	if !served {
		k.Failures++
		k.LastFailure = p
	}
	switch {
	case adaptive:
		k.succeeded[p.Node] = served
	case p.Access() == history.Takes && (!served || p.Output != nil): // the queue may hold further elements
		k.succeeded[""] = served
	case served:
		k.complete = true
	}
}

// Name returns the key as reports call it.
func (k *KeyReads) Name() string {
	if len(k.keys) == 0 {
		return "the data"
	}
	return "key " + prose.Listed(k.keys, 3)
}

// FinalKeys returns what the final reads that were invoked at or after a time have shown, in the order of the keys' first reads.
func FinalKeys(rec Record, since time.Duration) []*KeyReads {
	var all []*KeyReads
	byID := map[FinalKey]*KeyReads{}
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		if !p.Final {
			continue
		}
		id := FinalKeyOf(p.Key, p.Input)
		if rec.Info.FinalAdaptive && (p.Key != "" || p.Access() != history.Transacts) { // its steps have different inputs
			id = FinalKey{Key: p.Key}
		}
		if byID[id] == nil {
			byID[id] = &KeyReads{ID: id, keys: keysOf(p, false), succeeded: map[string]bool{}}
			all = append(all, byID[id])
		}
		if p.Call >= since {
			byID[id].add(p, rec.Info.FinalAdaptive)
		}
	}
	return all
}

// keysOf returns the keys that an operation uses, or only those that it writes.
func keysOf(p *history.Pair, onlyWritten bool) []string {
	steps, isList := p.Input.([]any)
	if p.Access() != history.Transacts || !isList {
		if p.Key == "" || onlyWritten && !p.Stores() {
			return nil
		}
		return []string{p.Key}
	}

	var keys []string
	for _, step := range steps {
		if m, ok := history.MicroOpOf(step); ok && !(onlyWritten && m.Reads()) {
			keys = append(keys, fmt.Sprint(m.Key))
		}
	}
	return keys
}

// writtenKeys says of each key that the load used whether a write to it was acknowledged.
func writtenKeys(h history.History) map[string]bool {
	written := map[string]bool{}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if p.Final {
			continue
		}
		for _, key := range keysOf(p, false) {
			if _, known := written[key]; !known {
				written[key] = false
			}
		}
		if p.Outcome == history.OK {
			for _, key := range keysOf(p, true) {
				written[key] = true
			}
		}
	}
	return written
}

// keysWithoutResponse returns the keys whose final reads have failed on all nodes without damage. It leaves out those that are known to
// have no acknowledged write, because nothing can be missing from them.
func keysWithoutResponse(rec Record) []*KeyReads {
	unread := slices.DeleteFunc(FinalKeys(WithoutDamagedNodes(rec), 0), (*KeyReads).WasRead)
	if len(unread) == 0 {
		return nil
	}

	written := writtenKeys(rec.History)
	mayHaveData := func(key string) bool {
		acknowledged, used := written[key]
		return acknowledged || !used
	}
	return slices.DeleteFunc(unread, func(k *KeyReads) bool { return len(k.keys) > 0 && !slices.ContainsFunc(k.keys, mayHaveData) })
}

// SkippedKeys returns the keys with an acknowledged write that the final reads did not get to before their deadline, sorted.
func SkippedKeys(rec Record) []string {
	if !rec.Info.FinalCutShort {
		return nil
	}
	written := writtenKeys(rec.History)
	for _, k := range FinalKeys(rec, 0) {
		for _, key := range k.keys {
			delete(written, key)
		}
	}
	maps.DeleteFunc(written, func(_ string, acknowledged bool) bool { return !acknowledged })
	return slices.Sorted(maps.Keys(written))
}
