package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/prose"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// enoughOK is how many operations of a kind must have succeeded for that kind to count as tested.
const enoughOK = 5

// coverage checks whether a run did what it was to do, as far as [PowerOf] cannot tell. A foreign history was to do
// nothing, and the rules about faults apply only if some were planned.
func coverage(rec facts.Record) []CoverageRule {
	if rec.Info.Schema == "" {
		return []CoverageRule{}
	}
	c := &coverer{rec: rec, kinds: map[string]int{}, nodes: map[string]int{}}
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.Outcome == history.OK && !p.Recovery {
			c.kinds[p.F]++
			if !p.Final {
				c.nodes[p.Node]++
			}
		}
	}
	if by := killed(rec); by != "" {
		c.rule(onlyOurKills, false, "something other than capsize killed %s", by)
	}
	if unread := unreadLogs(rec.Events); unread != "" {
		c.rule("every log was searched for failures", false, "capsize could not search the log of %s", unread)
	}
	c.everyKind()
	c.everyNode()
	c.regionDelay()
	c.faults()
	c.end()
	c.enoughSpace()
	return c.rules
}

// onlyOurKills is the first rule that is not met if something else killed nodes, which is then why nobody had an answer.
const onlyOurKills = "no node was killed by anything other than capsize"

type coverer struct {
	rec   facts.Record
	kinds map[string]int // operations that succeeded, by function
	nodes map[string]int // those of the load, by node
	rules []CoverageRule
}

// rule adds a condition. If it is not met, the detail is a clause that says so, because it becomes the reason of the verdict.
func (c *coverer) rule(rule string, met bool, detail string, args ...any) {
	c.rules = append(c.rules, CoverageRule{Rule: rule, Met: met, Detail: fmt.Sprintf(detail, args...)})
}

func (c *coverer) everyKind() {
	var enough, few []string
	for _, kind := range c.rec.Info.Kinds {
		if n := c.kinds[kind]; n >= enoughOK {
			enough = append(enough, fmt.Sprintf("%s succeeded %s times", kind, Number(n)))
		} else {
			few = append(few, fmt.Sprintf("%s succeeded %s", kind, Counted(n, "time")))
		}
	}
	const rule = rulename.EnoughOperations
	switch {
	case len(c.rec.History.Pairs) == 0:
		c.rule(rule, false, "no operation was invoked")
	case len(few) > 0:
		c.rule(rule, false, "too few operations succeeded: %s, but each type of operation must succeed at least %d times",
			strings.Join(few, " and "), enoughOK)
	default:
		c.rule(rule, true, "%s", cmp.Or(strings.Join(enough, ", "), Counted(len(c.rec.History.Pairs), "operation")))
	}
}

func (c *coverer) everyNode() {
	serving := c.rec.Info.ServingNodes()
	var silent []string
	for _, n := range serving {
		if c.nodes[n] == 0 {
			silent = append(silent, n)
		}
	}
	if len(silent) > 0 {
		c.rule(rulename.EveryNode, false, "no operation succeeded %s", facts.EndpointOf(c.rec.Info, Listed(silent, 9)).On())
		return
	}

	nodes := prose.SomeOf(len(serving), len(serving), "node")
	if len(serving) < len(c.rec.Info.Nodes) {
		nodes += " with clients"
	}
	c.rule(rulename.EveryNode, len(serving) > 0, "operations succeeded on %s", nodes)
}

// faults requires that at least one fault had an effect while operations were pending. See also [Results.judgeIdleFaults].
func (c *coverer) faults() {
	strikes := c.rec.History.Strikes
	if len(strikes) == 0 {
		return
	}
	effective := facts.EffectiveFaults(c.rec.History)
	if len(effective) == 0 {
		c.rule(rulename.SomeFault, false, "no fault took effect: %s", facts.ListIdle(facts.IdleFaults(c.rec)))
		return
	}
	worked := 0
	for _, n := range effective {
		worked += n
	}
	c.rule(rulename.SomeFault, true, "%s took effect", Counted(worked, "fault"))
}

// end requires that the replicas had caught up, and that the final reads got to every key. See also [Results.judgeRecovery].
func (c *coverer) end() {
	if len(c.rec.History.Strikes) > 0 && !c.rec.Info.Recovered {
		c.rule(rulename.Recovered, false, "the cluster did not recover in time for the final reads")
	}
	if skipped := facts.SkippedKeys(c.rec); len(skipped) > 0 {
		c.rule(rulename.EveryKey, false, "the final reads were too slow to get to %s with acknowledged writes (%s)",
			Counted(len(skipped), "key"), Listed(skipped, 3))
		return
	}
	if queues := facts.UndrainedQueues(c.rec); len(queues) > 0 && c.rec.Info.FinalDrains {
		c.rule(rulename.EveryKey, false, "%s", describeUndrained(queues))
		return
	}
	if keys := facts.FinalKeys(c.rec, 0); len(keys) > 0 && len(facts.UnreadKeys(c.rec)) == 0 {
		read := len(slices.DeleteFunc(slices.Clone(keys), func(k *facts.KeyReads) bool { return !k.WasRead() }))
		c.rule(rulename.EveryKey, true, "%s could be read after the load phase", prose.SomeOf(read, len(keys), "key"))
	}
}

// enoughDelayed is the fraction of the traffic between regions that must have been delayed. It is below 1 because a packet in flight may
// be in only one of the two counters.
const enoughDelayed = 0.9

// regionDelay requires that the delay between the regions took effect.
func (c *coverer) regionDelay() {
	const rule = "the traffic between the regions was delayed"
	switch info := &c.rec.Info; {
	case len(info.Regions.Sizes) == 0:
	case info.RegionBytes <= 0:
		c.rule(rule, false, "no traffic between the regions was measured, so there is no evidence that the delay took effect")
	default:
		fraction := float64(info.RegionBytesDelayed) / float64(info.RegionBytes)
		c.rule(rule, fraction >= enoughDelayed, "%s of the traffic between the regions (%s) was delayed", Percent(fraction), Size(info.RegionBytes))
	}
}

// judgeOmittedSteps keeps a run with a [StepOmitted] event from being valid.
func (res *Results) judgeOmittedSteps(events []Event) {
	for _, e := range events {
		if e.Kind == StepOmitted {
			res.requireSensitivity(CoverageRule{Rule: rulename.EveryStep, Detail: e.Text})
		}
	}
}

// unreadLogs describes the logs that could not be searched for failures, or returns "".
func unreadLogs(events []Event) string {
	var all []string
	for _, e := range events {
		if e.Kind == LogUnread {
			all = append(all, fmt.Sprintf("%s (%s)", e.Node, e.Text))
		}
	}
	return Listed(all, 1)
}
