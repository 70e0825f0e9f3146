package nights

import (
	"cmp"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/stats"
)

// falseFixes is the fraction of nights in which some outcome may seem to have stopped by chance. Its return then fails a night.
const falseFixes = 0.005

// scope is an outcome under one plan of the nemesis, or under all if faults is "".
type scope struct {
	outcomeKey
	faults string
}

// knowledge has the outcomes that are known to occur after some nights.
type knowledge struct {
	episodes map[scope]*episode
	fixes    map[scope]Fix // the latest of each
	records  provisionalRecords
}

// knowledgeOf follows a history that is sorted by night. It also returns what the night called tonight has shown to be fixed.
func knowledgeOf(history []Run, tonight string) (k knowledge, fixed []Fix) {
	k = knowledge{episodes: map[scope]*episode{}, fixes: map[scope]Fix{}, records: provisionalRecords{}}
	for len(history) > 0 {
		night := history[0].Night
		end := 1
		for end < len(history) && history[end].Night == night {
			end++
		}
		for i := range end {
			k.add(&history[i])
		}
		if fixes := k.closeNight(night, runsByTarget(history[:end])); night == tonight {
			fixed = fixes
		}
		history = history[end:]
	}
	return k, fixed
}

func (k knowledge) add(r *Run) {
	if !r.isTracked() || r.Supplements != "" && r.NoVerdict() {
		return
	}
	k.records.add(r)
	for _, o := range r.outcomes() {
		key := outcomeKey{r.Target, o.Identity}
		since := k.records.resolve(r, o)
		k.extend(scope{key, ""}, o, r, since)
		if o.isAnomaly() && r.Faults != "" {
			k.extend(scope{key, r.Faults}, o, r, since)
		}
	}
}

func (k knowledge) extend(s scope, o Observation, r *Run, since string) {
	if k.episodes[s] == nil {
		k.episodes[s] = newEpisode(o, since)
	}
	e := k.episodes[s]
	e.since = min(e.since, since)
	e.isInherited = e.isInherited || since < r.Night
	e.runs = append(e.runs, r)
	if _, hasHadIt := e.during[r.Cell]; !hasHadIt {
		e.during[r.Cell] = stats.Rate{}
	}
}

// closeNight counts the runs of a night, and ends the episodes that they show to be over.
func (k knowledge) closeNight(night string, byTarget map[string][]*Run) (fixed []Fix) {
	threshold := falseFixes / float64(max(len(k.episodes), 1))
	for _, s := range slices.SortedFunc(maps.Keys(k.episodes), compareScopes) {
		e := k.episodes[s]
		if e == nil || e.outcome.isWeak() { // it has ended with the whole outcome, or says nothing about the system
			continue
		}
		runs := byTarget[s.target]
		if s.faults != "" {
			runs, _ = partition(runs, func(r *Run) bool { return r.Faults == s.faults })
		}
		e.count(night, runs)
		if e.lastSeen == night || e.runs[len(e.runs)-1].isUnreportedAt(night) {
			continue
		}

		silent, chance := e.silence()
		fix := Fix{Target: s.target, Identity: s.identity, Faults: s.faults, LastSeen: e.lastSeen, Runs: silent}
		if s.faults == "" {
			fix.Seeds = e.passedSeeds(runs)
		}
		if chance >= threshold && fix.Seeds == 0 {
			continue
		}
		k.end(s, fix)
		if !e.isSuperseded {
			fixed = append(fixed, fix)
		}
	}
	return fixed
}

func compareScopes(a, b scope) int {
	return cmp.Or(cmp.Compare(a.target, b.target), cmp.Compare(a.identity, b.identity), cmp.Compare(a.faults, b.faults))
}

// end forgets the runs of a scope.
func (k knowledge) end(s scope, fix Fix) {
	k.fixes[s] = fix
	delete(k.episodes, s)
	if whole := k.episodes[scope{s.outcomeKey, ""}]; whole != nil {
		whole.runs = slices.DeleteFunc(whole.runs, func(r *Run) bool { return r.Faults == s.faults })
		if len(whole.runs) > 0 {
			return
		}
	}
	maps.DeleteFunc(k.episodes, func(other scope, _ *episode) bool { return other.outcomeKey == s.outcomeKey })
	k.records.forget(s.outcomeKey)
}

// lastSeenBeforeFix returns the last night that had an outcome before it was fixed under some faults, or "" if it never was.
func (k knowledge) lastSeenBeforeFix(key outcomeKey, faults string) string {
	return max(k.fixes[scope{key, ""}].LastSeen, k.fixes[scope{key, faults}].LastSeen)
}

// isUnreportedAt reports whether, at the start of a night, no finished night had reported the run.
func (r *Run) isUnreportedAt(night string) bool {
	return r.Unreported || max(r.Night, r.ReportedBy) >= night
}
