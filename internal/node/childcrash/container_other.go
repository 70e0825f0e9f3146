//go:build !linux

package childcrash

import "context"

// WatchContainer returns at once, because containers run on another kernel.
func WatchContainer(context.Context, string, int, func(Crash)) {}
