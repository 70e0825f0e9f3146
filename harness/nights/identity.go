package nights

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// Identity names an outcome of a target's runs. The history, the groups, the exit code and the accepted failures of a plan all use it. It is
// one of these:
//
//   - a kind of anomaly: "lost write"
//   - a crash with its message and its place: "crash (panic: log is empty, in wal.Open)"
//   - a cause of an unknown verdict: "inconclusive (no-recovery)"
type Identity string

// IdentityOf returns the identity of a finding.
func IdentityOf(f harness.Finding) Identity { return identityOf(f.Name, f.Crash) }

// identityOf adds the detail that tells outcomes of one kind apart, if there is one.
func identityOf(kind, detail string) Identity {
	if detail == "" {
		return Identity(kind)
	}
	return Identity(kind + " (" + detail + ")")
}

// Kind returns the identity without its detail, as in "crash".
func (id Identity) Kind() string {
	kind, _, _ := strings.Cut(string(id), " (")
	return kind
}

// inconclusive is the kind of the identities of unknown verdicts.
const inconclusive = "inconclusive"

// Observation is one outcome of a run.
type Observation struct {
	Identity Identity `json:"identity"`
	// Anomaly and Guarantee are those of a finding. An unknown verdict has a Cause instead: see [Run].
	Anomaly   string               `json:"anomaly,omitempty"`
	Guarantee harness.Guarantee    `json:"guarantee,omitempty"`
	Cause     string               `json:"cause,omitempty"`
	What      string               `json:"what,omitempty"` // the summary of a violation
	KnownBug  harness.BugReference `json:"known_bug,omitzero"`
}

func (o Observation) isCrash() bool { return o.Cause == "" && string(o.Identity) != o.Anomaly }

func (o Observation) isWeak() bool { return runcount.Cause(o.Cause).IsWeak() }

// ObservationsOf returns the outcomes that decide the verdict of a run, the worst first. A valid run has none, and neither has one that
// was interrupted or ended with an error.
func ObservationsOf(res harness.Results) []Observation {
	var all []Observation
	switch res.Verdict {
	case harness.Invalid, harness.Allowed:
		all = anomaliesIn(res)
	case harness.Unknown:
		all = causesIn(res)
	}

	distinct := []Observation{}
	for _, o := range all {
		if !slices.ContainsFunc(distinct, func(other Observation) bool { return other.Identity == o.Identity }) {
			distinct = append(distinct, o)
		}
	}
	return distinct
}

func anomaliesIn(res harness.Results) (all []Observation) {
	for _, f := range decisiveFindings(res) {
		o := Observation{Identity: IdentityOf(f), Anomaly: f.Name, Guarantee: f.Guarantee, KnownBug: f.KnownBug}
		if res.Verdict == harness.Invalid {
			o.What = f.Summary
		}
		all = append(all, o)
	}
	return all
}

// decisiveFindings returns the findings by severity. Beside a violation, the anomalies that are allowed do not count.
func decisiveFindings(res harness.Results) []harness.Finding {
	findings := BySeverity(res).Findings
	isViolation := func(f harness.Finding) bool { return f.Promised || f.Required }
	if !slices.ContainsFunc(findings, isViolation) {
		return findings
	}
	return slices.DeleteFunc(findings, func(f harness.Finding) bool { return !isViolation(f) })
}

// causesIn returns the causes of an unknown verdict. A weakness counts only by itself, because it usually follows from any other cause.
func causesIn(res harness.Results) (all []Observation) {
	for _, cause := range runcount.CausesOf(res) {
		switch {
		case cause == runcount.Anomaly: // the target allows it, so it does not make the other causes worse
		case cause == runcount.Unconfirmed:
			worst := slices.MinFunc(res.Unconfirmed, func(a, b harness.Finding) int { return a.Rank - b.Rank })
			all = append(all, Observation{Identity: identityOf(inconclusive, "unconfirmed "+string(IdentityOf(worst))), Cause: string(cause)})
		case !cause.IsWeak() || len(all) == 0:
			all = append(all, causeObservation(string(cause)))
		}
	}
	return all
}

func causeObservation(cause string) Observation {
	return Observation{Identity: identityOf(inconclusive, cause), Cause: cause}
}

// SetObservations records the outcomes of a run.
func (r *Run) SetObservations(res harness.Results) { r.Observed = new(ObservationsOf(res)) }

// Observations returns the outcomes of the run, the worst first. For a line of an earlier release, they are derived from its other fields.
func (r Run) Observations() []Observation {
	switch {
	case r.Observed != nil:
		return *r.Observed
	case r.Verdict == harness.Unknown && r.Cause != "":
		return []Observation{causeObservation(r.Cause)}
	case r.Verdict != harness.Invalid && r.Verdict != harness.Allowed:
		return nil
	}

	var all []Observation
	for _, name := range r.earlierNames() {
		all = append(all, Observation{Identity: Identity(name), Anomaly: Identity(name).Kind()})
	}
	all[0].Guarantee = r.Failure.Guarantee
	all[0].What = r.What
	return all
}

// observation returns the outcome of the run that has an identity.
func (r *Run) observation(id Identity) (Observation, bool) {
	for _, o := range r.Observations() {
		if o.Identity == id {
			return o, true
		}
	}
	return Observation{}, false
}

// hasOutcome returns a function that reports whether a run has an outcome that can make a night fail.
func hasOutcome(id Identity) func(*Run) bool {
	return func(r *Run) bool {
		if !r.isTracked() {
			return false
		}
		_, has := r.observation(id)
		return has
	}
}

// isTracked reports whether the outcomes of the run are compared with those of earlier nights.
func (r *Run) isTracked() bool { return r.Failed() || r.Verdict == harness.Unknown && r.Bug == "" }

// outcomeKey is an outcome of one target.
type outcomeKey struct {
	target   string
	identity Identity
}
