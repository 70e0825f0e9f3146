//go:build linux && (amd64 || arm64)

package lockstep

import (
	"fmt"
	"path/filepath"

	"github.com/capsize-dev/capsize/internal/simulation/coverage"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// sample returns what all processes of the server's executable have reached.
func (s *server) sample() *coverage.Sample {
	samples := s.machine.host.samples
	executable := s.process.spec.Executable
	if samples[executable] == nil {
		samples[executable] = &coverage.Sample{}
	}
	return samples[executable]
}

// takeCounters adds the counters of a process that has ended to its sample.
func (s *server) takeCounters() {
	shared := s.machine.shared
	at := shared.CountersAt
	shared.CountersAt = wire.Range{}
	if 0 <= at.Start && at.Start < at.End && at.End <= int64(len(shared.Counters)) && !shared.IsClient {
		s.sample().Count(shared.Counters[at.Start:at.End])
	}
}

// saveCoverage leaves the samples in the directory of the first node, for the process that has started the simulation.
func (h *host) saveCoverage() error {
	samples := coverage.Samples{}
	for role, server := range h.Env.Servers {
		if sample := h.samples[server.Path]; sample != nil && sample.Counters != nil {
			samples[role] = *sample
		}
	}
	if len(samples) == 0 || h.Env.NodeDir == nil {
		return nil
	}

	dir, err := h.Env.NodeDir(h.Names[0])
	if err == nil {
		err = samples.Write(filepath.Join(dir, coverage.SamplesFile))
	}
	if err != nil {
		return fmt.Errorf("cannot record the code coverage: %w", err)
	}
	return nil
}
