package virtualtime

import (
	"context"
	"encoding/binary"
	"errors"
	"os"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// Checking a history inside the child would draw the runtime's random numbers and move its heap, and so change the rest of the
// history. Instead, once per virtual second the child blocks at a checkpoint, and the parent replies whether to stop the load. Every
// child does this, so it cannot tell whether the parent checks anything.

// The parent's replies, of one byte each.
const (
	replyContinue byte = iota
	replyStop
)

// inheritsFiles reports whether a child can have files besides its standard input and output.
const inheritsFiles = runtime.GOOS != "windows"

// childCheckpoint returns the function with which the child asks whether to stop, or nil if it cannot ask.
func childCheckpoint() func() bool {
	if !inheritsFiles {
		return nil
	}
	requests := os.NewFile(requestFD, "requests")
	replies := os.NewFile(replyFD, "replies")
	message := make([]byte, 1)
	return func() bool {
		if _, err := requests.Write(message); err != nil {
			return false
		}
		_, err := replies.Read(message)
		return err == nil && message[0] == replyStop
	}
}

// checkpoints is the parent's side of the checkpoints of one child.
type checkpoints struct {
	childFiles        []*os.File // requestFD and replyFD
	requests, replies *os.File
	checking          atomic.Bool // the child is waiting for a reply
	cancel            context.CancelFunc
	serving           sync.WaitGroup
}

// serveCheckpoints replies to each request with the result of stop, until close is called. If the child reports that it is held, it
// continues when hold returns.
func serveCheckpoints(ctx context.Context, stop func(context.Context) bool, hold func(replay.Held)) (*checkpoints, error) {
	requests, childRequests, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	childReplies, replies, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, requests.Close(), childRequests.Close())
	}

	c := &checkpoints{childFiles: []*os.File{childRequests, childReplies}, requests: requests, replies: replies}
	ctx, c.cancel = context.WithCancel(ctx)
	c.serving.Go(func() { c.serve(ctx, stop, hold) })
	return c, nil
}

func (c *checkpoints) serve(ctx context.Context, stop func(context.Context) bool, hold func(replay.Held)) {
	message := make([]byte, 1)
	for {
		if _, err := c.requests.Read(message); err != nil {
			return
		}

		c.checking.Store(true)
		reply := replyContinue
		if message[0] == replay.HoldRequest {
			var held replay.Held
			if binary.Read(c.requests, binary.NativeEndian, &held) != nil {
				return
			}
			hold(held)
		} else if stop(ctx) {
			reply = replyStop
		}
		c.checking.Store(false)

		if _, err := c.replies.Write([]byte{reply}); err != nil {
			return
		}
	}
}

// close must be called after the child has exited.
func (c *checkpoints) close() {
	c.cancel()
	for _, file := range c.childFiles {
		_ = file.Close()
	}
	_ = c.requests.Close()
	c.serving.Wait()
	_ = c.replies.Close()
}
