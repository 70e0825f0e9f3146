package nightly

import (
	"errors"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/filelock"
)

// lock keeps other processes from using the directory of a file, until unlock is called or this process exits.
func lock(path string) (unlock func(), err error) {
	file, err := filelock.Try(path, filelock.Exclusive)
	if errors.Is(err, filelock.ErrHeld) {
		return nil, advice.Refuse("%s is locked by another capsize nightly process", path).Try("choose a different directory with --out")
	}
	if err != nil {
		return nil, err
	}
	return func() { _ = file.Close() }, nil
}
