package linearizable

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/consistency"
)

// appendTwice makes an element stand twice in the next list that is read, next to itself.
func (x *explained) appendTwice(write int32) consistency.Planted {
	return x.rewrite(write, func(list []int32, at int) []int32 { return slices.Insert(list, at, list[at]) })
}

// swap makes an element and the one before it change places, if they were appended one after the other.
func (x *explained) swap(write int32) consistency.Planted {
	return x.rewrite(write, func(list []int32, at int) []int32 {
		earlier := slices.IndexFunc(x.object.Ops, func(o linear.Op) bool {
			return at > 0 && o.Kind == linear.Append && o.Value == list[at-1]
		})
		if earlier < 0 || !x.object.Ops[earlier].Precedes(&x.object.Ops[write]) {
			return nil
		}
		list[at-1], list[at] = list[at], list[at-1]
		return list
	})
}

// rewrite changes the first list that was read after an append. If the function returns nil, that is impossible.
func (x *explained) rewrite(write int32, change func(list []int32, at int) []int32) consistency.Planted {
	ops := x.object.Ops
	for i := int(write) + 1; i < len(ops); i++ {
		if ops[i].Kind != linear.Read || !ops[write].Precedes(&ops[i]) {
			continue
		}
		list := slices.Clone(x.object.Seen(i))
		changed := change(list, slices.Index(list, ops[write].Value))
		if changed == nil {
			return consistency.Impossible
		}
		read, all := ops[i], x.object.Elements
		read.From, read.Value = int32(len(all)), int32(len(changed))
		x.object.Elements = append(all, changed...)
		defer func() { x.object.Elements = all }()
		from, _ := x.span(write)
		return x.judge(int32(i), from, read)
	}
	return consistency.Unseen
}

// loseElement makes an element never come out: the call that took it out was not answered.
func (x *explained) loseElement(in int32) consistency.Planted {
	out := x.dequeued(in)
	if out < 0 {
		return consistency.Unseen
	}
	return x.judgeQueue(func(ops []linear.Op) []linear.Op { return slices.Delete(ops, out, out+1) })
}

// deliverTwice makes the next dequeue return an element again.
func (x *explained) deliverTwice(in int32) consistency.Planted {
	ops, out := x.object.Ops, x.dequeued(in)
	if out < 0 {
		return consistency.Unseen
	}
	for again := out + 1; again < len(ops); again++ {
		if ops[again].Kind == linear.Dequeue && !ops[again].Pending() && ops[out].Precedes(&ops[again]) {
			return x.judgeQueue(func(ops []linear.Op) []linear.Op {
				ops[again].Value = ops[out].Value
				return ops
			})
		}
	}
	return consistency.Unseen
}

// overtake makes an element come out before the one that had been put in earlier.
func (x *explained) overtake(in int32) consistency.Planted {
	ops := x.object.Ops
	for earlier := in - 1; earlier >= 0; earlier-- {
		if ops[earlier].Kind != linear.Enqueue || !ops[earlier].Precedes(&ops[in]) {
			continue
		}
		first, second := x.dequeued(earlier), x.dequeued(in)
		if first < 0 || second < 0 || !ops[first].Precedes(&ops[second]) {
			break
		}
		return x.judgeQueue(func(ops []linear.Op) []linear.Op {
			ops[first].Value, ops[second].Value = ops[second].Value, ops[first].Value
			return ops
		})
	}
	return consistency.Impossible
}

// dequeued returns the operation that took out what another had put into the queue, or -1.
func (x *explained) dequeued(in int32) int {
	return slices.IndexFunc(x.object.Ops, func(o linear.Op) bool {
		return o.Kind == linear.Dequeue && !o.Pending() && o.Value == x.object.Ops[in].Value
	})
}

// judgeQueue decides a changed queue as a whole: what is wrong with an element may show much later.
func (x *explained) judgeQueue(change func([]linear.Op) []linear.Op) consistency.Planted {
	x.left -= int64(len(x.object.Ops))
	changed := x.object
	changed.Ops = change(slices.Clone(x.object.Ops))
	return outcome[x.spec.decider().Decide(&changed).Answer]
}
