package nodelog

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

const (
	// Kept is how many of the newest bytes a [Log] keeps.
	Kept = 16 << 20
	// SummaryTail is how many of the newest bytes a summary has. A summary is a log that is small enough to be read at
	// once on an overloaded host, and still has the failures and the last lines.
	SummaryTail = 64 << 10
)

// Log keeps the newest [Kept] bytes of what a process writes, and the failures in all of it. Offsets count from the
// first byte ever written. The zero value is ready to use, also by several goroutines.
type Log struct {
	mu          sync.Mutex
	ring        []byte // the byte at an offset is at offset % Kept
	arrivals    arrivals
	scanner     Scanner
	unexplained int64 // the offset at which the next call of ExplainCrash begins
}

// Write never fails, and never waits for a reader that is slow.
func (l *Log) Write(text []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.noteArrival(time.Now())
	l.write(text)
	return len(text), nil
}

func (l *Log) write(text []byte) {
	grown := min(len(text), Kept-len(l.ring))
	l.ring = append(l.ring, text[:grown]...)
	for done := grown; done < len(text); {
		done += copy(l.ring[(l.scanner.size+int64(done))%Kept:], text[done:])
	}
	_, _ = l.scanner.Write(text)
}

// Restart notes that the process starts, and returns the offset of what it is going to write.
func (l *Log) Restart() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.scanner.pending) > 0 { // a panic is only recognized at the start of a line
		l.write([]byte("\n"))
	}
	l.scanner.flush()
	l.scanner.current = len(l.scanner.failures)
	l.unexplained = l.scanner.size
	return l.scanner.size
}

// ExplainCrash returns the lines that [Explain] chooses for a child process that has just crashed. Children share their parent's log,
// so it considers only what was written since the last such crash, or since the start.
func (l *Log) ExplainCrash() string {
	l.mu.Lock()
	from := l.unexplained
	l.unexplained = l.scanner.size
	l.mu.Unlock()

	var text strings.Builder
	for _, line := range Explain(l.Summary(from)) {
		text.WriteString(Shorten(line, keptLine) + "\n")
	}
	return text.String()
}

// Part is a piece of a log.
type Part struct {
	// Omitted stands for what was skipped before From: it says how much that was, and has the failures in it.
	Omitted []byte `json:"omitted"`
	From    int64  `json:"from"` // the offset of Text
	Text    []byte `json:"text"`
	Size    int64  `json:"size"` // of the whole log
	// Arrivals are those of Text, and count from its beginning.
	Arrivals []Arrival `json:"arrivals,omitempty"`
}

// Read returns the part that begins at an offset. It skips whole lines until no more than the last tail bytes of the log
// remain. Text has at most limit bytes; Omitted may exceed the limit by one failure.
func (l *Log) Read(from, tail int64, limit int) Part {
	l.mu.Lock()
	defer l.mu.Unlock()
	size := l.scanner.size
	part := Part{From: min(max(from, 0), size), Size: size}

	if oldest := size - min(tail, Kept); part.From < oldest {
		resume := l.lineAfter(oldest)
		part.Omitted, part.From = l.omit(part.From, resume, limit)
		if part.From < resume {
			return part
		}
	}

	for end := min(size, part.From+int64(limit)); part.From+int64(len(part.Text)) < end; {
		part.Text = append(part.Text, l.segment(part.From+int64(len(part.Text)), end)...)
	}
	part.Arrivals = l.arrivals.between(part.From, part.From+int64(len(part.Text)))
	return part
}

// segment returns the bytes from one offset to another, or to the end of the ring.
func (l *Log) segment(from, to int64) []byte {
	rest := l.ring[from%Kept:]
	return rest[:min(int64(len(rest)), to-from)]
}

// lineAfter returns the offset of the first line that begins after an offset, or the size of the log.
func (l *Log) lineAfter(offset int64) int64 {
	for offset < l.scanner.size {
		segment := l.segment(offset, l.scanner.size)
		if i := bytes.IndexByte(segment, '\n'); i >= 0 {
			return offset + int64(i) + 1
		}
		offset += int64(len(segment))
	}
	return offset
}

// omit returns the text that stands for the bytes between two offsets, and the offset up to which it does. That is past
// the end if a failure continues there, and short of it if the text has reached the limit.
func (l *Log) omit(from, to int64, limit int) (text []byte, next int64) {
	for _, f := range l.scanner.Failures() {
		if f.start < from || f.start >= to {
			continue
		}
		if len(text) >= limit {
			return text, from
		}
		text = appendGap(text, f.start-from)
		text = append(text, f.Text()+"\n"...)
		from = f.end
	}
	return appendGap(text, to-from), max(from, to)
}

func appendGap(text []byte, size int64) []byte {
	if size <= 0 {
		return text
	}
	return fmt.Appendf(text, "[capsize dropped %d bytes of this log, after searching them for failures]\n", size)
}

// Copy writes a log from an offset on, with the parts that read returns. It stops at the size that the log had at first,
// so that a process that keeps writing cannot hold it up.
func Copy(to io.Writer, from int64, read func(from int64) (Part, error)) error {
	for end, midLine := int64(-1), false; end < 0 || from < end; {
		part, err := read(from)
		if err != nil || len(part.Omitted)+len(part.Text) == 0 {
			return err
		}
		if end < 0 {
			end = part.Size
		}

		var text []byte
		if midLine && len(part.Omitted) > 0 { // the writer has overtaken this reader
			text = []byte("…\n")
		}
		copied := Transcript{Text: append(text, part.Omitted...)}
		copied.Append(Transcript{Text: part.Text, Arrivals: part.Arrivals})
		if transcript, keepsTimes := to.(*Transcript); keepsTimes {
			transcript.Append(copied)
		} else if _, err := to.Write(copied.Text); err != nil {
			return err
		}
		from = part.From + int64(len(part.Text))
		midLine = !bytes.HasSuffix(copied.Text, []byte("\n"))
	}
	return nil
}

// CopyTo writes the log from an offset on. All but the last tail bytes are reduced to their failures.
func (l *Log) CopyTo(to io.Writer, from, tail int64) error {
	const partSize = 1 << 20
	return Copy(to, from, func(from int64) (Part, error) { return l.Read(from, tail, partSize), nil })
}

// Summary returns the failures and the last lines from an offset on: see [SummaryTail].
func (l *Log) Summary(from int64) string {
	var text strings.Builder
	_ = l.CopyTo(&text, from, SummaryTail) // neither side can fail
	return text.String()
}

// LastLines returns the last n lines of a text.
func LastLines(text string, n int) string {
	lines := strings.SplitAfter(strings.TrimSuffix(text, "\n"), "\n")
	return text[len(strings.Join(lines[:max(0, len(lines)-n)], "")):]
}
