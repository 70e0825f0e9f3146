package linear

// demand counts, by state of a [Valued] model, how often operations that are not placed need it and bring it about.
type demand struct {
	valued    Valued
	producers []int32 // operations that bring it about
	needs     []int32 // operations that returned and have to find it
	consumers []int32 // those of them that leave another one
}

// reset counts all operations of an object.
func (d *demand) reset(v Valued, o *Object) {
	d.valued = v
	d.needs, d.producers = resized(d.needs, o.Values, 0), resized(d.producers, o.Values, 0)
	d.consumers = resized(d.consumers, o.Values, 0)
	for i := range o.Ops {
		d.count(&o.Ops[i], 1)
	}
}

func (d *demand) count(op *Op, by int32) {
	made, makes := d.valued.Makes(op)
	if makes {
		d.producers[made] += by
	}
	if v, one := d.valued.Needs(op); one && !op.Pending() {
		d.needs[v] += by
		if makes && made != v {
			d.consumers[v] += by
		}
	}
}

// canLeave reports whether an operation, which is counted, can leave the state: whether no other one needs that, or
// some can bring it back, as often as it is consumed.
func (d *demand) canLeave(state int32, op *Op) bool {
	needs, consumers, producers := d.needs[state], d.consumers[state], d.producers[state]
	if v, one := d.valued.Needs(op); one && v == state && !op.Pending() {
		needs--
		consumers--
	}
	return consumers <= producers && (needs == 0 || producers > 0)
}

// satisfiable reports whether every state that is needed can be had often enough, from the initial one on.
func (d *demand) satisfiable(init int32) bool {
	for v := range d.needs {
		producers := d.producers[v]
		if int32(v) == init {
			producers++
		}
		if d.needs[v] > 0 && producers == 0 || d.consumers[v] > producers {
			return false
		}
	}
	return true
}
