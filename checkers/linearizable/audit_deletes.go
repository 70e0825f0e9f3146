package linearizable

import (
	"slices"
	"sort"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// tellDeletes gives every delete a value of its own, so that the audit counts it like a write. One that failed may have
// happened all the same before it returned: then a read of nothing after it is right. Only such reads could show that,
// and they may as well have seen another delete, so that it is never said to have happened.
func (r *registerAudit) tellDeletes() {
	erases := func(o linear.Op) bool { return o.Value == absent && (o.Kind == linear.Write || o.Kind == linear.CAS) }
	if !slices.ContainsFunc(r.object.Ops, erases) {
		return
	}
	apart := *r.object
	apart.Ops, r.texts = slices.Clone(apart.Ops), slices.Clone(r.texts)
	for n := range apart.Ops {
		i, o := int32(n), &apart.Ops[n]
		switch {
		case erases(*o):
			if r.failed(i) {
				o.Return = int64(r.pair(i).End)
			}
			r.deletes, r.texts = append(r.deletes, i), append(r.texts, nil)
			o.Kind, o.From, o.Value = linear.Write, 0, value(apart.Values)
			apart.Values++
		case o.Kind == linear.CAS && o.From == absent:
			o.Kind = linear.Write // nobody knows which delete it saw
		}
	}
	r.object = &apart
}

// seeDeletes takes each read of nothing to have seen the delete that returned last, of those that it can have seen. So
// it is wrong only if it would be with any other one.
func (r *registerAudit) seeDeletes() {
	if len(r.deletes) == 0 {
		return
	}
	ops := r.object.Ops
	last := []value{absent} // by number of deletes: the one of them that returned last
	for _, i := range r.deletes {
		v := last[len(last)-1]
		if v == absent || ops[r.values[v].writer].Return < ops[i].Return {
			v = ops[i].Value
		}
		last = append(last, v)
	}
	for i := range ops {
		if o := &ops[i]; o.Kind == linear.Read && o.Value == absent {
			o.Value = last[sort.Search(len(r.deletes), func(n int) bool { return ops[r.deletes[n]].Call >= o.Return })]
		}
	}
}

// isDelete reports whether a value is that of a delete.
func (r *registerAudit) isDelete(v value) bool { return v != absent && r.texts[v] == nil }

// refused reports whether a value is that of a delete that failed.
func (r *registerAudit) refused(v value) bool { return r.isDelete(v) && r.failed(r.values[v].writer) }
