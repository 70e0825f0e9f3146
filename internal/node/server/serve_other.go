//go:build !linux

package server

import (
	"context"
	"errors"
)

// Serve returns an error. On other systems than Linux the agent runs in a container.
func Serve(context.Context, []string, func(address string)) error {
	return errors.New("the agent requires Linux, because it injects network faults with nftables; run it in a container")
}
