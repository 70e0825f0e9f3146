// Package inputfile reads the files that a plan or a Compose project names, up to a size limit.
package inputfile

import (
	"errors"
	"fmt"
	"io"
	"os"
)

// MaxSize is the size limit of a text file in bytes, enough for about 40,000 faults. Parsing YAML can take 150 times as much memory.
const MaxSize = 4 << 20

// TooLargeError is the error of a file that exceeds its limit.
type TooLargeError struct {
	Size  int64 // 0 for a pipe or a device
	limit int64
}

func (e TooLargeError) Error() string {
	return fmt.Sprintf("it is larger than the limit of %d MB", e.limit>>20)
}

// Read returns the content of a file or a pipe of at most limit bytes. Errors omit the path, which the caller names with the file's purpose.
func Read(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	defer func() { _ = file.Close() }()

	if err := CheckSize(path, limit); err != nil {
		return nil, err
	}
	content, err := io.ReadAll(io.LimitReader(file, limit+1)) // a pipe has no size
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	if int64(len(content)) > limit {
		return nil, TooLargeError{limit: limit}
	}
	return content, nil
}

// CheckSize returns a [TooLargeError] or nil, without reading the file. Whoever reads it reports any other problem.
func CheckSize(path string, limit int64) error {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() > limit {
		return TooLargeError{Size: info.Size(), limit: limit}
	}
	return nil
}
