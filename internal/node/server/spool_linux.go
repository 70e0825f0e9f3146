package server

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// spool collects what a node's programs write to the files in their project.SDKDir.
//
// Scripts and older SDKs truncate project.SDKOutput, and those SDKs give up if it is a pipe. So each writer gets a regular file of its own.
// The spool holds a lease on the file at that path, for which a writer's open waits. It then moves the file aside, puts a new one in its
// place, and releases the lease. Writers that arrive at the same moment share a file, which the spool detects.
type spool struct {
	mu      sync.Mutex
	dir     string
	offered *spooled   // has the path of project.SDKOutput
	files   []*spooled // the library's, and those that were moved aside
	count   int
	opens   openCounter
	lost    string
}

// spooled is one of the files. Each starts with a zero byte, which only a writer that does not append removes.
type spooled struct {
	*os.File
	asidePath string
	movedAt   time.Time
	isLeased  bool
	watch     int // see openCounter

	offset        int64 // of what has not been taken
	seenSize      int64 // at the last take
	isOverwritten bool
}

const (
	spoolInterval = 100 * time.Millisecond
	// lateOpenTime is how long a file is kept for a writer that had already resolved its path when it was moved aside.
	lateOpenTime = 2 * time.Second
	// maxTaken leaves room for base64 in a message.
	maxTaken = MaxMessage / 2
	// unfinishedSize is the seenSize of a file that has more to take.
	unfinishedSize = -1
)

func (s *spool) commands(lifetime context.Context) map[string]command {
	return map[string]command{
		SpoolAssertions: does(func(_ context.Context, dir string) (any, error) { return nil, s.start(lifetime, dir) }),
		AwaitAssertions: does(func(ctx context.Context, _ struct{}) (any, error) { s.await(ctx); return nil, nil }),
		TakeAssertions:  does(func(_ context.Context, isLast bool) (any, error) { return s.take(isLast), nil }),
	}
}

// start must return before any program of the node starts.
func (s *spool) start(ctx context.Context, dir string) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dir = dir
	library, err := createSpooled(filepath.Join(dir, project.SDKLibraryOutputName), os.O_RDWR)
	if err != nil {
		return err
	}
	s.files = []*spooled{library}

	leaseBreaks := make(chan os.Signal, 1)
	signal.Notify(leaseBreaks, unix.SIGIO)
	if err := s.offer(); err != nil {
		return err
	}
	go func() {
		defer signal.Stop(leaseBreaks)
		for ticks := time.Tick(spoolInterval); ctx.Err() == nil; {
			select {
			case <-leaseBreaks:
			case <-ticks:
			}
			s.mu.Lock()
			s.serveWriters()
			s.mu.Unlock()
		}
	}()
	return nil
}

// createSpooled needs no descriptor for writing, which a child of this process could inherit and which would then prevent a lease.
func createSpooled(path string, access int) (*spooled, error) {
	file, err := os.OpenFile(path, access|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	return &spooled{File: file, seenSize: 1}, errors.Join(file.Chmod(0o666), os.Truncate(path, 1))
}

func (f *spooled) setLease(kind int) error {
	_, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, kind)
	return err
}

func (f *spooled) size() int64 {
	info, err := f.Stat()
	if err != nil {
		return f.seenSize
	}
	return info.Size()
}

// offer puts a new file at the path of project.SDKOutput. Whatever was there is kept, even if a script has replaced it.
func (s *spool) offer() error {
	s.count++
	aside, path := filepath.Join(s.dir, ".spooled-"+strconv.Itoa(s.count)), filepath.Join(s.dir, project.SDKOutputName)
	next, err := createSpooled(aside, os.O_RDONLY)
	if err != nil {
		return err
	}
	next.isLeased = next.setLease(unix.F_RDLCK) == nil

	err = unix.Renameat2(unix.AT_FDCWD, aside, unix.AT_FDCWD, path, unix.RENAME_EXCHANGE)
	if err != nil { // the path does not exist, or the file system cannot exchange
		err = os.Rename(aside, path)
	}
	previous := s.offered
	s.offered = next
	if previous != nil {
		s.release(previous, aside)
	}
	return err
}

// release lets the writers of a file continue.
func (s *spool) release(f *spooled, aside string) {
	f.asidePath = aside
	f.movedAt = time.Now()
	s.files = append(s.files, f)

	var err error
	if f.isAt(aside) {
		f.watch, err = s.opens.watch(aside)
	} else if other, failure := os.OpenFile(aside, os.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0); failure == nil {
		s.files = append(s.files, &spooled{File: other, asidePath: aside, movedAt: f.movedAt})
	} else if !errors.Is(failure, os.ErrNotExist) {
		err = failure
	}
	if err = errors.Join(err, f.setLease(unix.F_UNLCK)); err != nil && f.isLeased {
		s.lost = "its output could not be read: " + err.Error()
	}
}

