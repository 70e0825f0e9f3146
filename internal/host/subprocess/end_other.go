//go:build !linux

package subprocess

import "os/exec"

// EndWithParent does nothing on this system.
func EndWithParent(*exec.Cmd) {}
