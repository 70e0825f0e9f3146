package runreport

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

const (
	// rareSuccess is the number of operations per success above which operations almost never succeed.
	rareSuccess = 20
	// fewSuccesses is the number of successes below which a failed precondition, such as that of a cas, counts as an error too.
	fewSuccesses = 5
	// manyIndeterminate is the fraction of indeterminate operations above which they explain an inconclusive run.
	manyIndeterminate = 0.2

	maxErrorSteps = 3
)

// errorSteps explains an inconclusive run by the errors of its operations, if there were many.
func errorSteps(in figure.Input) []step {
	if in.Info.Schema == "" {
		return nil
	}
	if steps := failingKindSteps(in); len(steps) > 0 {
		return steps
	}
	ofNodes := "operations " + history.Endpoint{Node: "%s", Routed: in.Info.Routed}.On()
	if steps := failingSteps(in, func(p *history.Pair) string { return p.Node }, ofNodes); len(steps) > 0 {
		return steps
	}

	ops := in.Results.Ops
	share := float64(ops.Info) / float64(max(ops.Total, 1))
	if share <= manyIndeterminate {
		return nil
	}
	cause := causeOf(in, func(p *history.Pair) bool { return p.Outcome == history.Info })
	return []step{{Text: prose.Percent(share) + " of the operations were indeterminate" + cause, advice: timeoutAdvice}}
}

// failingKindSteps says which kinds of operation never or almost never succeeded, and why. That matters whatever the verdict is.
func failingKindSteps(in figure.Input) []step {
	if in.Info.Schema == "" { // a history from elsewhere does not mark failed preconditions
		return nil
	}
	return failingSteps(in, func(p *history.Pair) string { return p.F }, "%s operations")
}

// opGroup counts the operations of one kind or of one node.
type opGroup struct {
	name                string
	total, ok, answered int
}

// failing reports whether a longer run would only repeat the group's errors.
func (g opGroup) failing() bool {
	switch {
	case g.total < rareSuccess:
		return g.answered == 0
	case g.ok < fewSuccesses:
		return g.ok*rareSuccess < g.total
	}
	return g.answered*rareSuccess < g.total
}

// groupOps counts the operations that have ended, in the order in which the groups first appear. One that its client aborted on purpose
// was not meant to succeed, so it is left out.
func groupOps(h history.History, nameOf func(*history.Pair) string) []*opGroup {
	var groups []*opGroup
	byName := map[string]*opGroup{}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if p.End < 0 || p.Abandoned {
			continue
		}
		g := byName[nameOf(p)]
		if g == nil {
			g = &opGroup{name: nameOf(p)}
			byName[g.name] = g
			groups = append(groups, g)
		}

		g.total++
		if p.Outcome == history.OK {
			g.ok++
		}
		if p.Answered() {
			g.answered++
		}
	}
	return groups
}

// failingSteps returns a step for the failing groups of each cause. The subject is a format for the names of the groups.
func failingSteps(in figure.Input, nameOf func(*history.Pair) string, subject string) []step {
	const maxGroups = 12 // each takes a pass over the history
	groups := slices.DeleteFunc(groupOps(in.History, nameOf), func(g *opGroup) bool { return !g.failing() })

	var causes []string
	byCause := map[string][]*opGroup{}
	for _, g := range groups[:min(len(groups), maxGroups)] {
		cause := causeOf(in, func(p *history.Pair) bool { return p.Outcome != history.OK && nameOf(p) == g.name })
		if byCause[cause] == nil {
			causes = append(causes, cause)
		}
		byCause[cause] = append(byCause[cause], g)
	}

	var steps []step
	for _, cause := range causes[:min(len(causes), maxErrorSteps)] {
		steps = append(steps, step{Text: successText(byCause[cause], subject) + cause, advice: timeoutAdvice})
	}
	return steps
}

// successText returns a clause such as "0 of 703 write and cas operations succeeded".
func successText(groups []*opGroup, subject string) string {
	var names []string
	ok, total := 0, 0
	for _, g := range groups {
		names = append(names, layout.Clean(g.name, 40))
		ok += g.ok
		total += g.total
	}
	slices.Sort(names)
	return fmt.Sprintf("%s of %s %s succeeded", prose.Number(ok), prose.Number(total), fmt.Sprintf(subject, prose.And(names)))
}

var timeoutAdvice = remedy.Textf("; most timed out, so try a longer %s or a lower %s", remedy.Set("op-timeout"), remedy.Set("rate"))

// causeOf returns a clause about some unsuccessful operations, beginning with a semicolon. A longer timeout helps only if they timed out.
// Otherwise the cause is not known, so the clause quotes their most frequent error. It is "" if they have none.
func causeOf(in figure.Input, selected func(*history.Pair) bool) string {
	timeouts, others := 0, 0
	counts := map[string]int{}
	frequent := ""
	for i := range in.History.Pairs {
		p := &in.History.Pairs[i]
		switch {
		case p.End < 0 || p.Abandoned || !selected(p):
		case latency.TimedOut(p, in.Info.OpTimeout):
			timeouts++
		case p.Error != "":
			others++
			counts[p.Error]++
			if counts[p.Error] > counts[frequent] {
				frequent = p.Error
			}
		}
	}

	switch {
	case timeouts > others:
		return timeoutAdvice.String()
	case frequent != "":
		return `; the most frequent error was "` + figure.ErrorText(frequent) + `"`
	}
	return ""
}
