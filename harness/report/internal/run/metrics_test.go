package run

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/report/internal/reporttest"
)

func TestTheWriteOutageIsNeitherAGapNorSlowness(t *testing.T) {
	for name, c := range map[string]struct {
		interval, latency time.Duration
		outcome           history.Type
		wantMS            float64 // 0 means until the heal
	}{
		"rare writes":    {900 * time.Millisecond, 200 * time.Millisecond, history.OK, 200},
		"slow writes":    {500 * time.Millisecond, 499 * time.Millisecond, history.OK, 499},
		"failing writes": {500 * time.Millisecond, 499 * time.Millisecond, history.Info, 0},
	} {
		in := reporttest.Valid(400)
		in.History.Pairs = nil
		for at := time.Duration(0); at < in.Info.LoadEnd; at += c.interval {
			for process, node := range reporttest.Nodes {
				index := 2 * len(in.History.Pairs)
				in.History.Pairs = append(in.History.Pairs, history.Pair{
					Index: index, End: index + 1, Process: process, Node: node, F: "write", Input: int64(index),
					Call: at, Due: at, Return: at + c.latency, Outcome: c.outcome,
				})
			}
		}
		in.Results.MeasureServed(in.History, in.Info)

		got := MetricsOf(in)[MetricOutage]
		if (got.Detail == UntilHealed) != (c.wantMS == 0) || c.wantMS > 0 && got.value != c.wantMS {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestReadsThatMissOneWriteCountOnce(t *testing.T) {
	var h history.History
	for i, op := range []string{"read a", "read a", "read b", "write a", "write a"} {
		f, key, _ := strings.Cut(op, " ")
		h.Pairs = append(h.Pairs, history.Pair{Index: i, F: f, Key: key})
	}
	if reads, writes := lostBy(harness.Finding{Count: 3, Wrong: []int{0, 1, 2}}, h), lostBy(harness.Finding{Count: 2, Wrong: []int{3, 4}}, h); reads != 2 || writes != 2 {
		t.Errorf("the reads show %d lost writes, and the writes are %d", reads, writes)
	}
}
