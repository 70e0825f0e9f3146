package nodelog

import (
	"bytes"
	"slices"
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

// Failure is a panic, a data race or a failed assertion.
type Failure struct {
	Lines      []string // at most [StackLines]; the first has a [Marker]
	start, end int64    // offsets in the stream
}

// Scanner is a writer that searches a stream for failures. The zero value is ready to use.
type Scanner struct {
	// Ignore reports whether the failure that begins with a line is of no interest. It may be nil.
	Ignore func(line string) bool

	failures  []Failure
	current   int  // index of the first failure since the process last started
	inStack   bool // the last failure takes more lines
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
	line := string(s.pending)
	if !s.inStack && s.wants(line) {
		s.failures = append(s.failures, Failure{start: s.lineStart})
		s.inStack = true
	}
	if s.inStack {
		f := &s.failures[len(s.failures)-1]
		f.Lines = append(f.Lines, Shorten(line, keptLine))
		f.end = s.size
		s.inStack = len(f.Lines) < StackLines
	}
	s.pending = s.pending[:0]
	s.lineStart = s.size
}

// wants reports whether a line begins a failure that is to be kept.
func (s *Scanner) wants(line string) bool {
	if Marker(line) == "" || s.Ignore != nil && s.Ignore(line) {
		return false
	}
	short, unsound := Shorten(line, keptLine), Unsound(line)
	alike := 0
	for _, f := range s.failures[s.current:] {
		if f.Lines[0] == short {
			return false
		}
		if Unsound(f.Lines[0]) == unsound {
			alike++
		}
	}
	return alike < maxFailures
}

// Failures returns the failures so far, including one in a last line that has no line feed yet.
func (s *Scanner) Failures() []Failure {
	snapshot := *s
	snapshot.failures = slices.Clone(s.failures)
	if s.inStack {
		last := &snapshot.failures[len(s.failures)-1]
		last.Lines = slices.Clone(last.Lines)
	}
	if len(s.pending) > 0 {
		snapshot.endLine()
	}
	return snapshot.failures
}
