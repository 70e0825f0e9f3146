package history

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// randomHistory returns a history of anything that lines can hold.
func randomHistory(rng *rand.Rand, ops int) History {
	var b Builder
	open := map[int]Op{}
	keyed, index, now := rng.IntN(3) > 0, 0, time.Duration(0)
	for range 2 * ops {
		index += 1 + rng.IntN(3)
		now += time.Duration(rng.IntN(1000))
		op := randomOp(rng)
		op.Process, op.Type = rng.IntN(10), Invoke
		if rng.IntN(2) == 0 {
			op.F = []string{"read", "write", "txn", "transfer"}[rng.IntN(4)]
		}
		if op.F == "txn" {
			op.Value = []any{[]any{"append", int64(1), randomValue(rng, 0)}, []any{"r", "x", nil}, randomValue(rng, 2)}
		}
		if !keyed {
			op.Key = ""
		}
		if call, ok := open[op.Process]; ok {
			op.F, op.Key, op.Node, op.Final, op.Due = call.F, call.Key, call.Node, call.Final, call.Due
			op.Type = []Type{OK, Fail, Info}[rng.IntN(3)]
			op.ConditionFailed = op.Type == Fail && rng.IntN(2) == 0
			delete(open, op.Process)
		} else {
			open[op.Process] = op
		}
		op.Index, op.Time = index, now
		if err := b.Add(op); err != nil {
			panic(err)
		}
	}
	return b.History()
}

// rewritten writes a history and reads it again, guessing the format.
func rewritten(t testing.TB, h History, format string) (History, []byte) {
	t.Helper()
	var text bytes.Buffer
	if err := Write(&text, h, format); err != nil {
		t.Fatal(err)
	}
	options := ReadOptions{}
	if format == FormatJSONL {
		options.Format = format // a guess would make one number of 12 and 12.0
	}
	again, guessed, err := Read(bytes.NewReader(text.Bytes()), "again", options)
	if err != nil {
		t.Fatalf("%s: %v\n%s", format, err, text.Bytes())
	}
	if guessed != format {
		t.Fatalf("%s was guessed to be %s\n%s", format, guessed, text.Bytes())
	}
	return again, text.Bytes()
}

func TestWhatIsWrittenReadsTheSame(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 5))
	for range 60 {
		h := randomHistory(rng, 40)
		_, text := rewritten(t, h, FormatJSONL)
		again, err := ReadJSONL(bytes.NewReader(text), "again")
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(h, again); diff != "" {
			t.Fatalf("%s\n%s", diff, text)
		}
		if _, _ = rewritten(t, h, FormatEDN); t.Failed() {
			t.FailNow()
		}
	}
}

func TestEDNAsJepsenWritesIt(t *testing.T) {
	h := History{Lines: 8, Pairs: []Pair{
		{Index: 0, End: 1, F: "txn", Input: []any{[]any{"append", "x", int64(1)}, []any{"r", int64(3), nil}}, Outcome: OK,
			Output: []any{[]any{"append", "x", int64(1)}, []any{"r", int64(3), []int64{1, 2}}}, Call: 5, Due: 5, Return: 9, Node: "n1"},
		{Index: 2, End: 3, Process: 1, F: "compare&set", Key: "7", Input: []int64{1, 2}, Outcome: Fail, ConditionFailed: true, Call: 9, Due: 3, Return: 9, Error: "no \"x\"\n"},
		{Index: 4, End: 5, Process: 1, F: "read", Key: "07", Outcome: Info, Hung: true, Final: true, Call: 9, Due: 9, Return: 12},
		{Index: 6, End: 7, Process: 11, F: "read", Outcome: OK, Output: 1.5, Revision: 4, Recovery: true, Call: 12, Due: 12, Return: 12},
	}}
	want := `{:index 0, :time 5, :type :invoke, :process 0, :f :txn, :value [[:append "x" 1] [:r 3 nil]], :node "n1"}
{:index 1, :time 9, :type :ok, :process 0, :f :txn, :value [[:append "x" 1] [:r 3 [1,2]]], :node "n1"}
{:index 2, :time 9, :type :invoke, :process 1, :f "compare&set", :value [7 [1,2]], :key "7"}
{:index 3, :time 9, :type :fail, :process 1, :f "compare&set", :value [7 nil], :key "7", :error "no \"x\"\n", :unmet true}
{:index 4, :time 9, :type :invoke, :process 1, :f :read, :value ["07" nil], :key "07", :final? true}
{:index 5, :time 12, :type :info, :process 1, :f :read, :value ["07" nil], :key "07"}
{:index 6, :time 12, :type :invoke, :process 11, :f :read, :value nil, :capsize/recovery true}
{:index 7, :time 12, :type :ok, :process 11, :f :read, :value 1.5, :rev 4}
`
	again, text := rewritten(t, h, FormatEDN)
	if diff := cmp.Diff(want, string(text)); diff != "" {
		t.Error(diff)
	}
	h.Pairs[1].Due, h.Pairs[2].Hung = h.Pairs[1].Call, false // only what matters to a checker is there
	same(t, h.Pairs, again.Pairs)
}

