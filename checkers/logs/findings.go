package logs

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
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

// unit is what the count of an anomaly counts. Many polls usually report the same record, so most anomalies count distinct records.
type unit int

const (
	placements unit = iota // pairs of an offset and a value
	values                 // whatever their offsets are
	operations
)

// recordNoun is the noun of the summaries whose predicate follows "was" or "were".
const recordNoun = "record"

var kinds = [...]struct {
	name      string
	guarantee consistency.Guarantee
	means     string
	// The summary is the count with the noun, and then the predicate.
	noun, predicate string
	unit            unit
}{
	lostWrite: {consistency.LostWrite, consistency.Durable, "an acknowledged record is missing from the final log", "", "", values},
	conflict: {OffsetConflict, consistency.OneOrder, "two different records were reported at the same offset of a log",
		recordNoun, "reported at the offset of another record", placements},
	duplicate: {consistency.Duplicate, consistency.OneOrder, "one write appears at two offsets of a log",
		recordNoun, "delivered at a second offset", values},
	phantom: {PhantomRecord, consistency.OneOrder, "a subscription delivered a record that no client had written",
		recordNoun, "delivered that no client had written", placements},
	aborted: {AbortedRead, consistency.DefiniteErrors, "a subscription delivered the record of a failed write (G1a)",
		recordNoun, "delivered although the write had failed", values},
	precommitted: {precommittedRead, consistency.OrderedLog, "a poll returned a record of a transaction that had not committed yet",
		recordNoun, "polled before the transaction had committed", values},
	valueMissing: {missingValue, consistency.OrderedLog, "a delete did not find an acknowledged value that no client had deleted",
		"delete", "did not find an acknowledged value", operations},
	deleteOfPhantom: {phantomDelete, consistency.OrderedLog, "a delete succeeded for a value that had not been appended",
		"delete", "removed a value that had not been appended", values},
	deleteOfAborted: {abortedDelete, consistency.DefiniteErrors, "a delete succeeded for a value whose append had failed",
		"delete", "removed the value of a failed write", values},
	offsetWentBack: {OffsetWentBack, consistency.OneOrder, "a write got a lower offset than a record that existed before the write began",
		"write", "got a lower offset than an earlier write", values},
	skip: {SkippedRecord, consistency.Gapless, "a subscription went past a record of the log without delivering it",
		recordNoun, "skipped by a subscription", placements},
	subscriptionWentBack: {SubscriptionWentBack, consistency.InOrder, "a subscription repeated an offset, or returned to an earlier one",
		"poll", "repeated an offset or went back to an earlier one", operations},
	beforeStart: {RecordBeforeStart, consistency.InOrder, "a subscription delivered a record from before the offset at which it started",
		recordNoun, "delivered from before the start of a subscription", placements},
	behindProgress: {prematureProgress, consistency.InOrder, "a subscription reported that it had reached an offset, and then delivered a record up to it",
		recordNoun, "delivered after a progress notification that included the offset", placements},
	committedTwice: {CommittedTwice, consistency.InOrder, "a consumer group delivered a record that it had committed, and committed it again",
		recordNoun, "delivered and committed a second time", placements},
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

// recordID identifies a record, whichever operation reported it.
type recordID struct {
	log           *log
	offset, value int64
}

// findings collects what was wrong in all logs, and what could not be verified.
type findings struct {
	occurrences [len(kinds)][]occurrence
	records     [len(kinds)]map[recordID]bool    // the distinct wrong records
	noted       int                              // wrong records; one operation may have them in several logs
	lossLeftGap bool                             // a subscription skipped a lost record
	doubts      map[consistency.Guarantee]string // the first reason for not calling a guarantee verified

	acknowledged, delivered, discarded int

	unseen                int  // acknowledged records that are neither known to be kept nor known to be lost
	unseenIn              *log // the first log with one
	unexplainedFinalStart bool
}

// note adds a wrong record, and the operation that reported it.
func (f *findings) note(k kind, l *log, r record, example func() example) {
	f.countRecord(k, l, r)
	f.blame(k, l, r, example)
}

func (f *findings) countRecord(k kind, l *log, r record) {
	id := recordID{log: l, value: r.value}
	if kinds[k].unit == placements {
		id.offset = r.offset
	}
	if f.records[k] == nil {
		f.records[k] = map[recordID]bool{}
	}
	f.records[k][id] = true
}

// blame marks the operation that reported a record as wrong, once for each kind.
func (f *findings) blame(k kind, l *log, r record, example func() example) {
	f.noted++
	if all := f.occurrences[k]; len(all) == 0 || all[len(all)-1].wrong != r.op {
		f.occurrences[k] = append(all, occurrence{l, r.op, example})
	}
}

func (f *findings) noteUnseen(l *log) {
	f.unseen++
	f.unseenIn = cmp.Or(f.unseenIn, l)
}

func (f *findings) doubt(g consistency.Guarantee, why func() string) {
	if f.doubts == nil {
		f.doubts = map[consistency.Guarantee]string{}
	}
	if f.doubts[g] == "" {
		f.doubts[g] = why()
	}
}

// anomaly sums up the occurrences of one kind, with the earliest as the example.
func (f *findings) anomaly(k kind) consistency.Anomaly {
	all := slices.SortedStableFunc(slices.Values(f.occurrences[k]), func(a, b occurrence) int { return a.wrong.Index - b.wrong.Index })
	all = slices.CompactFunc(all, func(a, b occurrence) bool { return a.wrong == b.wrong })

	count := len(f.records[k])
	if kinds[k].unit == operations {
		count = len(all)
	}

	a := consistency.Anomaly{Name: kinds[k].name, Guarantee: kinds[k].guarantee, Count: count, Summary: f.summary(k, count)}
	if k == lostWrite {
		a.Of = f.acknowledged
		if f.lossLeftGap {
			a.Also = []consistency.Guarantee{consistency.Gapless}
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
		if nodes[o.wrong.Node] || len(firsts) == consistency.MaxProofs {
			others = append(others, o)
			continue
		}
		nodes[o.wrong.Node] = true
		firsts = append(firsts, o)
	}
	return append(firsts, consistency.Spread(others, consistency.MaxProofs-len(firsts))...)
}

func (f *findings) summary(k kind, count int) string {
	verb := "were"
	if count == 1 {
		verb = "was"
	}

	switch subject := prose.Counted(count, kinds[k].noun); {
	case k == lostWrite:
		return fmt.Sprintf("%s of %s %s lost", prose.Number(count), prose.Counted(f.acknowledged, "acknowledged write"), verb)
	case kinds[k].noun == recordNoun:
		return subject + " " + verb + " " + kinds[k].predicate
	default:
		return subject + " " + kinds[k].predicate
	}
}
