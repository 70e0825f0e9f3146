//go:build unix

package indocker

import (
	"os"
	"os/signal"

	"golang.org/x/sys/unix"
)

func notifyResize(c chan<- os.Signal) { signal.Notify(c, unix.SIGWINCH) }

// isForeground reports whether this process may read its terminal and change its mode.
func isForeground() bool {
	foreground, err := unix.IoctlGetInt(unix.Stdin, unix.TIOCGPGRP)
	own, _ := unix.Getpgid(0) // it cannot fail for this process
	return err == nil && foreground == own
}
