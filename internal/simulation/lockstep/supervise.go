package lockstep

import (
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/depends"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor"
)

// CanSupervise returns nil if this machine can simulate programs that capsize has not built, and otherwise the cause and the remedy.
func CanSupervise() error { return supervisor.Check() }

// Supervised returns the executable of a program that runs unchanged. built describes it if capsize has built it, and is otherwise zero.
func Supervised(built harness.Executable, s harness.Supervision) (_ harness.Executable, err error) {
	if err := CanSupervise(); err != nil {
		return built, err
	}

	// A link may lead into a hidden directory.
	for _, path := range s.Shown {
		if real, err := filepath.EvalSymlinks(path); err == nil {
			s.Shown = append(s.Shown, real)
		}
	}
	s.Shown = slices.Compact(slices.Sorted(slices.Values(s.Shown)))

	built.Path = s.Program
	built.Supervision = &s
	built.SHA256, err = depends.Hash(s.Program)
	return built, err
}
