package subprocess

import (
	"os/exec"
	"runtime"
	"syscall"
)

// TieToParent makes a command end with this process, and its children end when the command is canceled. The caller must call
// release after the command has ended.
func TieToParent(cmd *exec.Cmd) (release func()) {
	runtime.LockOSThread() // the signal is sent when the starting thread exits
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return runtime.UnlockOSThread
}
