package harness

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// TestAnEarlierRunTellsWhenToStrike has a run with a fault from 1 s to 2 s, and new leaders at 1.5 s, 3 s and 5 s.
func TestAnEarlierRunTellsWhenToStrike(t *testing.T) {
	f := actingFault{name: "f"}
	first := Strike{At: sec, For: sec, Fault: f}
	before := func(when string) Strike { return Strike{At: 2 * sec, For: sec, Fault: f, When: trigger(t, when)} }
	for name, c := range map[string]struct {
		schedule [][]Strike
		want     []time.Duration // of each lane's last strike
	}{
		"not while the one before it is on": {[][]Strike{{first, before("1ms before leader changes")}}, []time.Duration{2999 * ms}},
		"any other event":                   {[][]Strike{{before("1ms before f ends")}}, []time.Duration{1999 * ms}},
		"before the same event":             {[][]Strike{{before("1ms before n1 leads")}, {before("2ms before leader changes")}}, []time.Duration{1499 * ms, 1498 * ms}},
		"before a later event":              {[][]Strike{{before("1ms before n1 leads")}, {before("1ms before n2 leads")}}, []time.Duration{1499 * ms, 0}},
		"no such event":                     {[][]Strike{{before("1ms before n3 leads")}}, []time.Duration{5 * sec}},
		"not known before another one":      {[][]Strike{{before("1ms before n3 leads"), before("1ms before n1 leads")}}, []time.Duration{0}},
		"after the run":                     {[][]Strike{{{At: 8 * sec, For: sec, Fault: f, When: trigger(t, "1ms before n3 leads")}}}, []time.Duration{0}},
	} {
		run := Recorded{Info: RunInfo{TimeLimit: 10 * sec, Nodes: []string{"n1", "n2"}}}
		for _, e := range []Event{{At: 1500 * ms, Node: "n1"}, {At: 3 * sec, Node: "n2"}, {At: 5 * sec, Node: "n1"}} {
			e.Kind = NodeLeads
			run.Events = append(run.Events, e)
		}
		for _, lane := range append(c.schedule, []Strike{first}) {
			for _, s := range lane {
				recorded := history.Strike{Fault: "f", State: history.Planned}
				if s.When == (Trigger{}) {
					recorded.State, recorded.Start, recorded.End = history.Healed, sec, 2*sec
				}
				run.History.Strikes = append(run.History.Strikes, recorded)
			}
		}
		found, some := run.Foresee(c.schedule), false
		for i, lane := range c.schedule {
			due := lane[len(lane)-1].Due
			if next := lane[len(lane)-1].Next; due == 1499*ms && next != 1 {
				t.Errorf("%s: lane %d strikes before node %d leads, expected n1", name, i, next)
			}
			if due != c.want[i] {
				t.Errorf("%s: lane %d strikes at %v, expected %v", name, i, due, c.want[i])
			}
			for _, s := range lane {
				some = some || s.Due != 0
			}
		}
		if found != some {
			t.Errorf("%s: there is another run to make: %v", name, found)
		}
	}
}
