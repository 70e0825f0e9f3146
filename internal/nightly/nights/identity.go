package nights

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/crash"
)

// Identity names an outcome of a target's runs. The history, the groups, the exit code and the accepted failures of a plan all use it. It is
// one of these:
//
//   - a kind of anomaly: "lost write"
//   - a crash with its message and its place: "crash (panic: log is empty, in wal.Open)"
//   - a check of the plan: `failed check "no order ships twice"`
//   - an assertion or a command of a project's own tests: `failed assertion "a word stays"`, `failed test "finally_all_words"`
//   - a cause of an unknown verdict: "inconclusive (no-recovery)"
type Identity string

// IdentityOf returns the identity of a finding.
func IdentityOf(f harness.Finding) Identity { return identityOf(f.Name, f.Crash).withoutPrefixes() }

// withoutPrefixes brings the identity of a crash that an earlier release has stored or proposed to today's form.
func (id Identity) withoutPrefixes() Identity {
	if detail := crash.WithoutPrefixes(id.Detail()); detail != id.Detail() {
		return identityOf(id.Kind(), detail)
	}
	return id
}

// identityOf adds the detail that tells outcomes of one kind apart, if there is one.
func identityOf(kind, detail string) Identity {
	if detail == "" {
		return Identity(kind)
	}
	return Identity(kind + " (" + detail + ")")
}

// Kind returns the identity without its detail, as in "crash".
func (id Identity) Kind() string {
	kind, _ := id.split()
	return kind
}

// Detail returns what tells the outcomes of one kind apart, such as the description of a crash, or "".
func (id Identity) Detail() string {
	_, detail := id.split()
	return detail
}

func (id Identity) split() (kind, detail string) {
	if strings.HasSuffix(string(id), `"`) { // the name of a check may have parentheses
		return string(id), ""
	}
	kind, detail, _ = strings.Cut(string(id), " (")
	return kind, strings.TrimSuffix(detail, ")")
}

// Describes reports whether a finding has the identity, or had it in an earlier release. NAME in the identity stands for any word.
func (id Identity) Describes(f harness.Finding) bool { return id.describes(observationOf(f)) }

func (id Identity) describes(o Observation) bool {
	wasItsName := o.Formerly != "" && id == o.Formerly
	id = id.withoutPrefixes()
	wasItsName = wasItsName || crash.Supersedes(string(o.Identity), string(id))
	return wasItsName || crash.Matches(string(id), string(o.Identity))
}

// inconclusive is the kind of the identities of unknown verdicts.
const inconclusive = "inconclusive"

// Observation is one outcome of a run.
type Observation struct {
	Identity Identity `json:"identity"`
	// Anomaly and Guarantee are those of a finding. An unknown verdict has a Cause instead: see [Run].
	Anomaly   string              `json:"anomaly,omitempty"`
	Guarantee harness.Guarantee   `json:"guarantee,omitempty"`
	Cause     string              `json:"cause,omitempty"`
	What      string              `json:"what,omitempty"` // the summary of a violation
	KnownBug  record.BugReference `json:"known_bug,omitzero"`
	// SymptomOf is the failure of the same run on which this finding rests, or "". A symptom is neither tracked nor accepted by itself.
	SymptomOf Identity `json:"symptom_of,omitempty"`
	// Formerly is the identity that earlier releases gave the outcome, if that differs.
	Formerly Identity `json:"formerly,omitempty"`
}

func observationOf(f harness.Finding) Observation {
	return Observation{
		Identity: IdentityOf(f), Formerly: formerIdentity(f),
		Anomaly: f.Name, Guarantee: f.Guarantee, KnownBug: f.KnownBug,
	}
}

func (o Observation) isSymptom() bool { return o.SymptomOf != "" }

func (o Observation) isAnomaly() bool { return o.Cause == "" && !o.isCrash() }

func (o Observation) isCrash() bool { return o.Cause == "" && string(o.Identity) != o.Anomaly }

func (o Observation) isWeak() bool { return cause.Cause(o.Cause).IsWeak() }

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
	return distinct(all)
}

// distinct returns the first observation with each identity. It is a symptom only if all with that identity are.
func distinct(all []Observation) []Observation {
	first := []Observation{}
	for _, o := range all {
		i := slices.IndexFunc(first, func(other Observation) bool { return other.Identity == o.Identity })
		if i < 0 {
			first = append(first, o)
		} else if !o.isSymptom() {
			first[i].SymptomOf = ""
		}
	}
	return first
}

func anomaliesIn(res harness.Results) (all []Observation) {
	findings := decisiveFindings(res)
	behind := failuresBehind(findings)
	for i, f := range findings {
		o := observationOf(f)
		o.SymptomOf = behind[i]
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
	for _, c := range res.Causes() {
		switch {
		case c == cause.Anomaly: // the target allows it, so it does not make the other causes worse
		case c == cause.Unconfirmed:
			worst := slices.MinFunc(res.Unconfirmed, func(a, b harness.Finding) int { return a.Rank - b.Rank })
			all = append(all, unconfirmed(observationOf(worst)))
		case !c.IsWeak() || len(all) == 0:
			all = append(all, causeObservation(string(c)))
		}
	}
	return all
}

func unconfirmed(finding Observation) Observation {
	o := Observation{Identity: identityOf(inconclusive, "unconfirmed "+string(finding.Identity)), Cause: string(cause.Unconfirmed)}
	if finding.Formerly != "" {
		o.Formerly = identityOf(inconclusive, "unconfirmed "+string(finding.Formerly))
	}
	return o
}

func causeObservation(name string) Observation {
	return Observation{Identity: identityOf(inconclusive, name), Cause: name}
}

// SetObservations records the outcomes of a run.
func (r *Run) SetObservations(res harness.Results) {
	r.Format = runFormat
	r.Observed = new(ObservationsOf(res))
}

// Observations returns the outcomes of the run, the worst first.
func (r Run) Observations() []Observation {
	if r.Observed == nil {
		return nil
	}
	return *r.Observed
}

// outcomes returns the observations of the run that are not symptoms.
func (r *Run) outcomes() []Observation {
	all := r.Observations()
	if !slices.ContainsFunc(all, Observation.isSymptom) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), Observation.isSymptom)
}

// observation returns the outcome of the run that has an identity.
func (r *Run) observation(id Identity) (Observation, bool) {
	for _, o := range r.outcomes() {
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
