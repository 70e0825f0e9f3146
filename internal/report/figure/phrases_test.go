package figure_test

import (
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/workloads"
)

func TestADatatypeDescribesItsOperations(t *testing.T) {
	phrases := figure.Phrasebook{
		"pop":  {Text: "popped {output} from {key}", IfEmpty: "found {key} empty"},
		"book": {Text: "booked {key}", IfValue: "booked {key}, seat {output}", IfFalse: "reported {key} as full"},
		"evil": {Text: "\x1b[31m{input}"},
	}
	for want, op := range map[string]record.OpResult{
		"popped 7 from k0":         {F: "pop", Output: int64(7)},
		"found k0 empty":           {F: "pop"},
		"booked k0":                {F: "book", Output: true},
		"booked k0, seat [1 2]":    {F: "book", Output: []int64{1, 2}},
		"reported k0 as full":      {F: "book", Output: false},
		"returned 3 for k0":        {F: "get", Output: int64(3)},
		"acknowledged cas 3":       {F: "cas", Input: int64(3)},
		"acknowledged dequeue → 7": {F: "dequeue", Output: int64(7)}, // the name alone means nothing
		`\x1b[31m"{key}"`:          {F: "evil", Input: "{key}"},
	} {
		if got := phrases.Describe(reporttest.InTurn(op)[0], nil); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// Results of earlier releases have no phrases, and must get the same sentences as new results.
func TestPhrasesOfTheBuiltInDatatypes(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	if err := folder.WriteJSON(store.ResultsFile, map[string]string{"schema": harness.ResultsSchema}); err != nil {
		t.Fatal(err)
	}
	earlier, err := harness.ReadResults(folder.Dir)
	if err != nil {
		t.Fatal(err)
	}

	type pairs = []history.Pair
	ms := int64(3000)
	for _, c := range []struct {
		workload harness.Workload
		ops      pairs
		want     string
	}{
		{workloads.Queue(), pairs{{F: "enqueue", Input: int64(7)}, {F: "dequeue", Output: int64(7)}, {F: "dequeue"}},
			"acknowledged enqueue 7; dequeued 7 from k0; reported k0 as empty"},
		{workloads.Lock(), pairs{{F: "acquire", Output: true}, {F: "acquire", Output: false}, {F: "release"}},
			"granted k0; reported k0 as held; released k0"},
		{workloads.FencedLock(), pairs{{F: "acquire", Output: int64(4)}, {F: "release"}}, "granted k0, token 4; released k0"},
		{workloads.Lease(), pairs{{F: "lease", Input: ms, Output: int64(4)}, {F: "lease", Input: ms, Output: false}, {F: "release"}},
			"granted k0 for 3000 ms, token 4; reported k0 as held; released k0"},
	} {
		for i := range c.ops {
			p := &c.ops[i]
			p.Index, p.End = 2*i, 2*i+1
			p.Call, p.Return = time.Duration(p.Index)*time.Millisecond, time.Duration(p.End)*time.Millisecond
			p.Key, p.Outcome = "k0", history.OK
		}
		recorded := harness.Recorded{History: history.History{Pairs: c.ops, Lines: 2 * len(c.ops)}}
		current := harness.Judge(t.Context(), recorded, c.workload.Checker, harness.Budget{})

		for age, phrases := range map[string]figure.Phrasebook{"current": current.Phrases, "earlier": earlier.Phrases} {
			var got []string
			for _, p := range c.ops {
				got = append(got, phrases.Describe(record.OpResultOf(p), nil))
			}
			if strings.Join(got, "; ") != c.want {
				t.Errorf("%s results of %s: got %q, want %q (%s)", age, c.workload.Name, got, c.want, current.Reason)
			}
		}
	}
}

func TestAWriteThatIsCalledReadIsNotDescribedAsARead(t *testing.T) {
	op := record.OpResult{F: "read", Access: history.Writes, Key: "k0", Input: int64(7), Outcome: history.OK}
	if got, want := (figure.Phrasebook{}).Describe(op, nil), "acknowledged read 7"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
