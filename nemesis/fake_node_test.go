package nemesis_test

import (
	"context"
	"errors"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// node is a node of the fake cluster.
type node struct {
	operated
	name        string
	state       harness.RunState
	pid         int
	starts      int
	wipes       int
	damage      []harness.Damage
	how         string
	byItself    bool
	free        int64 // bytes of the disk
	hangs       bool
	failing     harness.DiskOperation
	ioErrors    int64
	ignoresDisk bool          // it writes nothing, so a full disk refuses nothing
	ahead       time.Duration // of its clock
	held        int64         // writes
	left        harness.Squeeze
	pressed     harness.Pressure
	stalls      []*stalling // the active ones
	ranTo       []harness.Sites

	numb    bool  // its methods return nil and do nothing
	failure error // of Kill, Terminate, Pause, FillDisk, HangDisk, Squeeze
	unwiped error // of Wipe

	afterDamage error // of DamageDisk, which has changed a file nevertheless

	keeps  error         // of CanWipe
	slow   time.Duration // how long Kill and Restart take
	stuck  error         // of Restart, Resume, FreeDisk, ReviveDisk, Release
	mute   error         // of ProcessInspector
	narrow error         // of CanSqueeze, CanHangDisk, CanFailDisk and CanPause

	moves      int
	isAway     bool
	isAnchored bool  // Depart leaves its address as it is
	stranded   error // of Depart, which has withdrawn its name nevertheless

	isSynced bool // a power loss finds nothing to discard
}

var (
	_ harness.Killer           = (*node)(nil)
	_ harness.Stopper          = (*node)(nil)
	_ harness.DiskWiper        = (*node)(nil)
	_ harness.Pauser           = (*node)(nil)
	_ harness.DiskFiller       = (*node)(nil)
	_ harness.DiskHanger       = (*node)(nil)
	_ harness.ResourceLimiter  = (*node)(nil)
	_ harness.ProcessInspector = (*node)(nil)
)

// work writes to the disk, and uses as much CPU and memory as the limits allow.
func (n *node) work() {
	n.passSites()
	if n.failing != "" {
		n.ioErrors++
	}
	if n.hangs {
		n.held++
	}
	if n.left.CPUs > 0 {
		n.pressed.Periods++
		n.pressed.Throttled += 100 * time.Millisecond
	}
	n.pressed.Limit = n.left.Memory
	if n.left.Memory > 0 && n.left.Memory < memory {
		n.pressed.Memory = n.left.Memory
		n.pressed.Failures++
	}
}

func (n *node) Name() string { return n.name }
func (n *node) Dial(context.Context) (harness.Client, error) {
	return nil, errors.New("nobody is there")
}

func (n *node) Kill(context.Context) error {
	time.Sleep(n.slow)
	if n.failure == nil && !n.numb {
		n.state, n.pid = harness.Dead, 0
	}
	return n.failure
}

func (n *node) Terminate(ctx context.Context) error {
	n.how = "exit code 0"
	return n.Kill(ctx)
}

func (n *node) CanWipe() error { return n.keeps }

func (n *node) Wipe(ctx context.Context) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if n.state != harness.Dead && !n.numb {
		return errors.New("not dead")
	}
	if n.unwiped == nil {
		n.wipes++
	}
	return n.unwiped
}

func (n *node) CanForget() error { return n.keeps }

func (n *node) Forget(ctx context.Context) (int64, error) { return 1000, n.Wipe(ctx) }

func (n *node) DiscardedNothing() bool { return n.isSynced }

func (n *node) CanDamage() error { return n.keeps }

func (n *node) Damaged() bool { return len(n.damage) > 0 }

func (n *node) DamageDisk(_ context.Context, d harness.Damage) (string, error) {
	if n.state != harness.Dead && !n.numb {
		return "", errors.New("not dead")
	}
	if n.unwiped != nil {
		return "", n.unwiped
	}
	n.damage = append(n.damage, d)
	return "changed a file", n.afterDamage
}

func (n *node) CanShiftClock() error { return n.narrow }

func (n *node) ShiftClock(_ context.Context, by harness.ClockShift) error {
	if by == (harness.ClockShift{}) {
		n.ahead = 0
		return n.stuck
	}
	if n.failure == nil && !n.numb {
		n.ahead = by.Offset + time.Duration(by.Drift*float64(time.Second))
	}
	return n.failure
}

func (n *node) ClockError(context.Context) (ahead, within time.Duration, err error) {
	return n.ahead, 0, nil
}

// crash makes the node exit by itself.
func (n *node) crash(how string) { n.state, n.pid, n.how, n.byItself = harness.Dead, 0, how, true }

func (n *node) FillDisk(context.Context) error {
	if n.failure == nil && !n.numb {
		n.free = 0
	}
	return n.failure
}

func (n *node) FreeDisk(context.Context) error {
	if n.stuck == nil {
		n.free = disk
	}
	return n.stuck
}

func (n *node) DiskSpace(context.Context) (int64, error) { return n.free, nil }

func (n *node) RefusedWrites(context.Context) (int64, error) {
	if n.free > 0 || n.ignoresDisk {
		return 0, nil
	}
	return 1, nil
}

func (n *node) CanHangDisk() error { return n.narrow }

func (n *node) CanPause() error { return n.narrow }

func (n *node) HangDisk(context.Context) error {
	n.hangs = n.failure == nil && !n.numb
	return n.failure
}

func (n *node) ReviveDisk(context.Context) error {
	n.hangs = n.hangs && n.stuck != nil
	return n.stuck
}

func (n *node) HeldWrites(context.Context) (int64, error) { return n.held, nil }

func (n *node) CanFailDisk() error { return n.narrow }

func (n *node) FailDisk(_ context.Context, op harness.DiskOperation) error {
	if n.failure == nil && !n.numb {
		n.failing = op
	}
	return n.failure
}

func (n *node) RepairDisk(context.Context, harness.DiskOperation) error {
	if n.stuck == nil {
		n.failing = ""
	}
	return n.stuck
}

func (n *node) DiskErrors(context.Context) (int64, error) { return n.ioErrors, nil }

func (n *node) CanSqueeze(harness.Squeeze) error { return n.narrow }

func (n *node) Squeeze(_ context.Context, s harness.Squeeze) error {
	if n.failure == nil && !n.numb {
		n.left = s
	}
	return n.failure
}

func (n *node) Release(context.Context) error {
	if n.stuck == nil {
		n.left = harness.Squeeze{}
	}
	return n.stuck
}

func (n *node) Pressure(context.Context) (harness.Pressure, error) { return n.pressed, nil }

func (n *node) Restart(context.Context) error {
	if n.stuck != nil {
		return n.stuck
	}
	if n.state == harness.Running {
		return errors.New("already running")
	}
	time.Sleep(n.slow)
	n.starts++
	n.state, n.pid, n.how, n.byItself = harness.Running, 1000+n.starts, "", false
	return nil
}

func (n *node) Pause(context.Context) error {
	if n.failure == nil && !n.numb {
		n.state = harness.Paused
	}
	return n.failure
}

func (n *node) Resume(context.Context) error {
	if n.stuck != nil {
		return n.stuck
	}
	if n.state != harness.Paused {
		return errors.New("not paused")
	}
	n.state = harness.Running
	return nil
}

func (n *node) ProcessState(context.Context) (harness.ProcessState, error) {
	v := harness.ProcessState{State: n.state, PID: n.pid}
	if n.state == harness.Dead {
		v.How, v.ByItself = n.how, n.byItself
	}
	return v, n.mute
}
