package report

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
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
		in := fixtureOf(400)
		in.History.Pairs = nil
		for at := time.Duration(0); at < in.Info.LoadEnd; at += c.interval {
			for process, node := range fixtureNodes {
				index := 2 * len(in.History.Pairs)
				in.History.Pairs = append(in.History.Pairs, history.Pair{
					Index: index, End: index + 1, Process: process, Node: node, F: "write", Input: int64(index),
					Call: at, Due: at, Return: at + c.latency, Outcome: c.outcome,
				})
			}
		}
		in.Results.MeasureServed(in.History, in.Info)

		got := metricsOf(in)[metricOutage]
		if (got.Detail == untilHealed) != (c.wantMS == 0) || c.wantMS > 0 && got.value != c.wantMS {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
