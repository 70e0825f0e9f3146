package harness_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/workloads"
)

// lateSetup is a target whose first start lasts until its timeout.
type lateSetup struct {
	isBusy   bool // with the setup of a runtime
	prepared bool
}

var errPrepared = errors.New("started after the setup")

func (*lateSetup) Name() string { return "late" }

func (l *lateSetup) Start(ctx context.Context, _ harness.Env) (harness.Cluster, error) {
	if l.prepared {
		return nil, errPrepared
	}
	if l.isBusy {
		runtimesetup.Busy(func(context.Context, func(string)) { l.prepared = true })
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestOnlyAStartThatWaitedForItsRuntimeIsRepeated(t *testing.T) {
	for isBusy, want := range map[bool]error{true: errPrepared, false: context.DeadlineExceeded} {
		synctest.Test(t, func(t *testing.T) {
			test := harness.Test{Target: &lateSetup{isBusy: isBusy}, Workload: workloads.Register(), Out: t.TempDir()}
			if _, err := harness.Run(t.Context(), test); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		})
	}
}
