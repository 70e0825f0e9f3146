package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
)

// ReadLines reads a file that has a JSON value on each line, as faults.jsonl and events.jsonl do. It ignores a last
// line that was cut short when its writer died. If there is no such file, it returns nothing.
func ReadLines[T any](path string) ([]T, error) {
	file, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read %w", err)
	}
	defer func() { _ = file.Close() }()
	return parseLines[T](file, path, false)
}

// AppendLines adds values to a file that [ReadLines] reads, or creates it. A last line that was cut short is removed.
func AppendLines[T any](path string, values ...T) error {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	var text bytes.Buffer
	end, err := wholeLines(file)
	if err == nil {
		var rest []byte
		rest, err = io.ReadAll(io.NewSectionReader(file, end, math.MaxInt64-end))
		if json.Valid(rest) { // only the newline is missing
			end += int64(len(rest))
			text.WriteByte('\n')
		}
		err = errors.Join(err, file.Truncate(end))
	}
	lines := json.NewEncoder(&text)
	for _, value := range values {
		err = errors.Join(err, lines.Encode(value))
	}
	if err == nil {
		_, err = file.WriteAt(text.Bytes(), end)
	}
	return errors.Join(err, file.Close())
}

// wholeLines returns where the last complete line ends.
func wholeLines(file *os.File) (int64, error) {
	end, err := file.Seek(0, io.SeekEnd)
	block := make([]byte, 4096)
	for err == nil && end > 0 {
		from := max(end-int64(len(block)), 0)
		part := block[:end-from]
		if _, err = file.ReadAt(part, from); err != nil {
			break
		}
		if i := bytes.LastIndexByte(part, '\n'); i >= 0 {
			return from + int64(i) + 1, nil
		}
		end = from
	}
	return 0, err
}

// parseLines reads values up to a last line that was cut short. People leave blank lines in what they write by hand.
func parseLines[T any](r io.Reader, name string, blanks bool) ([]T, error) {
	var all []T
	in := newLines(r, name)
	for {
		line, whole, err := in.next()
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return nil, err
		}
		if blanks && len(bytes.TrimSpace(line)) == 0 {
			continue
		}

		// With the newline, an error about a missing end points behind the last character.
		var value T
		err = json.Unmarshal(append(slices.Clip(line), '\n'), &value)
		switch {
		case err == nil:
			all = append(all, value)
		case !whole:
			return all, nil
		default:
			column := 1
			if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
				column = int(syntax.Offset)
			}
			return nil, &ParseError{Name: name, Line: in.number, Column: column, Text: err.Error(), Err: err}
		}
	}
}
