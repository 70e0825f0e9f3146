// Package logs checks ordered logs with subscribers. Each key is one log.
//
// A history consists of these operations:
//
//   - "append" takes a positive integer that is unique within the log, and returns the offset of its record.
//   - "append-all" takes a list of [key value], appends them in one transaction, and returns the list of their offsets.
//   - "delete" takes an appended value, and returns the offset of a new record with the negative value. If its condition
//     fails, the server did not find the value.
//   - "subscribe" takes an offset, and returns the offset at which the process's new subscription starts.
//   - "poll" returns the next records of that subscription, each as [offset value]. A poll that is not ok ends the subscription.
//     An element [offset] is a progress notification: the server says that it has delivered every record up to that offset.
//
// The package also reads the histories of the kafka workloads of Jepsen and Maelstrom. In those, a member of a consumer group may also
// "commit" [key offset], where the offset follows the records of its latest poll.
//
// The checker merges all reported records into one order, and follows each subscription along that order, so it needs no search.
// Offsets may be sparse, which means that a record is missed only if some operation reported it. An indeterminate write may take
// effect at any time after its invocation, or never.
//
// A write is lost if no final subscription delivered it, although one of them went past it. A final reader first appends a marker.
// Delivering the marker counts as going past every earlier write, which distinguishes a lost tail from a stalled subscription.
// Kafka histories have no markers. There, a write is also lost if no poll returned it, although one returned a later record.
//
// A subscription that stalls is not a violation, so a node that stops delivering goes unnoticed while another node delivers. A record
// that arrives late breaks only [harness.InOrder], but counts as skipped if its subscription ends first.
//
// Like Jepsen, the checker assumes that a Kafka consumer reads only committed records, and that a group without a committed offset starts
// at the beginning. Jepsen's anomalies have these names here:
//
//   - inconsistent-offsets is an offset conflict, and G1a is an aborted read.
//   - precommitted-read, and a G1c cycle that consists only of reads, are a precommitted read.
//   - nonmonotonic-send is "offset went back", which is also checked between processes.
//   - poll-skip is a skipped record, and nonmonotonic-poll is "subscription went back".
//   - lost-write is a lost write, unless a poll without a result may have consumed the record.
//   - unseen is not an anomaly, but leaves [harness.Durable] undecided.
package logs

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/internal/weaker"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/logrecord"
)

// The functions of a history.
const (
	Append    = "append"
	Delete    = "delete"
	Subscribe = logrecord.Subscribe
	Poll      = logrecord.Poll
	AppendAll = logrecord.AppendAll
	Send      = "send"
	Commit    = logrecord.Commit
)

// The names of the anomalies, besides [harness.LostWrite] and [harness.Duplicate].
const (
	OffsetConflict       = "offset conflict"
	PhantomRecord        = "phantom record"
	AbortedRead          = "aborted read"
	OffsetWentBack       = "offset went back"
	SkippedRecord        = "skipped record"
	SubscriptionWentBack = "subscription went back"
	RecordBeforeStart    = "record before the start"
)

// The names of the anomalies of deletes and transactions.
const (
	missingValue     = "missing value"
	phantomDelete    = "phantom delete"
	abortedDelete    = "delete of a failed write"
	precommittedRead = "precommitted read"
)

// CommittedTwice is the name of the anomaly of a consumer group.
const CommittedTwice = "committed twice"

// prematureProgress is the name of the anomaly of a progress notification.
const prematureProgress = "premature progress"

const modelName = "log"

// Model returns the model for capsize check.
func Model() checkers.Model {
	return checkers.Model{
		Name: modelName,
		Doc:  "an ordered log per key; supports append, delete, subscribe and poll, and the kafka workloads of Jepsen and Maelstrom",
		// Without txn, so that the error about a malformed history of transactions comes from their own models.
		Functions: []string{Append, Delete, Subscribe, Poll, AppendAll, Send, Commit, kafkaAssign, kafkaSeek, kafkaCrash, kafkaDebug},
		Accepts:   accepts,
		Checker:   func(consistency.Budget) consistency.Checker { return Checker() },
		Unchecked: unchecked,
	}
}

