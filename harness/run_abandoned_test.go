package harness

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestADeliberateAbortIsNoConflict(t *testing.T) {
	for name, c := range map[string]struct {
		err        error
		deliberate bool
		want       string
	}{
		"on purpose": {ErrAbandoned, true, "on purpose"},
		"a conflict": {ErrAborted, false, "because of conflicts"},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			test.Nemesis = nil
			test.Target = fakeTarget{answer: func(ctx context.Context, _ string, n int) (Result, error) {
				if n%10 == 7 {
					return Result{}, fmt.Errorf("%w", c.err)
				}
				return okAfter(ctx, 5*time.Millisecond)
			}}
			res, err := inBubble(t, test)
			if err != nil {
				t.Fatal(err)
			}

			want := OpCounts{Total: res.Ops.Total, OK: res.Ops.OK, Fail: res.Ops.Fail, Aborted: res.Ops.Fail}
			if c.deliberate {
				want.Abandoned, want.Aborted = want.Aborted, 0
			}
			if res.Ops != want || want.Fail == 0 || res.Verdict != Valid {
				t.Errorf("%s with %+v, want valid with %+v", res.Verdict, res.Ops, want)
			}
			text := res.Observable
			if !strings.HasPrefix(text, "Every operation got a response") || !strings.Contains(text, c.want) ||
				strings.Contains(text, "conflict") == c.deliberate {
				t.Errorf("the summary is %q", text)
			}
		})
	}
}

func TestADeliberateAbortIsNoOutage(t *testing.T) {
	for _, deliberate := range []bool{true, false} {
		h := serving([]string{"write"}, func(_, _ string, since time.Duration) response {
			if since >= 10*time.Second && since < 20*time.Second {
				return response{outcome: history.Fail, latency: 500 * ms}
			}
			return quick
		})
		for i := range h.Pairs {
			h.Pairs[i].Abandoned = deliberate && h.Pairs[i].Outcome == history.Fail
		}

		res := measured(h, threeNodes)
		if stopped := *res.Faults[0].Served.StoppedMS; (stopped == 0) != deliberate {
			t.Errorf("deliberate %t: writes stopped for %v ms", deliberate, stopped)
		}
	}
}
