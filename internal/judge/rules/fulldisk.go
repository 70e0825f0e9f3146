package rules

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about disks that were too small for the run, although no fault filled them.

// EnoughDiskSpace is the stored name of the condition that no disk was too small.
const EnoughDiskSpace = "the nodes had enough disk space"

var writeLess = remedy.Textf("use a lower %s or a shorter %s so that the nodes write less to disk", remedy.Set("rate"), remedy.Set("time-limit"))

var fullDiskRemark = &Rule{
	ID:     "full-disk",
	Stage:  Remark,
	Doc:    "A note names the nodes that ran out of disk space although no fault filled their disks.",
	Remedy: writeLess,
	Apply: func(p *Pass) {
		if full := fullDisks(p.Record); full != "" {
			p.Note("%s", full)
		}
	},
}

var failureOnFullDisk = &Rule{
	ID:    "failure-on-full-disk",
	Stage: Screen,
	Doc: fmt.Sprintf("A failure is not a crash if the node's disk was full before it or within %s after it. Neither is a failure whose log says that "+
		"no space is left, unless an earlier fault took away that node's disk or memory. That excuses neither a data race nor a failed "+
		"assertion.",
		prose.HowLong(diskFullDelay)),
	Remedy: writeLess,
	Apply: func(p *Pass) {
		p.Discount(func(e record.Event) bool { return outOfSpace(e, p.Record) })
	},
}

// harmedBySpace has the conditions that a full disk can keep a run from meeting.
var harmedBySpace = []*Rule{noForeignKills, logsSearched, enoughOperations, everyNodeServed, regionsDelayed, someFaultWorked}

var enoughDiskSpace = &Rule{
	ID:    "enough-disk-space",
	Stage: Require,
	Only:  runs,
	After: harmedBySpace,
	Doc: "If a node's disk was too small, and a process failed or the run did less than it should have, the run is inconclusive. The full " +
		"disk is the likely cause.",
	Remedy:    writeLess,
	Condition: &Condition{Stored: EnoughDiskSpace, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		full := fullDisks(p.Record)
		if full == "" {
			return
		}
		failed := slices.ContainsFunc(p.Events, func(e record.Event) bool { return outOfSpace(e, p.Record) })
		isUnmet := func(r *Rule) bool { return len(p.Doubts(r)) > 0 }
		if failed || slices.ContainsFunc(harmedBySpace, isUnmet) || lacksRecovery(p) || skippedFinalReads(p) != "" {
			p.Doubt("%s", full)
		}
	},
}

// noSpace matches how programs report ENOSPC.
var noSpace = regexp.MustCompile(`(?i)no space left on device|\benospc\b`)

// diskFullDelay is how much later than a crash the full disk that caused it may be reported.
const diskFullDelay = 2 * time.Second

// logsNoSpace reports whether a process failed with ENOSPC in its log, on a node whose disk no fault had taken away. A
// request for more space than is left fails without filling the disk, so only the log shows it.
func logsNoSpace(e record.Event, strikes []history.Strike) bool {
	return noSpace.MatchString(e.Log) && !slices.ContainsFunc(strikes, func(s history.Strike) bool {
		return s.MayEnd && s.Struck() && s.Began <= e.At && slices.Contains(s.Nodes, e.Node)
	})
}

// outOfSpace reports whether an event is the failure of a process whose disk was too small. That says nothing about the
// system. It excuses neither a data race nor a failed assertion.
func outOfSpace(e record.Event, rec facts.Record) bool {
	if !showsFailure(e) || nodelog.Unsound(e.Log) {
		return false
	}
	return logsNoSpace(e, rec.History.Strikes) || slices.ContainsFunc(rec.Events, func(full record.Event) bool {
		return full.Kind == record.DiskFull && full.Node == e.Node && full.At <= e.At+diskFullDelay
	})
}

// fullDisks describes the nodes that ran out of disk space although no fault filled their disks, or returns "".
func fullDisks(rec facts.Record) string {
	var all []string
	described := map[string]bool{}
	for _, e := range rec.Events {
		if described[e.Node] || e.Kind != record.DiskFull && !logsNoSpace(e, rec.History.Strikes) {
			continue
		}
		described[e.Node] = true

		text := "the disk of " + e.Node + " ran out of space"
		if e.At >= 0 && e.Kind != record.NodeLogged { // nothing says when that was logged
			text += " at " + prose.At(e.At)
		}
		if e.Kind == record.DiskFull {
			text += fmt.Sprintf(" (%s)", e.Text)
		}
		all = append(all, text)
	}
	return prose.Listed(all, 3)
}
