package facts

import (
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
)

func TestOnlyTheFaultOfAnIdleDependencyRevealsAStandby(t *testing.T) {
	east := recovery.Route{From: "api", To: "east"}
	bytes := func(level int64, seconds int) []int64 { return slices.Repeat([]int64{level}, seconds) }

	// The traffic stops with a fault of east at 5 s, and comes back with a fault of west at 20 s.
	failover := func() Record {
		var rec Record
		rec.Info.LoadEnd = 30 * time.Second
		rec.Info.Application = &record.Application{Dependencies: []string{"east", "west"}}
		for _, name := range []string{"api", "east", "west"} {
			rec.Info.Roles = append(rec.Info.Roles, record.Role{Name: name, Nodes: []string{name}})
		}
		link := recovery.Link{Route: east, Bytes: slices.Concat(bytes(100, 5), bytes(0, 15), bytes(100, 10))}
		rec.Info.UnderLoad.Traffic = &recovery.Links{All: []recovery.Link{link}}
		rec.History.Strikes = []history.Strike{
			{Nodes: []string{"east"}, State: history.Healed, Began: 5 * time.Second, Start: 5 * time.Second, End: 10 * time.Second},
			{Nodes: []string{"west"}, State: history.Healed, Began: 20 * time.Second, Start: 20 * time.Second, End: 25 * time.Second},
		}
		for second := range 30 {
			rec.History.Pairs = append(rec.History.Pairs, history.Pair{Call: time.Duration(second) * time.Second})
		}
		return rec
	}
	if !hasStandby(failover(), east) {
		t.Error("the failover was not recognized")
	}

	for name, change := range map[string]func(*Record){
		"the traffic stays away": func(rec *Record) { clear(rec.Info.UnderLoad.Traffic.All[0].Bytes[20:]) },
		"the fault hit the user": func(rec *Record) { rec.History.Strikes[1].Nodes = []string{"api"} },
		"the user has restarted": func(rec *Record) {
			rec.Events = []record.Event{{Kind: record.NodeCrashed, Node: "api", At: 21 * time.Second}}
		},
		"both were in use": func(rec *Record) {
			links := rec.Info.UnderLoad.Traffic
			links.All = append(links.All, recovery.Link{Route: recovery.Route{From: "api", To: "west"}, Bytes: bytes(100, 30)})
		},
	} {
		rec := failover()
		change(&rec)
		if hasStandby(rec, east) {
			t.Errorf("%s, but west counts as a standby", name)
		}
	}
}
