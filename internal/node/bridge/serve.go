package bridge

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"time"
)

// drainTimeout is how long the bridge reads the output of a program that has exited. A child of it may keep the pipe open.
const drainTimeout = 200 * time.Millisecond

// Arguments returns the arguments of [Serve] that come before the program's command.
func Arguments(node string, all []string) []string { return []string{node, strings.Join(all, ",")} }

// Serve runs the bridge of a node. Its arguments are the [Arguments] and a command. It passes stop signals on to the program, and
// exits this process with the program's exit code, so that the node seems to run the program alone. It returns only errors.
func Serve(ctx context.Context, args []string, ready func(address string)) error {
	if len(args) < 3 {
		return errors.New("expected the node's name, the names of all nodes, and a command")
	}
	harness, err := net.Listen("tcp", fmt.Sprint(":", Port))
	if err != nil {
		return err
	}
	peers, err := net.Listen("tcp", fmt.Sprint(":", peerPort))
	if err != nil {
		return err
	}
	ready(harness.Addr().String())

	// A program that is shutting down may still exchange messages.
	ctx = context.WithoutCancel(ctx)
	b := newBridge(args[0], strings.Split(args[1], ","))
	for _, l := range b.links {
		go l.run(ctx)
	}
	go accept(harness, func(conn net.Conn) { b.serveHarness(ctx, conn) })
	go accept(peers, b.servePeer)

	code, err := b.runProgram(ctx, args[2:])
	if err != nil {
		return err
	}
	os.Exit(code)
	return nil
}

// runProgram runs the program until it exits, and returns its exit code.
func (b *bridge) runProgram(ctx context.Context, command []string) (int, error) {
	output, stdout, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdout = stdout
	cmd.Stderr = os.Stderr
	input, err := cmd.StdinPipe()
	if err != nil {
		return 0, err
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, stopSignals...)
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	_ = stdout.Close()

	go func() {
		for s := range signals {
			_ = cmd.Process.Signal(s)
		}
	}()
	go b.inbox.Drain(ctx, input)
	drained := make(chan struct{})
	go func() {
		defer close(drained)
		b.readProgram(output)
	}()

	if err := cmd.Wait(); cmd.ProcessState == nil {
		return 0, err
	}
	select {
	case <-drained:
	case <-time.After(drainTimeout):
	}
	return exitCode(cmd.ProcessState), nil
}

// accept serves each connection in a goroutine, and closes it afterwards.
func accept(listener net.Listener, serve func(net.Conn)) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			time.Sleep(dialInterval) // the process may be out of file descriptors
			continue
		}
		go func() {
			defer func() { _ = conn.Close() }()
			serve(conn)
		}()
	}
}
