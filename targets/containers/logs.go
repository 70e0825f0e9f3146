package containers

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// output is what a process has written. It is read from the process itself, because the engine discards its own log when
// that reaches [logLimit], and with it any failure that was logged.
type output struct {
	log  nodelog.Log
	last atomic.Pointer[attachment] // of the last start
}

// attachment follows one start of a process.
type attachment struct {
	offset int64 // in the log
	detach context.CancelFunc
	done   chan struct{} // closed when all output is in the log
}

// attach begins to read the output of a container that is about to start.
func (d *docker) attach(ctx context.Context, id string) (*attachment, error) {
	out := &output{}
	if earlier := d.outputOf(id); earlier != nil {
		out = earlier
		out.last.Load().finish(ctx)
		out.last.Load().detach()
	}
	stream, err := d.openStream(ctx, id)
	if err != nil {
		return nil, fmt.Errorf("cannot attach to the container: %w", err)
	}

	following, detach := context.WithCancel(context.WithoutCancel(ctx))
	a := &attachment{offset: out.log.Restart(), detach: detach, done: make(chan struct{})}
	out.last.Store(a)
	d.outputs.Store(id, out)
	go func() {
		defer close(a.done)
		defer detach()
		d.follow(following, id, stream, &out.log)
	}()
	return a, nil
}

// drainTimeout is how long the output of a container may take to arrive after the container has ended.
const drainTimeout = 5 * time.Second

// finish waits for the last output of a container that has ended.
func (a *attachment) finish(ctx context.Context) {
	select {
	case <-a.done:
	case <-ctx.Done():
	case <-time.After(drainTimeout):
	}
}

// outputStream is the output of a container. That of a terminal is plain text, and any other has frames.
type outputStream struct {
	client.ContainerAttachResult
	isTerminal bool
}

func (d *docker) openStream(ctx context.Context, id string) (stream outputStream, err error) {
	if d.Spec.Project != nil { // no other container has a terminal
		seen, err := d.conn.docker.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
		if err != nil {
			return stream, err
		}
		stream.isTerminal = seen.Container.Config.Tty
	}
	options := client.ContainerAttachOptions{Stream: true, Stdout: true, Stderr: true}
	stream.ContainerAttachResult, err = d.conn.docker.ContainerAttach(ctx, id, options)
	return stream, err
}

// follow copies the output of a container until the container or ctx ends. A container may outlive its engine, and then
// the stream is opened again.
func (d *docker) follow(ctx context.Context, id string, stream outputStream, log io.Writer) {
	copyStream(ctx, log, stream)
	ended := func() bool {
		now, err := d.State(ctx, id)
		return err == nil && !now.Running
	}
	// The stream may end a moment before the engine says that the container has.
	for !ended() && harness.Wait(ctx, returnPace) && !ended() {
		if stream, err := d.openStream(ctx, id); err == nil {
			_, _ = io.WriteString(log, "\n[capsize lost its connection to Docker at this point, so some output may be missing]\n")
			copyStream(ctx, log, stream)
		}
	}
}

func copyStream(ctx context.Context, log io.Writer, stream outputStream) {
	defer stream.Close()
	defer context.AfterFunc(ctx, stream.Close)()
	if stream.isTerminal {
		_, _ = io.Copy(terminalWriter{log}, stream.Reader)
		return
	}
	stdout, stderr := &lineWriter{to: log}, &lineWriter{to: log}
	_, _ = stdcopy.StdCopy(stdout, stderr, stream.Reader) // the caller finds out whether the container has ended
	stdout.flush()
	stderr.flush()
}

// terminalWriter drops the carriage return that a terminal adds to each line.
type terminalWriter struct{ to io.Writer }

func (w terminalWriter) Write(text []byte) (int, error) {
	_, err := w.to.Write(bytes.ReplaceAll(text, []byte("\r"), nil))
	return len(text), err
}

// maxHeldBack is how much of an unfinished line a lineWriter holds back.
const maxHeldBack = 1 << 20

// lineWriter passes on whole lines, so that standard output and standard error do not cut into each other's lines.
type lineWriter struct {
	to      io.Writer // never fails
	pending []byte
}

func (w *lineWriter) Write(text []byte) (int, error) {
	end := bytes.LastIndexByte(text, '\n') + 1
	w.pending = append(w.pending, text[:end]...)
	if end > 0 || len(w.pending) > maxHeldBack {
		w.flush()
	}
	w.pending = append(w.pending, text[end:]...)
	return len(text), nil
}

func (w *lineWriter) flush() {
	_, _ = w.to.Write(w.pending)
	w.pending = w.pending[:0]
}

// outputOf returns nil for a container that Start has not started.
func (d *docker) outputOf(id string) *output {
	stored, _ := d.outputs.Load(id)
	out, _ := stored.(*output)
	return out
}

// detach stops following a container, and frees its output.
func (d *docker) detach(id string) {
	if out := d.outputOf(id); out != nil {
		out.last.Load().detach()
		d.outputs.Delete(id)
	}
}

// CopyLog copies the log of a container, or what it wrote since its last start.
func (d *docker) CopyLog(ctx context.Context, to io.Writer, id string, since time.Time, tail int) error {
	out := d.outputOf(id)
	if out == nil {
		return d.copyEngineLog(ctx, to, id, tail)
	}
	from := d.catchUp(ctx, id, out, since)
	if tail == 0 {
		return out.log.CopyTo(to, from, nodelog.Kept)
	}
	_, err := io.WriteString(to, nodelog.LastLines(out.log.Summary(from), tail))
	return err
}

// SummarizeLog returns the failures and the last lines of what CopyLog copies.
func (d *docker) SummarizeLog(ctx context.Context, id string, since time.Time) (string, error) {
	out := d.outputOf(id)
	if out == nil {
		return "", nil
	}
	return out.log.Summary(d.catchUp(ctx, id, out, since)), nil
}

// catchUp waits for the last output of a container that has ended, and returns the offset that since stands for.
func (d *docker) catchUp(ctx context.Context, id string, out *output, since time.Time) int64 {
	last := out.last.Load()
	if now, err := d.State(ctx, id); err == nil && !now.Running && !now.Started.IsZero() {
		last.finish(ctx)
	}
	if since.IsZero() {
		return 0
	}
	return last.offset
}

// copyEngineLog copies what the engine has kept of a sandbox or another helper.
func (d *docker) copyEngineLog(ctx context.Context, to io.Writer, id string, tail int) error {
	options := client.ContainerLogsOptions{ShowStdout: true, ShowStderr: true}
	if tail > 0 {
		options.Tail = strconv.Itoa(tail)
	}
	log, err := d.conn.docker.ContainerLogs(ctx, id, options)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	_, err = stdcopy.StdCopy(to, to, log)
	return err
}
