//go:build unix

package investigate

import "syscall"

func closeOnExec(fd int) { syscall.CloseOnExec(fd) }
