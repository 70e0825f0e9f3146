package linearizable

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers/internal/sessions"
	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// maxListed is how many operations an explanation lists.
const maxListed = 12

// explainSequential says why no order fits some operations. The steps may be missing.
func (k keyed) explainSequential(steps []sessions.Step) string {
	ops := merged(k.ops)
	text := fmt.Sprintf("No legal order of these %d operations preserves each process's program order. %s.", len(ops), k.byProcess(ops))
	if len(steps) == 0 {
		return text
	}

	for _, step := range steps {
		before, after := k.op(step.Before), k.op(step.After)
		switch {
		case before.observes() && !after.observes():
			text += fmt.Sprintf(" %s did not observe %s, and so must precede it.", words.Upper(k.title(before)), k.title(after))
		case !before.observes() && after.observes():
			text += fmt.Sprintf(" %s observed %s, and so must follow it.", words.Upper(k.title(after)), k.title(before))
		default:
			text += fmt.Sprintf(" The read results imply that %s came before %s.", k.title(before), k.title(after))
		}
	}
	return text + " Together with program order, these ordering constraints form a cycle."
}

// explainCausal says why some operations are not causally consistent.
func (k keyed) explainCausal(steps []sessions.Step) string {
	ops := merged(k.ops)
	var missed []string
	for _, step := range steps {
		missed = append(missed, k.title(k.op(step.Before))+" missed "+k.title(k.op(step.After)))
	}

	var text string
	switch len(missed) {
	case 0:
		text = "An operation observed a value that no earlier operation could have written."
	case 1:
		text = missed[0] + ", which causally precedes it."
	default:
		text = "No order of the writes explains all reads. " + words.Upper(strings.Join(missed, ", and ")) +
			". Each of these writes causally precedes the read that missed it."
	}
	return words.Upper(text) + " " + k.byProcess(ops) + "."
}

// byProcess lists what each process did, in its order.
func (k keyed) byProcess(ops []Operation) string {
	var processes []int
	did := map[int][]string{}
	for i := range ops[:min(len(ops), maxListed)] {
		op := &ops[i]
		if !slices.Contains(processes, op.Process) {
			processes = append(processes, op.Process)
		}
		did[op.Process] = append(did[op.Process], op.verb()+k.where(op))
	}

	var parts []string
	for _, process := range processes {
		parts = append(parts, fmt.Sprintf("Process %d %s", process, strings.Join(did[process], ", then ")))
	}
	if more := len(ops) - maxListed; more > 0 {
		parts = append(parts, "The counterexample also has "+prose.Counted(more, "later operation"))
	}
	return strings.Join(parts, ". ")
}

func (k keyed) title(op *Operation) string { return op.Title() + k.where(op) }

// where names the key of an operation, if there are several.
func (k keyed) where(op *Operation) string {
	if len(k.ops) == 1 || op.Recorded.Key == "" {
		return ""
	}
	return fmt.Sprintf(" on key %.60s", op.Recorded.Key)
}
