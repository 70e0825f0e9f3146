package linear

// Model is a sequential specification: what an object does when operations run one at a time. Its states are numbered;
// equal numbers are equal states.
type Model interface {
	Init() int32
	// Step applies an operation to a state and returns the next one, or false if the operation cannot have had its
	// result there. A pending operation fits wherever it may have taken effect or failed.
	Step(state int32, op *Op) (next int32, fits bool)
}

// Valued is a model whose states are values of operations, such as that of a register. That guides a search: an
// operation may need one certain state, and leave a certain one.
type Valued interface {
	Model
	// Needs returns the only state in which the operation takes effect, if there is only one.
	Needs(op *Op) (state int32, one bool)
	// Makes returns the state that the operation leaves if it takes effect; false if it never changes the state.
	Makes(op *Op) (state int32, one bool)
}

// RegisterModel is one value with compare-and-set. Its state is the value.
func RegisterModel() Valued { return cell{} }

type cell struct{}

func (cell) Init() int32 { return 0 }

func (cell) Step(state int32, o *Op) (int32, bool) {
	switch o.Kind {
	case Read:
		return state, state == o.Value
	case CASMismatch:
		return state, state != o.From
	case CAS:
		if state != o.From {
			return state, o.Pending() // it may have failed
		}
	}
	return o.Value, true
}

func (cell) Needs(o *Op) (int32, bool) {
	switch o.Kind {
	case Read:
		return o.Value, true
	case CAS:
		return o.From, true
	}
	return 0, false
}

func (cell) Makes(o *Op) (int32, bool) { return o.Value, o.Kind == Write || o.Kind == CAS }
