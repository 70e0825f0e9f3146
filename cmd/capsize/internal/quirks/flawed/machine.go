package flawed

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"
)

// Port is where a node listens, if it has a network address of its own.
const Port = ":8080"

// Machine is what a node needs from its runtime.
type Machine struct {
	Name        string
	Listener    net.Listener
	DialPrimary func(context.Context) (net.Conn, error)
	Journal     File
	WallClock   func() time.Time
}

// File is read from its start, and written at its end.
type File interface {
	io.ReadWriter
	Sync() error
	Truncate(size int64) error
}

// Process returns the machine of a node that is a process, with its journal in dir.
func Process(name, dir, listenAddress, primaryAddress string, flaw Flaw) (Machine, error) {
	journal, err := os.OpenFile(filepath.Join(dir, "journal"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return Machine{}, err
	}
	directory, err := os.Open(dir)
	if err != nil {
		return Machine{}, err
	}
	if err := errors.Join(directory.Sync(), directory.Close()); err != nil {
		return Machine{}, err
	}

	listener, err := net.Listen("tcp", listenAddress)
	return Machine{Name: name, Listener: listener, DialPrimary: dialer(primaryAddress, flaw), Journal: journal, WallClock: time.Now}, err
}

func dialer(address string, flaw Flaw) func(context.Context) (net.Conn, error) {
	var target atomic.Pointer[string]
	target.Store(&address)
	return func(ctx context.Context) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", *target.Load())
		if err == nil && flaw == ResolvesOnce {
			target.Store(new(conn.RemoteAddr().String()))
		}
		return conn, err
	}
}
