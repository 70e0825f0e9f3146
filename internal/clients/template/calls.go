package template

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// Operation is an operation that can have a template.
type Operation struct {
	Datatype string // "" for a named call
	F        string
	// Placeholders must all appear in the template. A request that omitted one would make a correct server look faulty.
	Placeholders []string
	Result       Result
}

// Name returns the qualified name, such as "counter.add".
func (o Operation) Name() string { return strings.TrimPrefix(o.Datatype+"."+o.F, ".") }

var operations = []Operation{
	{"register", "read", []string{"key"}, Number},
	{"register", "write", []string{"key", "value"}, Ack},
	{"register", "cas", []string{"key", "old", "new"}, Condition},
	{"list", "read", []string{"key"}, List},
	{"list", "append", []string{"key", "value"}, Ack},
	{"set", "read", []string{"key"}, List},
	{"set", "add", []string{"key", "value"}, Ack},
	{"set", "remove", []string{"key", "value"}, Presence},
	{"set", "contains", []string{"key", "value"}, Presence},
	{"counter", "read", []string{"key"}, Number},
	{"counter", "add", []string{"key", "value"}, Ack},
	{"queue", "enqueue", []string{"key", "value"}, Ack},
	{"queue", "dequeue", []string{"key"}, Number},
	{"lock", "acquire", []string{"key", "holder"}, Condition},
	{"lock", "release", []string{"key", "holder"}, Condition},
	{"log", "append", []string{"key", "value"}, Offset},
	{"log", "fetch", []string{"key", offsetPlaceholder}, Records},
	{"log", "delete", []string{"key", "value"}, Offset},
}

// Call is an operation with its templates.
type Call struct {
	Operation
	// Template is the last request, which has the operation's effect and its result.
	*Template
	Before []*Template // the earlier requests, in order
	// IDSource is the request whose result is the ID of a new register. It is nil if capsize chooses the keys.
	IDSource *Template
}

// Requests returns all templates of the call, in order.
func (c Call) Requests() []*Template { return append(slices.Clone(c.Before), c.Template) }

// Uses reports whether any request of the call has a placeholder, or a reference to a source.
func (c Call) Uses(name string) bool {
	return c.Template.Uses(name) || slices.ContainsFunc(c.Before, func(t *Template) bool { return t.Uses(name) })
}

// Calls holds the templates of a server.
type Calls struct{ all []Call }

// definition is a line of the form OPERATION=TEMPLATE.
type definition struct {
	name, source string
	candidates   []Operation // that the name can mean
}

// ParseCalls parses lines of the form OPERATION=TEMPLATE. The templates must serve the chosen workload, unless it is nil.
func ParseCalls(lines []string, protocol Protocol, chosen *harness.Workload, setup ...SetupRequest) (*Calls, error) {
	definitions, err := readDefinitions(lines)
	if err != nil {
		return nil, err
	}
	setsUpKeys := slices.ContainsFunc(setup, func(r SetupRequest) bool { return r.Scope == EachKey })
	if err := markNamed(definitions, setsUpKeys); err != nil {
		return nil, err
	}

	var chosenDatatype string
	if chosen != nil {
		chosenDatatype = datatypeOf(*chosen)
	}
	resolveAppend(definitions, chosenDatatype)
	// The datatype of add can decide that of read.
	if err := resolve(definitions, "add", chosenDatatype); err != nil {
		return nil, err
	}
	if err := resolve(definitions, "read", ""); err != nil {
		return nil, err
	}

	calls := &Calls{}
	for _, d := range definitions {
		op := d.candidates[0]
		if _, isDuplicate := calls.Find(op.Datatype, op.F); isDuplicate {
			return nil, advice.Refuse("the operation %s has two templates", op.Name()).Try("remove one of them")
		}
		call, err := parseCall(d, protocol)
		if err != nil {
			return nil, err
		}
		calls.all = append(calls.all, call)
	}

	if err := calls.findIDSource(setsUpKeys); err != nil {
		return nil, err
	}
	for i, call := range calls.all {
		if err := cmp.Or(call.checkPlaceholders(definitions[i], setsUpKeys), call.checkPolls()); err != nil {
			return nil, err
		}
	}
	if err := cmp.Or(calls.checkComplete(), calls.checkReads()); err != nil || chosen == nil {
		return calls, err
	}
	return calls, calls.checkServes(*chosen)
}

