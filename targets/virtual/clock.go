package virtual

import (
	"context"
	"errors"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// wallClock is that of a node. The cluster's lock guards it.
type wallClock struct {
	by    harness.ClockShift
	since time.Time
	read  bool // by the program, since then
}

func (c *wallClock) ahead() time.Duration {
	return c.by.Offset + time.Duration(c.by.Drift*float64(time.Since(c.since)))
}

// WallClock returns the time on the wall clock of the node. The fault clock shifts it, and not time.Now.
func (m *Machine) WallClock() time.Time {
	defer m.node.cluster.lock()()
	m.node.clock.read = true
	return time.Now().Add(m.node.clock.ahead()).Round(0)
}

// CanShiftClock returns nil.
func (n *Node) CanShiftClock() error { return nil }

// ShiftClock shifts what [Machine.WallClock] returns.
func (n *Node) ShiftClock(_ context.Context, by harness.ClockShift) error {
	defer n.cluster.lock()()
	n.clock = wallClock{by: by, since: time.Now()}
	return nil
}

// ClockError returns how far ahead the clock is, if the program has looked at it.
func (n *Node) ClockError(context.Context) (ahead, within time.Duration, err error) {
	defer n.cluster.lock()()
	if !n.clock.read {
		return 0, 0, errors.New("the node's program has not read the wall clock (Machine.WallClock)")
	}
	return n.clock.ahead(), 0, nil
}
