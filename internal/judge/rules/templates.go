package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about responses that may be wrong only because the plan's requests are.

// ReadsSawWrites is the stored name of the condition that a read template works.
const ReadsSawWrites = "the read template returned a written value"

var unverifiedReads = &Rule{
	ID:        "unverified-reads",
	Stage:     Excuse,
	OfHistory: true,
	Doc: "If reads are request templates, some read must have returned a written value, in the contract check or during the load. " +
		"Otherwise the template may be wrong, so the anomalies are withdrawn and the run is inconclusive.",
	Remedy:    remedy.Textf("check the read template, its path after ->, and empty_if; if they are right, the server loses every write"),
	Condition: &Condition{Stored: ReadsSawWrites, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		read := p.Info.UnverifiedRead
		if read == nil || !onlyEmptyResults(p.Screened, read.F) {
			return
		}
		why := "no read ever returned a written value, so the read template may be wrong"
		if read.Request != "" {
			why += fmt.Sprintf(": after a write, the response to %#q was %#q", read.Request, read.Response)
		}
		for _, c := range p.Standing() {
			if c.Rule == anomalies {
				p.Excuse(c, Unproven, why)
			}
		}
	},
}

// onlyEmptyResults reports whether every operation f found what it would find in a new key.
func onlyEmptyResults(h history.History, f string) bool {
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.F == f && p.Outcome == history.OK && !isEmpty(p.Output) {
			return false
		}
	}
	return true
}

func isEmpty(result any) bool {
	if elements, isList := history.Elements(result); isList {
		return len(elements) == 0
	}
	return result == false || result == int64(0)
}

var unverifiedRejections = &Rule{
	ID:        "unverified-rejections",
	Stage:     Screen,
	OfHistory: true,
	Doc: "On your own server, each kind of conditional operation, such as a compare-and-set, must succeed at least once, in the contract " +
		"check or during the load. Otherwise its request may be wrong, so its rejections count as indeterminate and the run is inconclusive.",
	Remedy:    remedy.Textf("check the order of the operation's arguments, and which responses count as a mismatch"),
	Condition: &Condition{Stored: "every conditional operation succeeded at least once", Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		for _, f := range slices.Backward(p.Info.UnverifiedConditions) {
			count := rejectionsWithoutSuccess(p.Workload.History, f)
			if count == 0 {
				continue
			}
			rejections := prose.Counted(count, "rejection")
			p.Hide(func(h history.History) history.History { return withoutRejections(h, f) }, "%s of %s became indeterminate", rejections, f)
			p.Doubt("no %s ever succeeded, so %s could not be checked; the template or client may be wrong: "+
				"check the order of its arguments, and which responses count as a mismatch", f, rejections)
		}
	},
}

// rejectionsWithoutSuccess counts the rejections of the operation f, or returns 0 if f has ever succeeded.
func rejectionsWithoutSuccess(h history.History, f string) int {
	count := 0
	for i := range h.Pairs {
		switch p := &h.Pairs[i]; {
		case p.F != f:
		case p.Outcome == history.OK:
			return 0
		case p.ConditionFailed:
			count++
		}
	}
	return count
}

// withoutRejections makes the rejections of the operation f indeterminate: they may have been successes.
func withoutRejections(h history.History, f string) history.History {
	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.F == f && p.ConditionFailed {
			p.Outcome = history.Info
			p.ConditionFailed = false
		}
	}
	return h
}

var uncheckedRejections = &Rule{
	ID:     "unchecked-rejections",
	Stage:  Remark,
	Doc:    "If the rule unverified-rejections is not the reason for the verdict, a note says which rejections were not checked.",
	Remedy: unverifiedRejections.Remedy,
	Apply: func(p *Pass) {
		for _, doubt := range p.Doubts(unverifiedRejections) {
			if doubt != p.Outcome.Inconclusive {
				p.Note("%s", doubt)
			}
		}
	},
}

// MinPageSize is 2 because a collection that keeps only one element has lost the others.
const MinPageSize = 2

var paginatedReads = &Rule{
	ID:        "paginated-reads",
	Stage:     Screen,
	OfHistory: true,
	Only:      applications,
	Doc: fmt.Sprintf("If the last read of a key lacks an acknowledged element, has at least %d elements, and is as long as the longest read "+
		"of any key, the element may be on another page. The reads of that key are not checked, and the run is inconclusive.", MinPageSize),
	Remedy:    remedy.Textf("request a larger page in the read call, as with ?limit=1000"),
	Condition: &Condition{Stored: "no read was cut off by pagination", Weight: Open, Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		keys, size := paginatedKeys(p.Workload)
		if len(keys) == 0 {
			return
		}
		p.Hide(func(h history.History) history.History { return withFailedReads(h, keys) }, "the reads of %s were not checked", prose.Counted(len(keys), "key"))
		p.Doubt("reads seem to be paginated: the incomplete reads of %s all stop at %d elements; "+
			"request a larger page in the read call, as with ?limit=1000", prose.Counted(len(keys), "key"), size)
	},
}

// paginatedKeys returns the keys of an application whose last read lacks an acknowledged element, although no read of any key, during or
// before the load, was longer. size is the length of those reads. A key with a shorter read has room on its page, so its losses are real.
func paginatedKeys(rec facts.Record) (keys map[string]bool, size int) {
	if rec.Info.Application == nil {
		return nil, 0
	}
	size = max(rec.Info.LongestRead, MinPageSize)
	lastRead := map[string]*history.Pair{}
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		if elements, isList := p.Output.([]int64); isList && p.Outcome == history.OK && p.OnlyReads() {
			size = max(size, len(elements))
			lastRead[p.Key] = p
		}
	}

	keys = map[string]bool{}
	for i := range rec.History.Pairs {
		p := &rec.History.Pairs[i]
		element, isElement := p.Input.(int64)
		read := lastRead[p.Key]
		if !isElement || p.Outcome != history.OK || !p.Stores() || read == nil || !p.Precedes(*read) {
			continue
		}
		if page := read.Output.([]int64); len(page) == size && !slices.Contains(page, element) {
			keys[p.Key] = true
		}
	}
	return keys, size
}

// withFailedReads returns a history in which the reads of some keys have failed.
func withFailedReads(h history.History, keys map[string]bool) history.History {
	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		if p := &h.Pairs[i]; keys[p.Key] && p.OnlyReads() {
			p.Outcome = history.Fail
			p.Output = nil
		}
	}
	return h
}
