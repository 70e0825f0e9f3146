package native

import (
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// NewWithMemory is New on a machine with another memory.
func NewWithMemory(read func() memory.Status) nodes.Host {
	h := New().(*host)
	h.readMemory = read
	return h
}
