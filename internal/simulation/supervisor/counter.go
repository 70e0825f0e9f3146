//go:build linux && amd64

package supervisor

import "golang.org/x/sys/unix"

// Linux rewrites a control register whenever it switches between a thread in which rdtsc traps and one in which it does not. A hypervisor
// may intercept that write, which doubles the cost of a stop. So if rdtsc traps in the programs, it also traps in the supervisor's thread.
//
// The Go runtime needs the instruction to read the clock, but seldom does so on this thread. A signal handler then turns the trap off, and
// it stays off until a program next runs.

// The handler uses these.
var (
	isCounterTrapped bool    // in the supervisor's thread
	runtimeHandler   uintptr // of SIGSEGV
)

// counterHandler returns the address of the handler.
func counterHandler() uintptr

// handleCounterTraps installs the handler.
func handleCounterTraps() {
	var action signalAction
	swapAction(unix.SIGSEGV, nil, &action)
	runtimeHandler = uintptr(action.handler)
	action.handler = uint64(counterHandler())
	swapAction(unix.SIGSEGV, &action, nil)
}

// matchCounterTrap is called before a program runs. The supervisor must not start a process afterwards, which would inherit the trap.
func matchCounterTrap() {
	if runtimeHandler != 0 && !isCounterTrapped {
		trapCounter()
	}
}

// trapCounter turns the trap on and sets isCounterTrapped. It is in assembly so that the runtime cannot run between the two.
func trapCounter()
