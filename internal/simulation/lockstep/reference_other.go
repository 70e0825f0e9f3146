//go:build !linux || !amd64

package lockstep

import "github.com/capsize-dev/capsize/internal/text/reference"

// Reference returns no page, because the table of system calls is complete only on Linux on x86-64.
func Reference() []reference.Page { return nil }
