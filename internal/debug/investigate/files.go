package investigate

import (
	"cmp"
	"context"
	"errors"
	"os"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

// FilesOptions ask for a copy of the nodes' files.
type FilesOptions struct {
	At *time.Duration // nil means when the violation was complete, or else the end of the run
}

// files replays the run up to a moment, at which the simulation copies its disks.
func (s *session) files(ctx context.Context, o FilesOptions) (*diskcopy.Cluster, error) {
	if err := s.checkDebugOptions(DebugOptions{At: o.At}); err != nil {
		return nil, err
	}
	at := o.At
	if at == nil {
		v, found, err := s.chosenViolation(ctx)
		if err != nil {
			return nil, err
		}
		if at = new(s.stored.History.Duration()); found {
			at = &v.At
		}
	}
	if err := s.replayExactly(ctx); err != nil {
		return nil, err
	}
	folder, err := s.newFolder()
	if err != nil {
		return nil, err
	}

	s.Progress("copying the files")
	replaying, end := context.WithCancel(ctx)
	defer end()
	order := replay.Order{Hold: true, HoldAt: *at, CopiesDisks: true}
	_, failure := s.replayer.Replay(replaying, folder, order, func(virtualtime.Held) { end() })
	file, err := os.Open(folder.Path(replay.DisksFile))
	if err != nil {
		return nil, cmp.Or(ctx.Err(), failure, errors.New("the run ended before its files could be copied"))
	}
	defer func() { _ = file.Close() }()
	copied, err := diskcopy.Read[diskcopy.Cluster](file)
	return &copied, err
}
