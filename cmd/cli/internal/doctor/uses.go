package doctor

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Use says whether one of the things that people use capsize for works on this host.
type Use struct {
	Name    string
	Support Support
	Scope   string      // what works
	Fix     remedy.Text // what makes the rest work
}

// Support is how much of a use works.
type Support int

// The levels of support.
const (
	Unsupported Support = iota // nothing beyond the built-in stores
	Partial
	Full
)

// Report is the result of [Examine].
type Report struct {
	Findings []Finding
	// usesNativeImages is true if the images of datastores run in namespaces, because the host has no Docker.
	usesNativeImages bool
}

// Fatal returns the first finding that keeps every run from working.
func (r Report) Fatal() (f Finding, found bool) {
	at := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Err != nil && !f.Minor })
	if at < 0 {
		return Finding{}, false
	}
	return r.Findings[at], true
}

// Uses derives the three uses from the findings.
func (r Report) Uses() []Use {
	uses := []Use{r.testing(), r.reproducing(), r.comparing()}
	if fatal, found := r.Fatal(); found {
		for i, use := range uses {
			uses[i] = Use{Name: use.Name, Scope: "no run can start", Fix: fatal.fix()}
		}
	}
	return uses
}

const onlyBuiltIn = "only the built-in stores raft and lww"

func (r Report) testing() Use {
	const name = "test your system"
	switch {
	case !r.works(namespaces) && r.works(sandbox) && r.failed(names):
		return Use{name, Partial, "only images and Go servers, in containers", r.fixOf(namespaces)}
	case !r.works(namespaces) && r.works(sandbox):
		return Use{name, Partial, "only Compose projects, images and Go servers, in containers", r.fixOf(namespaces)}
	case !r.works(namespaces):
		return Use{name, Unsupported, onlyBuiltIn, r.fixOf(namespaces)}
	case !r.runsImages():
		return Use{name, Partial, "any server, but no containers", r.fixOf(sandbox, docker)}
	case r.failed(names):
		return Use{name, Partial, "any server, but no Compose project in containers", r.fixOf(names)}
	}
	return Use{name, Full, "any server or Compose project, once or nightly", nil}
}

func (r Report) reproducing() Use {
	const name = "reproduce a bug"
	switch {
	case !r.works(virtual):
		return Use{name, Unsupported, "repro and shrink, but no exact replay, why or debug", r.fixOf(virtual)}
	case r.works(goServers) && r.works(anyServer):
		return Use{name, Full, "exact replay of any server", nil}
	case r.works(goServers):
		return Use{name, Partial, "exact replay only of Go servers", r.fixOf(anyServer)}
	case r.works(anyServer):
		return Use{name, Partial, `exact replay of any program, but not of "go run"`, r.fixOf(goServers)}
	}
	return Use{name, Unsupported, onlyBuiltIn, r.fixOf(namespaces, anyServer)}
}

func (r Report) comparing() Use {
	const name = "choose a datastore"
	switch {
	case r.runsImages() && r.works(virtual) && r.works(anyServer):
		return Use{name, Full, "every datastore whose image you have or can pull", nil}
	case r.runsImages():
		return Use{name, Partial, "without the simulated search that a recommendation needs", r.fixOf(virtual, anyServer)}
	case r.works(namespaces):
		return Use{name, Partial, "only installed datastores", r.fixOf(sandbox, docker)}
	}
	return Use{name, Unsupported, onlyBuiltIn, r.fixOf(namespaces)}
}

func (r Report) runsImages() bool { return r.works(sandbox) || r.usesNativeImages }

func (r Report) works(what Check) bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.What == what && f.Err == nil })
}

// failed is for the features of a runtime, which have a finding of their own only if they fail.
func (r Report) failed(what Check) bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.What == what && f.Err != nil })
}

// fixOf returns the advice of the first of some checks that has failed.
func (r Report) fixOf(checks ...Check) remedy.Text {
	for _, what := range checks {
		for _, f := range r.Findings {
			if f.What == what && f.Err != nil {
				return f.fix()
			}
		}
	}
	return nil
}

func (f Finding) fix() remedy.Text {
	_, do := remedy.Describe(f.Problem()).Cut(remedy.Do)
	return do
}
