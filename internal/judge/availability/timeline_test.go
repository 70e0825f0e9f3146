package availability

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestAWriteThatOnlyTheHealCompletedWasNotServedDuringTheFault(t *testing.T) {
	const ms = time.Millisecond
	const start, heal = 1000 * ms, 3000 * ms
	write := func(call, returned time.Duration, outcome history.Type) history.Pair {
		return history.Pair{F: "write", Node: "n1", Input: int64(1), Call: call, Return: returned, Outcome: outcome}
	}
	servedAfter := func(earlier history.Type) time.Duration {
		run := Run{End: 4000 * ms, Patience: Patience}
		run.History.Strikes = []history.Strike{{State: history.Healed, Start: start, Heal: heal, End: heal}}
		run.History.Pairs = []history.Pair{
			write(2900*ms, 2910*ms, earlier), write(2960*ms, 3100*ms, history.OK), write(2980*ms, 3110*ms, history.OK),
		}
		return Of(run).Tally(func(string) bool { return true }, Writes, start, heal)[Served]
	}

	if got := servedAfter(history.Fail); got != 0 {
		t.Errorf("a failing node served for %s of the fault", got)
	}
	if got := servedAfter(history.OK); got != 100*ms {
		t.Errorf("a healthy node served for %s of the fault", got)
	}
}
