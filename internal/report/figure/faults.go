package figure

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// NearestFaults chooses at most limit of the faults that were active during a counterexample, and returns the others separately. Both
// lists keep the order of the run. A limit of 0 keeps all faults.
//
// The faults nearest to the operations come first, but every kind of fault is shown once before any is shown twice, so that frequent
// pauses cannot hide the only kill. If data was lost, the kinds that can destroy data come before the others, and those that
// destroy files come first. Only a partition during which the minority acknowledged the write is a likelier cause.
func NearestFaults(f harness.Finding, all []record.FaultResult, limit int) (kept, omitted []record.FaultResult) {
	faults := faultsOf(f, all)
	if limit == 0 || len(faults) <= limit {
		return faults, nil
	}

	anchors := anchorsOf(f)
	ranked := byNearness(faults, anchors)
	const isolatesWriter, destroysFiles, destructive, firstOfKind, repeated = 0, 1, 2, 3, 4
	tiers := map[int]int{} // by fault ID
	seen := map[string]bool{}
	for _, fault := range ranked {
		kind := faultname.Kind(fault.Fault)
		switch {
		case seen[kind]:
			tiers[fault.ID] = repeated
		case f.Guarantee == harness.Durable && len(anchors) > 0 && isolates(fault, anchors[0]):
			tiers[fault.ID] = isolatesWriter
		case f.Guarantee == harness.Durable && (fault.Effects.LosesUnsynced || fault.Effects.ErasesDisks):
			tiers[fault.ID] = destroysFiles
		case f.Guarantee == harness.Durable && destroysData(fault.Effects):
			tiers[fault.ID] = destructive
		default:
			tiers[fault.ID] = firstOfKind
		}
		seen[kind] = true
	}
	slices.SortStableFunc(ranked, func(a, b record.FaultResult) int { return tiers[a.ID] - tiers[b.ID] })

	for _, fault := range faults {
		if slices.ContainsFunc(ranked[:limit], func(chosen record.FaultResult) bool { return chosen.ID == fault.ID }) {
			kept = append(kept, fault)
		} else {
			omitted = append(omitted, fault)
		}
	}
	return kept, omitted
}

// isolates reports whether a fault is a partition that had cut off the node of an operation when that completed.
func isolates(fault record.FaultResult, op record.OpResult) bool {
	completed := *cmp.Or(op.ReturnMS, &op.CallMS)
	isActive := fault.StartMS <= completed && completed <= HealTime(fault, math.Inf(1))
	return len(fault.Sides) > 0 && isActive && slices.Contains(fault.Nodes, op.Node)
}

// maxEarlierFaults is how many faults a timeline shows that ended before its operations began.
const maxEarlierFaults = 2

// WithEarlierFaults adds to a finding the faults that may have led up to its example: the last ones that destroyed data on the node of
// the anomalous operation, or if the example has no fault at all, the last one before it.
func WithEarlierFaults(f harness.Finding, all []record.FaultResult) harness.Finding {
	if len(f.Ops) == 0 || !HasTimes(f) {
		return f
	}
	from, _ := Extent(f)
	earlier := slices.DeleteFunc(InjectedFaults(all), func(fault record.FaultResult) bool {
		return !fault.TookEffect || fault.StartMS >= from || slices.Contains(f.Faults, fault.ID)
	})
	slices.SortStableFunc(earlier, func(a, b record.FaultResult) int { return cmp.Compare(b.StartMS, a.StartMS) })

	marked, _ := MarkedOp(f)
	var added []int
	for _, fault := range earlier {
		if destroysData(fault.Effects) && slices.ContainsFunc(fault.Nodes, marked.Endpoint().MayReach) && len(added) < maxEarlierFaults {
			added = append(added, fault.ID)
		}
	}
	if len(added)+len(f.Faults) == 0 && len(earlier) > 0 {
		added = append(added, earlier[0].ID)
	}
	f.Faults = slices.Concat(added, f.Faults)
	return f
}

// destroysData reports whether a node has lost its memory or part of its disk after a fault.
func destroysData(e history.Effects) bool { return e.Restarts || e.LosesUnsynced || e.ErasesDisks }

