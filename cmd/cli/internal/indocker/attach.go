package indocker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"golang.org/x/term"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/series/console"
)

// session is a container that is connected to this process.
type session struct {
	*console.Console
	engine      *engine.Engine
	id          string
	hasTerminal bool
}

// runContainer creates a container, and waits until it has ended and is removed.
func runContainer(ctx context.Context, e *engine.Engine, c *console.Console, options client.ContainerCreateOptions) (exit int, err error) {
	// From here on, the command decides what an interrupt means.
	interrupts := make(chan os.Signal, 2)
	signal.Notify(interrupts, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(interrupts)
	if ctx.Err() != nil {
		return 0, ctx.Err()
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()

	created, err := e.ContainerCreate(ctx, options)
	if err != nil {
		return 0, fmt.Errorf("cannot create the container of %s: %w", flag, err)
	}
	s := session{Console: c, engine: e, id: created.ID, hasTerminal: options.Config.Tty}
	if exit, err = s.run(ctx, interrupts); err != nil {
		_, _ = e.ContainerRemove(ctx, s.id, client.ContainerRemoveOptions{Force: true}) // it may have removed itself
		return 0, fmt.Errorf("the container of %s failed: %w", flag, err)
	}
	return exit, nil
}

func (s session) run(ctx context.Context, interrupts <-chan os.Signal) (exit int, err error) {
	// Docker's own keys for detaching begin with Ctrl-P, which a debugger needs.
	streams, err := s.engine.ContainerAttach(ctx, s.id,
		client.ContainerAttachOptions{Stream: true, Stdin: true, Stdout: true, Stderr: true, DetachKeys: "ctrl-^,ctrl-^,ctrl-^"})
	if err != nil {
		return 0, err
	}
	defer streams.Close()
	removed := s.engine.ContainerWait(ctx, s.id, client.ContainerWaitOptions{Condition: container.WaitConditionRemoved})
	if _, err := s.engine.ContainerStart(ctx, s.id, client.ContainerStartOptions{}); err != nil {
		return 0, err
	}

	if s.hasTerminal {
		before, err := term.MakeRaw(int(os.Stdin.Fd())) // the container's terminal handles Ctrl-C
		if err != nil {
			return 0, err
		}
		defer func() { _ = term.Restore(int(os.Stdin.Fd()), before) }()
		s.resize(ctx)
	}
	drained := s.copyStreams(streams.HijackedResponse)

	control, err := s.connect(ctx)
	if err != nil {
		return 0, advice.Error{Err: err, Do: "use an image that has /bin/sh and the GNU C library, such as one that is based on Debian"}
	}
	defer control.Close()

	resizes := make(chan os.Signal, 1)
	notifyResize(resizes)
	defer signal.Stop(resizes)
	for {
		select {
		case <-interrupts:
			_, _ = control.Conn.Write([]byte{interruptRequest}) // fails only if the command has ended
		case <-resizes:
			s.resize(ctx)
		case err := <-removed.Error:
			return 0, err
		case result := <-removed.Result:
			return int(result.StatusCode), <-drained
		}
	}
}

// copyStreams connects the standard streams. The channel has the result once the output has ended.
func (s session) copyStreams(streams client.HijackedResponse) <-chan error {
	go func() {
		// A terminal that the container does not own may belong to a pager, and reading it would stop a background job.
		if s.hasTerminal || !console.IsTerminal(os.Stdin) {
			_, _ = io.Copy(streams.Conn, os.Stdin)
		}
		_ = streams.CloseWrite()
	}()

	drained := make(chan error, 1)
	go func() {
		var err error
		if s.hasTerminal {
			_, err = io.Copy(s.Stdout, streams.Reader)
		} else {
			_, err = stdcopy.StdCopy(s.Stdout, s.Stderr, streams.Reader)
		}
		_, _ = io.Copy(io.Discard, streams.Reader) // after a failed write, the command must not block
		if errors.Is(err, syscall.ECONNRESET) {    // the command has not read all of its input
			err = nil
		}
		drained <- err
	}()
	return drained
}

// connect opens the control pipe, which starts the command. It returns once the container's first process has created the pipe, so an
// image in which capsize cannot start is an error, and not an exit code that could pass for a verdict.
func (s session) connect(ctx context.Context) (client.HijackedResponse, error) {
	const relay = `until [ -p "$0" ]; do sleep 0.01; done; exec 3>"$0"; echo; exec cat >&3`
	created, err := s.engine.ExecCreate(ctx, s.id,
		client.ExecCreateOptions{Cmd: []string{"/bin/sh", "-c", relay, controlPipe}, AttachStdin: true, AttachStdout: true})
	if err != nil {
		return client.HijackedResponse{}, err
	}
	attached, err := s.engine.ExecAttach(ctx, created.ID, client.ExecAttachOptions{})
	if err != nil {
		return client.HijackedResponse{}, err
	}

	const frameHeaderSize = 8
	line, err := attached.Reader.ReadString('\n')
	if err == nil && len(line) == frameHeaderSize+1 {
		_, err = attached.Conn.Write([]byte{startRequest})
		return attached.HijackedResponse, err
	}
	attached.Close()
	return client.HijackedResponse{}, errors.New("capsize did not start in it")
}

func (s session) resize(ctx context.Context) {
	if width, height, err := term.GetSize(int(os.Stdin.Fd())); err == nil && s.hasTerminal {
		_, _ = s.engine.ContainerResize(ctx, s.id, client.ContainerResizeOptions{Width: uint(width), Height: uint(height)})
	}
}
