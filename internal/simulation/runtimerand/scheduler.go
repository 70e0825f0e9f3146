package runtimerand

import (
	"runtime"
	"sync/atomic"
)

var hasProbeRun atomic.Bool

func probe() { hasProbeRun.Store(true) }

// AlignScheduler takes the scheduler to the same place in its cycle in all processes. No other goroutine may be runnable.
//
// A goroutine that calls runtime.Gosched, as gRPC's writer does, usually continues after all that are runnable, but in every 61st round of
// the scheduler before them. How many rounds a program's start takes depends on the host. So this yields until it sees that exception.
func AlignScheduler() {
	const maxRounds = 200 // it never comes if the process has more than one P

	for range maxRounds {
		hasProbeRun.Store(false)
		go probe()
		runtime.Gosched()
		if !hasProbeRun.Load() {
			break
		}
	}
	runtime.Gosched() // for the last probe
}