func (f *spooled) isAt(path string) bool {
	own, err := f.Stat()
	other, otherErr := os.Lstat(path)
	return err == nil && otherErr == nil && os.SameFile(own, other)
}

// serveWriters replaces the offered file if a writer waits for it, or has replaced it.
func (s *spool) serveWriters() {
	f := s.offered
	lease, _ := unix.FcntlInt(f.Fd(), unix.F_GETLEASE, 0)
	switch {
	case f.isLeased && lease != unix.F_RDLCK, !f.isAt(filepath.Join(s.dir, project.SDKOutputName)):
	case f.size() == 1:
		return
	default:
		s.lost = "its file system has no leases, so one writer may have overwritten another's output"
	}
	if err := s.offer(); err != nil {
		s.lost = "its output could not be read: " + err.Error()
		_ = f.setLease(unix.F_UNLCK) // at least the writer can continue
	}
}

// await returns when take has something to do.
func (s *spool) await(ctx context.Context) {
	hasNews := func(f *spooled) bool { return f.size() != f.seenSize || f.isFinished() }
	for ticks := time.Tick(spoolInterval / 2); ctx.Err() == nil; <-ticks {
		s.mu.Lock()
		isDone := s.lost != "" || slices.ContainsFunc(s.files, hasNews)
		s.mu.Unlock()
		if isDone {
			return
		}
	}
}

// isFinished reports whether nothing more can be written to a file. A lease is granted only if the file has no writer.
func (f *spooled) isFinished() bool {
	return !f.movedAt.IsZero() && time.Since(f.movedAt) > lateOpenTime && f.hasNoWriter()
}

func (f *spooled) hasNoWriter() bool {
	return f.setLease(unix.F_RDLCK) == nil && f.setLease(unix.F_UNLCK) == nil
}

// take returns whole lines, so that those of different writers do not mix. isLast makes it return unfinished lines too.
func (s *spool) take(isLast bool) (taken Assertions) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.offered == nil {
		return taken
	}
	s.serveWriters()

	s.files = slices.DeleteFunc(s.files, func(f *spooled) bool {
		if taken.HasMore {
			return false
		}
		isFinished := f.isFinished()
		text, err := f.takeLines(maxTaken/2, isLast || !f.movedAt.IsZero() && f.hasNoWriter())
		taken.Text = append(taken.Text, text...)
		taken.HasMore = f.seenSize == unfinishedSize || len(taken.Text) >= maxTaken/2
		if err != nil {
			s.lost = err.Error()
		}
		if f.isOverwritten && s.opens.count(f.watch) > 1 {
			s.lost = "two of its processes opened " + project.SDKOutputName + " at the same moment, and overwrote each other's output"
		}
		if !isFinished || len(text) > 0 {
			return false
		}
		s.opens.forget(f.watch)
		_ = errors.Join(f.Close(), os.Remove(f.asidePath)) // a script may have emptied the directory
		return true
	})
	taken.Lost, s.lost = s.lost, ""
	return taken
}

// takeLines returns at most limit bytes. It keeps an unfinished line for later, unless isClosed is set or the line exceeds the limit.
func (f *spooled) takeLines(limit int64, isClosed bool) ([]byte, error) {
	f.seenSize = f.size()
	if f.seenSize < f.offset {
		f.offset = 0
		f.seenSize = unfinishedSize
		return nil, errors.New("a process truncated its own output")
	}
	text := make([]byte, min(limit, f.seenSize-f.offset))
	n, err := f.ReadAt(text, f.offset)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("its output could not be read: %w", err)
	}

	text = text[:n]
	isCut := int64(n) == limit
	if end := bytes.LastIndexByte(text, '\n'); isCut && end >= 0 || !isCut && !isClosed {
		text = text[:end+1]
	}
	if isCut {
		f.seenSize = unfinishedSize
	}
	if len(text) == 0 || f.offset == 0 && string(text) == "\x00" {
		return nil, nil
	}

	if f.offset == 0 {
		f.isOverwritten = text[0] != 0
	}
	f.offset += int64(len(text))
	if f.movedAt.IsZero() { // the library's file would otherwise grow for the whole run
		_ = unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 0, f.offset)
	}
	return bytes.TrimPrefix(text, []byte{0}), nil
}
