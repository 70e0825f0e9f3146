package nodelog

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Arrival says when the text from an offset up to the next arrival was received. Many programs print no time, or one of a skewed clock.
type Arrival struct {
	Offset int64 `json:"offset"`
	// UnixMicro is 0 if the time is not known.
	UnixMicro int64 `json:"unix_micro"`
}

// arrivalResolution limits the number of arrivals, however small the writes of a process are.
const arrivalResolution = time.Millisecond

// arrivals are in the order of their offsets.
type arrivals []Arrival

// since returns the arrivals from the one that covers an offset on.
func (all arrivals) since(offset int64) arrivals {
	later, _ := slices.BinarySearchFunc(all, offset+1, func(a Arrival, offset int64) int { return cmp.Compare(a.Offset, offset) })
	return all[max(later-1, 0):]
}

// between returns the arrivals that cover a range, with offsets that count from its beginning.
func (all arrivals) between(from, to int64) (some arrivals) {
	for _, a := range all.since(from) {
		if a.Offset >= to || from == to {
			break
		}
		some = append(some, Arrival{Offset: max(a.Offset-from, 0), UnixMicro: a.UnixMicro})
	}
	return some
}

// noteArrival records that text is being added to the end of the log.
func (l *Log) noteArrival(now time.Time) {
	if n := len(l.arrivals); n > 0 && now.Sub(time.UnixMicro(l.arrivals[n-1].UnixMicro)).Abs() < arrivalResolution {
		return
	}
	l.arrivals = append(l.arrivals.since(l.scanner.size-Kept), Arrival{Offset: l.scanner.size, UnixMicro: now.UnixMicro()})
}

// Transcript is the text of a log with its arrivals. As the destination of [Copy], it receives both.
type Transcript struct {
	Text     []byte
	Arrivals []Arrival
}

// Write adds text whose arrival is not known.
func (t *Transcript) Write(text []byte) (int, error) {
	t.Append(Transcript{Text: text})
	return len(text), nil
}

// Append adds another transcript.
func (t *Transcript) Append(other Transcript) {
	end := int64(len(t.Text))
	isTimed := len(other.Arrivals) > 0 && other.Arrivals[0].Offset == 0
	if len(t.Arrivals) > 0 && len(other.Text) > 0 && !isTimed {
		t.Arrivals = append(t.Arrivals, Arrival{Offset: end})
	}
	for _, a := range other.Arrivals {
		t.Arrivals = append(t.Arrivals, Arrival{Offset: end + a.Offset, UnixMicro: a.UnixMicro})
	}
	t.Text = append(t.Text, other.Text...)
}

// Lines returns each line with the time at which its first byte arrived, which is zero if it is not known.
func (t Transcript) Lines() iter.Seq2[[]byte, time.Time] {
	return func(yield func([]byte, time.Time) bool) {
		var offset int64
		var at time.Time
		pending := t.Arrivals
		for line := range bytes.Lines(t.Text) {
			for ; len(pending) > 0 && pending[0].Offset <= offset; pending = pending[1:] {
				at = time.Time{}
				if pending[0].UnixMicro != 0 {
					at = time.UnixMicro(pending[0].UnixMicro)
				}
			}
			if !yield(line, at) {
				return
			}
			offset += int64(len(line))
		}
	}
}

// Failures returns the failures among the lines whose times are known and wanted, each with its time.
func (t Transcript) Failures(isWanted func(time.Time) bool) iter.Seq2[Failure, time.Time] {
	return func(yield func(Failure, time.Time) bool) {
		var scanner Scanner
		var times arrivals
		for line, at := range t.Lines() {
			if !at.IsZero() && isWanted(at) {
				times = append(times, Arrival{Offset: scanner.size, UnixMicro: at.UnixMicro()})
				_, _ = scanner.Write(line)
			}
		}
		for _, failure := range scanner.Failures() {
			if !yield(failure, time.UnixMicro(times.since(failure.start)[0].UnixMicro)) {
				return
			}
		}
	}
}

// Redacted returns the transcript without its secrets. In the rare case that a secret spans two arrivals, the result has none.
func (t Transcript) Redacted(redact func(string) string) Transcript {
	whole := []byte(redact(string(t.Text)))
	if bytes.Equal(whole, t.Text) {
		return t
	}

	var joined Transcript
	for _, piece := range t.pieces() {
		piece.Text = []byte(redact(string(piece.Text)))
		joined.Append(piece)
	}
	if !bytes.Equal(joined.Text, whole) {
		return Transcript{Text: whole}
	}
	return joined
}

// pieces divides a transcript into the runs of lines that arrived together.
func (t Transcript) pieces() (all []Transcript) {
	var previous time.Time
	for line, at := range t.Lines() {
		if len(all) == 0 || !at.Equal(previous) {
			all = append(all, Transcript{})
			if !at.IsZero() {
				all[len(all)-1].Arrivals = []Arrival{{UnixMicro: at.UnixMicro()}}
			}
		}
		last := &all[len(all)-1]
		last.Text = append(last.Text, line...)
		previous = at
	}
	return all
}

// TimesSuffix is added to the name of a log for the file of its arrivals, which leaves the log as its program wrote it. Each line of that
// file has an offset and a Unix time in microseconds.
const TimesSuffix = ".times"

// FormatTimes returns the lines for a transcript that is appended to a log of some size.
func (t Transcript) FormatTimes(size int64) (lines []byte) {
	for _, a := range t.Arrivals {
		lines = fmt.Appendf(lines, "%d %d\n", size+a.Offset, a.UnixMicro)
	}
	return lines
}

// ParseTimes returns the transcript of a text that begins at some offset of its log. It skips lines that are damaged or out of order.
func ParseTimes(lines, text []byte, offset int64) Transcript {
	var all arrivals
	for line := range strings.Lines(string(lines)) {
		first, second, _ := strings.Cut(strings.TrimSpace(line), " ")
		position, positionErr := strconv.ParseInt(first, 10, 64)
		micros, microsErr := strconv.ParseInt(second, 10, 64)
		isInOrder := position >= 0 && (len(all) == 0 || position >= all[len(all)-1].Offset)
		if positionErr == nil && microsErr == nil && isInOrder {
			all = append(all, Arrival{Offset: position, UnixMicro: micros})
		}
	}
	return Transcript{Text: text, Arrivals: all.between(offset, offset+int64(len(text)))}
}
