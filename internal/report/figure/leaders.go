package figure

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// Leadership is a period during which a node was the most recently elected leader of its role or shard. Nodes do not report that they
// step down, so it includes the election of the successor.
type Leadership struct {
	Node     string  // as recorded: clean it before showing it
	Role     string  // "" in a cluster without roles
	Term     uint64  // 0 if unknown; From is then the time of a poll, and up to pollMS late
	From, To float64 // in milliseconds; From is negative before the load, and To is +Inf if the leadership never ended
}

const (
	pollMS        = 500                  // the interval at which the harness polls for leaders
	pollTimeout   = time.Second          // how old the result of a poll can be
	samePollLimit = 5 * time.Millisecond // the longest time between two events of one poll
)

// LeadershipsOf returns the leaderships of a run in the order in which they began. A leadership ends when the node's process exits,
// when the node is elected again, or when another node of its role replaces it. Leaderships overlap if the nodes have different roles,
// lead different shards, or claim the same term.
func LeadershipsOf(events []harness.Event, roles harness.Roles) []Leadership {
	var all []Leadership
	var current []int                    // indexes into all
	exited := map[string]time.Duration{} // when each node that is down exited
	untracked := untrackedRoles(events, roles)
	end := func(at time.Duration, ends func(Leadership) bool) {
		current = slices.DeleteFunc(current, func(i int) bool {
			if !ends(all[i]) {
				return false
			}
			all[i].To = max(layout.Milliseconds(at), all[i].From)
			return true
		})
	}

	for _, e := range events {
		ofNode := func(l Leadership) bool { return l.Node == e.Node }
		switch {
		case e.Kind == harness.NodeStarted:
			delete(exited, e.Node)
		case isExit(e):
			exited[e.Node] = e.At
			end(e.At, ofNode)
		case e.Kind == harness.NodeLeads:
			role := roles.Of(e.Node).Name
			end(e.At, func(l Leadership) bool { return ofNode(l) || l.Role == role && !untracked[role] && replaces(e, l) })
			current = append(current, len(all))
			all = append(all, Leadership{Node: e.Node, Role: role, Term: e.Term, From: layout.Milliseconds(e.At), To: math.Inf(1)})

			// A poll that was under way when the node exited can still name the node.
			if at, down := exited[e.Node]; down && e.At-at <= pollTimeout {
				end(e.At, ofNode)
			}
		}
	}
	return all
}

// replaces reports whether an election ends the leadership of another node of the same role.
func replaces(election harness.Event, l Leadership) bool {
	if election.Term > 0 && l.Term >= election.Term {
		return false
	}
	return !strings.Contains(","+election.OtherLeaders+",", ","+l.Node+",")
}

func isExit(e harness.Event) bool {
	return e.Kind == harness.NodeStopped || e.Kind == harness.NodeCrashed || e.Kind == harness.NodeKilled
}

// untrackedRoles returns the roles in which one poll found several leaders, but whose events lack [harness.Event].OtherLeaders because
// an older capsize recorded them. Their elections do not say which leader they replace.
func untrackedRoles(events []harness.Event, roles harness.Roles) map[string]bool {
	untracked := map[string]bool{}
	previous := map[string]harness.Event{} // by role
	for _, e := range events {
		if e.Kind != harness.NodeLeads || e.Term > 0 || e.OtherLeaders != "" {
			continue
		}
		role := roles.Of(e.Node).Name
		if before, ok := previous[role]; ok && before.Node != e.Node && e.At-before.At <= samePollLimit {
			untracked[role] = true
		}
		previous[role] = e
	}
	return untracked
}
