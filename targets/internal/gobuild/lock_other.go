//go:build !unix

package gobuild

import "os"

// tryLock does nothing on this system. Concurrent builds repeat each other's work, but stay correct.
func tryLock(*os.File) bool { return true }
