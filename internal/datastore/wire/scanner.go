package wire

import "bytes"

// Scanner splits a byte stream into parts. A decoder requests one part, and its callback requests the next. If a callback requests nothing,
// the scanner stops, and ignores the rest of the stream. A callback must not keep the bytes that it is given.
type Scanner struct {
	part part
	kept []byte // the beginning of the part, if it spans writes
}

// part is a request to a [Scanner].
type part struct {
	isLine    bool
	remaining uint64 // unless isLine
	keep      int
	sink      func([]byte) // may be nil
	preview   func([]byte) // may be nil
	done      func([]byte)
}

// Bytes requests the next size bytes. The caller must have limited size.
func (s *Scanner) Bytes(size int, done func(data []byte)) {
	s.part = part{remaining: uint64(size), keep: size, done: done}
}

// Head requests the next size bytes, of which done is given at most the first keep. If the part spans writes, preview is called once, with
// what the first of them holds. preview may be nil.
func (s *Scanner) Head(size uint64, keep int, preview, done func(head []byte)) {
	s.part = part{remaining: size, keep: keep, preview: preview, done: done}
}

// Pipe passes the next size bytes to sink as they arrive. If sink is nil, they are skipped.
func (s *Scanner) Pipe(size uint64, sink func(data []byte), done func()) {
	s.part = part{remaining: size, sink: sink, done: func([]byte) { done() }}
}

// Line requests the next line, without its LF or CRLF. A line of more than limit bytes stops the scanner.
func (s *Scanner) Line(limit int, done func(line []byte)) {
	s.part = part{isLine: true, keep: limit, done: done}
}

// Stop makes the scanner ignore the rest of the stream.
func (s *Scanner) Stop() { *s = Scanner{} }

// Stopped reports whether the scanner ignores the rest of the stream.
func (s *Scanner) Stopped() bool { return s.part.done == nil }

// Scan consumes the next bytes of the stream.
func (s *Scanner) Scan(data []byte) {
	for !s.Stopped() {
		size, complete := s.part.measure(data)
		piece := data[:size]
		data = data[size:]
		if s.part.isLine && len(s.kept)+size > s.part.keep {
			s.Stop()
			return
		}

		s.part.remaining -= uint64(size)
		if s.part.sink != nil && size > 0 {
			s.part.sink(piece)
		}
		piece = piece[:min(size, s.part.keep-len(s.kept))]
		if !complete {
			s.suspend(piece)
			return
		}
		s.finish(piece)
	}
}

// measure returns how many bytes of data belong to the part, and whether they complete it.
func (p *part) measure(data []byte) (size int, complete bool) {
	if p.isLine {
		if end := bytes.IndexByte(data, '\n'); end >= 0 {
			return end + 1, true
		}
	} else if p.remaining <= uint64(len(data)) {
		return int(p.remaining), true
	}
	return len(data), false
}

// suspend keeps a piece of a part that the next write continues.
func (s *Scanner) suspend(piece []byte) {
	s.kept = append(s.kept, piece...)
	if preview := s.part.preview; preview != nil && len(s.kept) > 0 {
		s.part.preview = nil
		preview(s.kept)
	}
}

// finish passes a part that ends with piece to its callback.
func (s *Scanner) finish(piece []byte) {
	if len(s.kept) > 0 {
		piece = append(s.kept, piece...)
	}
	if s.part.isLine {
		piece = bytes.TrimSuffix(piece[:len(piece)-1], []byte("\r"))
	}

	done := s.part.done
	s.Stop()
	done(piece)
}

// BigEndian returns the number in up to eight bytes.
func BigEndian(data []byte) (number uint64) {
	for _, b := range data {
		number = number<<8 | uint64(b)
	}
	return number
}
