// Package discover finds the HTTP requests that write and read a key of an unknown server, or the pages of an application. It sends
// guessed requests, so it must be given only servers that run in a sandbox. Whatever it returns, it has seen work.
package discover

import (
	"context"
	"net"
)

// Dialer connects to one port of one node.
type Dialer = func(context.Context) (net.Conn, error)
