package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file decides whether an anomaly is confined to the nodes whose files were damaged. It does so for any checker, by checking the
// history again without the responses that may have come from those nodes.

// Damage has the faults of a run that corrupted files.
type Damage []history.Strike

// DamageIn returns the strikes that damaged files.
func DamageIn(strikes []history.Strike) Damage {
	var d Damage
	for _, s := range strikes {
		if len(s.Damaged) > 0 {
			d = append(d, s)
		}
	}
	return d
}

// Nodes returns the names of the damaged nodes, sorted.
func (d Damage) Nodes() []string {
	var names []string
	for _, s := range d {
		names = append(names, s.Damaged...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Has reports whether a node was ever damaged.
func (d Damage) Has(node string) bool {
	return slices.ContainsFunc(d, func(s history.Strike) bool { return slices.Contains(s.Damaged, node) })
}

// HadHit reports whether a node was damaged by a certain time.
func (d Damage) HadHit(node string, at time.Duration) bool {
	return slices.ContainsFunc(d, func(s history.Strike) bool { return s.Start <= at && slices.Contains(s.Damaged, node) })
}

// Remaining leaves out the damage that a wipe had removed from a node by some time.
func (d Damage) Remaining(node string, at time.Duration, strikes []history.Strike) Damage {
	return slices.DeleteFunc(slices.Clone(d), func(damage history.Strike) bool {
		return slices.ContainsFunc(strikes, func(s history.Strike) bool {
			isWipe := s.State == history.Healed && s.Effects.ErasesDisks && slices.Contains(s.Nodes, node)
			return isWipe && s.Began > damage.Start && s.End < at
		})
	})
}

func (d Damage) hadBegun(at time.Duration) bool {
	return slices.ContainsFunc(d, func(s history.Strike) bool { return s.Start <= at })
}

// Subject names the damaged nodes in a sentence: "the damaged node n1".
func (d Damage) Subject() string {
	if names := d.Nodes(); len(names) > 1 {
		return "the damaged nodes " + prose.And(names)
	}
	return "the damaged node " + d.Nodes()[0]
}

// Describe says in sentences which files were damaged, and when.
func (d Damage) Describe() string {
	sentences := make([]string, len(d))
	for i, s := range d {
		sentences[i] = fmt.Sprintf("The fault %s at %s left %s.", s.Fault, prose.At(s.Start), s.Detail)
	}
	return strings.Join(sentences, " ")
}

// Mask says which responses after the damage are ignored. The results of the damaged nodes' reads always are. A dequeue that found
// its queue empty counts as a read: if it became indeterminate, it could explain the loss of an element.
type Mask struct {
	// Writes makes the damaged nodes' writes indeterminate. That is a separate step because it can make a check much harder.
	Writes bool
	// disputed has the operations that are part of a finding. Only those failed writes become indeterminate: a node that is down
	// has thousands of others.
	disputed map[int]bool
	// ForwardedUntil also removes the reads of all other nodes that began before this time.
	ForwardedUntil time.Duration
	// damagedDown is that of [record.RunInfo].
	damagedDown time.Duration
}

// mayHaveServed reports whether a damaged node may have responded to an operation itself. A routed request can go to any node that runs.
func (d Damage) mayHaveServed(p *history.Pair, damagedDown time.Duration) bool {
	if !p.Routed {
		return d.HadHit(p.Node, p.Return)
	}
	return d.hadBegun(p.Return) && (damagedDown == 0 || p.Call < damagedDown)
}

// Hide returns the history without the responses that the mask covers.
func (d Damage) Hide(h history.History, m Mask) history.History {
	unusedProcess := 0
	for i := range h.Pairs {
		unusedProcess = max(unusedProcess, h.Pairs[i].Process+1)
	}

	pairs := make([]history.Pair, 0, len(h.Pairs))
	for _, p := range h.Pairs {
		own := p.End >= 0 && d.mayHaveServed(&p, m.damagedDown)
		forwarded := p.End >= 0 && p.Call < m.ForwardedUntil && d.hadBegun(p.Return)
		if own || forwarded {
			if p.OnlyReads() || p.Access() == history.Takes && p.Answered() && p.Output == nil {
				continue
			}
			p.ConditionFailed = false // that is a statement about the data too
		}
		if own && m.Writes && (p.Outcome == history.OK || m.disputed[p.Index]) {
			p.Outcome = history.Info
			p.Output = nil
			p.Revision = 0
			p.Aborted = false
			p.Abandoned = false
			p.Process = unusedProcess // an indeterminate operation is the last of its process
			unusedProcess++
		}
		pairs = append(pairs, p)
	}
	h.Pairs = pairs
	return h
}

// Masks returns what to ignore in each further check of a run, from the least to the most.
func (d Damage) Masks(rec Record, findings []record.Finding, mayForward bool) []Mask {
	disputed := map[int]bool{}
	for _, f := range findings {
		for _, op := range f.Ops {
			disputed[op.Index] = true
		}
		for _, proof := range f.Proofs {
			for _, index := range proof.Ops {
				disputed[index] = true
			}
		}
	}

	until := rec.Info.DamagedDown
	masks := []Mask{{damagedDown: until}, {Writes: true, disputed: disputed, damagedDown: until}}
	// With routing, those masks already cover the reads of all nodes.
	if mayForward && !rec.Info.Routed && d.Served(rec) && ReadEverythingSince(rec, until) {
		masks = append(masks, Mask{ForwardedUntil: until}, Mask{Writes: true, disputed: disputed, ForwardedUntil: until})
	}
	return masks
}

// Served reports whether a node responded to a request after it was damaged. Otherwise no other node can have relayed its data.
func (d Damage) Served(rec Record) bool {
	return slices.ContainsFunc(d, func(s history.Strike) bool {
		return slices.ContainsFunc(s.Damaged, func(node string) bool { return RespondedSince(rec, node, s.Start) })
	})
}

// ReadEverythingSince reports whether each key of the final reads was read successfully after a time that is not 0.
func ReadEverythingSince(rec Record, since time.Duration) bool {
	keys := FinalKeys(rec, since)
	return since > 0 && len(keys) > 0 && !slices.ContainsFunc(keys, func(k *KeyReads) bool { return !k.WasRead() })
}

// RespondedSince reports whether a node responded to a call that was made after the given time. A node without clients
// responds through the other nodes.
func RespondedSince(rec Record, node string, since time.Duration) bool {
	indirect := !rec.Info.Roles.Serves(node)
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; (indirect || p.Endpoint().MayReach(node)) && p.Call >= since && p.Answered() {
			return true
		}
	}
	return false
}

// WithoutDamagedNodes returns the record to which the coverage rules apply. Damaged nodes need not serve, and their final reads do not
// count.
func WithoutDamagedNodes(rec Record) Record {
	d := DamageIn(rec.History.Strikes)
	if len(d) == 0 {
		return rec
	}
	rec.Info.Nodes = slices.DeleteFunc(slices.Clone(rec.Info.Nodes), d.Has)
	rec.History.Pairs = slices.Clone(rec.History.Pairs)
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.Final && d.Has(p.Node) {
			p.Outcome = history.Fail // its key still has to be read elsewhere
			p.Error = cmp.Or(p.Error, "the node is damaged")
		}
	}
	return rec
}

// SilentReplicas returns the damaged nodes that served no final read.
func SilentReplicas(h history.History) []string {
	silent := DamageIn(h.Strikes).Nodes()
	for i := 0; i < len(h.Pairs) && len(silent) > 0; i++ {
		if p := &h.Pairs[i]; p.Final && p.Outcome == history.OK {
			silent = slices.DeleteFunc(silent, func(node string) bool { return node == p.Node })
		}
	}
	return silent
}

// WithoutSilentReplicas makes the operations of damaged nodes that served no final read anonymous, so that a check of [consistency.Converges] does
// not wait for those nodes.
func WithoutSilentReplicas(h history.History) history.History {
	silent := SilentReplicas(h)
	if len(silent) == 0 {
		return h
	}

	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		if p := &h.Pairs[i]; slices.Contains(silent, p.Node) {
			p.Node = ""
		}
	}
	return h
}

// WithoutDamagedClients returns the history whose availability is measured. A damaged node may refuse every request.
func WithoutDamagedClients(h history.History) history.History {
	if d := DamageIn(h.Strikes); len(d) > 0 {
		h.Pairs = slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool { return d.Has(p.Node) })
	}
	return h
}
