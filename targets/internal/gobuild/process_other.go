//go:build !linux

package gobuild

import "os/exec"

func tieToParent(*exec.Cmd) (release func()) { return func() {} }
