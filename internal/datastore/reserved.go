// This file refuses the options of a built-in server that users cannot set.

package datastore

import (
	"errors"
	"path"
	"slices"
)

// ReservedOptions holds patterns for option names, in the syntax of [path.Match].
type ReservedOptions struct {
	// Wiring has the options that hold the cluster together: addresses, node names, directories and credentials.
	Wiring []string
	// Code has the options that run a program, load a library or read more options. A plan needs no --allow-command for its options,
	// so they must not be able to do that.
	Code []string
}

// Check returns why an option is reserved, or nil. The error is for nodes.Spec.CheckOption.
func (o ReservedOptions) Check(name string) error {
	matches := func(pattern string) bool {
		matched, _ := path.Match(pattern, name) // the patterns are constants
		return matched
	}
	switch {
	case slices.ContainsFunc(o.Wiring, matches):
		return errors.New("capsize depends on it to connect the nodes and to find their data")
	case slices.ContainsFunc(o.Code, matches):
		return errors.New("it can run other code, which is allowed only for a server that you start with your own command")
	}
	return nil
}
