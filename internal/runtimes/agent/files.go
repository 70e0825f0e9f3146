package agent

import (
	"bytes"
	"context"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/node/survey"
)

// SurveyFiles surveys the files of a node whose programs have the same root directory as the agent.
func (c *Client) SurveyFiles(ctx context.Context, r survey.Request) (result survey.Result, err error) {
	err = c.call(ctx, server.SurveyFiles, r, &result)
	return result, err
}

// EmptySharedMemory removes the files in /dev/shm.
func (c *Client) EmptySharedMemory(ctx context.Context) error {
	return c.call(ctx, server.EmptySharedMemory, nil, nil)
}

// ReadFile returns a file in the image of a native node.
func (c *Client) ReadFile(ctx context.Context, f server.File) (content []byte, err error) {
	err = c.call(ctx, server.ReadFile, f, &content)
	return content, err
}

// SyncSharedDisk is [Client.SyncDisk] for the volumes that the members of a Compose project share.
func (c *Client) SyncSharedDisk(ctx context.Context) error {
	return c.call(ctx, server.SyncSharedDisk, nil, nil)
}

// ForgetSharedWrites is [Client.ForgetWrites] for those volumes.
func (c *Client) ForgetSharedWrites(ctx context.Context) (bytes int64, err error) {
	err = c.call(ctx, server.ForgetSharedWrites, nil, &bytes)
	return bytes, err
}

// CopyDisk copies a directory of a native node, up to a limit in bytes.
func (c *Client) CopyDisk(ctx context.Context, dir string, limit int64) (diskcopy.Disk, error) {
	for encoded := new(bytes.Buffer); ; {
		var part []byte
		request := server.DiskPart{Dir: dir, Limit: limit, Offset: encoded.Len()}
		if err := c.call(ctx, server.CopyDisk, request, &part); err != nil {
			return diskcopy.Disk{}, err
		}
		if len(part) == 0 {
			return diskcopy.Read[diskcopy.Disk](encoded)
		}
		encoded.Write(part)
	}
}
