package linear

import "slices"

// part returns the witness of an illegal answer as an object.
func (o *Object) part(r *Result) *Object {
	part := &Object{Ops: make([]Op, 0, len(r.Witness)), Values: o.Values, Amounts: slices.Clone(o.Amounts)}
	sums := r.Sums
	if o.Elements != nil {
		part.Elements = []int32{}
	}
	for _, i := range r.Witness {
		op := o.Ops[i]
		if slices.Contains(r.AsWrites, i) {
			op.Kind, op.From = Write, 0
		}
		if o.Elements != nil && op.Kind == Read {
			from := len(part.Elements)
			for _, e := range o.Seen(int(i)) {
				if slices.Contains(r.Elements, e) {
					part.Elements = append(part.Elements, e)
				}
			}
			op.From, op.Value = int32(from), int32(len(part.Elements)-from)
		}
		if sums != nil && op.Kind == Read {
			op.Value = int32(len(part.Amounts))
			part.Amounts, sums = append(part.Amounts, sums[0]), sums[1:]
		}
		part.Ops = append(part.Ops, op)
	}
	return part
}

// until returns the object as it was at an event: what had not returned by then is pending.
func (o *Object) until(event int64) *Object {
	then := &Object{Elements: o.Elements, Values: o.Values, Amounts: o.Amounts}
	for _, op := range o.Ops {
		switch {
		case op.Call > event, op.Return > event && op.Kind.Observes():
			continue
		case op.Return > event:
			op.Return = Never
			if op.Kind == Dequeue {
				op.Value = 0
			}
		}
		then.Ops = append(then.Ops, op)
	}
	return then
}
