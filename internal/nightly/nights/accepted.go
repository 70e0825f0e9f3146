package nights

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultset"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Accepted has the failures that a plan accepts, each with a note or a link. A key is an [Identity], which may follow the name of a target
// and a colon, and may be limited to some faults: "lost write", "redis: lost write" or "lost write under unplug or kill:all".
type Accepted map[string]string

// KeyOf returns the key that accepts an outcome of a target under any faults. The key may name the target with or without its version and
// its options.
func (a Accepted) KeyOf(target string, id Identity) (key string, isAccepted bool) {
	return a.KeyFor(Run{Target: target}, Observation{Identity: id})
}

// KeyFor returns the key that accepts an outcome of a run, under the faults that took effect in that run.
func (a Accepted) KeyFor(r Run, o Observation) (key string, isAccepted bool) {
	e, isAccepted := a.entryFor(&r, o)
	return e.key, isAccepted
}

// entry is a line of [Accepted].
type entry struct {
	key, note string
	faults    faultset.Condition
}

// entryFor returns the most specific entry that accepts an outcome of a run.
func (a Accepted) entryFor(r *Run, o Observation) (e entry, isAccepted bool) {
	var all []entry
	for key, note := range a {
		if faults, isAccepted := accepts(key, r, o); isAccepted {
			all = append(all, entry{key, note, faults})
		}
	}
	if len(all) == 0 {
		return entry{}, false
	}
	return slices.MinFunc(all, func(a, b entry) int {
		return cmp.Or(slice.TrueFirst(len(a.faults) > 0, len(b.faults) > 0), len(b.key)-len(a.key), cmp.Compare(a.key, b.key))
	}), true
}

// accepts reports whether a key accepts an outcome of a run, and returns the faults to which the key is limited.
func accepts(key string, r *Run, o Observation) (faults faultset.Condition, isAccepted bool) {
	versioned, _ := record.SplitOptions(r.Target)
	plain, _, _ := strings.Cut(versioned, "@")
	for _, target := range []string{r.Target, versioned, plain} {
		key = strings.TrimPrefix(key, target+": ")
	}
	if Identity(key).describes(o) {
		return nil, true
	}
	failure, faults, err := faultset.Split(key)
	return faults, err == nil && Identity(failure).describes(o) && faults.Holds(r.faultSet())
}

// In returns the key of [Accepted] that applies to only one target.
func (id Identity) In(target string) string { return target + ": " + string(id) }

// Absence is an accepted failure that no run of a night has had.
type Absence struct {
	Failure  string `json:"failure"` // the key in the plan
	Note     string `json:"note"`
	Runs     int    `json:"runs"`                // with a verdict, of the targets of that plan
	LastSeen string `json:"last_seen,omitempty"` // the last night that had it
}

// absences returns the accepted failures that did not occur in the last night of a history, which must be sorted by night.
func absences(accepted map[string]Accepted, history []Run, tonight string) (absent []Absence) {
	byKey := map[string]Absence{}
	for i := range history {
		r := &history[i]
		for key, note := range accepted[r.Target] {
			a := byKey[key]
			a.Failure = key
			a.Note = note
			if r.Night == tonight && !r.NoVerdict() {
				a.Runs += r.count()
			}
			for _, o := range r.Observations() {
				if _, isAccepted := accepts(key, r, o); isAccepted {
					a.LastSeen = r.Night
				}
			}
			byKey[key] = a
		}
	}

	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		if a := byKey[key]; a.Runs > 0 && a.LastSeen != tonight {
			absent = append(absent, a)
		}
	}
	return absent
}
