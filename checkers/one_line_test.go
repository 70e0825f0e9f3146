package checkers_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// timedOp is an operation on the register or the list of a simulated system.
type timedOp struct {
	process, start, effect, end int
	writes                      bool
	seen                        []int // all values that were written up to this operation, with its own
}

// linearizableOps returns the operations of a correct system, one process after the other.
func linearizableOps(rng *rand.Rand) []*timedOp {
	var ops []*timedOp
	for process := range 2 + rng.IntN(2) {
		now := rng.IntN(20)
		for i := range 5 {
			op := &timedOp{process: process, start: now, writes: i == 0 || i < 4 && rng.IntN(2) == 0}
			op.effect = op.start + 1 + rng.IntN(6)
			op.end = op.effect + 1 + rng.IntN(6)
			now = op.end + 1
			ops = append(ops, op)
		}
	}

	var written []int
	for _, op := range slices.SortedStableFunc(slices.Values(ops), func(a, b *timedOp) int { return cmp.Compare(a.effect, b.effect) }) {
		if op.writes {
			written = append(written, len(written)+1)
		}
		op.seen = slices.Clone(written)
	}
	return ops
}

// fields returns the function and the value of the operation in JSON.
func (op *timedOp) fields(model string) string {
	last := "null"
	if len(op.seen) > 0 {
		last = fmt.Sprint(op.seen[len(op.seen)-1])
	}
	switch {
	case model == "register" && op.writes:
		return `"f":"write","value":` + last
	case model == "register":
		return `"f":"read","value":` + last
	case op.writes:
		return `"f":"txn","value":[["append","x",` + last + `]]`
	}
	return `"f":"txn","value":[["r","x",` + strings.ReplaceAll(fmt.Sprint(op.seen), " ", ",") + `]]`
}

// recorders write the lines of an operation, with more or less about its times. A coarse clock makes many of them equal.
var recorders = map[string]func(op *timedOp, fields string) string{
	"no times": func(op *timedOp, fields string) string {
		return fmt.Sprintf(`{"process":%d,"type":"ok",%s}`, op.process, fields)
	},
	"end times": func(op *timedOp, fields string) string {
		return fmt.Sprintf(`{"process":%d,"type":"ok",%s,"time":%d}`, op.process, fields, op.end/4)
	},
	"start and end": func(op *timedOp, fields string) string {
		return fmt.Sprintf(`{"process":%d,"type":"ok",%s,"start":%d,"end":%d}`, op.process, fields, op.start, op.end)
	},
	"start and end of a coarse clock": func(op *timedOp, fields string) string {
		return fmt.Sprintf(`{"process":%d,"type":"ok",%s,"start":%d,"end":%d}`, op.process, fields, op.start/15, op.end/15)
	},
	"two lines of a coarse clock": func(op *timedOp, fields string) string {
		return fmt.Sprintf(`{"process":%[1]d,"type":"invoke",%[2]s,"time":%[3]d}`+"\n"+`{"process":%[1]d,"type":"ok",%[2]s,"time":%[4]d}`,
			op.process, fields, op.start/10, op.end/10)
	},
}

func judgeFile(t *testing.T, model, text string, required ...consistency.Guarantee) harness.Results {
	t.Helper()
	h, _, err := history.Read(strings.NewReader(text), "h", history.ReadOptions{})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	rec := harness.Recorded{History: h}
	if len(required) > 0 {
		rec.Info.Require.Guarantees = required
		rec.Info.Promises = []consistency.Guarantee{consistency.Nothing}
	}

	res := harness.Judge(t.Context(), rec, checkerOf(t, model), consistency.Budget{})
	for _, f := range res.Findings {
		for _, op := range f.Ops {
			if p := h.Find(op.Index); p == nil || p.Process != op.Process || p.F != op.F {
				t.Fatalf("%s shows %+v, which is not in the history\n%s", f.Name, op, text)
			}
		}
	}
	return res
}

