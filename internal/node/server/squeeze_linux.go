package server

import (
	"context"
	"time"

	"golang.org/x/sys/unix"
)

// The kernel can hold back control groups, but those belong to root. So the agent does the same with signals: in each
// period a program can use its share of CPU time, and then stops until the next one.
const (
	squeezePeriod = 100 * time.Millisecond
	squeezePace   = 5 * time.Millisecond // between two looks at what it has used
)

// limit replaces the limit of a program.
func (p *programs) limit(l Limit) error {
	found, unlock, err := p.find(l.Program)
	if err != nil {
		return err
	}
	defer unlock()
	if found.release != nil {
		found.release()
		found.release = nil
	}
	found.held = false
	if l.Cores > 0 {
		ctx, cancel := context.WithCancel(context.Background())
		found.release = cancel
		go p.squeeze(ctx, found, time.Duration(l.Cores*float64(squeezePeriod)))
	}
	return found.settle()
}

// squeeze lets a program use its share of each period until ctx ends. What it used beyond that counts in the next one.
func (p *programs) squeeze(ctx context.Context, of *program, share time.Duration) {
	left, used := share, map[int]time.Duration{}
	began := time.Now()
	last := began
	look := time.NewTicker(squeezePace)
	defer look.Stop()
	for {
		select {
		case <-look.C:
		case <-ctx.Done():
			return
		}
		p.mu.Lock()
		if ctx.Err() != nil { // the limit was replaced meanwhile
			p.mu.Unlock()
			return
		}
		left -= of.spent(used)
		now := time.Now()
		if of.held {
			of.state.Throttled += now.Sub(last)
		}
		last = now
		if now.Sub(began) >= squeezePeriod {
			if of.held {
				of.state.Periods++
			}
			began, left = now, min(left+share, share)
		}
		of.held = left <= 0
		_ = of.settle() // fails only if the program has ended
		p.mu.Unlock()
	}
}

// spent returns the CPU time that the processes of a program have used since the last call, which is noted in used.
func (p *program) spent(used map[int]time.Duration) (total time.Duration) {
	if !p.state.Running {
		return 0
	}
	for _, pid := range p.processes() {
		const ofProcess = 2 // as clock_getcpuclockid makes the number of the clock
		var now unix.Timespec
		if unix.ClockGettime(int32(^pid<<3|ofProcess), &now) != nil {
			continue // it has ended
		}
		at := time.Duration(now.Nano())
		if before, known := used[pid]; known {
			total += at - before
		}
		used[pid] = at
	}
	return total
}
