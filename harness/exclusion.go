package harness

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/faultname"
)

// Exclusion is a kind of fault that a system's promises do not cover: its documentation says that the fault may lose
// acknowledged writes. Such a loss breaks no promise, and neither do the anomalies that follow from it, such as a read
// that goes back in time. They still break what the user requires.
//
// The kinds "unplug" and "wipe" stand for their effects, so they also cover a user's fault that loses unsynced writes or erases disks.
type Exclusion struct {
	Fault string `json:"fault"` // the kind, without a selector: "unplug"
	// Window is the age of the oldest write that the fault may lose; 0 means any age.
	Window time.Duration `json:"window_ns,omitempty"`
	Source string        `json:"source"` // the address of the page that describes the loss
}

// String names the fault for use in a sentence: "power loss".
func (e Exclusion) String() string {
	if e.Fault == "unplug" {
		return "power loss"
	}
	return "the " + e.Fault + " fault"
}

// Covers reports whether a fault, given by its full name such as unplug:all, is of the excluded kind.
func (e Exclusion) Covers(fault string) bool { return faultname.Kind(fault) == e.Fault }

// covers is Covers for a fault that has been injected, so that its effects are known.
func (e Exclusion) covers(fault string, effects history.Effects) bool {
	switch e.Fault {
	case "unplug":
		return effects.LosesUnsynced
	case "wipe":
		return wipes(effects)
	}
	return e.Covers(fault)
}

// wipes reports whether a fault erases the disks of nodes that the cluster still relies on.
func wipes(effects history.Effects) bool { return effects.ErasesDisks && !effects.RemovesMembers }

// IsPromised reports whether the target promises a guarantee under the faults of this run.
func (res *Results) IsPromised(g Guarantee) bool {
	if g.operational() {
		return true
	}
	for _, e := range res.Exclusions {
		injected := func(f FaultResult) bool { return f.State != string(history.Skipped) && e.covers(f.Fault, f.Effects) }
		if g != DefiniteErrors && slices.ContainsFunc(res.Faults, injected) {
			return false
		}
	}
	return slices.ContainsFunc(res.Promises, func(promise Guarantee) bool { return promise.Includes(g) })
}