func readDefinitions(lines []string) ([]definition, error) {
	var definitions []definition
	for _, line := range lines {
		name, source, hasName := strings.Cut(line, "=")
		d := definition{name: strings.TrimSpace(name), source: source}
		for _, op := range operations {
			if d.name == op.F || d.name == op.Name() {
				d.candidates = append(d.candidates, op)
			}
		}
		switch {
		case !hasName || ProtocolOf(d.name) != "" && strings.ContainsAny(d.name, space) || strings.Contains(d.name, ": "):
			return nil, advice.Refuse("the call %q does not name its operation", line).Try("write OPERATION=TEMPLATE, such as 'read=GET /{key}'")
		case strings.TrimSpace(source) == "":
			return nil, advice.Refuse("the template for %s is empty", d.name).Try("write the request, or remove the operation")
		}
		definitions = append(definitions, d)
	}
	return definitions, nil
}

// resolve decides which datatype an unqualified name belongs to: the only one that other calls use and that lacks the operation,
// or else that of the chosen workload. It never guesses, because a counter that is checked as a set looks faulty.
func resolve(definitions []definition, name, chosenDatatype string) error {
	var datatypes, taken []string
	for _, d := range definitions {
		if len(d.candidates) == 1 {
			datatypes = append(datatypes, d.candidates[0].Datatype)
			taken = append(taken, d.candidates[0].Name())
		}
	}

	for i, d := range definitions {
		if d.name != name || d.candidates[0].IsNamed() {
			continue
		}
		free := filter(d.candidates, func(op Operation) bool { return !slices.Contains(taken, op.Name()) })
		fitting := filter(free, func(op Operation) bool { return slices.Contains(datatypes, op.Datatype) })
		if len(fitting) == 0 {
			fitting = filter(free, func(op Operation) bool { return op.Datatype == chosenDatatype })
		}

		switch {
		case len(fitting) == 1:
			definitions[i].candidates = fitting
		case len(fitting) > 1:
			return advice.Refuse("the call %s is ambiguous, because the calls describe several datatypes", name).
				Try("rename it to " + or(namesOf(fitting)) + ", and give each datatype its own " + name)
		case name == "add":
			return advice.Refuse("the call add is ambiguous: it could add to a set or to a counter").Try("rename it to set.add or counter.add" + orRename)
		default:
			return advice.Refuse("the call read has no matching call that writes").
				Try("add a template for write, append, set.add or counter.add, or remove read" + orRename)
		}
	}
	return nil
}

// resolveAppend gives an unqualified append to a log that lacks one, and otherwise to a list.
func resolveAppend(definitions []definition, chosenDatatype string) {
	isOfLog := func(d definition) bool { return len(d.candidates) == 1 && d.candidates[0].Datatype == "log" }
	isLogAppend := func(d definition) bool { return isOfLog(d) && d.candidates[0].F == "append" }
	datatype := "list"
	if (chosenDatatype == "log" || slices.ContainsFunc(definitions, isOfLog)) && !slices.ContainsFunc(definitions, isLogAppend) {
		datatype = "log"
	}
	for i, d := range definitions {
		if d.name == "append" {
			definitions[i].candidates = filter(d.candidates, func(op Operation) bool { return op.Datatype == datatype })
		}
	}
}

func filter(ops []Operation, keep func(Operation) bool) []Operation {
	return slices.DeleteFunc(slices.Clone(ops), func(op Operation) bool { return !keep(op) })
}

func namesOf(ops []Operation) []string {
	names := make([]string, len(ops))
	for i, op := range ops {
		names[i] = op.Name()
	}
	return names
}

// meanings says what each placeholder stands for.
var meanings = map[string]string{
	"key":    "the key",
	"value":  "the number, which differs for each operation,",
	"old":    "the expected value",
	"new":    "the new value",
	"holder": "the ID of the client that holds the lock",
	"offset": "the first offset to return",
}

func parseCall(d definition, protocol Protocol) (Call, error) {
	if written := ProtocolOf(d.source); protocol == Redis && (written == HTTP || written == GRPC) {
		return Call{}, advice.Refuse("the template for %s is an HTTP request, but the server speaks redis", d.name).
			Try("set speaks to " + string(written) + "; if the key really begins with /, put it in quotes")
	}

	call := Call{Operation: d.candidates[0]}
	allowed := call.allowedPlaceholders()
	sources := []string{d.source}
	if protocol != Redis { // whose commands have always been allowed to span lines
		sources = splitRequests(d.source, requestStart)
		if err := checkNotFolded(d.name, sources); err != nil {
			return Call{}, err
		}
	}
	for _, source := range sources {
		t, err := Parse(d.name, source, protocol, allowed)
		if err != nil {
			return Call{}, err
		}
		if t.Port != 0 {
			return Call{}, advice.Refuse("the template for %s names a port", d.name).Try(fmt.Sprintf("remove :%d, and set port to %[1]d", t.Port))
		}
		if call.Template != nil {
			call.Before = append(call.Before, call.Template)
		}
		call.Template = t
		allowed = append(allowed, FromPrevious)
	}
	return call, nil
}

