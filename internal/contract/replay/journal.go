package replay

import "context"

// JournalParameter is the tuning parameter with which any fsync of a simulated disk also makes earlier directory changes durable.
const JournalParameter = "journal"

// What became of a finding in a replay with [Order].OrderedJournal.
const (
	Remains      = "remains"
	Disappears   = "disappears"
	Inconclusive = "inconclusive"
	Skipped      = "skipped" // there was no replay
)

// OrdersJournal reports whether the disks have an ordered journal, whatever the run's tuning is.
//
//go:norace
func OrdersJournal() bool { return order.OrderedJournal }

type skipJournalKey struct{}

// SkipJournal returns a context in which a run is not replayed with an ordered journal.
func SkipJournal(ctx context.Context) context.Context {
	return context.WithValue(ctx, skipJournalKey{}, true)
}

// SkipsJournal reports whether a context comes from [SkipJournal].
func SkipsJournal(ctx context.Context) bool { return ctx.Value(skipJournalKey{}) != nil }

// OrderedJournal is the tuning with which any fsync makes earlier directory changes durable.
const OrderedJournal = JournalParameter + "=ordered"
