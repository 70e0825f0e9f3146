package logs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// edn returns an operation of process 1 as Jepsen writes it.
func edn(f, input, outcome, output string) string {
	return fmt.Sprintf("{:type :invoke, :process 1, :f :%s, :value %s}\n{:type :%s, :process 1, :f :%s, :value %s}\n", f, input, outcome, f, output)
}

func sent(key, offset, value int) string {
	return edn("send", fmt.Sprintf("[[:send %d %d]]", key, value), "ok", fmt.Sprintf("[[:send %d [%d %d]]]", key, offset, value))
}

func polled(byKey string) string { return edn("poll", "[[:poll]]", "ok", "[[:poll "+byKey+"]]") }

func TestKafka(t *testing.T) {
	// Key 5 has the values 0, -1 and 2 at the offsets 0, 2 and 4, and key 6 has the value 0.
	sends := sent(5, 0, 0) + sent(5, 2, -1) + sent(5, 4, 2) + sent(6, 0, 0)
	assign, subscribe := edn("assign", "[5 6]", "ok", "[5 6]"), edn("subscribe", "[5 6]", "ok", "[5 6]")
	all, first, last := polled("{5 [[0 0] [2 -1] [4 2]], 6 [[0 0]]}"), polled("{5 [[0 0]]}"), polled("{5 [[4 2]]}")
	txn := edn("txn", "[[:send 6 1] [:poll]]", "ok", "[[:send 6 [1 1]] [:poll {}]]")
	indeterminate := edn("txn", "[[:send 5 7] [:send 6 8]]", "info", "[[:send 5 [5 7]] [:send 6 [1 8]]]")
	timeout := edn("poll", "[[:poll]]", "info", "[[:poll]]")
	seek := edn("assign", "[5 6], :seek-to-beginning? true", "ok", "[5 6]")

	for name, c := range map[string]struct {
		then      string
		want      consistency.Validity
		anomalies string
		unchecked string
	}{
		"several keys":            {assign + polled("{}") + all, consistency.Valid, "", "committed offsets"},
		"an assign rewinds":       {assign + all + assign + first, consistency.Valid, "", ""},
		"an assign skips":         {assign + all + assign + first + assign + last, consistency.Valid, "", ""},
		"a crash rewinds":         {assign + all + edn("crash", "nil", "info", "nil") + first, consistency.Valid, "", ""},
		"a failed poll rewinds":   {assign + all + edn("poll", "[[:poll]]", "fail", "[[:poll]]") + first, consistency.Valid, "", ""},
		"a debug operation":       {assign + all + edn("debug-topic-partitions", "[5]", "ok", "{5 {:leader 1}}"), consistency.Valid, "", ""},
		"a rebalance":             {subscribe + all + first + last, consistency.Valid, "", "rebalance"},
		"a gap within a poll":     {subscribe + all + polled("{5 [[0 0] [4 2]]}"), consistency.Invalid, SkippedRecord, ""},
		"a gap between polls":     {subscribe + all + assign + first + last, consistency.Invalid, SkippedRecord, ""},
		"a repeat between polls":  {assign + all + first, consistency.Invalid, SubscriptionWentBack, ""},
		"unread records":          {assign + first, consistency.Unknown, "", ""},
		"a send without offset":   {assign + all + edn("send", "[[:send 6 1]]", "ok", "[[:send 6 [nil 1]]]"), consistency.Unknown, "", ""},
		"an indeterminate send":   {assign + all + edn("send", "[[:send 6 1]]", "info", "[[:send 6 1]]") + polled("{6 [[3 1]]}"), consistency.Valid, "", ""},
		"a failed send":           {assign + all + edn("send", "[[:send 6 1]]", "fail", "[[:send 6 1]]") + polled("{6 [[3 1]]}"), consistency.Invalid, AbortedRead, ""},
		"a transaction":           {assign + all + txn + polled("{6 [[1 1]]}"), consistency.Valid, "", ""},
		"a transaction's records": {assign + all + txn + polled("{6 [[1 1] [2 1]]}"), consistency.Invalid, consistency.Duplicate, ""},

		"no poll returns a record":                       {assign + first + assign + last, consistency.Invalid, consistency.LostWrite, ""},
		"a poll without a response may have returned it": {assign + first + timeout + last, consistency.Unknown, "", ""},
		"a failed poll returned it":                      {assign + first + edn("poll", "[[:poll]]", "fail", "[[:poll {5 [[2 -1]], 6 [[0 0]]}]]") + last, consistency.Valid, "", ""},
		"a seek shows the loss":                          {assign + first + timeout + seek + polled("{5 [[0 0] [4 2]]}"), consistency.Invalid, consistency.LostWrite, ""},
		"a loss after the delivery":                      {assign + all + seek + last, consistency.Invalid, consistency.LostWrite, ""},
		"a seek that stops early":                        {assign + all + seek + first, consistency.Valid, "", ""},
		"another seek finds the records":                 {seek + last + seek + all, consistency.Invalid, SkippedRecord, ""},

		"an unseen transaction":     {assign + all + indeterminate, consistency.Valid, "", "interleave"},
		"a whole transaction":       {assign + all + indeterminate + polled("{5 [[5 7]], 6 [[1 8]]}"), consistency.Valid, "", ""},
		"half a transaction so far": {assign + all + indeterminate + polled("{5 [[5 7]]}"), consistency.Unknown, "", ""},
		"a torn transaction":        {assign + all + indeterminate + sent(6, 2, 9) + polled("{5 [[5 7]], 6 [[2 9]]}"), consistency.Invalid, consistency.LostWrite, ""},
		"sends out of order":        {edn("txn", "[[:send 6 7] [:send 6 8]]", "ok", "[[:send 6 [2 7]] [:send 6 [1 8]]]"), consistency.Invalid, OffsetWentBack, ""},
		"a poll of its own send":    {assign + all + edn("txn", "[[:send 6 1] [:poll]]", "ok", "[[:send 6 [1 1]] [:poll {6 [[1 1]]}]]"), consistency.Invalid, precommittedRead, ""},
	} {
		h, _, err := history.Read(strings.NewReader(sends+c.then), name, history.ReadOptions{Literal: true})
		if err != nil {
			t.Fatal(err)
		}
		v := verdictOf(t, h)
		if got := strings.Join(names(v), ", "); v.Validity != c.want || got != c.anomalies {
			t.Errorf("%s: got %s (%s): %s; want %s (%s)", name, v.Validity, got, v.Reason, c.want, c.anomalies)
		}
		if notes := strings.Join(Model().Unchecked(h), "\n"); !strings.Contains(notes, c.unchecked) {
			t.Errorf("%s: the notes do not mention %s: %s", name, c.unchecked, notes)
		}
		checkWitnesses(t, v)
	}
}

