package nights

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Failure is one outcome of a target in one night: a violation, an allowed anomaly, or a cause of unknown verdicts.
type Failure struct {
	Fingerprint          // of the example
	Identity    Identity `json:"identity,omitempty"`
	Cause       string   `json:"cause,omitempty"` // of unknown verdicts: see [Run]
	// New is true if it is neither known to occur nor accepted under the faults of one of its runs. Accepted is the note of a plan.
	New      bool   `json:"new,omitempty"`
	Accepted string `json:"accepted,omitempty"`
	// Regression is true if it is new, the server has changed, and the earlier runs would probably have found it.
	Regression bool `json:"regression,omitempty"`
	// LastSeen is set if it is new because it had been fixed. It is the last night that had it before that.
	LastSeen string `json:"last_seen,omitempty"`
	// FoundIn is the unfinished night in which it was new. If no new seed of this night had it, Runs and Of count all nights.
	FoundIn string `json:"found_in,omitempty"`
	// Symptoms has the anomalies that rest on it: see [Observation].SymptomOf.
	Symptoms Names `json:"symptoms,omitempty"`
	// Needs has the faults that it needed, as a key of [Accepted] names them. It is "" if it needed none, or if such a key accepts it.
	Needs string `json:"needs,omitempty"`
	// With is a worse outcome that each of its runs has had too, or "".
	With Identity `json:"with,omitempty"`
	// Under has the plans of the nemesis of its runs.
	Under Names `json:"under,omitempty"`

	Runs int    `json:"runs"` // that had it
	Of   int    `json:"of"`   // with a verdict, of the cells that ever had it; for a Cause, also the inconclusive ones
	What string `json:"what"` // went wrong in the example
	// Clue hints at the cause of the example. It may be "".
	Clue string `json:"clue,omitempty"`
	Seed uint64 `json:"seed"` // of the example
	// Recurred counts the runs that had it with a seed of an earlier night. Runs and Of leave those out.
	Recurred int `json:"recurred,omitempty"`
	// Before and BeforeOf are Runs and Of of all earlier nights.
	Before   int    `json:"before"`
	BeforeOf int    `json:"before_of"`
	Since    string `json:"since,omitempty"` // the first night that had it; "" if it was there from the first night on
	// MoreFrequent is the confidence that it became more frequent, from 0 to 1. It is 0 if its own history explains it.
	MoreFrequent float64 `json:"more_frequent,omitempty"`
	Rise         Rise    `json:"rise,omitzero"`
	LastGood     string  `json:"last_good,omitempty"` // the last other version without it
	// Of a new failure: the last night in which its target gave a verdict, and how many it gave in all earlier nights.
	LastGoodNight string `json:"last_good_night,omitempty"`
	GoodRuns      int    `json:"good_runs,omitempty"`
	Version       string `json:"version,omitempty"`
	Folder        string `json:"folder,omitempty"`
	Command       string `json:"command"`
	// Commands that say how often it happens, find its smallest run, and find its commit, as far as that is possible.
	Repro  string `json:"repro,omitempty"`
	Shrink string `json:"shrink,omitempty"`
	Bisect string `json:"bisect,omitempty"`
	// BadCommit is the first commit of a user's server that had the failure. GoodCommit is the last one that was tested before it.
	GoodCommit harness.Checkout `json:"good_commit,omitzero"`
	BadCommit  harness.Checkout `json:"bad_commit,omitzero"`
}

// IsNews reports whether the outcome is a change that makes its night fail. A new weakness is not: some seed will have each of them.
func (f Failure) IsNews() bool {
	return f.MoreFrequent > 0 || f.New && !causeObservation(f.Cause).isWeak()
}

// comparison compares the outcomes of a night with those of the nights before it.
type comparison struct {
	state    State
	before   []Run
	history  []Run             // before, and then tonight
	tonight  map[string][]*Run // by target
	tested   map[string]bool   // the cells with a verdict before tonight
	known    knowledge
	rates    rates
	runsWith map[outcomeKey][]*Run // of any night
}

