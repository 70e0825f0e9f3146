//go:build !linux

package survey

import "errors"

// Take returns an error, because nodes run only on Linux.
func Take(string, Request) (Result, error) { return Result{}, errors.ErrUnsupported }
