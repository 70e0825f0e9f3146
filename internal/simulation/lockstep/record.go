//go:build linux && (amd64 || arm64)

package lockstep

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// record writes what a node's supervisors report about their programs to the files that package replay names.
type record struct {
	host        *host
	node        string
	calls, used *bufio.Writer // nil until the first frame
}

func (r *record) add(frame wire.Frame) {
	if r.calls == nil {
		r.calls = r.create(replay.CallsFile)
		r.used = r.create(replay.UsedFile)
	}

	if frame.Kind == wire.Called {
		_, _ = r.calls.Write(frame.Data) // flush reports an error
		return
	}
	_, _ = r.used.Write(frame.Data)
	_ = r.used.WriteByte(0)
}

// create returns a file that stays open until the coordinator exits.
func (r *record) create(name string) *bufio.Writer {
	const bufferSize = 64 << 10
	env := r.host.Env
	if env.NodeDir == nil {
		return bufio.NewWriter(io.Discard)
	}

	dir, err := env.NodeDir(r.node)
	var file *os.File
	if err == nil {
		file, err = os.Create(filepath.Join(dir, name))
	}
	if err != nil {
		env.Lost(fmt.Errorf("cannot record the system calls of %s: %w", r.node, err))
		return bufio.NewWriter(io.Discard)
	}
	return bufio.NewWriterSize(file, bufferSize)
}

func (r *record) flush() error {
	if r.calls == nil {
		return nil
	}
	return errors.Join(r.calls.Flush(), r.used.Flush())
}
