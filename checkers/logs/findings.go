package logs

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// kind is a kind of anomaly. The most serious one comes first.
type kind int

const (
	lostWrite kind = iota
	conflict
	duplicate
	phantom
	aborted
	precommitted
	valueMissing
	deleteOfPhantom
	deleteOfAborted
	offsetWentBack
	skip
	subscriptionWentBack
	beforeStart
	behindProgress
	committedTwice
)

var kinds = [...]struct {
	name      string
	guarantee harness.Guarantee
	means     string
	// The summary is the number of wrong operations with the noun, and then the predicate.
	noun, predicate string
}{
	lostWrite: {harness.LostWrite, harness.Durable, "an acknowledged record is missing from the final log", "", ""},
	conflict: {OffsetConflict, harness.OneOrder, "two different records were reported at the same offset of a log",
		"operation", "reported a second record at an offset"},
	duplicate: {harness.Duplicate, harness.OneOrder, "one write appears at two offsets of a log",
		"poll", "delivered a record at a second offset"},
	phantom: {PhantomRecord, harness.OneOrder, "a subscription delivered a record that no client had written",
		"poll", "delivered a record that no client had written"},
	aborted: {AbortedRead, harness.DefiniteErrors, "a subscription delivered the record of a failed write (G1a)",
		"poll", "delivered the record of a failed write"},
	precommitted: {precommittedRead, harness.OrderedLog, "a poll returned a record of a transaction that had not committed yet",
		"operation", "polled a record of a transaction that had not committed yet"},
	valueMissing: {missingValue, harness.OrderedLog, "a delete did not find an acknowledged value that no client had deleted",
		"delete", "did not find an acknowledged value"},
	deleteOfPhantom: {phantomDelete, harness.OrderedLog, "a delete succeeded for a value that had not been appended",
		"delete", "removed a value that had not been appended"},
	deleteOfAborted: {abortedDelete, harness.DefiniteErrors, "a delete succeeded for a value whose append had failed",
		"delete", "removed the value of a failed write"},
	offsetWentBack: {OffsetWentBack, harness.OneOrder, "a write got a lower offset than a record that existed before the write began",
		"write", "got a lower offset than an earlier write"},
	skip: {SkippedRecord, harness.Gapless, "a subscription went past a record of the log without delivering it",
		"poll", "skipped"},
	subscriptionWentBack: {SubscriptionWentBack, harness.InOrder, "a subscription repeated an offset, or returned to an earlier one",
		"poll", "repeated an offset or went back to an earlier one"},
	beforeStart: {RecordBeforeStart, harness.InOrder, "a subscription delivered a record from before the offset at which it started",
		"poll", "delivered a record from before the start of the subscription"},
	behindProgress: {prematureProgress, harness.InOrder, "a subscription reported that it had reached an offset, and then delivered a record up to it",
		"poll", "delivered a record after a progress notification that included it"},
	committedTwice: {CommittedTwice, harness.InOrder, "a consumer group delivered a record that it had committed, and committed it again",
		"poll", "delivered a committed record, which was then committed again"},
}

// Vocabulary returns the names of the anomalies, with their meanings.
func Vocabulary() []checkers.Term {
	terms := make([]checkers.Term, len(kinds))
	for i, k := range kinds {
		terms[i] = checkers.Term{Name: k.name, Means: k.means}
	}
	return terms
}

// occurrence is an operation that was wrong in one way. Few are ever shown, so the example is built on demand.
type occurrence struct {
	log     *log
	wrong   *history.Pair
	example func() example
}

// findings collects what was wrong in all logs, and what could not be verified.
type findings struct {
	occurrences [len(kinds)][]occurrence
	noted       int                          // wrong records; one operation may have them in several logs
	lossLeftGap bool                         // a subscription skipped a lost record
	doubts      map[harness.Guarantee]string // the first reason for not calling a guarantee verified

	acknowledged, delivered, skipped, discarded int

	unseen                int  // acknowledged records that are neither known to be kept nor known to be lost
	unseenIn              *log // the first log with one
	unexplainedFinalStart bool
}

// note counts the operation that reported a record as wrong, once for each kind.
func (f *findings) note(k kind, l *log, r record, example func() example) {
	f.noted++
	if all := f.occurrences[k]; len(all) == 0 || all[len(all)-1].wrong != r.op {
		f.occurrences[k] = append(all, occurrence{l, r.op, example})
	}
}

func (f *findings) noteUnseen(l *log) {
	f.unseen++
	f.unseenIn = cmp.Or(f.unseenIn, l)
}

func (f *findings) doubt(g harness.Guarantee, why func() string) {
	if f.doubts == nil {
		f.doubts = map[harness.Guarantee]string{}
	}
	if f.doubts[g] == "" {
		f.doubts[g] = why()
	}
}

// anomaly sums up the occurrences of one kind, with the earliest as the example.
func (f *findings) anomaly(k kind) harness.Anomaly {
	all := slices.SortedStableFunc(slices.Values(f.occurrences[k]), func(a, b occurrence) int { return a.wrong.Index - b.wrong.Index })
	all = slices.CompactFunc(all, func(a, b occurrence) bool { return a.wrong == b.wrong })

	a := harness.Anomaly{Name: kinds[k].name, Guarantee: kinds[k].guarantee, Count: len(all), Summary: f.summary(k, len(all))}
	if k == lostWrite {
		a.Of = f.acknowledged
		if f.lossLeftGap {
			a.Also = []harness.Guarantee{harness.Gapless}
		}
	}
	for _, o := range all {
		a.Wrong = append(a.Wrong, o.wrong.Index)
	}

	for i, o := range worthProving(all) {
		proof, witness := o.example().proof(o.log, o.wrong)
		a.Proofs = append(a.Proofs, proof)
		if i == 0 {
			a.Key = proof.Key
			a.Explanation = proof.Explanation
			a.Focus = proof.Focus
			a.Impossible = proof.Wrong
			a.Witness = witness
		}
	}
	return a
}

// worthProving returns at most [harness.MaxProofs] occurrences: the first on each node, so that many on one node cannot hide a few on
// another, and then some from all over the history.
func worthProving(all []occurrence) []occurrence {
	var firsts, others []occurrence
	nodes := map[string]bool{}
	for _, o := range all {
		if nodes[o.wrong.Node] || len(firsts) == harness.MaxProofs {
			others = append(others, o)
			continue
		}
		nodes[o.wrong.Node] = true
		firsts = append(firsts, o)
	}
	return append(firsts, harness.Spread(others, harness.MaxProofs-len(firsts))...)
}

func (f *findings) summary(k kind, count int) string {
	if k == lostWrite {
		verb := "were"
		if count == 1 {
			verb = "was"
		}
		return fmt.Sprintf("%s of %s %s lost", harness.Number(count), harness.Counted(f.acknowledged, "acknowledged write"), verb)
	}

	text := harness.Counted(count, kinds[k].noun) + " " + kinds[k].predicate
	if k == skip {
		text += " " + harness.Counted(f.skipped, "record")
	}
	return text
}
