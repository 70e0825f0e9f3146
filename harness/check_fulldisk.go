package harness

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/nodelog"
)

// EnoughDiskSpace is the [CoverageRule] that is not met if a node's disk was too small for the run.
const EnoughDiskSpace = "the nodes had enough disk space"

// noSpace matches how programs report ENOSPC.
var noSpace = regexp.MustCompile(`(?i)no space left on device|\benospc\b`)

// diskFullDelay is how much later than a crash the full disk that caused it may be reported.
const diskFullDelay = 2 * time.Second

// logsNoSpace reports whether a process failed with ENOSPC in its log, on a node whose disk no fault had taken away. A
// request for more space than is left fails without filling the disk, so only the log shows it.
func logsNoSpace(e Event, strikes []history.Strike) bool {
	return noSpace.MatchString(e.Log) && !slices.ContainsFunc(strikes, func(s history.Strike) bool {
		return s.MayEnd && s.Struck() && s.Began <= e.At && slices.Contains(s.Nodes, e.Node)
	})
}

// outOfSpace reports whether an event is the failure of a process whose disk was too small. That says nothing about the
// system. It excuses neither a data race nor a failed assertion.
func outOfSpace(e Event, rec facts.Record) bool {
	if !showsFailure(e) || nodelog.Unsound(e.Log) {
		return false
	}
	return logsNoSpace(e, rec.History.Strikes) || slices.ContainsFunc(rec.Events, func(full Event) bool {
		return full.Kind == DiskFull && full.Node == e.Node && full.At <= e.At+diskFullDelay
	})
}

// fullDisks describes the nodes that ran out of disk space although no fault filled their disks, or returns "".
func fullDisks(rec facts.Record) string {
	var all []string
	described := map[string]bool{}
	for _, e := range rec.Events {
		if described[e.Node] || e.Kind != DiskFull && !logsNoSpace(e, rec.History.Strikes) {
			continue
		}
		described[e.Node] = true

		text := "the disk of " + e.Node + " ran out of space"
		if e.At >= 0 && e.Kind != NodeLogged { // nothing says when that was logged
			text += " at " + At(e.At)
		}
		if e.Kind == DiskFull {
			text += fmt.Sprintf(" (%s)", e.Text)
		}
		all = append(all, text)
	}
	return Listed(all, 3)
}

// enoughSpace adds a rule if a disk was too small, and the run suffered from it: a process failed, or another rule is
// not met. The rule comes first, because it is the likely cause of the others.
func (c *coverer) enoughSpace() {
	full := fullDisks(c.rec)
	failed := slices.ContainsFunc(c.rec.Events, func(e Event) bool { return outOfSpace(e, c.rec) })
	unmet := slices.ContainsFunc(c.rules, func(r CoverageRule) bool { return !r.Met })
	if full != "" && (failed || unmet) {
		c.rules = slices.Insert(c.rules, 0, CoverageRule{Rule: EnoughDiskSpace, Detail: full})
	}
}
