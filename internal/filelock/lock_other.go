//go:build !unix

package filelock

import "os"

func tryLock(*os.File, Kind) bool { return true }
