package nights

import (
	"cmp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/judge/crash"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// This file brings the history.jsonl and the nightly.json of earlier releases to today's form. A migration changes
// nothing in a value that has that form. Add a new one at the end of its list.

// The values of [Run].Format. Only a migration writes the first two, so that a rewritten line keeps its origin.
const (
	withoutIdentities = "capsize.nightly-run/0" // its outcomes have only the names of their anomalies
	withoutSymptoms   = "capsize.nightly-run/1" // it also has other identities for some crashes
	runFormat         = "capsize.nightly-run/2"
)

var runMigrations = []func(*Run){
	dropPrefixOfReason,
	nameFormat,
	deriveInjected,
	deriveObservations,
	respellRun,
	dropPrefixesOfCrashes,
}

var nightMigrations = []func(*StoredNight){
	markNew,
	deriveIdentities,
	excuseUndecided,
	respellNight,
}

// Migrate brings a line of a history to today's form.
func (r *Run) Migrate() {
	for _, migrate := range runMigrations {
		migrate(r)
	}
}

// dropPrefixOfReason removes words that only repeat Verdict or Refused.
func dropPrefixOfReason(r *Run) {
	prefix := "this run proves nothing: "
	if r.Refused {
		prefix = "refused: "
	}
	r.What = strings.TrimPrefix(r.What, prefix)
}

func dropPrefixesOfCrashes(r *Run) {
	for i, o := range r.Observations() {
		(*r.Observed)[i].Identity = o.Identity.withoutPrefixes()
		(*r.Observed)[i].SymptomOf = o.SymptomOf.withoutPrefixes()
	}
}

func nameFormat(r *Run) {
	switch {
	case r.Observed == nil:
		r.Format = withoutIdentities
	case r.Format == "":
		r.Format = withoutSymptoms
	}
}

// deriveInjected takes the planned faults for those that took effect, which were recorded only for a swarm.
func deriveInjected(r *Run) {
	if r.Format == withoutIdentities && r.Injected == "" {
		r.Injected = NamesOf(faultname.KindsIn(r.Faults)...)
	}
}

func deriveObservations(r *Run) {
	if r.Observed != nil {
		return
	}

	all := []Observation{}
	switch r.Verdict {
	case harness.Unknown:
		if r.Cause != "" {
			all = append(all, causeObservation(r.Cause))
		}
	case harness.Invalid, harness.Allowed:
		for _, name := range r.anomalyNames() {
			all = append(all, Observation{Identity: Identity(name), Anomaly: Identity(name).Kind()})
		}
		all[0].Guarantee = r.Failure.Guarantee
		all[0].What = r.What
	}
	r.Observed = &all
}

func respellRun(r *Run) { respell(&r.Cell, &r.Bug, &r.Supplements, &r.Command) }

// respell migrates commands, and the names of tests, which are the arguments of commands.
func respell(texts ...*string) {
	for _, text := range texts {
		*text = cmdline.Migrate(*text)
	}
}

// StoredNight is nightly.json as any release has written it.
type StoredNight struct {
	Night
	Undecided []Reason `json:"undecided"` // excused runs in which a check had no result
}

// Migrate returns the night in today's form.
func (n StoredNight) Migrate() Night {
	for _, migrate := range nightMigrations {
		migrate(&n)
	}
	return n.Night
}

func markNew(n *StoredNight) {
	for i := range n.New {
		n.New[i].New = true
	}
}

// deriveIdentities gives a failure without an identity the name of its anomaly. The groups of such a night listed the
// worst anomaly of each of their runs, and a crash with its message.
func deriveIdentities(n *StoredNight) {
	for _, failures := range [][]Failure{n.New, n.Known, n.Allowed} {
		for i, f := range failures {
			if f.Identity != "" {
				continue
			}
			failures[i].Identity = Identity(f.Anomaly)
			for j, g := range n.Groups {
				isOutcome := func(name string) bool { return strings.HasPrefix(name, f.Anomaly) }
				if g.Target == f.Target && slices.ContainsFunc(g.Anomalies, isOutcome) {
					n.Groups[j].Anomalies = appendNew(g.Anomalies, f.Anomaly)
				}
			}
		}
	}
}

func excuseUndecided(n *StoredNight) { n.Excused = append(n.Excused, n.Undecided...) }

func respellNight(n *StoredNight) {
	for _, runs := range [][]Run{n.Hidden, n.Silent, n.Late, n.Refused, n.Unsimulated, n.Threaded, n.LeftOut} {
		for i := range runs {
			respellRun(&runs[i])
		}
	}
	for _, failures := range [][]Failure{n.New, n.Known, n.Allowed, n.Inconclusive} {
		for i := range failures {
			f := &failures[i]
			respell(&f.Command, &f.Repro, &f.Shrink, &f.Bisect, &f.Rise.Cell)
		}
	}
	for _, reasons := range [][]Reason{n.Reasons, n.Excused} {
		for i := range reasons {
			respell(&reasons[i].Command)
			for j := range reasons[i].Cells {
				respell(&reasons[i].Cells[j])
			}
		}
	}
	for _, outcomes := range n.Outcomes {
		for i := range outcomes {
			respell(&outcomes[i].Command)
		}
	}
	for i := range n.Plan {
		respell(&n.Plan[i].Name, &n.Plan[i].Bug, &n.Plan[i].Supplements)
	}
	for i := range n.NotReached {
		respell(&n.NotReached[i].Name, &n.NotReached[i].Bug, &n.NotReached[i].Supplements)
	}
	for i := range n.Doubtful {
		respell(&n.Doubtful[i].Cell)
	}
	for i := range n.Groups {
		respell(&n.Groups[i].Command)
	}
}

// formerIdentity returns the identity that earlier releases gave a finding, or "" if it is today's. A stored identity
// cannot be migrated, because the log from which it came is gone. Histories and "accept" lists are therefore matched
// with both.
func formerIdentity(f harness.Finding) Identity {
	if testcommand.IsAssertionFinding(f.Name) && nodelog.KindOf(f.Log) == nodelog.Assertion {
		return identityOf("failure in a log", crash.Describe(f.Log, "")) // the stack of a simulated Go server
	}
	if f.Crash == "" {
		return ""
	}

	// The finding about a child process ends with a line of capsize's own.
	log := strings.TrimSuffix("\n"+f.Log, "\n[capsize: "+f.Ending+"]")
	former := cmp.Or(crash.DescribeAsBefore(strings.TrimPrefix(log, "\n"), f.Ending), f.Crash)
	if former == f.Crash {
		return ""
	}
	return identityOf(f.Name, former)
}
