package checks

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/invariant"
)

type thisHost struct{}

func (thisHost) Exec(ctx context.Context, command ...string) (string, int, error) {
	output, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput()
	if exit, hasExited := errors.AsType[*exec.ExitError](err); hasExited {
		return string(output), exit.ExitCode(), nil
	}
	return string(output), 0, err
}

func TestACommandGetsAnyNumberOfValues(t *testing.T) {
	for _, count := range []int{0, 3, 100_000} {
		values := make([]int64, count)
		for i := range values {
			values[i] = int64(50_000_000 + i)
		}
		ctx := invariant.WithAcknowledged(t.Context(), invariant.Acknowledged{"vote": values})
		failure, err := RunCommand(ctx, thisHost{}, "echo $#; echo {acknowledged:vote} | awk '{print NF}'; false; echo not reached")
		if err != nil || failure == nil || failure.Output != fmt.Sprintf("0\n%d\n", count) {
			t.Errorf("%d values: %+v, error %v", count, failure, err)
		}
	}
}
