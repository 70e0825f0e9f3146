//go:build unix

package nightly

import (
	"os"
	"syscall"

	"github.com/capsize-dev/capsize/harness/advice"
)

// lock makes sure that no other process uses the folder of a file, until unlock is called or this process ends.
func lock(path string) (unlock func(), err error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = file.Close()
		return nil, advice.Refuse("%s is locked by another capsize nightly process", path).Try("choose a different directory with --out")
	}
	return func() { _ = file.Close() }, nil
}