// compare finds the failures and the causes of unknown verdicts in a night, and which of them are news.
func (n *Night) compare(history []Run, before int) {
	c := comparison{
		state: n.State, before: history[:before], history: history,
		tonight: runsByTarget(history[before:]), tested: map[string]bool{},
		rates: ratesOf(history, n.Name), runsWith: map[outcomeKey][]*Run{},
	}
	c.known, n.Fixed = knowledgeOf(history, n.Name)
	for i := range history {
		r := &history[i]
		if i < before && !r.NoVerdict() {
			c.tested[r.Cell] = true
		}
		if r.isTracked() {
			for _, o := range r.outcomes() {
				key := outcomeKey{r.Target, o.Identity}
				c.runsWith[key] = append(c.runsWith[key], r)
			}
		}
	}

	for key, runs := range c.runsWith {
		fresh, _ := partition(runs, c.isFresh)
		if len(fresh) == 0 {
			continue
		}
		switch f := c.failureOf(key, fresh); {
		case fresh[len(fresh)-1].Night != n.Name && !f.IsNews():
		case f.Cause != "":
			n.Inconclusive = append(n.Inconclusive, f)
		case f.New:
			n.New = append(n.New, f)
		default:
			n.Known = append(n.Known, f)
		}
	}
	for _, failures := range [][]Failure{n.New, n.Known, n.Inconclusive} {
		slices.SortFunc(failures, worstFirst)
	}
}

func worstFirst(a, b Failure) int {
	return cmp.Or(
		slice.TrueFirst(a.IsNews(), b.IsNews()), slice.TrueFirst(a.LosesData(), b.LosesData()), slice.TrueFirst(a.With == "", b.With == ""),
		slice.TrueFirst(a.Regression, b.Regression), b.Runs*max(a.Of, 1)-a.Runs*max(b.Of, 1),
		strings.Compare(a.Target, b.Target), cmp.Compare(a.Identity, b.Identity),
	)
}

// isFresh reports whether a run is tonight's, or that of an unfinished night which this one reports.
func (c *comparison) isFresh(r *Run) bool { return r.isUnreportedAt(c.state.Name) }

// failureOf compares an outcome of some fresh runs with what is known.
func (c *comparison) failureOf(key outcomeKey, fresh []*Run) Failure {
	var reported []*Run
	var since string
	if e := c.known.episodes[scope{key, ""}]; e != nil {
		_, reported = partition(e.runs, c.isFresh)
		since = e.since
	}
	news := c.unexplained(key, fresh, reported)
	example := exampleOf(fresh, key.identity)
	origin := slices.Concat(reported, fresh)
	if len(news) > 0 {
		example = exampleOf(news, key.identity)
		origin = news
	}

	o, _ := example.observation(key.identity)
	f := c.describe(o, example, fresh)
	f.Since = since
	f.New = len(news) > 0
	if f.New {
		f.LastSeen = c.known.lastSeenBeforeFix(key, example.Faults)
		if news[0].Night != c.state.Name {
			f.FoundIn = news[0].Night
		}
	}
	for _, r := range slices.Backward(origin) {
		if r.Failed() {
			f.Folder = cmp.Or(f.Folder, r.Folder)
		}
	}

	c.addAcceptance(&f, fresh, reported)
	c.addRates(&f, o)
	if f.Cause == "" {
		c.addOrigin(&f, example, origin)
	}
	if f.Since == c.history[0].Night {
		f.Since = ""
	}
	return f
}

// describe returns what the fresh runs with an outcome say about it.
func (c *comparison) describe(o Observation, example *Run, fresh []*Run) Failure {
	f := Failure{
		Fingerprint: Fingerprint{Target: example.Target, Guarantee: o.Guarantee, Anomaly: o.Anomaly, Faults: example.Faults},
		Identity:    o.Identity, Cause: o.Cause, With: companionOf(fresh, o.Identity), Symptoms: symptomsOf(fresh, o.Identity),
		What: cmp.Or(o.What, example.What), Clue: example.Clue, Seed: example.Seed, Version: example.Version, Command: example.Command,
	}
	if example.Failed() || example.Night == c.state.Name { // the directories of the other runs last only for their night
		f.Folder = example.Folder
	}
	for _, r := range fresh {
		f.Under = NamesOf(append(f.Under.List(), r.Faults)...)
		if r.Repeat && r.Night == c.state.Name {
			f.Recurred++
		}
	}
	return f
}

// exampleOf prefers a run that can be opened, and then one in which the outcome is the worst.
func exampleOf(runs []*Run, id Identity) *Run {
	isWorst := func(r *Run) bool { return r.outcomes()[0].Identity == id }
	return slices.MinFunc(runs, func(a, b *Run) int {
		return cmp.Or(slice.TrueFirst(a.Folder != "", b.Folder != ""), slice.TrueFirst(isWorst(a), isWorst(b)))
	})
}

// companionOf returns the worst outcome of some runs, if they all have the same one and that is not id.
func companionOf(runs []*Run, id Identity) Identity {
	worst := runs[0].outcomes()[0].Identity
	if worst == id || slices.ContainsFunc(runs, func(r *Run) bool { return r.outcomes()[0].Identity != worst }) {
		return ""
	}
	return worst
}

