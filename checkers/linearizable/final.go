package linearizable

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// A history that marks no final reads still shows a loss if a write stays missing for longer than replicas plausibly
// lag, whoever is asked. These bounds say when the last reads of a key are enough for that.
const (
	minMissingTime = 10 * time.Second
	minReaders     = 3 // processes; fewer will do if no others read the key, but one never does
)

// ending is what the final reads of a history tell about it as a whole.
type ending struct {
	marked   bool  // the history says which reads are final
	revision int64 // the highest that one of them returned
	// inferred has, by Index, the reads that count as final in a history that marks none.
	inferred map[int]bool
}

// end looks at the final reads, once.
func (p *partition) end() ending {
	p.ending.Do(func() {
		for i := range p.pairs {
			if pair := &p.pairs[i]; pair.Final {
				p.ended.marked = true
				p.ended.revision = max(p.ended.revision, pair.Revision)
			}
		}
		if !p.ended.marked && p.spec.fast != sets { // sets have Jepsen's rule: see findLast
			p.ended.inferred = p.inferFinal()
		}
	})
	return p.ended
}

// isFinal reports whether an operation is marked as final, or counts as such.
func (p *partition) isFinal(pair *history.Pair) bool {
	return pair.Final || p.end().inferred[pair.Index]
}

func (p *partition) inferFinal() map[int]bool {
	var healed time.Duration
	for _, s := range p.strikes {
		if s.Struck() && s.End == 0 {
			return nil // the fault may be why a replica is behind
		}
		healed = max(healed, s.End)
	}

	inferred := map[int]bool{}
	for key := range p.keys {
		for _, read := range settledReads(p.reads(key), healed) {
			inferred[read.Index] = true
		}
	}
	return inferred
}

// reads returns the successful reads of a key, by invocation.
func (p *partition) reads(key int) (reads []*history.Pair) {
	for op := range p.history(key, 0) {
		if op.op.ReadOnly && op.Recorded.Outcome == history.OK {
			reads = append(reads, op.Recorded)
		}
	}
	return reads
}

// settledReads returns the fewest last reads that span minMissingTime, come from enough processes, and come from every
// node that ever served one. It returns nil if the reads since the last fault was healed are not enough.
func settledReads(reads []*history.Pair, healed time.Duration) []*history.Pair {
	unasked, readers := map[string]bool{}, map[int]bool{}
	for _, read := range reads {
		unasked[read.Node] = true
		readers[read.Process] = true
	}
	enough := max(2, min(len(readers), minReaders))

	clear(readers)
	for i, read := range slices.Backward(reads) {
		if read.Call < healed {
			break
		}
		delete(unasked, read.Node)
		readers[read.Process] = true
		if len(unasked) == 0 && len(readers) >= enough && reads[len(reads)-1].Call-read.Call >= minMissingTime {
			return reads[i:]
		}
	}
	return nil
}

// whyFinal says why the last reads of a key count as final, if the history does not mark them. It begins with a space.
func (p *partition) whyFinal(key int) string {
	reads := slices.DeleteFunc(p.reads(key), func(read *history.Pair) bool { return !p.end().inferred[read.Index] })
	if len(reads) == 0 {
		return ""
	}
	return fmt.Sprintf(" No read is marked as final, but the last %d reads all missed the write, over a period of %s with no active fault.",
		len(reads), prose.HowLong(reads[len(reads)-1].Call-reads[0].Call))
}
