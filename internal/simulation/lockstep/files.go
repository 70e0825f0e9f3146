//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/survey"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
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

// copyDisks takes no lock, because it may be called during a step, before the node has its turn.
func (h *host) copyDisks() (disks []diskcopy.Disk) {
	for _, m := range h.machines {
		disks = append(disks, diskcopy.FromDir(m.name, m.root.path(wire.DataDir), replay.DiskLimit))
	}
	if len(h.Spec.Project.Sharers()) > 0 {
		disks = append(disks, diskcopy.FromDir(project.SharedDisk, sharedDiskDir, replay.DiskLimit))
	}
	return disks
}
