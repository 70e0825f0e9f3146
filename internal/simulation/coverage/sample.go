// Package coverage turns the counters of Go's own coverage instrumentation into a profile of many runs.
//
// A simulation reads a [Sample] from the memory of its servers, because a node that is killed cannot write one. A [Profile] accumulates
// the samples of one executable.
package coverage

import (
	"context"
	"encoding/gob"
	"errors"
	"os"
	"slices"
)

// Sample is what the processes of one executable have reached in a run.
type Sample struct {
	Packages [][]byte // the meta-data of each package, in the order of registration
	Counters []byte   // the union of the processes' counter sections
}

// Describe adds the meta-data of a package, unless an earlier process has done so.
func (s *Sample) Describe(index int, meta []byte) {
	if index == len(s.Packages) {
		s.Packages = append(s.Packages, slices.Clone(meta))
	}
}

// Count adds the counter section of a process. The words that identify a function are zero until it has run, and otherwise the same in
// every process, so a bitwise union keeps them.
func (s *Sample) Count(counters []byte) {
	if s.Counters == nil {
		s.Counters = make([]byte, len(counters))
	}
	for i, b := range counters[:min(len(counters), len(s.Counters))] {
		s.Counters[i] |= b
	}
}

// Samples has the samples of a run, by the key of their executable in harness.Servers.
type Samples map[string]Sample

// SamplesFile is the name of the file in which a simulation passes its samples to its parent, which removes it.
const SamplesFile = "coverage.gob"

// Write creates a [SamplesFile].
func (s Samples) Write(path string) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(gob.NewEncoder(file).Encode(s), file.Close())
}

type collectorKey struct{}

// Collect returns a context in which a simulation stores its samples in the map.
func Collect(ctx context.Context, into Samples) context.Context {
	return context.WithValue(ctx, collectorKey{}, into)
}

// Take removes a [SamplesFile]. If the context comes from [Collect], it first reads the file. A file that was cut short is ignored.
func Take(ctx context.Context, path string) {
	defer func() { _ = os.Remove(path) }()
	into, isWanted := ctx.Value(collectorKey{}).(Samples)
	if !isWanted {
		return
	}

	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer func() { _ = file.Close() }()
	var read Samples
	if gob.NewDecoder(file).Decode(&read) != nil {
		return
	}
	for role, sample := range read {
		if earlier, exists := into[role]; exists { // a run can have several passes
			sample.Count(earlier.Counters)
		}
		into[role] = sample
	}
}