// anchorsOf returns a few operations of a counterexample whose nearby faults matter: the wrong one, and then the latest. A write is
// usually lost soon after it was acknowledged, and noticed much later, so for lost data only the writes count.
func anchorsOf(f harness.Finding) []record.OpResult {
	var anchors []record.OpResult
	for _, op := range slices.Backward(f.Ops) {
		switch {
		case f.Guarantee == harness.Durable && (op.Input == nil || !layout.InvocationOf(op).Stores()):
		case op.Index == f.Impossible:
			anchors = slices.Insert(anchors, 0, op)
		default:
			anchors = append(anchors, op)
		}
	}
	return anchors[:min(len(anchors), MaxTextOps)]
}

// byNearness returns the fault nearest to each operation, then the second nearest to each, and so on. Of the faults that overlap an
// operation, the latest is the nearest.
func byNearness(faults []record.FaultResult, ops []record.OpResult) []record.FaultResult {
	sorted := slices.Clone(faults)
	ranks := map[int]int{} // by fault ID
	for turn, op := range ops {
		end := *cmp.Or(op.ReturnMS, &op.CallMS)
		distance := func(f record.FaultResult) float64 { return max(f.StartMS-end, op.CallMS-HealTime(f, math.Inf(1)), 0) }
		slices.SortStableFunc(sorted, func(a, b record.FaultResult) int {
			return cmp.Or(cmp.Compare(distance(a), distance(b)), cmp.Compare(b.StartMS, a.StartMS))
		})
		for place, f := range sorted {
			if rank := place*len(ops) + turn; turn == 0 || rank < ranks[f.ID] {
				ranks[f.ID] = rank
			}
		}
	}
	slices.SortStableFunc(sorted, func(a, b record.FaultResult) int { return ranks[a.ID] - ranks[b.ID] })
	return sorted
}

// EssentialEvents returns the events for a timeline that has no room for all of its faults. Restarts and earlier elections say little
// without the faults that caused them.
func EssentialEvents(events []harness.Event) []harness.Event {
	var kept []harness.Event
	hasLeader := false
	for _, e := range slices.Backward(events) {
		if e.Kind == harness.NodeStarted || e.Kind == harness.NodeLeads && hasLeader {
			continue
		}
		hasLeader = hasLeader || e.Kind == harness.NodeLeads
		kept = append(kept, e)
	}
	slices.Reverse(kept)
	return kept
}

// MoreFaultsText returns a phrase such as "7 more faults (5 pause, 2 kill)".
func MoreFaultsText(omitted []record.FaultResult) string {
	var kinds []string
	counts := map[string]int{}
	for _, f := range omitted {
		kind := faultname.Kind(f.Fault)
		if counts[kind] == 0 {
			kinds = append(kinds, kind)
		}
		counts[kind]++
	}

	if len(kinds) > 1 {
		for i, kind := range kinds {
			kinds[i] = fmt.Sprint(counts[kind], " ", kind)
		}
	}

	const width = 32
	list := strings.Join(kinds, ", ")
	for shown := len(kinds) - 1; len(list) > width && shown > 0; shown-- {
		list = strings.Join(kinds[:shown], ", ") + ", …"
	}
	return fmt.Sprintf("%s (%s)", prose.Counted(len(omitted), "more fault"), layout.Clean(list, width))
}

// InjectedFaults returns the faults that were injected. Others were skipped or never reached.
func InjectedFaults(faults []record.FaultResult) []record.FaultResult {
	return slices.DeleteFunc(slices.Clone(faults), func(f record.FaultResult) bool { return !WasInjected(f) })
}

// WasInjected reports whether a fault was neither skipped nor merely planned.
func WasInjected(f record.FaultResult) bool {
	return f.State != string(history.Skipped) && f.State != string(history.Planned)
}

// FaultText names a fault and the nodes that it affected.
func FaultText(f record.FaultResult) string {
	name := faultname.WithoutSites(f.Fault) // the detail names the sites
	text := layout.Clean(name, 40)
	switch {
	case f.Detail != "":
		text += " (" + layout.Clean(f.Detail, 90) + ")"
	case len(f.Nodes) > 0:
		text += " (" + NodeList(f.Nodes) + ")"
	}
	return text
}

// faultsOf returns the faults that were active during an anomaly.
func faultsOf(a harness.Finding, faults []record.FaultResult) []record.FaultResult {
	return slices.DeleteFunc(slices.Clone(faults), func(f record.FaultResult) bool { return !slices.Contains(a.Faults, f.ID) })
}

// MaxFaultRows is how many faults a page lists or draws.
const MaxFaultRows = 300
