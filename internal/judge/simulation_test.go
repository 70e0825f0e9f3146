package judge

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

func TestOnlyTheFindingsAfterARefusedCallAreUnconfirmed(t *testing.T) {
	refusal := record.Event{At: 2 * time.Second, Kind: record.CallRefused, Node: "n1", Text: "n1 used O_TMPFILE"}
	for name, c := range map[string]struct {
		findings               []time.Duration
		confirmed, unconfirmed int
		want                   consistency.Validity
	}{
		"no finding":     {nil, 0, 0, consistency.Valid},
		"before":         {[]time.Duration{time.Second}, 1, 0, consistency.Invalid},
		"after":          {[]time.Duration{3 * time.Second}, 0, 1, consistency.Unknown},
		"without a time": {[]time.Duration{0}, 0, 1, consistency.Unknown},
		"both":           {[]time.Duration{3 * time.Second, time.Second}, 1, 1, consistency.Invalid},
	} {
		rec := facts.Record{Events: []record.Event{refusal}}
		for i, at := range c.findings {
			rec.Events = append(rec.Events, record.Event{At: at, Kind: record.NodeCrashed, Node: "n2", Text: fmt.Sprint("exit status ", i+1)})
		}
		j := judged(t, rec)

		if j.Decision.Verdict != c.want || len(j.Findings) != c.confirmed || len(j.Unconfirmed) != c.unconfirmed {
			t.Errorf("%s: got %v with the findings %+v and the unconfirmed %+v", name, j.Decision.Verdict, j.Findings, j.Unconfirmed)
		}
		if isMentioned := len(j.Account.Notes)+len(j.State.Outcome.Unsimulated) > 0; isMentioned != (c.unconfirmed > 0) {
			t.Errorf("%s: the notes are %q, and the unsimulated events %+v", name, j.Account.Notes, j.State.Outcome.Unsimulated)
		}
	}
}

func TestARefusedCallIsNamedIfOperationsFailedInAnInconclusiveRun(t *testing.T) {
	refusal := record.Event{Kind: record.CallRefused, Text: "n1 used O_TMPFILE"}
	for _, c := range []struct {
		succeeded             int
		isConclusive, isNamed bool
	}{{succeeded: 5, isNamed: true}, {succeeded: 5, isConclusive: true}, {succeeded: 10}} {
		rec := facts.Record{Events: []record.Event{refusal}}
		if !c.isConclusive {
			rec.Events = append(rec.Events, record.Event{Kind: record.MembersUnused})
		}
		rec.History.Pairs = slices.Repeat([]history.Pair{{Outcome: history.Fail}}, 10)
		for i := range c.succeeded {
			rec.History.Pairs[i].Outcome = history.OK
		}
		j := judged(t, rec)
		if slices.Contains(j.Account.Notes, refusal.Text) != c.isNamed {
			t.Errorf("%+v: the notes are %q", c, j.Account.Notes)
		}
	}
}