func accepts(h history.History) error {
	r, err := read(h)
	if err == nil && r.polls == 0 && (!r.kafka || len(r.logs) == 0) {
		return errors.New("model log needs poll operations, but the history has none")
	}
	return err
}

func unchecked(h history.History) []string {
	r, err := read(h)
	if err != nil {
		return nil
	}

	var notes []string
	logs := slices.Collect(maps.Values(r.logs))
	if r.kafka {
		notes = r.uncheckedInKafka()
	} else if slices.ContainsFunc(logs, (*log).hasLateStart) {
		notes = append(notes, "not checked: whether the server was allowed to discard the records before a subscription that started late")
	}
	if !slices.ContainsFunc(logs, (*log).hasFinalReads) {
		notes = append(notes, "not checked: the loss of a record after its delivery, because the history has no final reads")
	}
	return notes
}

func (l *log) hasFinalReads() bool {
	return l.final || slices.ContainsFunc(l.subscriptions, func(s *subscription) bool { return s.final })
}

func (l *log) hasLateStart() bool {
	return slices.ContainsFunc(l.subscriptions, func(s *subscription) bool { return s.hasStart && s.start > s.from })
}

// Checker returns the checker of [harness.OrderedLog].
func Checker() consistency.Checker {
	return checker{consistency.CheckerFunc(modelName, consistency.OrderedLog, check)}
}

type checker struct{ consistency.Checker }

// Accesses declares what the operations do: see [harness.AccessesOf].
func (checker) Accesses() history.Accesses {
	return history.Accesses{
		Append: history.Writes, AppendAll: history.Writes, Delete: history.Writes, Send: history.Writes, Commit: history.Writes,
		Subscribe: history.Reads, Poll: history.Reads,
	}
}

func check(ctx context.Context, h history.History) (consistency.Verdict, error) {
	r, err := read(h)
	if err != nil {
		return consistency.Verdict{}, err
	}

	var found findings
	found.checkTransactions(r)
	intact := planter{}
	for _, key := range slices.Sorted(maps.Keys(r.logs)) {
		before := found.noted
		order := found.check(ctx, r.logs[key], h)
		if found.noted == before {
			intact[key] = intactLog{r.logs[key], order}
		}
	}

	v := found.verdict(ctx.Err() != nil)
	weaker.DecideOnce(ctx, &v)
	v.Ops = len(h.Pairs)
	v.Keys = len(r.logs)
	v.Ledger = ledgerOf(h)
	v.Plant = func(op int) []consistency.Violation { return intact.violations(&h.Pairs[op], r.touched) }
	if found.discarded > 0 {
		v.WhyUndetected = whyUndetectedAfterDiscards()
	}
	if !r.kafka {
		v.Phrases = phrases()
	}
	return v, nil
}

// check adds the findings of one log, and returns the log's records in the order of their offsets.
func (f *findings) check(ctx context.Context, l *log, h history.History) []record {
	order := f.merge(l)
	deliveries := deliveriesOf(l)
	discarded := f.checkStarts(l, order, deliveries, h)

	trims := trimsOf(l, order, h)
	var gaps []gap
	for _, s := range l.subscriptions {
		if ctx.Err() != nil {
			break
		}
		monotonic := f.checkProgress(l, s)
		gaps = append(gaps, trims.excuse(s, gapsIn(s, order, monotonic))...)
	}

	lost := f.checkDurability(l, deliveries, discarded)
	f.noteGaps(l, gaps, order, lost, deliveries)
	f.checkRefusedDeletes(l, lost, deliveries, h)
	f.checkCommits(l)
	return order
}

func phrases() map[string]consistency.Phrase {
	return map[string]consistency.Phrase{
		Append:    {Text: "acknowledged appending {input} to {key} at offset {output}"},
		AppendAll: {Text: "acknowledged appending {input} at the offsets {output}"},
		Delete:    {Text: "acknowledged deleting {input} from {key} at offset {output}"},
		Subscribe: {Text: "started a subscription to {key} at offset {output}"},
		Poll:      {Text: "delivered {output} from {key}", IfEmpty: "delivered nothing from {key}"},
	}
}