// The logs of several processes, one after the other, must not be taken for the order of events. The order of each
// process must count all the same.
func TestJoinedLogsKeepOnlyTheRecordedOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("checks thousands of random histories")
	}
	for _, model := range []string{"register", "list-append"} {
		for name, record := range recorders {
			t.Run(model+", "+name, func(t *testing.T) {
				file := func(ops []*timedOp) string {
					var text strings.Builder
					for _, op := range ops {
						text.WriteString(record(op, op.fields(model)) + "\n")
					}
					return text.String()
				}
				for seed := range uint64(40) {
					ops := linearizableOps(rand.New(rand.NewPCG(seed, 1)))
					if res := judgeFile(t, model, file(ops)); res.Verdict != consistency.Valid {
						t.Fatalf("a correct system is %s: %s\n%s", res.Verdict, res.Reason, file(ops))
					}

					ops[len(ops)-1].seen = nil // a read that misses the first write of its own process
					if res := judgeFile(t, model, file(ops)); res.Verdict != consistency.Invalid {
						t.Fatalf("a missed own write is %s: %s\n%s", res.Verdict, res.Reason, file(ops))
					}
				}
			})
		}
	}
}

func TestVerdictsWithoutRealTime(t *testing.T) {
	const (
		writes    = "0 write 1; 0 write 2; "
		late      = writes + "1 read 1; 1 read 1; 1 read 2"
		backwards = writes + "1 read 2; 1 read 1"
	)
	for _, c := range []struct {
		model, ops string
		required   []consistency.Guarantee
		want       consistency.Validity
	}{
		{"register", late, nil, consistency.Valid},
		{"register", "1 read 1; 1 read 2; 0 write 1; 0 write 2", nil, consistency.Valid},
		{"register", late, []consistency.Guarantee{consistency.Sequential, consistency.MonotonicReads}, consistency.Valid},
		{"register", late, []consistency.Guarantee{consistency.Linearizable}, consistency.Unknown},
		{"register", late, []consistency.Guarantee{consistency.Durable}, consistency.Unknown},
		{"register", backwards, nil, consistency.Invalid},
		{"register", backwards, []consistency.Guarantee{consistency.Sequential}, consistency.Invalid},
		{"register", backwards, []consistency.Guarantee{consistency.Linearizable}, consistency.Invalid},
		{"register", writes + "1 read 7", nil, consistency.Invalid},
		{"register", "0 write 1; 1 read 1", []consistency.Guarantee{consistency.ReadYourWrites}, consistency.Unknown},
		{"set", "0 add 1; 1 read [1] final; 0 add 2; 0 read [1,2] final", []consistency.Guarantee{consistency.Converges}, consistency.Invalid},
		{"set", "1 read [1,2] final; 0 add 1; 0 add 2; 0 read [1,2] final", []consistency.Guarantee{consistency.Converges}, consistency.Valid},
		{"set", "1 read [1] final; 0 add 1; 0 add 2; 0 read [1] final", []consistency.Guarantee{consistency.Durable}, consistency.Invalid},
		{"lock", "0 acquire true; 0 release true; 1 acquire true; 1 release true", nil, consistency.Valid},
		{"unique-ids", "0 generate 1; 0 generate 2; 1 generate 3", nil, consistency.Valid},
		{"unique-ids", "0 generate 1; 0 generate 2; 1 generate 1", nil, consistency.Invalid},
	} {
		var text strings.Builder
		for op := range strings.SplitSeq(c.ops, "; ") {
			part := strings.Fields(op)
			fmt.Fprintf(&text, `{"process":%s,"type":"ok","f":%q,"value":%s,"final":%t}`+"\n", part[0], part[1], part[2], len(part) > 3)
		}
		if res := judgeFile(t, c.model, text.String(), c.required...); res.Verdict != c.want {
			t.Errorf("%s, requiring %v: %s, expected %s: %s", c.ops, c.required, res.Verdict, c.want, res.Reason)
		}
	}
}
