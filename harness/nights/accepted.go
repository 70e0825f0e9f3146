package nights

import (
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// Accepted has the failures that a plan accepts, each with a note or a link. A key is an [Identity], which may follow the name of a target
// and a colon: "lost write" or "redis: lost write".
type Accepted map[string]string

// KeyOf returns the key that accepts an outcome of a target. The key may name the target with or without its version and its options.
func (a Accepted) KeyOf(target string, id Identity) (key string, isAccepted bool) {
	for _, key := range id.keysIn(target) {
		if _, isAccepted := a[key]; isAccepted {
			return key, true
		}
	}
	return "", false
}

// keysIn returns the keys that would accept the outcome in a target, the most specific first.
func (id Identity) keysIn(target string) []string {
	versioned, _ := harness.SplitOptions(target)
	plain, _, _ := strings.Cut(versioned, "@")
	return []string{id.In(target), id.In(versioned), id.In(plain), string(id)}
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
			if slices.ContainsFunc(r.Observations(), func(o Observation) bool { return accepts(key, r.Target, o) }) {
				a.LastSeen = r.Night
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

func accepts(key, target string, o Observation) bool {
	return slices.Contains(o.Identity.keysIn(target), key)
}
