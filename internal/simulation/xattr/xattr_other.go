//go:build !linux

package xattr

import "errors"

// Read fails on this system.
func Read(string) (Set, error) { return nil, errors.ErrUnsupported }

// Replace fails on this system.
func Replace(string, Set) error { return errors.ErrUnsupported }
