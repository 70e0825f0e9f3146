package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
)

// FaultRecorder appends strikes to faults.jsonl, a line at every change of their state. It may be used by several
// goroutines.
type FaultRecorder struct {
	mu  sync.Mutex
	w   io.Writer
	err error
}

// NewFaultRecorder records to w.
func NewFaultRecorder(w io.Writer) *FaultRecorder { return &FaultRecorder{w: w} }

// Record writes the strike as it is now, in one call of the writer: nothing waits in a buffer. A reader takes
// the last line of each id. The first error is final, as it is for a [Recorder].
func (r *FaultRecorder) Record(s Strike) error {
	line, err := json.Marshal(s)
	if err != nil {
		return err
	}
	line = append(line, '\n')
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		return r.err
	}
	n, err := r.w.Write(line)
	if err == nil && n < len(line) {
		err = io.ErrShortWrite
	}
	if err != nil {
		r.err = fmt.Errorf("cannot write the fault log: %w", err)
	}
	return r.err
}

// Err returns the first error of the writer.
func (r *FaultRecorder) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}

// ReadStrikesFile reads faults.jsonl. It returns the last state of each strike, in the order of their ids. Where there
// is no such file there were no strikes.
func ReadStrikesFile(path string) ([]Strike, error) {
	lines, err := ReadLines[strikeLine](path)
	return lastStates(lines), err
}

// ReadStrikes reads the text of a faults.jsonl; name is what errors call it.
func ReadStrikes(text []byte, name string) ([]Strike, error) {
	lines, err := parseLines[strikeLine](bytes.NewReader(text), name, true)
	return lastStates(lines), err
}

func lastStates(lines []strikeLine) []Strike {
	last := make(map[int]Strike)
	for _, line := range lines {
		last[line.ID] = line.strike()
	}
	return slices.SortedFunc(maps.Values(last), func(a, b Strike) int { return cmp.Compare(a.ID, b.ID) })
}
