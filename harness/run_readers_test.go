package harness

import (
	"context"
	"testing"

	"github.com/capsize-dev/capsize/harness/history"
)

// alternation makes a read and a write in turn.
type alternation struct{ made int64 }

func (g *alternation) Next(Ask) (Call, bool) {
	g.made++
	if g.made%2 == 1 {
		return Call{F: "read", Key: "k"}, true
	}
	return Call{F: "write", Key: "k", Value: g.made}, true
}

func TestReadersKeepReadingWhileTheOtherClientsAreBlocked(t *testing.T) {
	for name, c := range map[string]struct {
		readers   bool
		clients   int
		wantDense bool
	}{"with readers": {true, 6, true}, "without": {false, 6, false}, "a node's only client": {true, 3, false}} {
		test := fakeTest(t)
		test.Rate = 120
		test.Concurrency = c.clients
		test.Readers = c.readers
		test.Workload.New = func(Load) (calls, final Generator) { return new(alternation), nil }
		test.Workload.Invoke = func(ctx context.Context, client Client, call Call) (Result, error) {
			if client.(fakeClient).node.name == "n1" && call.F == "write" {
				<-ctx.Done()
				return Result{}, ctx.Err()
			}
			return Result{}, nil
		}
		res, err := inBubble(t, test)
		if err != nil {
			t.Fatal(err)
		}

		counts := map[history.Access]int{}
		for _, p := range res.Recorded.History.Pairs {
			if p.Node == "n1" {
				counts[p.Access()]++
			}
		}
		// A reader makes 200 calls in the 10 s, and any other client is blocked in about ten writes.
		if isDense := counts[history.Reads] > 150; isDense != c.wantDense || counts[history.Writes] < 5 {
			t.Errorf("%s: n1 got %d reads and %d writes", name, counts[history.Reads], counts[history.Writes])
		}
	}
}
