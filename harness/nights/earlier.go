package nights

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// firstSeen returns the first night of each outcome in a history, which must be sorted by night.
//
// Earlier releases recorded less than an identity: a crash without its place, or only the worst anomaly, or no cause. Such a record
// stands for the identities that match it in the first night in which any do. So an upgrade does not make old failures new, and an old
// record does not hide new ones for good.
//
// An anomaly that matches a known bug which an earlier night has had is only another symptom of that bug. It becomes new when it occurs
// without the bug.
func firstSeen(history []Run) map[outcomeKey]string {
	first := map[outcomeKey]string{}
	symptoms := map[outcomeKey]string{} // the first night of their bug
	bugs := map[targetBug]string{}
	records := earlierRecords{}
	for i := range history {
		r := &history[i]
		if !r.isTracked() || r.Supplements != "" && r.NoVerdict() {
			continue
		}
		if r.Observed == nil {
			records.add(r)
		}

		for _, o := range r.Observations() {
			night := r.Night
			if r.Observed != nil {
				night = records.resolve(r, o)
			}
			key := outcomeKey{r.Target, o.Identity}
			if o.KnownBug.Title != "" {
				bug := targetBug{r.Target, o.KnownBug.Title}
				bugs[bug] = cmp.Or(bugs[bug], night)
				if bugs[bug] < r.Night && !o.isCrash() {
					symptoms[key] = bugs[bug]
					continue
				}
			}
			first[key] = min(cmp.Or(first[key], night), night)
		}
	}
	maps.Copy(symptoms, first)
	return symptoms
}

// targetBug is a known bug of one target.
type targetBug struct{ target, title string }

// earlierRecords has what earlier releases have recorded, by target and name.
type earlierRecords map[outcomeKey]*earlierRecord

type earlierRecord struct {
	night    string // the first that has it
	resolved string // the night in which it got its identities; "" until then
}

func (all earlierRecords) add(r *Run) {
	names := []string{string(identityOf(inconclusive, r.Cause))}
	if r.Verdict != harness.Unknown {
		names = r.earlierNames()
	}
	for _, name := range names {
		if key := (outcomeKey{r.Target, Identity(name)}); all[key] == nil {
			all[key] = &earlierRecord{night: r.Night}
		}
	}
}

// resolve returns the night of the record that stands for an outcome of a run, or else the run's own night.
func (all earlierRecords) resolve(r *Run, o Observation) (night string) {
	if len(all) == 0 {
		return r.Night
	}
	for _, names := range r.earlierForms(o) {
		matching := map[string]*earlierRecord{}
		for _, name := range names {
			if record := all[outcomeKey{r.Target, Identity(name)}]; record != nil && (record.resolved == "" || record.resolved == r.Night) {
				matching[name] = record
			}
		}
		if len(names) == 0 || len(matching) < len(names) {
			continue
		}
		for record := range maps.Values(matching) {
			record.resolved = r.Night
			night = max(night, record.night)
		}
		return night
	}
	return r.Night
}

// earlierForms returns the ways in which earlier releases would have recorded an outcome of the run. Each has all of its names.
func (r *Run) earlierForms(o Observation) [][]string {
	switch {
	case o.Cause != "":
		return [][]string{{string(identityOf(inconclusive, r.Cause))}, {inconclusive}}
	case o.isCrash():
		isOther := func(name string) bool { return !strings.HasPrefix(name, o.Anomaly+" (") }
		return [][]string{slices.DeleteFunc(r.earlierNames(), isOther), {o.Anomaly}}
	}
	// It may be a consequence of the run's worst failure that those releases did not report.
	return [][]string{r.earlierNames()[:1], {r.Failure.Anomaly}}
}

// earlierNames returns the names that earlier releases gave the anomalies of a run, the worst first. There is at least one.
func (r *Run) earlierNames() []string {
	if r.Anomalies == "" {
		return []string{r.Failure.Anomaly}
	}
	return r.Anomalies.List()
}
