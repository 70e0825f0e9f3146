package history

import "slices"

// Endpoint is where an operation entered the cluster. Its methods are the only way in which a sentence should attribute a response to
// a node, because a routed request need not have reached the node beside which its client runs.
type Endpoint struct {
	Node   string // "" if the history does not say
	Routed bool   // the client sent the request to whichever server was responsible
}

// Endpoint returns where the operation entered the cluster.
func (p *Pair) Endpoint() Endpoint { return Endpoint{Node: p.Node, Routed: p.Routed} }

// WithRouting returns a history in which every operation is routed. It does not change h.
func (h History) WithRouting() History {
	// A history can fill most of the memory, so it is copied only if it must change.
	if !slices.ContainsFunc(h.Pairs, func(p Pair) bool { return !p.Routed }) {
		return h
	}

	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		h.Pairs[i].Routed = true
	}
	return h
}

// Server returns the node that is known to have received the request, or "".
func (e Endpoint) Server() string {
	if e.Routed {
		return ""
	}
	return e.Node
}

// MayReach reports whether a node may have received the request from the client.
func (e Endpoint) MayReach(node string) bool { return e.Routed || e.Node == node }

// String returns "n4" or "a client of n4".
func (e Endpoint) String() string {
	if e.Routed && e.Node != "" {
		return "a client of " + e.Node
	}
	return e.Node
}

// On follows the name of an operation: a read "on n4" or "by a client of n4".
func (e Endpoint) On() string { return e.choose("on ", "by ") + e.String() }

// By follows a participle: acknowledged "by n4" or "to a client of n4".
func (e Endpoint) By() string { return e.choose("by ", "to ") + e.String() }

// Did returns a clause about a server's action: "n4 granted the lock" or "the cluster granted the lock for a client of n4".
func (e Endpoint) Did(action string) string {
	return e.choose(e.Node+" "+action, "the cluster "+action+" for "+e.String())
}

func (e Endpoint) choose(direct, routed string) string {
	if e.Routed {
		return routed
	}
	return direct
}
