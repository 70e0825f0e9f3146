package secret

import (
	"slices"
	"sync"
	"sync/atomic"
)

// learned holds the secrets that servers have issued. They belong to the process, because a run's redactors are created before its
// cluster starts. The redactor is replaced and never changed, so readers need no lock.
var (
	learned   atomic.Pointer[Redactor]
	learning  sync.Mutex
	isLearned = map[string]bool{} // by value; guarded by learning
)

// maxPatterns is the number of learned values from which further ones are kept as tokens, because each pattern slows every redaction.
const maxPatterns = 256

// Learn makes every Redactor replace a value, such as a token from a login, with a placeholder.
func Learn(value, placeholder string) {
	learning.Lock()
	defer learning.Unlock()
	if len(value) < minLength || isLearned[value] {
		return
	}
	if len(isLearned) >= maxPatterns && len(value) >= minToken {
		for _, text := range forms(value) {
			tokens.add(text, placeholder)
		}
		return
	}
	isLearned[value] = true

	r := &Redactor{}
	if old := learned.Load(); old != nil {
		for i, patterns := range old.byFirstByte {
			r.byFirstByte[i] = slices.Clip(patterns)
		}
	}
	for _, text := range forms(value) {
		r.add(text, placeholder)
	}
	learned.Store(r)
}

// IsEmpty reports whether there is nothing to redact.
func (r *Redactor) IsEmpty() bool { return r == nil && learned.Load() == nil && !tokens.isUsed.Load() }
