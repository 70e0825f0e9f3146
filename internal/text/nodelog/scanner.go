package nodelog

import (
	"bytes"
	"slices"
	"strings"
	"unsafe"
)

// These limits bound the memory of a Scanner, whatever it reads.
const (
	// maxFailures is how many distinct panics are kept for one start of a process. Unsound failures are counted apart,
	// because a fault may excuse every panic, but none of those.
	maxFailures = 4
	keptLine    = 2 << 10  // bytes that are kept of each line of a failure
	maxPending  = 64 << 10 // bytes of an unfinished line, beyond which it is shortened
	overlap     = 256      // bytes that are kept of its end then, which may be the first half of a marker
)

// Failure is a panic, a sanitizer's report or a failed assertion.
type Failure struct {
	Kind       Kind
	Lines      []string // at most [StackLines], from the header on
	lead       []string // the lines before the header that belong to the form
	start, end int64    // offsets in the stream
}

// Text returns the failure as the process wrote it.
func (f Failure) Text() string { return strings.Join(slices.Concat(f.lead, f.Lines), "\n") }

// Excerpt returns the failure with its header first. The place that Python prints before the header therefore follows it.
func (f Failure) Excerpt() []string {
	lines := slices.Concat(f.Lines[:1], f.lead, f.Lines[1:])
	return lines[:min(len(lines), StackLines)]
}

// Scanner is a writer that searches a stream for failures. The zero value is ready to use.
type Scanner struct {
	// Ignore reports whether the failure with a header is of no interest. It may be nil.
	Ignore func(header string) bool

	failures []Failure
	current  int // index of the first failure since the process last started

	// window has the lines from the oldest one that may begin a failure, and starts has their offsets.
	window []string
	starts []int64

	pending   []byte
	lineStart int64
	size      int64
}

// Write never fails.
func (s *Scanner) Write(text []byte) (int, error) {
	for chunk := range bytes.Lines(text) {
		s.size += int64(len(chunk))
		line, complete := bytes.CutSuffix(chunk, []byte("\n"))
		s.pending = append(s.pending, line...)
		if complete {
			s.endLine()
		} else if len(s.pending) > maxPending {
			end := string(s.pending[len(s.pending)-overlap:])
			s.pending = append(s.pending[:0], Shorten(string(s.pending), 2*keptLine)+" "+end...)
		}
	}
	return len(text), nil
}

func (s *Scanner) endLine() {
	// A simulation collects garbage only now and then, so a copy of each line would make its memory follow the log.
	if len(s.window) > 0 || mayBeginFailure(unsafe.String(unsafe.SliceData(s.pending), len(s.pending))) {
		s.window = append(s.window, Shorten(string(s.pending), keptLine))
		s.starts = append(s.starts, s.lineStart)
	}
	s.pending = s.pending[:0]
	s.lineStart = s.size

	if len(s.window) == StackLines {
		s.advance()
	}
}

// advance keeps the window if it begins with a failure, and otherwise moves it to the next line that may begin one.
func (s *Scanner) advance() {
	kind, header := failureAt(s.window)
	if s.wants(kind, s.window[header]) {
		s.failures = append(s.failures, Failure{
			Kind: kind, Lines: s.window[header:], lead: s.window[:header], start: s.starts[0], end: s.lineStart,
		})
		s.window = nil
		s.starts = nil
		return
	}

	next := 1
	for next < len(s.window) && !mayBeginFailure(s.window[next]) {
		next++
	}
	s.window = s.window[next:]
	s.starts = s.starts[next:]
}

func mayBeginFailure(line string) bool { return mayBeHeader(line) || isPythonFrame(line) }

// flush searches the window without waiting for more lines.
func (s *Scanner) flush() {
	for len(s.window) > 0 {
		s.advance()
	}
}

// wants reports whether a failure is to be kept.
func (s *Scanner) wants(kind Kind, header string) bool {
	if kind == NoFailure || s.Ignore != nil && s.Ignore(header) {
		return false
	}
	alike := 0
	for _, f := range s.failures[s.current:] {
		if f.Lines[0] == header && f.Kind == kind {
			return false
		}
		if f.Kind.Unsound() == kind.Unsound() {
			alike++
		}
	}
	return alike < maxFailures
}

// Failures returns the failures so far, including one in a last line that has no line feed yet.
func (s *Scanner) Failures() []Failure {
	snapshot := *s
	snapshot.failures = slices.Clone(s.failures)
	snapshot.window = slices.Clone(s.window)
	snapshot.starts = slices.Clone(s.starts)
	if len(s.pending) > 0 {
		snapshot.endLine()
	}
	snapshot.flush()
	return snapshot.failures
}
