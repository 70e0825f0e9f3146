package harness

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// finalKey identifies what a final read is about. The input is part of it because a transaction has its keys there.
type finalKey struct{ key, input string }

func finalKeyOf(key string, input any) finalKey { return finalKey{key, fmt.Sprint(input)} }

// keyReads is what the final reads of one key have shown.
type keyReads struct {
	id       finalKey
	keys     []string
	complete bool // a response showed the whole state of the key
	// succeeded says whether the latest operation succeeded, where a key is read in several steps. It has an entry for each node if each
	// takes those steps by itself, and otherwise one for all.
	succeeded map[string]bool

	responded   bool // to any of them
	failures    int
	lastFailure *history.Pair
	lastProcess int // of the latest operation
	backlog     int // set by [undrainedQueues]: how many acknowledged elements have not come out
}

func (k *keyReads) wasRead() bool {
	return k.complete || slices.Contains(slices.Collect(maps.Values(k.succeeded)), true)
}

func (k *keyReads) add(p *history.Pair, adaptive bool) {
	served := p.WasServed()
	k.responded = k.responded || served
	k.lastProcess = p.Process
	if !served {
		k.failures++
		k.lastFailure = p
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

// name returns the key as reports call it.
func (k *keyReads) name() string {
	if len(k.keys) == 0 {
		return "the data"
	}
	return "key " + Listed(k.keys, 3)
}

// finalKeys returns what the final reads that were invoked at or after a time have shown, in the order of the keys' first reads.
func finalKeys(rec Case, since time.Duration) []*keyReads {
	var all []*keyReads
	byID := map[finalKey]*keyReads{}
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		if !p.Final {
			continue
		}
		id := finalKeyOf(p.Key, p.Input)
		if rec.Info.FinalAdaptive && (p.Key != "" || p.Access() != history.Transacts) { // its steps have different inputs
			id = finalKey{key: p.Key}
		}
		if byID[id] == nil {
			byID[id] = &keyReads{id: id, keys: keysOf(p, false), succeeded: map[string]bool{}}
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

// unreadKeys returns the keys whose final reads have failed on all nodes without damage. It leaves out those that are known to have no
// acknowledged write, because nothing can be missing from them.
func unreadKeys(rec Case) []*keyReads {
	return slices.DeleteFunc(keysWithoutResponse(rec), func(k *keyReads) bool { return k.isRateLimited(rec.Info) })
}

// isRateLimited reports whether an application's rate limit rejected the last attempt to read a key. Such a key is not unreadable.
func (k *keyReads) isRateLimited(info RunInfo) bool {
	return info.Application != nil && k.lastFailure != nil && k.lastFailure.RateLimited
}

// judgeRateLimitedReads keeps a run from being valid if a rate limit prevented final reads.
func (res *Results) judgeRateLimitedReads(rec Case) {
	if rec.Info.Application == nil {
		return
	}
	if slices.ContainsFunc(keysWithoutResponse(rec), func(k *keyReads) bool { return k.isRateLimited(rec.Info) }) {
		const why = "a rate limit kept the final reads from checking every key; raise the application's limit for the test"
		res.Coverage = slices.DeleteFunc(res.Coverage, func(c CoverageRule) bool { return c.Rule == rulename.EveryKey })
		res.Coverage = append(res.Coverage, CoverageRule{Rule: rulename.EveryKey, Detail: why})
	}
}

// keysWithoutResponse is [unreadKeys] with the rate-limited keys.
func keysWithoutResponse(rec Case) []*keyReads {
	unread := slices.DeleteFunc(finalKeys(withoutDamagedNodes(rec), 0), (*keyReads).wasRead)
	if len(unread) == 0 {
		return nil
	}

	written := writtenKeys(rec.History)
	mayHaveData := func(key string) bool {
		acknowledged, used := written[key]
		return acknowledged || !used
	}
	return slices.DeleteFunc(unread, func(k *keyReads) bool { return len(k.keys) > 0 && !slices.ContainsFunc(k.keys, mayHaveData) })
}

// skippedKeys returns the keys with an acknowledged write that the final reads did not get to before their deadline, sorted.
func skippedKeys(rec Case) []string {
	if !rec.Info.FinalCutShort {
		return nil
	}
	written := writtenKeys(rec.History)
	for _, k := range finalKeys(rec, 0) {
		for _, key := range k.keys {
			delete(written, key)
		}
	}
	maps.DeleteFunc(written, func(_ string, acknowledged bool) bool { return !acknowledged })
	return slices.Sorted(maps.Keys(written))
}
