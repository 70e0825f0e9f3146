package linear

import (
	"context"
	"unsafe"
)

const (
	// mostExact is how many configurations Refute tells apart at one return before it merges similar ones.
	mostExact = 1 << 10
	// mostMerged is with how many merged ones it gives up.
	mostMerged = 1 << 15
)

// Refute looks for a return at which no order of a register's operations is left. It is good at what [Search] is bad
// at: few values that are written again and again, and pending operations. A depth-first search uses different ones of
// those in each branch; Refute follows all orders at once, from return to return, and drops a configuration if another
// one has the same value and used fewer of them.
//
// It returns the operation that returned there: what had happened by then is not linearizable. Otherwise that is -1.
// Then the object is linearizable if there is no cause. The cause is that of the context, [ErrSteps] (a step is a
// configuration at a return), or [ErrMemory], also if there were too many configurations, or more than 64 operations at
// once.
//
// Cost: O(c 2^c n) for c concurrent operations, and far less if most of them are reads and writes.
func Refute(ctx context.Context, o *Object, budget Budget) (failsAt int32, cause error) {
	return refute(ctx, o, budget, mostExact)
}

func refute(ctx context.Context, o *Object, budget Budget, exact int) (failsAt int32, cause error) {
	c := newConfigurations(o.Values)
	slots := make([]int, len(o.Ops))
	called, steps := 0, int64(0)
	for _, i := range ByReturn(o.Ops) {
		for ; called < len(o.Ops) && o.Ops[called].Call < o.Ops[i].Return; called++ {
			slots[called] = c.invoke(&o.Ops[called])
		}
		if c.tooMany || !c.complete(slots[i], exact) {
			return -1, ErrMemory
		}
		steps += int64(len(c.now)) + 1
		if budget.Watch != nil {
			budget.Watch(steps, c.bytes())
		}
		switch {
		case len(c.now) == 0:
			return i, nil
		case ctx.Err() != nil:
			return -1, context.Cause(ctx)
		case budget.Steps > 0 && steps > budget.Steps:
			return -1, ErrSteps
		case budget.Memory > 0 && c.bytes() > budget.Memory:
			return -1, ErrMemory
		}
	}
	if c.merge {
		return -1, ErrMemory // merged configurations may be impossible
	}
	return -1, nil
}

// bytes is about how much memory the configurations take.
func (c *configurations) bytes() int64 {
	const each = int64(unsafe.Sizeof(configuration{}) + unsafe.Sizeof(used{}))
	return each * int64(cap(c.now)+cap(c.next.all)+cap(c.todo.all))
}
