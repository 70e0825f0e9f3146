//go:build !linux

package hub

import "context"

// Services returns nothing: only Linux has namespaces.
func Services() map[string]func(ctx context.Context, args []string, ready func(string)) error {
	return nil
}
