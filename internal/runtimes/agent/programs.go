package agent

import (
	"context"
	"io"

	"github.com/capsize-dev/capsize/internal/node/damage"
	"github.com/capsize-dev/capsize/internal/node/disk"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// Program is a program that the agent runs, where there is no engine that does.
type Program = server.Program

// MakeProgram prepares a program without starting it. It replaces one of the same name that has ended.
func (c *Client) MakeProgram(ctx context.Context, p Program) error {
	return c.call(ctx, server.MakeProgram, p, nil)
}

// StartProgram starts a program, unless it runs.
func (c *Client) StartProgram(ctx context.Context, name string) error {
	return c.call(ctx, server.StartProgram, name, nil)
}

// EndProgram ends a program, and returns when all its processes have ended. kill means SIGKILL instead of SIGTERM.
func (c *Client) EndProgram(ctx context.Context, name string, kill bool) error {
	return c.call(ctx, server.EndProgram, server.End{Program: name, Kill: kill}, nil)
}

// PauseProgram returns when all processes of a program have stopped.
func (c *Client) PauseProgram(ctx context.Context, name string) error {
	return c.call(ctx, server.PauseProgram, name, nil)
}

// ResumeProgram undoes PauseProgram.
func (c *Client) ResumeProgram(ctx context.Context, name string) error {
	return c.call(ctx, server.ResumeProgram, name, nil)
}

// LimitProgram lets a program use this many cores; 0 means no limit.
func (c *Client) LimitProgram(ctx context.Context, name string, cores float64) error {
	return c.call(ctx, server.LimitProgram, server.Limit{Program: name, Cores: cores}, nil)
}

// ProgramState returns the state of a program.
func (c *Client) ProgramState(ctx context.Context, name string) (server.Running, error) {
	var now server.Running
	return now, c.call(ctx, server.ProgramState, name, &now)
}

// ProgramLog copies what a program wrote after the first bytes. The agent keeps the newest part, and the failures in the rest.
func (c *Client) ProgramLog(ctx context.Context, to io.Writer, name string, from int64) error {
	return c.copyLog(ctx, to, name, from, false)
}

// ProgramLogSummary is ProgramLog for only the failures and the last lines.
func (c *Client) ProgramLogSummary(ctx context.Context, to io.Writer, name string, from int64) error {
	return c.copyLog(ctx, to, name, from, true)
}

func (c *Client) copyLog(ctx context.Context, to io.Writer, name string, from int64, summary bool) error {
	return nodelog.Copy(to, from, func(from int64) (nodelog.Part, error) {
		var part server.LogPart
		err := c.call(ctx, server.ProgramLog, server.LogPart{Program: name, From: from, Summary: summary}, &part)
		return nodelog.Part{Omitted: part.Omitted, From: part.From, Text: part.Text, Size: part.Size, Arrivals: part.Arrivals}, err
	})
}

// ProgramEnd waits for the end of any program or the crash of its descendant, and returns each once. It returns
// nil if none ended for some minutes.
func (c *Client) ProgramEnd(ctx context.Context) (*server.Ended, error) {
	var ended *server.Ended
	return ended, c.call(ctx, server.ProgramEnds, struct{}{}, &ended)
}

// Erase empties a folder.
func (c *Client) Erase(ctx context.Context, folder string) error {
	return c.call(ctx, server.EraseFolder, folder, nil)
}

// SyncDisk makes all that is on a disk that can forget safe.
func (c *Client) SyncDisk(ctx context.Context) error { return c.call(ctx, server.SyncDisk, nil, nil) }

// ForgetWrites makes such a disk forget what was not synced, and returns how many written bytes that were.
func (c *Client) ForgetWrites(ctx context.Context) (bytes int64, err error) {
	err = c.call(ctx, server.ForgetWrites, nil, &bytes)
	return bytes, err
}

// SetDiskMode changes the mode of such a disk unless it is "", and returns how many syncs the disk has blocked so far.
func (c *Client) SetDiskMode(ctx context.Context, mode disk.Mode) (blocked int64, err error) {
	err = c.call(ctx, server.SetDiskMode, mode, &blocked)
	return blocked, err
}

// FailDisk changes which operations of such a disk fail with EIO.
func (c *Client) FailDisk(ctx context.Context, failing disk.Failures) error {
	return c.call(ctx, server.FailDisk, failing, nil)
}

// RefusedWrites returns how many of the server's writes have found the disk full.
func (c *Client) RefusedWrites(ctx context.Context) (count int64, err error) {
	err = c.call(ctx, server.RefusedWrites, nil, &count)
	return count, err
}

// DiskErrors returns how many operations have failed because of FailDisk.
func (c *Client) DiskErrors(ctx context.Context) (count int64, err error) {
	err = c.call(ctx, server.DiskErrors, nil, &count)
	return count, err
}

// DamageDisk damages a file in a directory.
func (c *Client) DamageDisk(ctx context.Context, dir string, r damage.Request) (result damage.Result, err error) {
	err = c.call(ctx, server.DamageDisk, server.Damage{Dir: dir, Request: r}, &result)
	return result, err
}

// SignalChildren sends a signal to those processes of a program that have a name, and returns the state of the oldest.
func (c *Client) SignalChildren(ctx context.Context, program, name, signal string) (oldest server.Running, err error) {
	err = c.call(ctx, server.SignalChildren, server.Signal{Program: program, Name: name, Signal: signal}, &oldest)
	return oldest, err
}
