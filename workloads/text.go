package workloads

import (
	"fmt"

	"github.com/capsize-dev/capsize/checkers/linearizable"
)

// text is a text that is replaced or appended to, as in porcupine's key-value tests. No workload makes such calls.
var text = linearizable.Datatype[string]{
	Name: "text",
	Doc:  "a string per key; supports write, append and read",
	Ops: []linearizable.Op{
		{F: read, ReadOnly: true}, {F: write, IgnoresResult: true}, {F: push, IgnoresResult: true},
	},
	Apply: func(state string, op linearizable.Operation) (string, bool) {
		switch op.F {
		case read:
			returned, _ := op.Output.(string)
			return state, state == returned
		case push:
			return state + op.Input.(string), true
		}
		return op.Input.(string), true
	},
	Accepts: func(op linearizable.Operation) error {
		value := op.Input
		if op.F == read {
			value = op.Output
		}
		if _, isText := value.(string); !isText && (op.F != read || value != nil) {
			return fmt.Errorf("%v is not a string", value)
		}
		return nil
	},
}
