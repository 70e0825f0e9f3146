//go:build !linux

package leftover

import "os/exec"

// EndWithParent does nothing on this system.
func EndWithParent(*exec.Cmd) {}
