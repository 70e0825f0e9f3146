//go:build !linux

package userns

import "errors"

// Check returns the remedy for a system without namespaces.
func Check() error { return Refused(errors.New("only Linux has them")) }
