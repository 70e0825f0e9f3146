package facts

import (
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/harness/record"
)

// Facts is a record with the measurements that several rules need. Each is computed at its first use, and only once. Callers must not
// change what they return.
type Facts struct {
	Record

	Counts    func() Counts
	Exposures func() []Exposure // by position among the strikes
	// Intact is the record without the damaged nodes: see [WithoutDamagedNodes].
	Intact func() Record
	// Unanswered has the keys that may have acknowledged writes, and whose final reads have all failed.
	Unanswered func() []*KeyReads
	Idle       func() Idleness
	UnderLoad  func() UnderLoad
	Spread     func() Spread
}

// Of returns the facts of a record.
func Of(rec Record) *Facts {
	f := &Facts{Record: rec}
	f.Counts = sync.OnceValue(func() Counts { return CountsOf(rec.History) })
	f.Exposures = sync.OnceValue(func() []Exposure { return exposuresIn(rec) })
	f.Intact = sync.OnceValue(func() Record { return WithoutDamagedNodes(rec) })
	f.Unanswered = sync.OnceValue(func() []*KeyReads { return keysWithoutResponse(rec) })
	f.Idle = sync.OnceValue(f.idleness)
	f.UnderLoad = sync.OnceValue(func() UnderLoad { return underLoadOf(rec) })
	f.Spread = sync.OnceValue(f.spread)
	return f
}

// Damage returns the faults that corrupted files.
func (f *Facts) Damage() Damage { return DamageIn(f.History.Strikes) }

// Unread is Unanswered without the keys whose last read an application's rate limit rejected. Such a key is not unreadable.
func (f *Facts) Unread() []*KeyReads {
	isLimited := func(k *KeyReads) bool {
		return f.Info.Application != nil && k.LastFailure != nil && k.LastFailure.RateLimited
	}
	return slices.DeleteFunc(slices.Clone(f.Unanswered()), isLimited)
}

// EventsOf returns the events of one kind.
func (f *Facts) EventsOf(kind record.EventKind) []record.Event {
	var events []record.Event
	for _, e := range f.Events {
		if e.Kind == kind {
			events = append(events, e)
		}
	}
	return events
}
