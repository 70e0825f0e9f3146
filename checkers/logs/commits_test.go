package logs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

func TestConsumerGroups(t *testing.T) {
	commit := func(next int, outcome string) string {
		value := fmt.Sprintf(`["k" %d]`, next)
		return edn("commit", value, outcome, value)
	}
	var sends string
	for offset := range 3 {
		sends += edn("send", fmt.Sprintf(`[[:send "k" %d]]`, 10+offset), "ok", fmt.Sprintf(`[[:send "k" [%d %d]]]`, offset, 10+offset))
	}
	join := edn("subscribe", `["k"]`, "ok", `["k"]`)
	first, second, third := polled(`{"k" [[0 10]]}`), polled(`{"k" [[1 11]]}`), polled(`{"k" [[2 12]]}`)
	rest := polled(`{"k" [[1 11] [2 12]]}`) + commit(3, "ok")
	failedPoll := edn("poll", "[[:poll]]", "fail", "[[:poll]]")

	for name, c := range map[string]struct {
		then      string
		want      consistency.Validity
		anomalies string
	}{
		"each record once":               {first + commit(1, "ok") + rest, consistency.Valid, ""},
		"a repeat without a commit":      {first + join + first + commit(1, "ok") + rest, consistency.Valid, ""},
		"a repeat after a failed commit": {first + commit(1, "fail") + first + commit(1, "ok") + rest, consistency.Valid, ""},
		"a former member is fenced":      {first + commit(1, "ok") + join + first + commit(1, "fail") + rest, consistency.Valid, ""},
		"a commit of part of a poll":     {polled(`{"k" [[0 10] [1 11]]}`) + commit(1, "ok") + rest, consistency.Valid, ""},
		"the group is behind":            {first + commit(1, "ok") + second, consistency.Unknown, ""},

		"an offset is forgotten":            {first + commit(1, "ok") + join + first + commit(1, "ok") + rest, consistency.Invalid, CommittedTwice},
		"an offset is too high":             {first + commit(1, "ok") + join + third, consistency.Invalid, consistency.LostWrite},
		"a failed poll is no excuse for it": {first + commit(1, "ok") + failedPoll + third, consistency.Invalid, consistency.LostWrite},
	} {
		h, _, err := history.Read(strings.NewReader(sends+join+c.then), name, history.ReadOptions{Literal: true})
		if err != nil {
			t.Fatal(err)
		}
		v := verdictOf(t, h)
		if got := strings.Join(names(v), ", "); v.Validity != c.want || got != c.anomalies {
			t.Errorf("%s: got %s (%s): %s; want %s (%s)", name, v.Validity, got, v.Reason, c.want, c.anomalies)
		}
		checkWitnesses(t, v)
	}
}
