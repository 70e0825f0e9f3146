package wiretap

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strconv"
	"sync"

	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
)

const (
	// maxFile limits the file while a run lasts. Later operations are not recorded.
	maxFile = 256 << 20
	// maxLine exceeds the longest line, in which JSON may take six bytes for each one of a message.
	maxLine = 1 << 20
)

// Writer appends tapes to the file of a run, which it creates for the first one. It is safe for concurrent use.
type Writer struct {
	Folder  store.Folder
	Secrets *secret.Redactor

	mu       sync.Mutex
	file     *os.File
	buffered *bufio.Writer
	size     int
	isClosed bool // also after an error: the verdict does not depend on this file, so the run goes on without it
}

// Add ends the tape of the operation with an index.
func (w *Writer) Add(index int, t *Tape) {
	op := t.end()
	if len(op.Messages) == 0 {
		return
	}
	op.Index = index
	for i, m := range op.Messages {
		op.Messages[i] = Message{Sent: w.Secrets.Redact(m.Sent), Received: w.Secrets.Redact(m.Received)}
	}
	line, _ := json.Marshal(op) // it has only texts and numbers

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.file == nil && !w.isClosed {
		var err error
		w.file, err = os.Create(w.Folder.Path(store.WireFile))
		w.buffered, w.isClosed = bufio.NewWriterSize(w.file, 64<<10), err != nil
	}
	if w.size += len(line); !w.isClosed && w.size <= maxFile {
		_, _ = w.buffered.Write(append(line, '\n'))
	}
}

// Close writes what is buffered.
func (w *Writer) Close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.file != nil && !w.isClosed {
		_ = w.buffered.Flush()
		_ = w.file.Close()
	}
	w.isClosed = true
}

// Read returns the operations with some indexes, as far as a run has them.
func Read(folder store.Folder, indexes []int) (map[int]Operation, error) {
	found := map[int]Operation{}
	err := eachLine(folder, indexes, func(line []byte) {
		var op Operation
		if json.Unmarshal(line, &op) == nil { // the last line of a killed run is incomplete
			found[op.Index] = op
		}
	})
	return found, err
}

// Keep removes all other operations than those with some indexes from the file, and the file if none is left.
func Keep(folder store.Folder, indexes []int) error {
	var kept []byte
	if err := eachLine(folder, indexes, func(line []byte) { kept = fmt.Appendf(kept, "%s\n", line) }); err != nil {
		return err
	}
	if len(kept) > 0 {
		return folder.WriteFile(store.WireFile, kept)
	}
	return ignoreMissing(os.Remove(folder.Path(store.WireFile)))
}

// eachLine finds the lines of some operations by their beginnings, because decoding all of them would take seconds.
func eachLine(folder store.Folder, indexes []int, use func(line []byte)) error {
	if len(indexes) == 0 {
		return nil
	}
	wanted := map[string]bool{}
	for _, index := range indexes {
		wanted[`{"index":`+strconv.Itoa(index)] = true
	}
	file, err := os.OpenInRoot(folder.Dir, store.WireFile) // the run may come from anywhere
	if err != nil {
		return ignoreMissing(err)
	}
	defer func() { _ = file.Close() }()

	lines := bufio.NewScanner(io.LimitReader(file, 2*maxFile))
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		if start, _, _ := bytes.Cut(lines.Bytes(), []byte(",")); wanted[string(start)] {
			use(lines.Bytes())
		}
	}
	return lines.Err()
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
