package linearizable

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Same reports whether two values of a history are equal. They can be lists, which Go does not compare.
func Same(a, b any) bool { return history.Identity(a) == history.Identity(b) }

// Spell formats a value for an explanation. It quotes strings and truncates long lists.
func Spell(v any) string { return words.Spell(v) }

// Did says what the operation did: "process 4 on n3 read 9".
func (op *Operation) Did() string { return words.Who(*op.Recorded) + " " + op.verb() }

// asCalled returns a compare-and-set that a counterexample treats as a write as the client called it.
func (op *Operation) asCalled() *Operation {
	if !op.wasCAS {
		return op
	}
	called := *op
	called.F = "cas"
	called.op = &Op{F: called.F, Kind: CAS}
	called.Input = op.Recorded.Input
	return &called
}

// kindNames has the standard name of each kind.
var kindNames = map[Kind]string{
	Read: "read", VersionedRead: "read", ReadAll: "read", ReadMembers: "read", ReadSum: "read", Contains: "contains",
	Write: "write", CAS: "cas", Delete: "delete", Append: "append", Add: "add", Increase: "add", Remove: "remove",
	Enqueue: "enqueue", Dequeue: "dequeue", DequeueAny: "dequeue",
}

// standardName returns the name by which an operation gets its wording, or "" if it does not do what its name suggests.
func (op *Operation) standardName() string {
	switch {
	case op.op == nil || op.F != op.op.F: // the datatype's Explain has built or rewritten it
		return op.F
	case op.op.Kind != Other:
		return kindNames[op.op.Kind]
	case op.op.fitsName():
		return op.F
	}
	return ""
}

// omitted returns how many elements of the list or set that was read a counterexample leaves out.
func (op *Operation) omitted() int {
	if op.op == nil || op.op.Kind != ReadAll && op.op.Kind != ReadMembers {
		return 0
	}
	return len(Elements(op.Recorded.Output)) - len(Elements(op.Output))
}

func (op *Operation) verb() string {
	op = op.asCalled()
	name := op.standardName()
	in, out, past := Spell(op.Input), Spell(op.Output), pastTense[name]
	oldAndNew := Elements(op.Input)
	switch {
	case op.Pending:
		return withValue("invoked "+op.F, op.Input)
	case name == "cas" && len(oldAndNew) == 2 && op.Mismatch:
		return "ran a compare-and-set that did not find " + Spell(oldAndNew[0])
	case name == "cas" && len(oldAndNew) == 2:
		return fmt.Sprintf("ran a successful compare-and-set from %s to %s", Spell(oldAndNew[0]), Spell(oldAndNew[1]))
	case name == "release" && op.Mismatch:
		return `got a "lock not held" error on release`
	case name == "dequeue" && op.Output == nil:
		return "found the queue empty"
	case name == "contains" && op.Output == true:
		return "found " + in
	case name == "contains" && op.Output == false:
		return "did not find " + in
	case name == "read" && op.omitted() > 0:
		return fmt.Sprintf("read %s and %s", out, prose.Counted(op.omitted(), "unrelated element"))
	case name == "read", name == "dequeue":
		return past + " " + out
	case name == "acquire" && op.Output == false:
		return "found the lock held"
	case name == "acquire" && op.Output != nil && op.Output != true:
		return past + " with token " + out
	case past == "" && op.Output == nil:
		return withValue("invoked "+op.F, op.Input)
	case past == "":
		return withValue("invoked "+op.F, op.Input) + ", which returned " + out
	case op.Output == false:
		return past + " " + in + " with no effect"
	}
	return withValue(past, op.Input)
}

// withValue appends a value to a phrase, unless the value is nil.
func withValue(phrase string, value any) string {
	if value == nil {
		return phrase
	}
	return phrase + " " + Spell(value)
}

// pastTense says what a completed operation did.
var pastTense = map[string]string{
	"read": "read", "write": "wrote", "append": "appended", "add": "added", "remove": "removed", "enqueue": "enqueued",
	"delete": "deleted the value", "dequeue": "dequeued", "acquire": "acquired the lock", "release": "released the lock",
}

// nouns names the functions whose own names do not read as nouns.
var nouns = map[string]string{"add": "addition", "cas": "compare-and-set", "contains": "lookup", "remove": "removal"}

// Title names the operation: "process 2's write of 12".
func (op *Operation) Title() string {
	op = op.asCalled()
	name := op.standardName()
	title, of := fmt.Sprintf("process %d's %s", op.Process, cmp.Or(nouns[name], op.F)), op.Input
	if of == nil {
		of = op.Output
	}
	if both, _ := history.Elements(op.Input); name == "cas" && len(both) == 2 {
		return fmt.Sprintf("%s from %s to %s", title, Spell(both[0]), Spell(both[1]))
	}
	if name == "contains" && op.op != nil && op.op.Kind == ReadMembers { // reduced to one element
		return fmt.Sprintf("process %d's read %s %s", op.Process, map[bool]string{true: "with", false: "without"}[op.Output == true], Spell(of))
	}
	if of == nil {
		return title
	}
	if op.op != nil && op.op.Kind == Add {
		return title + " of element " + Spell(of) // otherwise it reads as arithmetic
	}
	return title + " of " + Spell(of)
}

// When says from when until when the operation ran: "4.096 s to 4.098 s".
func (op *Operation) When() string {
	if !op.Pending {
		return words.Lasted(*op.Recorded)
	}
	state := "never completed"
	if op.Recorded.Answered() { // after the end of the counterexample
		state = "still in progress"
	} else if op.Recorded.Returned() {
		state = "reported as failed"
	}
	if !op.Recorded.Timed() {
		return fmt.Sprintf("at event %d, %s", op.Recorded.Index, state)
	}
	return fmt.Sprintf("at %s, %s", prose.At(op.Recorded.Call), state)
}

