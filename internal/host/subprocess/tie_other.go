//go:build !linux

package subprocess

import "os/exec"

// TieToParent does nothing on this system.
func TieToParent(*exec.Cmd) (release func()) { return func() {} }
