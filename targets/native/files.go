package native

import (
	"context"

	"github.com/capsize-dev/capsize/targets/internal/injector"
	"github.com/capsize-dev/capsize/targets/internal/survey"
)

var _ injector.Files = (*host)(nil)

// SurveyFiles asks the agent, which sees the same files as the node's processes.
func (h *host) SurveyFiles(ctx context.Context, node, _ string, r survey.Request) (survey.Result, error) {
	return h.agents[node].SurveyFiles(ctx, r)
}

// EmptySharedMemory removes the files in a node's /dev/shm.
func (h *host) EmptySharedMemory(ctx context.Context, node string) error {
	return h.agents[node].EmptySharedMemory(ctx)
}
