package investigate

import (
	"context"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

// RepeatOptions configure a new run with the test and the seed of the stored one.
type RepeatOptions struct {
	Out string // the parent of the new run's directory
}

// RepeatResult describes that run.
type RepeatResult struct {
	Dir        string
	Difference Difference
}

func (s *session) repeat(ctx context.Context, o RepeatOptions) (*RepeatResult, error) {
	s.Progress("replaying the run")
	test := s.Test
	test.Out = o.Out
	res, err := virtualtime.Run(ctx, test, s.Child)
	if res.Dir == "" || err != nil && res.Verdict != harness.Invalid {
		return nil, err
	}

	difference, err := CompareHistories(s.folder, store.Folder{Dir: res.Dir})
	return &RepeatResult{Dir: res.Dir, Difference: difference}, err
}
