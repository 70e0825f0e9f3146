// Package spawner runs a user's clients on a node. It starts a process for each incoming connection, and attaches the connection to
// the standard input and output of that process. It is compiled into cmd/capsize-node, so it imports no other capsize package.
package spawner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"sync/atomic"
	"time"
)

// Service is the name of [Serve] as a service.
const Service = "spawner"

// Port is where it listens.
const Port = 7074

// ExitGrace is how long a process may run after its input has ended. A response that it still writes then shows that an
// earlier line was one too many.
const ExitGrace = 300 * time.Millisecond

// Serve runs the command for each connection, until either of them ends. It is a local.Service.
func Serve(ctx context.Context, command []string, ready func(address string)) error {
	if len(command) == 0 {
		return errors.New("expected a command")
	}
	listener, err := net.Listen("tcp", fmt.Sprint(":", Port))
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	ready(listener.Addr().String())
	for {
		conn, err := listener.Accept()
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return err
		}
		go func() {
			defer func() { _ = conn.Close() }()
			if err := run(ctx, conn, command); err != nil {
				fmt.Fprintln(os.Stderr, "a client process exited:", err)
			}
		}()
	}
}

// run returns an error if the process failed before the connection ended.
func run(ctx context.Context, conn net.Conn, command []string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdout, cmd.Stderr = conn, os.Stderr
	input, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	var inputEnded atomic.Bool
	go func() {
		_, _ = io.Copy(input, conn)
		inputEnded.Store(true)
		_ = input.Close() // which ends the children of a shell, too
		time.AfterFunc(ExitGrace, cancel)
	}()
	if err := cmd.Run(); ctx.Err() == nil && !inputEnded.Load() {
		return err
	}
	return nil
}
