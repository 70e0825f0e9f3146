// Package diskcopy holds the regular files of the nodes' disks at one moment. Every runtime makes the same copy, from
// which capsize files compares and extracts them.
//
// This package is compiled into cmd/capsize-node, so it imports only the standard library.
package diskcopy

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"time"
)

// Cluster has the disks of all nodes.
type Cluster struct {
	At     time.Duration // since the start of the load; 0 for the end of a real run
	Disks  []Disk
	Losses []Loss // the simulated power losses until then, in order
}

// Disk has the files of one node.
type Disk struct {
	Node  string
	Files []File // ordered by path
	Error string // why files may be missing, or ""
}

// File is a regular file. The zeros at its end are not stored, because many servers allocate their logs in advance.
type File struct {
	Path    string // relative to the disk, with slashes
	Size    int64
	Used    int64             // the size without those zeros
	Sum     [sha256.Size]byte // of the used part
	Content []byte            // the used part; nil if it did not fit
}

// IsOmitted reports whether the content did not fit into the copy.
func (f *File) IsOmitted() bool { return int64(len(f.Content)) < f.Used }

// Loss is what one power loss has discarded on one node.
type Loss struct {
	Node    string
	At      time.Duration
	Changes []Change
}

// Change is what a power loss has done to a file, or to a directory with all that is in it.
type Change struct {
	Path string
	Kind ChangeKind
	// The rest is for LostWrites.
	Unsynced, Discarded   int64 // bytes
	SizeBefore, SizeAfter int64
	IsTorn                bool // only some sectors of a write have survived
}

// ChangeKind tells the effects of a power loss apart.
type ChangeKind int

// The kinds of changes.
const (
	LostWrites      ChangeKind = iota
	LostCreation               // the name has disappeared
	LostRemoval                // the name is back
	LostReplacement            // the name refers to its former file again
)

// Write writes a [Cluster] or a [Disk], for the same build of capsize or a later one.
func Write[T Cluster | Disk](w io.Writer, value T) error {
	compressed, _ := gzip.NewWriterLevel(w, gzip.BestSpeed) // the level is valid
	return errors.Join(gob.NewEncoder(compressed).Encode(value), compressed.Close())
}

// Read reads what [Write] has written.
func Read[T Cluster | Disk](r io.Reader) (value T, err error) {
	decompressed, err := gzip.NewReader(r)
	if err == nil {
		err = gob.NewDecoder(decompressed).Decode(&value)
	}
	if err != nil {
		return value, fmt.Errorf("cannot read the copy of the files: %w", err)
	}
	return value, nil
}

// Extract writes the files that were not omitted into a directory, with one below it for each node. The names come from
// the servers, so nothing is written outside of that directory, and only its owner can read the result.
func (c Cluster) Extract(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()

	for _, disk := range c.Disks {
		if err := root.MkdirAll(disk.Node, 0o700); err != nil {
			return err
		}
		for _, f := range disk.Files {
			if f.IsOmitted() {
				continue
			}
			if err := f.extract(root, path.Join(disk.Node, f.Path)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *File) extract(root *os.Root, name string) error {
	if err := root.MkdirAll(path.Dir(name), 0o700); err != nil {
		return err
	}
	file, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(f.Content)
	return errors.Join(err, file.Truncate(f.Size), file.Close())
}
