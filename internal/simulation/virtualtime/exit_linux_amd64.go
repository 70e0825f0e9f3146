package virtualtime

import "golang.org/x/sys/unix"

// repeatAsExit makes a thread that has just returned from a system call execute that instruction again, as a call of exit.
func repeatAsExit(r *unix.PtraceRegs) error {
	const instructionSize = 2
	r.Rip -= instructionSize
	r.Rax = unix.SYS_EXIT
	r.Rdi = 0
	return nil
}
