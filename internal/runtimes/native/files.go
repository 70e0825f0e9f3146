package native

import (
	"context"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/survey"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

var _ injector.Files = (*host)(nil)

// SurveyFiles asks the agent, which sees the same files as the node's processes.
func (h *host) SurveyFiles(ctx context.Context, node, _ string, r survey.Request) (survey.Result, error) {
	if image, isMounted := h.images.of(node); isMounted {
		r = h.described.Survey(node, r, image.Layout, hub.ImageSite)
	}
	return h.agents[node].SurveyFiles(ctx, r)
}

// EmptySharedMemory removes the files in a node's /dev/shm.
func (h *host) EmptySharedMemory(ctx context.Context, node string) error {
	return h.agents[node].EmptySharedMemory(ctx)
}

// CopyDisk copies the disk of a node.
func (h *host) CopyDisk(ctx context.Context, node string, limit int64) diskcopy.Disk {
	disk, err := h.agents[node].CopyDisk(ctx, hub.Data, limit)
	if disk.Node = node; err != nil {
		disk.Error = err.Error()
	}
	return disk
}
