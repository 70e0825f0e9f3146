package history

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text returns what r says in UTF-8. Programs on Windows, such as PowerShell, save text as UTF-16 or put a byte order
// mark before it. The mark tells which it is, and is left out. Without one, UTF-16 shows in the zeros between the first
// letters.
func Text(r io.Reader) io.Reader {
	in := bufio.NewReaderSize(r, 64<<10)
	head, _ := in.Peek(4)
	var unmarked transform.Transformer = transform.Nop
	switch {
	case len(head) == 0:
		return in
	case len(head) < 4:
	case head[0] == 0 && head[1] != 0 && head[2] == 0 && head[3] != 0:
		unmarked = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder()
	case head[0] != 0 && head[1] == 0 && head[2] != 0 && head[3] == 0:
		unmarked = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
	case head[0] < 0xef: // as almost always: to copy it would only take time
		return in
	}
	return transform.NewReader(in, unicode.BOMOverride(unmarked))
}

// ReadText reads all that r says, as [Text] does, for parsers that take nothing but UTF-8; name is what errors call it.
func ReadText(r io.Reader, name string) ([]byte, error) {
	text, err := io.ReadAll(Text(r))
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", name, err)
	}
	for at := 0; at < len(text); {
		char, size := utf8.DecodeRune(text[at:])
		if char == utf8.RuneError && size == 1 || char < ' ' && !strings.ContainsRune("\t\r\n", char) {
			before := text[:at]
			return nil, &ParseError{
				Name: name, Line: 1 + bytes.Count(before, []byte("\n")), Column: at - bytes.LastIndexByte(before, '\n'),
				Text: fmt.Sprintf("found the byte 0x%02x, expected UTF-8 text", text[at]),
			}
		}
		at += size
	}
	return text, nil
}

// source is the text of a file. One that is packed with zstd or gzip is read as if it were not.
type source struct {
	*bufio.Reader
	size   int64     // in bytes; 0 where it is not known
	packed io.Reader // nil if the file is not packed
	cut    bool      // it is, and ends too early
}

func open(r io.Reader, name string) (s *source, err error) {
	in := bufio.NewReaderSize(r, 64<<10)
	s = &source{size: sizeOf(r)}
	head, _ := in.Peek(4)
	switch {
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		s.packed, err = gzip.NewReader(in)
	case bytes.HasPrefix(head, []byte("\x28\xb5\x2f\xfd")):
		const window = 128 << 20 // the memory that a file may ask for: as much as zstd --long does
		s.packed, err = zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(window))
	}
	if err != nil {
		return nil, fmt.Errorf("decompress %s: %w", name, err)
	}
	if s.packed != nil {
		s.size, in = 0, bufio.NewReader(unpacked{s})
	}
	s.Reader = bufio.NewReaderSize(Text(in), 64<<10)
	return s, nil
}

// unpacked reads what was packed. If the file was cut short, it ends there.
type unpacked struct{ *source }

func (u unpacked) Read(b []byte) (int, error) {
	n, err := u.packed.Read(b)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		u.cut, err = true, io.EOF
	}
	return n, err
}

// note says what is missing.
func (s *source) note(b *Builder) {
	if s.cut {
		b.Note("the compressed file is truncated, so everything after operation %d is missing", len(b.history.Pairs))
	}
}
