//go:build linux && !amd64 && !arm64

package virtualtime

import (
	"errors"

	"golang.org/x/sys/unix"
)

func repeatAsExit(*unix.PtraceRegs) error { return errors.New("only amd64 and arm64 are supported") }