// checkPlaceholders refuses a call that lacks a placeholder of its operation.
func (c Call) checkPlaceholders(d definition, setsUpKeys bool) error {
	for _, name := range c.Placeholders {
		switch {
		case c.Uses(name):
		case name == "key" && c.namesKey(setsUpKeys):
		case name == offsetPlaceholder && c.Uses(afterPlaceholder):
		case name == "old" && c.Uses(FromRead): // capsize compares the value that it has read with the old one
		default:
			do := fmt.Sprintf("write {%s} where %s belongs", name, meanings[name])
			if name == "key" && c.F == "write" {
				do += ", or pick the ID that the server assigns, as in -> .id"
			}
			return advice.Refuse("the template for %s does not use {%s}: %s", d.name, name, strings.TrimSpace(d.source)).Try(do + orRename)
		}
	}
	return nil
}

// namesKey reports whether the call has its key, or an ID that stands for the key.
func (c Call) namesKey(setsUpKeys bool) bool {
	return c.Uses("key") || c.Uses(IDPlaceholder) || c.IDSource != nil || setsUpKeys && c.Uses(FromFormed)
}

func (o Operation) allowedPlaceholders() []string {
	allowed := append(slices.Clone(o.Placeholders), FromFormed)
	if o.IsNamed() {
		allowed = append(allowed, "key", "value")
	}
	if o.Datatype == "register" && o.F != "write" {
		allowed = append(allowed, IDPlaceholder)
	}
	if o.Result == Records {
		allowed = append(allowed, afterPlaceholder, limitPlaceholder)
	}
	hasRead := slices.ContainsFunc(operations, func(other Operation) bool { return other.Datatype == o.Datatype && other.F == FromRead })
	if hasRead && !o.IsReadOnly() {
		allowed = append(allowed, FromRead)
	}
	return allowed
}

// IsReadOnly reports whether the operation's datatype says that it has no effect.
func (o Operation) IsReadOnly() bool {
	return !o.IsNamed() && (o.F == "read" || o.F == "contains" || o.F == "fetch")
}

// splitRequests splits a text before each line that starts a request. The other lines continue a body.
func splitRequests(source string, start *regexp.Regexp) []string {
	var requests []string
	for line := range strings.Lines(strings.TrimSpace(source)) {
		if len(requests) == 0 || start.MatchString(line) {
			requests = append(requests, "")
		}
		requests[len(requests)-1] += line
	}
	return requests
}

// checkReads returns an error if a call refers to a read that has no template.
func (c *Calls) checkReads() error {
	for _, call := range c.all {
		if _, exists := c.Find(call.Datatype, FromRead); call.Uses(FromRead) && !exists {
			return advice.Refuse("the template for %s uses {read:PATH}, but there is no read", call.F).
				Try("add a template for " + call.Datatype + ".read")
		}
	}
	return nil
}

// All returns the calls in the order of the plan.
func (c *Calls) All() []Call { return c.all }

// Find returns the template of an operation.
func (c *Calls) Find(datatype, f string) (call Call, exists bool) {
	for _, call := range c.all {
		if call.Datatype == datatype && call.F == f {
			return call, true
		}
	}
	return Call{}, false
}

// Functions returns the unqualified names of the operations that have templates.
func (c *Calls) Functions() []string {
	var names []string
	for _, call := range c.all {
		names = append(names, call.functions()...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

var httpCall = regexp.MustCompile(`^([^=:]+[=:])?\s*(?:until\s+)?` + httpMethod + `\s+(:\d+/|/|https?://|[\w.]+\.\w+/\w+)`)

// ProtocolOfCall returns HTTP or GRPC if a line of the form OPERATION=TEMPLATE is meant as such a request, and otherwise "". It tolerates a
// missing name, a colon for the equals sign and a full URL, so that [ParseCalls] can explain those mistakes.
func ProtocolOfCall(line string) Protocol {
	switch match := httpCall.FindStringSubmatch(line); {
	case match == nil:
		return ""
	case match[2] == grpcMethod:
		return GRPC
	}
	return HTTP
}
