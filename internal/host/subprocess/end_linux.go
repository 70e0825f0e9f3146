package subprocess

import (
	"os/exec"
	"syscall"
)

// EndWithParent makes a command receive SIGTERM when this process exits. It does nothing on systems other than Linux.
func EndWithParent(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM} }
