// Package brokensystems tests that every command reports every planted bug. It has only tests. They have a package of their own, because
// the test binary serves both as capsize and as the Go test of a user.
package brokensystems
