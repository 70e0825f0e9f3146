package clients

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// ReservedKey is a key that the load never uses.
const ReservedKey = "capsize"

// ContractAdvice says what to type if the workload needs the operation f, and the server does not provide it.
func (cl *Clients) ContractAdvice(f string) remedy.Text {
	switch {
	case len(cl.plan.Client) > 0:
		return remedy.Textf("correct the client's %s operation, or choose another %s", f, remedy.Set("workload"))
	case len(cl.plan.Calls) > 0 && (f == "subscribe" || f == "poll"):
		return remedy.Plain("correct the template for fetch: it must return the record that append put" + remedy.NextLine +
			"at {offset} first. If the server returns those after an offset, use {after}")
	case len(cl.plan.Calls) > 0:
		return remedy.Textf("describe the request with %s, and the server's"+remedy.NextLine+
			"errors with %s, %s and %s",
			remedy.Set("call", f+"=..."), remedy.Set("empty-if"), remedy.Set("mismatch-if"), remedy.Set("failed-if"))
	case cl.plan.Speaks == "http":
		return remedy.Textf("choose another %s, or describe the server's API, as in"+remedy.NextLine+
			"%s"+remedy.NextLine+
			"If it reports errors with status 200, add %s and %s",
			remedy.Set("workload"), remedy.Set("call", "read=GET /{key}", "write=PUT /{key} {value}"), remedy.Set("empty-if"), remedy.Set("failed-if"))
	case cl.plan.Speaks == "redis":
		return remedy.Textf("choose another %s, or describe the server's commands, as in"+remedy.NextLine+"%s",
			remedy.Set("workload"), remedy.Set("call", "read=GET {key}", "write=SET {key} {value}"))
	}
	return remedy.Textf("choose another %s, or use %s", remedy.Set("workload"), remedy.Set("client", "COMMAND"))
}

// SetupExchanges returns the successful requests of "formed" in a node's cluster, except those for each key.
func (cl *Clients) SetupExchanges(n *nodes.Node) (all []Exchange) {
	if cl.setup == nil {
		return nil
	}
	s := cl.stateOf(n)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, result := range s.results {
		all = append(all, result.exchange)
	}
	return all
}

// DependsOnUser reports whether the user's code or templates decide how a client classifies errors.
func DependsOnUser(client harness.Client) bool {
	_, isCarrier := client.(carrier)
	return isCarrier
}
