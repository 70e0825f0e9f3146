package workloads_test

import (
	"context"
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/workloads"
)

func (c *logClient) AppendAll(_ context.Context, keys []string, values []int64) (offsets []int64, err error) {
	s := c.server
	kept, outcome := len(keys), error(nil)
	if s.end != nil && values[0]%50 == 0 {
		kept, outcome = s.end(len(keys))
	}
	err = c.serve(logs.AppendAll, func() {
		for i, key := range keys[:kept] {
			offsets = append(offsets, s.first+int64(len(s.logs[key]))*(1+s.gap))
			s.logs[key] = append(s.logs[key], [2]int64{offsets[i], values[i]})
		}
	})
	return offsets, errors.Join(err, outcome)
}

func TestTransactionsOfLogsMustBeAtomic(t *testing.T) {
	timeout := errors.New("timeout")
	for name, c := range map[string]struct {
		end  func(records int) (kept int, err error)
		want string
	}{
		"an abort":                   {func(int) (int, error) { return 0, harness.ErrAbandoned }, ""},
		"a timeout after the commit": {func(records int) (int, error) { return records, timeout }, ""},
		"an abort keeps a record":    {func(int) (int, error) { return 1, harness.ErrAbandoned }, logs.AbortedRead},
		"a timeout keeps a record":   {func(int) (int, error) { return 1, timeout }, consistency.LostWrite},
	} {
		t.Run(name, func(t *testing.T) {
			test := harness.Test{Workload: workloads.LogTransactions(), Rate: 300, FailFast: c.want == ""}
			if c.want == "" {
				runLog(t, &logServer{end: c.end}, test, harness.Valid)
			} else if res := runLog(t, &logServer{end: c.end}, test, harness.Invalid); res.Findings[0].Name != c.want {
				t.Errorf("want %s, got %s", c.want, res.Reason)
			}
		})
	}
}
