package virtualtime

import "golang.org/x/sys/unix"

// repeatAsExit makes a thread that has just returned from a system call execute that instruction again, as a call of exit.
func repeatAsExit(r *unix.PtraceRegs) error {
	const instructionSize = 4
	r.Pc -= instructionSize
	r.Regs[8] = unix.SYS_EXIT
	r.Regs[0] = 0
	return nil
}
