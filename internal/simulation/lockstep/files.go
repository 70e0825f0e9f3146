//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"

	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/survey"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

var _ injector.Files = (*host)(nil)

// SurveyFiles surveys the real files behind a node, between two of its steps.
func (h *host) SurveyFiles(_ context.Context, node, _ string, r survey.Request) (survey.Result, error) {
	defer h.lock()()
	m := h.machine(node)
	if m.image != nil {
		r = h.described.Survey(node, r, *m.image, m.site())
	}
	return survey.TakeSimulated(m.programsRoot(), r)
}

// EmptySharedMemory removes the files in a node's /dev/shm.
func (h *host) EmptySharedMemory(_ context.Context, node string) error {
	defer h.lock()()
	m := h.machine(node)
	m.stopSupervisor()
	return m.root.empty(hub.SharedMemory)
}
