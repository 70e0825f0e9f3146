package logs

import (
	"context"
	"encoding/csv"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// script builds a history of the log k in which no operations overlap. Each line takes a millisecond.
type script struct {
	history.History
	final bool
	node  string
}

func (s *script) call(process int, f string, input any, outcome history.Type, output any) {
	s.Pairs = append(s.Pairs, history.Pair{
		Index: s.Lines, End: s.Lines + 1, Process: process, F: f, Key: "k", Node: s.node, Input: input, Output: output,
		Outcome: outcome, Final: s.final, Call: s.now(), Return: s.now() + time.Millisecond,
	})
	s.Lines += 2
}

func (s *script) now() time.Duration { return time.Duration(s.Lines) * time.Millisecond }

// appendAt appends ten times the offset, at each offset.
func (s *script) appendAt(offsets ...int64) {
	for _, offset := range offsets {
		s.call(0, Append, 10*offset, history.OK, offset)
	}
}

func (s *script) subscribe(process int, from, start int64) {
	s.call(process, Subscribe, from, history.OK, start)
}

// poll delivers the records of appendAt.
func (s *script) poll(process int, offsets ...int64) {
	records := []any{}
	for _, offset := range offsets {
		records = append(records, []int64{offset, 10 * offset})
	}
	s.call(process, Poll, int64(100), history.OK, records)
}

func (s *script) fault(discards bool) {
	s.Strikes = append(s.Strikes, history.Strike{State: history.Healed, Began: s.now(), Start: s.now(), End: s.now() + 1, Discards: discards})
	s.Lines += 2
}

func verdictOf(t testing.TB, h history.History) consistency.Verdict {
	t.Helper()
	v, err := Checker().Check(context.Background(), h)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func names(v consistency.Verdict) []string {
	var all []string
	for _, a := range v.Anomalies {
		all = append(all, a.Name)
	}
	return all
}

// checkWitnesses requires that each witness shows its anomaly by itself, and that it has at most eight operations.
func checkWitnesses(t *testing.T, v consistency.Verdict) {
	t.Helper()
	for _, a := range v.Anomalies {
		again := verdictOf(t, history.History{Pairs: a.Witness})
		if !slices.Contains(names(again), a.Name) || len(a.Witness) > 8 {
			t.Fatalf("the witness of %s shows %q: %s\n%+v", a.Name, names(again), a.Explanation, a.Witness)
		}
		if !slices.Contains(a.Wrong, a.Impossible) || a.Count == 0 {
			t.Fatalf("%s: the example is operation %d and the count is %d, but the wrong operations are %v", a.Name, a.Impossible, a.Count, a.Wrong)
		}
	}
}

func TestStoredHistoriesKeepTheirVerdicts(t *testing.T) {
	file, err := os.Open("testdata/verdicts.tsv")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	table := csv.NewReader(file)
	table.Comma = '\t'
	rows, err := table.ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	for _, row := range rows[1:] {
		t.Run(row[0], func(t *testing.T) {
			h, _, err := history.ReadFile("testdata/"+row[0], history.ReadOptions{Literal: true})
			if err != nil {
				t.Fatal(err)
			}
			if err := Model().Accepts(h); err != nil {
				t.Fatal(err)
			}
			v := verdictOf(t, h)
			if got := strings.Join(names(v), ", "); v.Validity.String() != row[2] || got != row[3] {
				t.Fatalf("got %s (%s): %s; want %s (%s)", v.Validity, got, v.Reason, row[2], row[3])
			}
			checkWitnesses(t, v)
		})
	}
}

// weakerOf lists the guarantees with a validity.
func weakerOf(v consistency.Verdict, want consistency.Validity) string {
	var all []string
	for _, g := range parts {
		if v.Weaker[g] == want {
			all = append(all, string(g))
		}
	}
	return strings.Join(all, " ")
}

func TestGuaranteesAreDecidedSeparately(t *testing.T) {
	// In each, the offsets 1 to 3 have been acknowledged, and process 1 has a final subscription from 1.
	for name, c := range map[string]struct {
		then            func(*script)
		broken, unknown string
	}{
		"complete":              {func(s *script) { s.poll(1, 1, 2, 3) }, "", ""},
		"stalled":               {func(s *script) { s.poll(1, 1, 2); s.poll(1) }, "", "durable"},
		"lost in the middle":    {func(s *script) { s.poll(1, 1, 3) }, "durable gapless", ""},
		"skipped by one reader": {func(s *script) { s.poll(1, 1, 3); s.subscribe(2, 1, 1); s.poll(2, 1, 2, 3) }, "gapless", ""},
		"delivered late":        {func(s *script) { s.poll(1, 1, 3); s.poll(1, 2) }, "in-order", ""},
		"delivered again":       {func(s *script) { s.poll(1, 1, 2, 3); s.poll(1, 2, 3) }, "in-order", ""},
		"resumed after a failure": {func(s *script) {
			s.poll(1, 1)
			s.call(1, Poll, int64(1), history.Fail, nil)
			s.subscribe(1, 2, 2)
			s.poll(1, 2, 3)
		}, "", ""},
		"resumed too late":          {func(s *script) { s.poll(1, 1); s.subscribe(1, 3, 3); s.poll(1, 3) }, "", "durable"},
		"a later marker is unread":  {func(s *script) { s.appendAt(4, 5); s.poll(1, 1, 2, 3, 4) }, "", ""},
		"a marker is skipped":       {func(s *script) { s.appendAt(4, 5); s.poll(1, 1, 2, 3, 5) }, "gapless", "durable"},
		"the tail before a marker":  {func(s *script) { s.appendAt(9); s.poll(1, 1, 9) }, "durable gapless", ""},
		"a failed write is visible": {func(s *script) { s.call(0, Append, int64(40), history.Fail, nil); s.poll(1, 1, 2, 3, 4) }, "definite-errors", ""},
		"each replica has its own record": {func(s *script) {
			s.poll(1, 1, 2, 3)
			s.call(0, Append, int64(99), history.OK, int64(3))
			s.subscribe(2, 3, 3)
			s.call(2, Poll, int64(1), history.OK, []any{[]int64{3, 99}})
		}, "one-order", "durable"},
		"the marker reuses an offset": {func(s *script) {
			s.call(0, Append, int64(99), history.OK, int64(2))
			s.poll(1, 1)
			s.call(1, Poll, int64(1), history.OK, []any{[]int64{2, 99}})
		}, "durable one-order", ""},
	} {
		var s script
		s.appendAt(1, 2, 3)
		s.final = true
		s.subscribe(1, 1, 1)
		c.then(&s)

		v := verdictOf(t, s.History)
		if broken, unknown := weakerOf(v, consistency.Invalid), weakerOf(v, consistency.Unknown); broken != c.broken || unknown != c.unknown {
			t.Errorf("%s: broken %q and unknown %q, want %q and %q (%s)", name, broken, unknown, c.broken, c.unknown, v.Reason)
		}
		if valid := c.broken+c.unknown == ""; valid != (v.Validity == consistency.Valid) {
			t.Errorf("%s: %s: %s", name, v.Validity, v.Reason)
		}
		checkWitnesses(t, v)
	}
}

func TestALateStartNeedsAnExplanation(t *testing.T) {
	const early, late = 1, 2 // a fault comes before the writes, or after them
	for name, c := range map[string]struct {
		retention history.Retention
		fault     int
		discards  bool
		unread    bool
		want      consistency.Validity
	}{
		"a compaction":                    {history.KeepsRecords, late, true, true, consistency.Valid},
		"retention":                       {history.DiscardsRecords, 0, false, true, consistency.Valid},
		"a file whose records were read":  {history.RetentionUnknown, 0, false, false, consistency.Valid},
		"a file whose records nobody saw": {history.RetentionUnknown, 0, false, true, consistency.Unknown},
		"nothing":                         {history.KeepsRecords, 0, false, false, consistency.Unknown},
		"another fault":                   {history.KeepsRecords, late, false, false, consistency.Unknown},
		"a compaction before the writes":  {history.KeepsRecords, early, true, false, consistency.Unknown},
	} {
		s := script{History: history.History{Retention: c.retention}}
		if c.fault == early {
			s.fault(c.discards)
		}
		s.appendAt(1, 2, 3)
		if !c.unread {
			s.subscribe(1, 1, 1)
			s.poll(1, 1, 2, 3)
		}
		if c.fault == late {
			s.fault(c.discards)
		}
		s.final = true
		s.subscribe(2, 1, 3)
		s.poll(2, 3)

		v := verdictOf(t, s.History)
		if v.Validity != c.want || v.Weaker[consistency.Durable] != c.want {
			t.Errorf("%s: %s, and durable is %s; want %s: %s", name, v.Validity, v.Weaker[consistency.Durable], c.want, v.Reason)
		}
		if notes := Model().Unchecked(s.History); len(notes) != 1 || !strings.Contains(notes[0], "a subscription that started late") {
			t.Errorf("%s: a file with this history would get the notes %q", name, notes)
		}
		if c.want == consistency.Unknown && !strings.Contains(v.Reason, "started at offset 3 instead of 1") {
			t.Errorf("%s: the reason is %q", name, v.Reason)
		}
	}
}

func TestAStartThatOmitsNoRecordNeedsNoExplanation(t *testing.T) {
	s := script{History: history.History{Retention: history.KeepsRecords}}
	s.appendAt(500)
	s.subscribe(1, 900, 501) // a server may move a start in the future back to its head
	s.appendAt(600)
	s.poll(1, 600)
	s.final = true
	s.subscribe(2, 1, 500)
	s.poll(2, 500, 600)
	if v := verdictOf(t, s.History); v.Validity != consistency.Valid {
		t.Fatal(v.Validity, v.Reason)
	}
}

func TestOneWrongResponseDoesNotIncriminateOthers(t *testing.T) {
	for name, wrong := range map[string][]int64{PhantomRecord: {15, 7}, consistency.Duplicate: {15, 100}} {
		var s script
		s.appendAt(10, 20)
		s.subscribe(1, 1, 1)
		s.call(1, Poll, int64(3), history.OK, []any{[]int64{10, 100}, wrong, []int64{20, 200}})
		s.subscribe(2, 1, 1)
		s.poll(2, 10, 20)
		if v := verdictOf(t, s.History); !slices.Equal(names(v), []string{name}) || v.Anomalies[0].Count != 1 {
			t.Errorf("%s: got %+v", name, v.Anomalies)
		}
	}
}

func TestEveryWrongNodeHasAProof(t *testing.T) {
	var s script
	s.appendAt(1, 2, 3)
	for i := range 1000 {
		s.node = "n1"
		if i == 777 {
			s.node = "n2"
		}
		s.subscribe(i+1, 1, 1)
		s.poll(i+1, 1, 3)
	}

	a := verdictOf(t, s.History).Anomalies[0]
	onN2 := func(p consistency.Proof) bool { return s.Find(p.Wrong).Node == "n2" }
	if len(a.Wrong) != 1000 || len(a.Proofs) > consistency.MaxProofs || !slices.ContainsFunc(a.Proofs, onN2) {
		t.Fatalf("%d wrong operations and %d proofs; one on n2: %t", len(a.Wrong), len(a.Proofs), slices.ContainsFunc(a.Proofs, onN2))
	}
}

func TestAnExampleShowsOnlyTheRecordsThatMatter(t *testing.T) {
	s := script{node: "n1"}
	s.appendAt(1, 2, 3, 4, 5, 6)
	s.node = "n2"
	s.subscribe(1, 1, 1)
	s.poll(1, 1, 2, 5, 6)

	a := verdictOf(t, s.History).Anomalies[0]
	const want = "A subscription to log k on n2 skipped 2 records, starting with 30 at offset 3. " +
		"It delivered 20 at offset 2 and then 50 at offset 5, although offset 3 was acknowledged by n1."
	if a.Explanation != want || a.Summary != "2 records were skipped by a subscription" || len(a.Witness) != 4 {
		t.Errorf("%s\n%s\n%+v", a.Summary, a.Explanation, a.Witness)
	}
	if did := a.Focus.Did[a.Impossible]; did != "delivered 20 at offset 2, then 50 at offset 5" {
		t.Errorf("the wrong poll %s", did)
	}
}

func TestMalformedHistoriesAreNotJudged(t *testing.T) {
	for want, then := range map[string]func(*script){
		"must be unique":            func(s *script) { s.appendAt(1) },
		"must be a positive":        func(s *script) { s.call(0, Append, "a", history.OK, int64(2)) },
		"must be an integer offset": func(s *script) { s.call(0, Append, int64(5), history.OK, nil) },
		"must be integer offsets":   func(s *script) { s.call(1, Subscribe, int64(1), history.OK, nil) },
		"[offset value] pairs":      func(s *script) { s.call(1, Poll, int64(1), history.OK, []int64{1, 10}) },
		"one line per operation":    func(s *script) { s.call(1, Poll, []any{[]int64{1, 10}}, history.OK, []any{[]int64{1, 10}}) },
		"a key in every operation":  func(s *script) { s.poll(1, 1); s.Pairs[1].Key = "" },
		"the function must be":      func(s *script) { s.call(1, "read", nil, history.OK, nil) },
	} {
		var s script
		s.appendAt(1)
		then(&s)
		if _, err := Checker().Check(context.Background(), s.History); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestAnInterruptedCheckIsUnknown(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if v, err := Checker().Check(ctx, simulate(1, 200).History()); err != nil || v.Validity != consistency.Unknown {
		t.Fatal(v.Validity, err)
	}
}

func TestPower(t *testing.T) {
	powerOf := func(h history.History) map[string]float64 {
		v := verdictOf(t, h)
		if v.Validity != consistency.Valid {
			t.Fatal(v.Reason)
		}
		return v.Power(context.Background(), h).Noticed
	}

	full := powerOf(simulate(1, 2000).History())
	for _, kind := range []string{consistency.LostWrite, consistency.Duplicate, SkippedRecord} {
		if full[kind] < 0.9 {
			t.Errorf("the power for a %s is %v in a log that was read", kind, full[kind])
		}
	}

	// Nine tenths of this log are compacted before anybody reads them.
	var s script
	for offset := range int64(50) {
		s.appendAt(offset + 1)
	}
	s.fault(true)
	s.final = true
	s.appendAt(51)
	s.subscribe(1, 1, 46)
	s.poll(1, 46, 47, 48, 49, 50, 51)
	if got := powerOf(s.History)[consistency.LostWrite]; got != 0.1 {
		t.Errorf("the power for a lost write is %v, want 0.1", got)
	}
}

func TestALogThatTheFinalReadsNeverReachedIsUnknown(t *testing.T) {
	var s script
	s.appendAt(1)
	s.subscribe(1, 1, 1)
	s.poll(1, 1)
	for i := range s.Pairs {
		s.Pairs[i].Key = "unread"
	}
	s.appendAt(1)
	s.final = true
	s.subscribe(2, 1, 1)
	s.poll(2, 1)

	if v := verdictOf(t, s.History); weakerOf(v, consistency.Unknown) != "durable" || !strings.Contains(v.Reason, "log unread") {
		t.Errorf("%s: %s", v.Validity, v.Reason)
	}
}
