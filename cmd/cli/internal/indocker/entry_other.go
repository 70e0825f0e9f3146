//go:build !linux

package indocker

import "errors"

// Enter is never called, because containers run Linux.
func Enter([]string) (exit int, err error) { return 0, errors.ErrUnsupported }