func cellsOf(runs []*Run) map[string]bool {
	cells := map[string]bool{}
	for _, r := range runs {
		cells[r.Cell] = true
	}
	return cells
}

func (c *comparison) addRates(f *Failure, o Observation) {
	key := outcomeKey{f.Target, f.Identity}
	runs := c.runsWith[key]
	tonight, before := c.rates.pooled(o, cellsOf(runs))
	f.Runs, f.Of = tonight.Hits, tonight.Runs
	f.Before, f.BeforeOf = before.Hits, before.Runs
	if f.FoundIn != "" && f.Runs == 0 {
		f.Runs = before.Hits
		f.Of += before.Runs
	}

	// An outcome that a plan accepts from its first night on has no usual rate yet.
	isKnown := !f.New && (f.Since != c.state.Name || f.Before > 0)
	if isKnown || f.New && o.isWeak() {
		counted, _ := partition(runs, func(r *Run) bool { return r.Supplements == "" || r.Failed() })
		f.Rise, f.MoreFrequent = c.rates.riseOf(o, cellsOf(counted), c.known.lastSeenBeforeFix(key, f.Faults))
	}
}

// addOrigin says in which version or commit the failure of some runs began.
func (c *comparison) addOrigin(f *Failure, example *Run, runs []*Run) {
	cells := cellsOf(runs)
	f.GoodCommit, f.BadCommit = commitsOf(c.history, runs[0], cells)
	if f.New {
		f.LastGood = lastVersion(c.before, cells, f.Version)
		f.LastGoodNight, f.GoodRuns = verdictsOf(c.before, f.Target)
		f.Regression = c.dependsOnServer(f.Identity, cells, example)
	}
}

// dependsOnServer reports whether a failure is significantly more frequent with the server of a run than with the earlier ones.
func (c *comparison) dependsOnServer(id Identity, cells map[string]bool, example *Run) bool {
	var same, other stats.Rate
	for i := range c.history {
		r := &c.history[i]
		if !cells[r.Cell] || r.NoVerdict() || r.isChosen() || r.Format != example.Format {
			continue
		}
		rate := stats.Rate{Runs: r.count()}
		if hasOutcome(id)(r) {
			rate.Hits = r.count()
		}
		if r.Night < example.Night && haveOtherServers(r, example) {
			other = sum(other, rate)
		} else {
			same = sum(same, rate)
		}
	}
	return same.Exceeds(other)
}

// haveOtherServers reports whether two runs are known to have tested different versions or commits.
func haveOtherServers(a, b *Run) bool {
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	return differ(a.Version, b.Version) || differ(a.Checkout.Commit, b.Checkout.Commit) || a.Checkout.Modified != b.Checkout.Modified
}

// lastVersion returns the last version in which the cells gave a verdict, or "" if it is the present one.
func lastVersion(before []Run, cells map[string]bool, present string) string {
	for _, r := range slices.Backward(before) {
		if cells[r.Cell] && !r.NoVerdict() {
			if r.Version == present {
				return ""
			}
			return r.Version
		}
	}
	return ""
}

// verdictsOf returns the last night in which a target gave a verdict, and how many it gave.
func verdictsOf(runs []Run, target string) (night string, verdicts int) {
	for _, r := range runs {
		if r.Target == target && r.Bug == "" && !r.NoVerdict() {
			night, verdicts = r.Night, verdicts+r.count()
		}
	}
	return night, verdicts
}

// allow finds what went wrong although no failure, the most frequent first.
func (n *Night) allow(tonight []Run) {
	verdicts := map[string]int{} // by target
	for _, r := range tonight {
		if r.Bug != "" || r.NoVerdict() {
			continue
		}
		verdicts[r.Target]++
		if r.Verdict != harness.Allowed {
			continue
		}
		for _, o := range r.Observations() {
			i := slices.IndexFunc(n.Allowed, func(f Failure) bool { return f.Target == r.Target && f.Identity == o.Identity })
			if i < 0 {
				i = len(n.Allowed)
				n.Allowed = append(n.Allowed, Failure{
					Fingerprint: Fingerprint{Target: r.Target, Guarantee: o.Guarantee, Anomaly: o.Anomaly},
					Identity:    o.Identity, What: r.What, Seed: r.Seed, Version: r.Version, Command: r.Command,
				})
			}
			n.Allowed[i].Runs++
		}
	}
	for i := range n.Allowed {
		n.Allowed[i].Of = verdicts[n.Allowed[i].Target]
	}
	slices.SortStableFunc(n.Allowed, func(a, b Failure) int { return cmp.Or(strings.Compare(a.Target, b.Target), b.Runs-a.Runs) })
}
