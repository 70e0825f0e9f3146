package facts

import (
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// Situation is something that a replicated system must have been through, before a pass means that it survives the
// usual failures. nemesis.Standard plans the faults, and the record says whether they got there.
type Situation struct {
	Name string
	// Leaderless is the name in a cluster that names no leader, where each member has its turn. It is "" if the
	// situation is not about the leader.
	Leaderless string

	isFault    func(history.Strike) bool
	hitsAll    bool // at once
	hitsEach   bool // in any order
	needsHeir  bool // another member became the leader during the fault
	isRuledOut func(Record) bool
}

// Situations is the standard for the members of a cluster that serve its clients.
var Situations = []Situation{
	{
		Name: "a power loss of all nodes", hitsAll: true,
		isFault:    func(s history.Strike) bool { return s.Effects.LosesPower() },
		isRuledOut: func(rec Record) bool { return rec.Info.ManualRecovery != "" },
	},
	{
		Name: "a failover from an isolated leader", Leaderless: "the isolation of each node", needsHeir: true,
		isFault: func(s history.Strike) bool { return s.Effects.Partitions },
	},
	{
		Name: "a crash of the leader", Leaderless: "a crash of each node",
		isFault: func(s history.Strike) bool {
			return s.Effects.Restarts && !s.Effects.Stops && !s.Effects.Moves && len(s.Nodes) == 1
		},
	},
	{
		Name: "a pause of the leader", Leaderless: "a pause of each node",
		isFault: func(s history.Strike) bool { return s.Effects.Pauses },
	},
	{Name: "packet loss", isFault: func(s history.Strike) bool { return s.Effects.LosesPackets }},
	{Name: "a rolling restart", hitsEach: true, isFault: func(s history.Strike) bool { return s.Effects.Stops }},
	{
		Name: "new addresses", isFault: func(s history.Strike) bool { return s.Effects.Moves },
		isRuledOut: func(rec Record) bool {
			return slices.ContainsFunc(rec.History.Strikes, func(s history.Strike) bool { return s.RuledOut })
		},
	},
}

// UnreachedSituations returns the names of the situations that apply to a cluster, and that the run did not reach. A
// fault counts only if it took effect and its damage could have been seen.
func (f *Facts) UnreachedSituations() (names []string) {
	members := f.Info.ServingNodes()
	if len(members) < 2 || f.Info.Application != nil {
		return nil
	}
	elections := slices.DeleteFunc(f.EventsOf(record.NodeLeads), func(e record.Event) bool {
		return !slices.Contains(members, e.Node)
	})

	for _, situation := range Situations {
		var strikes []history.Strike
		for i, s := range f.History.Strikes {
			if s.Struck() && s.TookEffect && f.Exposures()[i].unmetPrerequisite(s) == "" && situation.isFault(s) {
				strikes = append(strikes, s)
			}
		}
		if situation.Leaderless != "" && len(elections) == 0 {
			situation = Situation{Name: situation.Leaderless, hitsEach: true}
		}
		if !situation.isAmong(strikes, members, elections) &&
			(situation.isRuledOut == nil || !situation.isRuledOut(f.Record)) {
			names = append(names, situation.Name)
		}
	}
	return names
}

func (situation Situation) isAmong(strikes []history.Strike, members []string, elections []record.Event) bool {
	if situation.hitsEach {
		return !slices.ContainsFunc(members, func(member string) bool {
			return !slices.ContainsFunc(strikes, func(s history.Strike) bool {
				return slices.Contains(s.Nodes, member)
			})
		})
	}
	return slices.ContainsFunc(strikes, func(s history.Strike) bool {
		isHit := func(node string) bool { return slices.Contains(s.Nodes, node) }
		isHeir := func(e record.Event) bool { return e.At > s.Began && e.At <= s.Heal && !isHit(e.Node) }
		switch {
		case situation.hitsAll:
			return !slices.ContainsFunc(members, func(member string) bool { return !isHit(member) })
		case situation.Leaderless == "":
			return slices.ContainsFunc(members, isHit)
		}
		return slices.ContainsFunc(leadersAt(s.Start, elections), isHit) &&
			(!situation.needsHeir || slices.ContainsFunc(elections, isHeir))
	})
}

// leadersAt returns the winner of the latest election before a time, and the leaders of other shards.
func leadersAt(at time.Duration, elections []record.Event) []string {
	for _, e := range slices.Backward(elections) {
		if e.At <= at {
			return append(strings.Split(e.OtherLeaders, ","), e.Node)
		}
	}
	return nil
}
