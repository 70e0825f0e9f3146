package native

import (
	"context"

	"github.com/capsize-dev/capsize/internal/runtimes/agent"
)

// RetireProcess ends a process that is going to be replaced, and keeps /tmp. That is where a node remembers that its disk has been
// prepared, so emptying it would make the new version start without data.
func (h *host) RetireProcess(ctx context.Context, id string) error {
	h.images.discard(nodeOf(id))
	return h.on(ctx, id, func(a *agent.Client, ctx context.Context, name string) error { return a.EndProgram(ctx, name, true) })
}
