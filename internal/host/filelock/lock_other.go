//go:build !unix

package filelock

import "os"

func tryLock(*os.File, Kind) bool { return true }

// HoldDir does nothing on this system.
func HoldDir(string) (release func()) { return func() {} }

// IsAbandoned returns false, because this system cannot tell.
func IsAbandoned(string) bool { return false }