// String says what the operation did and when: "process 4 on n3 read 9 between 4.096 s and 4.098 s".
func (op *Operation) String() string {
	oldAndNew := Elements(op.Input)
	switch {
	case op.standardName() == "cas" && op.Mismatch && !op.Pending && len(oldAndNew) == 2:
		return fmt.Sprintf("%s (%s) expected %s and failed", words.Whose(*op.Recorded, nouns["cas"]), op.When(), Spell(oldAndNew[0]))
	case op.Pending || !op.Recorded.Timed() || !op.Recorded.Returned():
		return fmt.Sprintf("%s (%s)", op.Did(), op.When())
	}

	from, to := prose.At(op.Recorded.Call), prose.At(op.Recorded.Return)
	if from == to {
		return op.Did() + " at " + from
	}
	return fmt.Sprintf("%s between %s and %s", op.Did(), from, to)
}

// After returns a clause for an operation that missed the effect of an earlier one: "although process 2's write of 12 had
// completed 28 ms earlier".
func (op *Operation) After(other *Operation) string {
	if gap := words.Gap(*other.Recorded, *op.Recorded); gap != "" {
		return fmt.Sprintf("although %s had completed %s earlier", other.Title(), gap)
	}
	return fmt.Sprintf("although %s had already completed", other.Title())
}

// tooEarlyFor returns a clause for an operation that observed a later one: "although process 2's write of 12 was not
// invoked until 28 ms later".
func (op *Operation) tooEarlyFor(other *Operation) string {
	if gap := words.Gap(*op.Recorded, *other.Recorded); gap != "" {
		return fmt.Sprintf("although %s was not invoked until %s later", other.Title(), gap)
	}
	return fmt.Sprintf("although %s had not been invoked yet", other.Title())
}

// Before says how long before another operation this one completed: "28 ms before process 2's write of 12 was invoked".
func (op *Operation) Before(other *Operation) string {
	before := "before"
	if gap := words.Gap(*op.Recorded, *other.Recorded); gap != "" {
		before = gap + " before"
	}
	return fmt.Sprintf("%s %s was invoked", before, other.Title())
}

// Times writes how often something happened: "once".
func Times(n int) string { return prose.Times(n) }

// Unwritten explains an operation that returned a value that cannot have been written by then; writes reports whether
// an operation writes that value. It returns "" if another operation can have written it.
func (c *Counterexample) Unwritten(reader *Operation, writes func(op *Operation) bool) (anomaly, sentence string) {
	for i := range c.Ops {
		if op := &c.Ops[i]; op.Recorded != reader.Recorded && writes(op) && op.Call < reader.Return {
			return "", ""
		}
	}

	var failed, later *Operation
	for op := range c.History {
		switch op := *op; {
		case op.Recorded == reader.Recorded || !writes(&op):
		case op.Call > reader.Return:
			later = cmp.Or(later, &op)
		case op.Failed:
			failed = &op
		case op.Return < reader.Call:
			return "", "" // it was written, although the counterexample does not show that
		}
	}

	switch {
	case failed != nil:
		c.show(failed)
		return AbortedRead, fmt.Sprintf("%s, but %s had failed, and no other operation wrote that value.", reader, failed.Title())
	case later != nil:
		c.show(later)
		return FutureRead, fmt.Sprintf("%s, %s.", reader, reader.tooEarlyFor(later))
	}
	return PhantomRead, fmt.Sprintf("%s, but no operation could have written that value.", reader)
}

// Summary says that no order of the operations fits the datatype, names the operation that rules out the last order,
// and lists the others.
func (c *Counterexample) Summary() string {
	at := slices.IndexFunc(c.Ops, func(op Operation) bool { return op.Recorded == c.wrong })
	switch {
	case len(c.Ops) == 1:
		return fmt.Sprintf("%s, which is not legal for a %s.", words.Upper(c.Ops[0].String()), c.noun)
	case at < 0:
		return c.NoOrder() + " " + c.list()
	}
	others := slices.Delete(slices.Clone(c.Ops), at, at+1)
	return fmt.Sprintf("%s, but no linearization of these %d %s operations explains that result. %s.",
		words.Upper(c.Ops[at].String()), len(c.Ops), c.noun, listed(others))
}

// bothReplaced explains two operations that replaced the same value. source wrote it; it is nil for the initial value.
func bothReplaced(first, second, source *Operation) string {
	found := "the initial state"
	if source != nil {
		found = "the result of " + source.Title()
	}
	return fmt.Sprintf("Two operations both overwrote %s, although only one of them could have observed that state. %s, and %s.",
		found, words.Upper(first.String()), second)
}

// list says what the operations did.
func (c *Counterexample) list() string { return listed(c.Ops) + "." }

// listed says what the first few of some operations did, in one sentence each and without the final period.
func listed(ops []Operation) string {
	const most = 8
	var all []string
	for i := range ops[:min(len(ops), most)] {
		all = append(all, words.Upper(ops[i].String()))
	}
	if len(ops) > most {
		all = append(all, "The counterexample has "+prose.Counted(len(ops)-most, "more operation"))
	}
	return strings.Join(all, ". ")
}

// NoOrder is a sentence of an explanation: "These 3 register operations have no valid linearization."
func (c *Counterexample) NoOrder() string {
	if len(c.Ops) == 1 {
		return fmt.Sprintf("That result is not legal for a %s.", c.noun)
	}
	return fmt.Sprintf("These %d %s operations have no valid linearization.", len(c.Ops), c.noun)
}
