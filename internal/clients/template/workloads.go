package template

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// FencedLock is the datatype of a lock whose acquire returns a token. It uses the templates of a lock.
const FencedLock = "fenced-lock"

// OnlyRequests is the datatype, and the name, of the workload that sends only named calls.
const OnlyRequests = "requests"

// recommended has a workload for each smallest set of templates that can test a datatype, in the order of preference. Templates do not
// show whether a queue is ordered or a lock has tokens, so it has the workloads that demand less.
var recommended = []harness.Workload{
	{Name: "register", Datatype: "register", Kinds: []string{"read", "write"}},
	{Name: "register-once", Datatype: "register", WritesOnce: true, Kinds: []string{"read", "write"}},
	{Name: "append", Datatype: "list", Kinds: []string{"append", "read"}},
	{Name: "set", Datatype: "set", Kinds: []string{"add", "read"}},
	{Name: "member-set", Datatype: "set", Kinds: []string{"add", "remove", "contains"}},
	{Name: "counter", Datatype: "counter", Kinds: []string{"add", "read"}},
	{Name: "unordered-queue", Datatype: "queue", Kinds: []string{"enqueue", "dequeue"}},
	{Name: "lock", Datatype: "lock", Kinds: []string{"acquire", "release"}},
	{Name: "log", Datatype: "log", Kinds: []string{"append", "subscribe", "poll"}},
}

// Recommendation returns what [ParseCalls] needs to know of a workload that [Calls.Recommended] can name, or nil for any other name.
func Recommendation(name string) *harness.Workload {
	if i := slices.IndexFunc(recommended, func(w harness.Workload) bool { return w.Name == name }); i >= 0 {
		return new(recommended[i])
	}
	return nil
}

// Recommended returns the names of the recommended workloads that the templates serve. The first is the default.
func (c *Calls) Recommended() []string {
	var names []string
	for _, w := range recommended {
		if c.Serves(w) && (!w.WritesOnce || c.AssignsIDs()) {
			names = append(names, w.Name)
		}
	}
	if len(c.Named()) > 0 {
		names = append(names, OnlyRequests)
	}
	return names
}

// Serves reports whether each operation that a workload needs has a template of the workload's datatype.
func (c *Calls) Serves(w harness.Workload) bool {
	if w.Datatype == OnlyRequests {
		return len(c.Named()) > 0
	}
	if w.Datatype == "" || w.Datatype == testcommand.Workload || w.Datatype == "register" && c.AssignsIDs() && !w.WritesOnce {
		return false
	}
	for _, f := range required(w) {
		if !slices.ContainsFunc(c.all, func(call Call) bool { return call.provides(w, f) }) {
			return false
		}
	}
	return true
}

// required returns the operations that a workload cannot do without.
func required(w harness.Workload) []string {
	return slices.DeleteFunc(slices.Clone(w.Kinds), func(f string) bool { return w.Optional[f] != "" })
}

// datatypeOf returns the datatype whose templates a workload uses.
func datatypeOf(w harness.Workload) string {
	if w.Datatype == FencedLock {
		return "lock"
	}
	return w.Datatype
}

// provides reports whether a template for o can perform the operation f of a workload.
func (o Operation) provides(w harness.Workload, f string) bool {
	return datatypeOf(w) == o.Datatype && slices.Contains(o.functions(), f)
}

// functions returns the names that an operation has in plans and in workloads. A fetch provides subscribe and poll.
func (o Operation) functions() []string {
	if o.Result == Records {
		return []string{o.F, "subscribe", "poll"}
	}
	return []string{o.F}
}

// checkComplete returns an error if a datatype has too few templates for any workload.
func (c *Calls) checkComplete() error {
	for _, call := range c.all {
		candidates := slices.DeleteFunc(slices.Clone(recommended), func(w harness.Workload) bool { return w.Datatype != call.Datatype })
		if call.IsNamed() || slices.ContainsFunc(candidates, c.Serves) {
			continue
		}

		// Advise the workload that needs this call, or the first one if the call is optional.
		i := max(0, slices.IndexFunc(candidates, call.isNeededBy))
		return advice.Refuse("the calls are not enough to test a %s", call.Datatype).
			Try("add a template for " + prose.And(c.missing(candidates[i])) + "; if only the success of " + call.F + " matters, give it another name")
	}
	return nil
}

// checkServes returns an error if a workload lacks a template.
func (c *Calls) checkServes(w harness.Workload) error {
	if c.Serves(w) {
		return nil
	}

	do := "set the workload to " + or(c.Recommended())
	if missing := c.missing(w); len(missing) > 0 {
		do += ", or add a template for " + prose.And(missing)
	}
	return advice.Refuse("the calls do not support the workload %s", w.Name).Try(do)
}

func (o Operation) isNeededBy(w harness.Workload) bool {
	return slices.ContainsFunc(required(w), func(f string) bool { return o.provides(w, f) })
}

// missing returns the qualified names of the templates that a workload with a datatype lacks.
func (c *Calls) missing(w harness.Workload) []string {
	return namesOf(filter(operations, func(op Operation) bool {
		_, exists := c.Find(op.Datatype, op.F)
		return !exists && op.isNeededBy(w)
	}))
}