func TestMalformedKafkaResultsAreNotJudged(t *testing.T) {
	for want, text := range map[string]string{
		"offsets must be integers": edn("send", "[[:send 1 2]]", "ok", "[[:send 1 [:a 2]]]"),
		"the same sends and polls": edn("txn", "[[:send 1 2] [:poll]]", "ok", "[[:send 1 [0 2]]]"),
		"as its invocation":        edn("send", "[[:send 1 2]]", "ok", "[[:send 1 [0 3]]]"),
		"what each poll returned":  edn("poll", "[[:poll]]", "ok", "[[:poll]]"),
		"[offset value] pairs":     edn("poll", "[[:poll]]", "fail", "[[:poll {1 [2]}]]"),
	} {
		h, _, err := history.Read(strings.NewReader(text), "history", history.ReadOptions{Literal: true})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Checker().Check(t.Context(), h); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestOtherHistoriesAreNotTakenForLogs(t *testing.T) {
	for _, text := range []string{
		edn("txn", "[[:append 1 2] [:r 1 nil]]", "ok", "[[:append 1 2] [:r 1 [2]]]"),
		edn("txn", "[]", "ok", "[]"),
		edn("append", "1", "ok", "1"),
	} {
		h, _, err := history.Read(strings.NewReader(text), "history", history.ReadOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if Model().Accepts(h) == nil {
			t.Errorf("accepted:\n%s", text)
		}
	}
}

func TestNothingIsPlantedInTheSecondLogOfAWrongPoll(t *testing.T) {
	file := filepath.Join(t.TempDir(), "history.edn")
	if err := os.WriteFile(file, []byte(polled("{5 [[0 1]], 6 [[0 1] [1 2] [2 3]]}")), 0o600); err != nil {
		t.Fatal(err)
	}
	h, _, err := history.ReadFile(file, history.ReadOptions{Literal: true})
	if err != nil {
		t.Fatal(err)
	}
	if v := verdictOf(t, h); v.Validity != consistency.Invalid || len(v.Plant(0)) > 0 {
		t.Errorf("%s, and %d violations can be planted", v.Validity, len(v.Plant(0)))
	}
}
