package harness

import (
	"slices"
)

// ClientsOnAllMembers is the [CoverageRule] that is not met if some members of the cluster had no clients, by a mistake in the plan.
const ClientsOnAllMembers = "clients used every member of the cluster"

// judgeMembers adds an unmet rule for a [MembersUnused] event. The rule comes first, because no longer or repeated run can meet it.
func (res *Results) judgeMembers(events []Event) {
	if i := slices.IndexFunc(events, func(e Event) bool { return e.Kind == MembersUnused }); i >= 0 {
		res.Coverage = slices.Insert(res.Coverage, 0, CoverageRule{Rule: ClientsOnAllMembers, Detail: events[i].Text})
	}
}
