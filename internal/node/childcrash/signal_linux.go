package childcrash

import "golang.org/x/sys/unix"

// Of returns the crash that an exit status shows, if any. These signals come from a fault of the program or from its call of abort.
// All others are ways to end a process on purpose.
func Of(program string, status unix.WaitStatus) (Crash, bool) {
	switch signal := status.Signal(); signal {
	case unix.SIGSEGV, unix.SIGBUS, unix.SIGILL, unix.SIGFPE, unix.SIGABRT, unix.SIGTRAP, unix.SIGSYS:
		return Crash{Program: program, Signal: Signal(unix.SignalName(signal))}, true
	default:
		return Crash{}, false
	}
}