func TestADeliberateAbortSurvivesRewriting(t *testing.T) {
	h := History{Lines: 2, Pairs: []Pair{{End: 1, F: "write", Input: int64(1), Outcome: Fail, Abandoned: true, Return: 9}}}
	for _, format := range []string{FormatJSONL, FormatEDN} {
		if again, text := rewritten(t, h, format); !again.Pairs[0].Abandoned || again.Pairs[0].Aborted {
			t.Errorf("%s was read as %+v", text, again.Pairs[0])
		}
	}
}

func TestWriteFails(t *testing.T) {
	h, _ := read(t, string(sampleLines(100, 1)), ReadOptions{})
	for _, format := range WriteFormats() {
		if err := Write(failing{}, h, format); !errors.Is(err, os.ErrClosed) {
			t.Errorf("%s: %v", format, err)
		}
	}
	err := Write(failing{}, h, "xml")
	if err == nil || err.Error() != `unknown format "xml" (expected jsonl, edn)` {
		t.Error(err)
	}
}

func TestReadBank(t *testing.T) {
	text := `{:type :invoke, :process 0, :f :transfer, :value {:from 0, :to 10, :amount 5}}
{:type :ok, :process 0, :f :transfer, :value {:from 0, :to 10, :amount 5}}
{:type :invoke, :process 0, :f :read, :value nil}
{:type :ok, :process 0, :f :read, :value {0 10, 2 nil, 10 20}}
`
	json := `{"type":"invoke","process":0,"f":"transfer","value":{"amount":5,"from":0,"to":10}}
{"type":"ok","process":0,"f":"transfer","value":{"from":0,"to":10,"amount":5}}
{"type":"invoke","process":0,"f":"read","value":null}
{"type":"ok","process":0,"f":"read","value":{"10":20,"2":null,"0":10}}`
	for _, text := range []string{text, json} {
		h, _ := read(t, text, ReadOptions{})
		same(t, any([]int64{0, 10, 5}), h.Pairs[0].Input)
		same(t, any([]any{[]int64{0, 10}, []any{int64(2), nil}, []int64{10, 20}}), h.Pairs[1].Output)
	}
}

func TestABankIsWrittenWithMaps(t *testing.T) {
	const bank = `{:type :invoke, :process 0, :f :transfer, :value {:from 3, :to 7, :amount 5}}
{:type :ok, :process 0, :f :transfer, :value {:from 3, :to 7, :amount 5}}
{:type :invoke, :process 0, :f :read, :value nil}
{:type :ok, :process 0, :f :read, :value {3 10, 7 20}}
`
	var written strings.Builder
	h, _, err := Read(strings.NewReader(bank), "bank.edn", ReadOptions{})
	if err == nil {
		err = Write(&written, h, FormatEDN)
	}
	for line := range strings.Lines(bank) {
		if _, value, _ := strings.Cut(line, ":value"); err != nil || !strings.Contains(written.String(), value) {
			t.Errorf("%s is not in (%v):\n%s", value, err, &written)
		}
	}
}
