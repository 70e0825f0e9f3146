package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// longestVersion is how many characters of a version a report shows. It may be the name of an image.
const longestVersion = 60

// upgradeText says which node ran which version when, or returns "" for a run without an upgrade:
// "from 3.5.17 to 3.6.14: n2 at 3.1s and n1 at 6.4s; not upgraded: n3".
func upgradeText(r harness.Results) string {
	var pairs []string
	nodesOf := map[string][]record.NodeUpgrade{}
	for _, u := range r.Upgrades {
		pair := "from " + layout.Clean(u.From, longestVersion) + " to " + layout.Clean(u.To, longestVersion)
		if nodesOf[pair] == nil {
			pairs = append(pairs, pair)
		}
		nodesOf[pair] = append(nodesOf[pair], u)
	}

	var parts []string
	for _, pair := range pairs {
		var times []string
		for _, u := range upgraded(nodesOf[pair]) {
			times = append(times, layout.Clean(u.Node, 20)+" at "+layout.TimeAt(*u.AtMS))
		}
		parts = append(parts, pair+": "+cmp.Or(prose.And(times), "no node"))
	}
	if left := NotUpgraded(r); len(left) > 0 {
		parts = append(parts, "not upgraded: "+figure.NodeList(left))
	}
	return strings.Join(parts, "; ")
}

// showsWholeUpgrade reports whether the timeline of a finding already has the upgrade of every node.
func showsWholeUpgrade(f harness.Finding, r harness.Results) bool {
	shown := slices.DeleteFunc(figure.ShownEvents(f), func(e harness.Event) bool { return e.Kind != harness.NodeUpgraded })
	return len(shown) == len(r.Upgrades)
}

// upgradeClause continues the summary of a valid run, or returns "".
func upgradeClause(r harness.Results) string {
	switch left := NotUpgraded(r); {
	case len(r.Upgrades) == 0:
		return ""
	case len(left) > 0:
		return fmt.Sprintf("; the upgrade reached only %d of %s", len(r.Upgrades)-len(left), prose.Counted(len(r.Upgrades), "node"))
	}

	var versions []string
	for _, u := range r.Upgrades {
		if to := layout.Clean(u.To, longestVersion); !slices.Contains(versions, to) {
			versions = append(versions, to)
		}
	}
	return "; " + prose.Counted(len(r.Upgrades), "node") + " upgraded to " + prose.And(versions)
}

// upgraded returns the nodes that were upgraded, the earliest first.
func upgraded(all []record.NodeUpgrade) []record.NodeUpgrade {
	done := slices.DeleteFunc(slices.Clone(all), func(u record.NodeUpgrade) bool { return u.AtMS == nil })
	slices.SortStableFunc(done, func(a, b record.NodeUpgrade) int { return cmp.Compare(*a.AtMS, *b.AtMS) })
	return done
}

// NotUpgraded returns the nodes that an upgrade did not reach.
func NotUpgraded(r harness.Results) []string {
	var left []string
	for _, u := range r.Upgrades {
		if u.AtMS == nil {
			left = append(left, u.Node)
		}
	}
	return left
}
