package nights

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// shows reports whether a run has an outcome in any form: by itself, as a symptom, or under the name that an earlier release gave it.
func (r *Run) shows(id Identity) bool {
	isNamed := func(o Observation) bool { return o.Identity == id || o.wasCalled(id) || o.Anomaly == string(id) }
	return slices.ContainsFunc(r.Observations(), isNamed) || r.Failed() && slices.Contains(r.Anomalies.List(), string(id))
}

// wasCalled reports whether an earlier release could have recorded a crash under another identity, which may have a name in it.
func (o Observation) wasCalled(id Identity) bool {
	return o.Formerly != "" && (id == o.Formerly || o.Identity.describes(Observation{Identity: id}))
}

// provisionalRecords has the outcomes of the lines with an earlier [Run].Format, by target and name.
//
// Such a line has less than an identity: a crash by another line or without its place, or only the worst anomaly, or no
// cause. No migration can add what was never recorded. The record therefore stands for the identities that match it in
// the first night in which any do. So an upgrade does not make old failures new, and an old record does not hide new
// ones for good.
type provisionalRecords map[recordKey]*provisionalRecord

type recordKey struct {
	outcomeKey
	format string
}

type provisionalRecord struct {
	night    string // the first that has it
	resolved string // the night in which it got its identities; "" until then
}

func (all provisionalRecords) add(r *Run) {
	var names []string
	switch {
	case r.Format == runFormat:
	case r.Format == withoutSymptoms:
		for _, o := range r.Observations() {
			names = append(names, string(o.Identity))
		}
	case r.Verdict == harness.Unknown:
		names = []string{string(identityOf(inconclusive, r.Cause))}
	default:
		names = r.anomalyNames()
	}
	for _, name := range names {
		if key := (recordKey{outcomeKey{r.Target, Identity(name)}, r.Format}); all[key] == nil {
			all[key] = &provisionalRecord{night: r.Night}
		}
	}
}

// forget drops the records of an outcome that has been fixed.
func (all provisionalRecords) forget(fixed outcomeKey) {
	maps.DeleteFunc(all, func(key recordKey, _ *provisionalRecord) bool { return key.outcomeKey == fixed })
}

// resolve returns the night of the record that stands for an outcome of a run, or else the run's own night.
func (all provisionalRecords) resolve(r *Run, o Observation) (night string) {
	if len(all) == 0 || r.Format == withoutIdentities {
		return r.Night
	}
	night = r.Night
	for key := range all {
		if key.target == r.Target && o.wasCalled(key.identity) {
			night = min(night, cmp.Or(all.claim(r, withoutSymptoms, []string{string(key.identity)}), night))
		}
	}
	if night < r.Night {
		return night
	}
	for _, names := range r.earlierForms(o) {
		if night := all.claim(r, withoutIdentities, names); night != "" {
			return night
		}
	}
	return r.Night
}

// claim returns the night from which a release had recorded all of some names, or "" if it had not, or if an earlier night has claimed one.
func (all provisionalRecords) claim(r *Run, format string, names []string) (night string) {
	var matching []*provisionalRecord
	for _, name := range names {
		record := all[recordKey{outcomeKey{r.Target, Identity(name)}, format}]
		if record == nil || record.resolved != "" && record.resolved != r.Night {
			return ""
		}
		matching = append(matching, record)
	}
	for _, record := range matching {
		record.resolved = r.Night
		night = max(night, record.night)
	}
	return night
}

// earlierForms returns the ways in which releases without identities would have recorded an outcome of the run. Each has all of its names.
func (r *Run) earlierForms(o Observation) [][]string {
	switch {
	case o.Cause != "":
		return [][]string{{string(identityOf(inconclusive, r.Cause))}, {inconclusive}}
	case o.isCrash():
		isOther := func(name string) bool { return !strings.HasPrefix(name, o.Anomaly+" (") }
		return [][]string{slices.DeleteFunc(r.anomalyNames(), isOther), {o.Anomaly}}
	}
	// It may be a consequence of the run's worst failure that those releases did not report.
	return [][]string{r.anomalyNames()[:1], {r.Failure.Anomaly}}
}

// anomalyNames returns the names of the anomalies of a run, the worst first. There is at least one.
func (r *Run) anomalyNames() []string {
	if r.Anomalies == "" {
		return []string{r.Failure.Anomaly}
	}
	return r.Anomalies.List()
}
