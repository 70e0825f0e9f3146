package nodes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/clock"
)

// prepareClocks shifts every clock by next to nothing and back. That shows whether it can be done, and stops each
// process now instead of during a fault.
func (d *deployment) prepareClocks(ctx context.Context) error {
	if !d.env.ClocksShift {
		d.cannotShift = errors.New("the cluster was started without support for clock skew")
		return nil
	}
	if err := inParallel(d.allNodes, func(n *Node) error {
		if n.simulated != nil {
			return nil
		}
		return errors.Join(n.place.Agent.ShiftClock(ctx, clock.Shift{Offset: 1}), n.place.Agent.ShiftClock(ctx, clock.Shift{}))
	}); err != nil {
		first, _, _ := strings.Cut(err.Error(), "\n")
		failure := advice.Error{Err: fmt.Errorf("cannot skew clocks on this host: %s", first)}
		if scope, _ := os.ReadFile("/proc/sys/kernel/yama/ptrace_scope"); strings.TrimSpace(string(scope)) == "3" {
			failure.Do = "allow ptrace: set kernel.yama.ptrace_scope below 3, and reboot"
		}
		d.cannotShift = failure
	}
	return nil
}

// CanShiftClock returns an error if the clock of the node cannot be shifted.
func (n *Node) CanShiftClock() error { return n.cluster.cannotShift }

// ShiftClock shifts the wall clock of the node's programs.
func (n *Node) ShiftClock(ctx context.Context, by harness.ClockShift) error {
	if err := n.CanShiftClock(); err != nil {
		return err
	}
	return n.machine.ShiftClock(ctx, by)
}

// ClockError returns how far the server's clock is ahead. On a real node, it asks the server with Spec.Clock.
func (n *Node) ClockError(ctx context.Context) (ahead, within time.Duration, err error) {
	return n.machine.ClockError(ctx)
}

func (n *Node) askClock(ctx context.Context) (ahead, within time.Duration, err error) {
	if n.cluster.spec.Clock == nil {
		return 0, 0, errors.New("the server's protocol provides no way to read the server's clock")
	}
	asked := time.Now()
	told, err := n.cluster.spec.Clock(ctx, n)
	took, unit := time.Since(asked), time.Millisecond
	if told.Nanosecond() == 0 {
		unit = time.Second
	}
	return told.Sub(asked) + (unit-took)/2, (unit + took) / 2, err
}

// DateOf returns the time in the header Date of the answer to [Get], for Spec.Clock.
func DateOf(ctx context.Context, dial Dialer, path string) (time.Time, error) {
	header, _, err := Get(ctx, dial, path)
	if header == nil {
		return time.Time{}, err
	}
	return http.ParseTime(header.Get("Date"))
}

// UnixMilli returns the time of an answer that is a number of milliseconds, for Spec.Clock.
func UnixMilli(answer string, err error) (time.Time, error) {
	ms, malformed := strconv.ParseInt(answer, 10, 64)
	return time.UnixMilli(ms), cmp.Or(err, malformed)
}
