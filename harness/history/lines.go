package history

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
)

// MaxLine is how long a line may be, in bytes.
const MaxLine = 64 << 20

// lines cuts a stream into lines without keeping more of it than the longest one.
type lines struct {
	r      io.Reader
	name   string
	buf    []byte
	start  int // of the text that was not returned yet
	end    int // of the text that was read
	number int // of the last line that was returned, from 1
	read   int64
	eof    bool
}

func newLines(r io.Reader, name string) *lines {
	// A search reads thousands of small files, and would spend its time on clearing large buffers.
	size := int64(256 << 10)
	if known := sizeOf(r); known > 0 {
		size = min(size, max(known+1, 4<<10))
	}
	return &lines{r: r, name: name, buf: make([]byte, size)}
}

// next returns the next line without its newline, and whether it had one. The line is valid until the next call.
// At the end it returns [io.EOF].
func (l *lines) next() (line []byte, whole bool, err error) {
	text, err := l.upTo(bytes.IndexByte)
	if err != nil {
		return nil, false, err
	}
	l.number++
	line, whole = bytes.CutSuffix(text, []byte("\n"))
	return line, whole, nil
}

// block returns all lines that were read, at least one. The text is valid until the next call.
// At the end it returns [io.EOF].
func (l *lines) block() ([]byte, error) {
	text, err := l.upTo(bytes.LastIndexByte)
	l.number += bytes.Count(text, []byte("\n"))
	if len(text) > 0 && text[len(text)-1] != '\n' {
		l.number++
	}
	return text, err
}

// upTo returns the text up to the newline that find chooses, or up to the end of the file.
func (l *lines) upTo(find func(text []byte, c byte) int) ([]byte, error) {
	searched := 0
	for {
		window := l.buf[l.start:l.end]
		if n := find(window[searched:], '\n'); n >= 0 {
			window = window[:searched+n+1]
			l.start += len(window)
			return window, nil
		}
		searched = len(window)
		if l.eof {
			if len(window) == 0 {
				return nil, io.EOF
			}
			l.start = l.end
			return window, nil
		}
		if len(window) >= MaxLine {
			return nil, l.errorAt(l.number+1, MaxLine+1, "the line is longer than %d MB: expected one operation per line",
				MaxLine>>20)
		}
		if err := l.fill(); err != nil {
			return nil, err
		}
	}
}

// more drops the text that was used, and returns the rest with at least as much again behind it, unless the file ends.
func (l *lines) more(used int) ([]byte, error) {
	l.start += used
	rest := l.end - l.start
	if rest >= MaxLine {
		return nil, l.errorAt(l.number+1, 1, "the operation does not end within the size limit of %d MB", MaxLine>>20)
	}
	for want := 2*rest + 1; !l.eof && l.end-l.start < want; {
		if err := l.fill(); err != nil {
			return nil, err
		}
	}
	return l.buf[l.start:l.end], nil
}

// fill reads more behind what is there, making room first.
func (l *lines) fill() error {
	if l.start > 0 {
		copy(l.buf, l.buf[l.start:l.end])
		l.start, l.end = 0, l.end-l.start
	}
	if l.end == len(l.buf) {
		l.buf = append(l.buf, make([]byte, min(len(l.buf), MaxLine))...)
	}
	n, err := readSome(l.r, l.buf[l.end:])
	l.end += n
	l.read += int64(n)
	if errors.Is(err, io.EOF) {
		l.eof = true
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot read %s: %w", l.name, err)
	}
	return nil
}

// consumed is how many bytes were returned.
func (l *lines) consumed() int64 { return l.read - int64(l.end-l.start) }

func (l *lines) errorAt(line, column int, format string, args ...any) *ParseError {
	return &ParseError{Name: l.name, Line: line, Column: column, Text: fmt.Sprintf(format, args...)}
}

// readSome reads at least one byte unless there is an error, and gives up on a reader that returns nothing for ever.
func readSome(r io.Reader, p []byte) (int, error) {
	for range 100 {
		if n, err := r.Read(p); n > 0 || err != nil {
			return n, err
		}
	}
	return 0, io.ErrNoProgress
}

// sizeOf is how many bytes a reader holds, or 0 where that is not known.
func sizeOf(r io.Reader) int64 {
	switch r := r.(type) {
	case interface{ Stat() (fs.FileInfo, error) }:
		if info, err := r.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	case interface{ Len() int }:
		return int64(r.Len())
	case sized:
		return r.size
	}
	return 0
}

// sized is a reader of which the length is known.
type sized struct {
	io.Reader
	size int64
}
