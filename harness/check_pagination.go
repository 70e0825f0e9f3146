package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// minPageSize is 2 because a collection that keeps only one element has lost the others.
const minPageSize = 2

// readsWereWhole is the [CoverageRule] without which a missing element may only be on another page.
const readsWereWhole = "no read was cut off by pagination"

// paginatedKeys returns the keys of an application whose last read lacks an acknowledged element, although no read of any key, during or
// before the load, was longer. size is the length of those reads. A key with a shorter read has room on its page, so its losses are real.
func paginatedKeys(rec facts.Record) (keys map[string]bool, size int) {
	if rec.Info.Application == nil {
		return nil, 0
	}
	size = max(rec.Info.LongestRead, minPageSize)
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

// doubtPages returns the history to check, in which the reads of paginated keys have failed. The run then cannot be valid.
func (res *Results) doubtPages(rec facts.Record) history.History {
	h := rec.History
	keys, size := paginatedKeys(rec)
	if len(keys) == 0 {
		return h
	}

	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		if p := &h.Pairs[i]; keys[p.Key] && p.OnlyReads() {
			p.Outcome = history.Fail
			p.Output = nil
		}
	}
	why := fmt.Sprintf("reads seem to be paginated: the incomplete reads of %s all stop at %d elements; "+
		"request a larger page in the read call, as with ?limit=1000", Counted(len(keys), "key"), size)
	res.Coverage = slices.Insert(res.Coverage, 0, CoverageRule{Rule: readsWereWhole, Detail: why})
	return h
}

// pagination returns the doubt of [Results.doubtPages], or "". It explains why a check had too few reads.
func (res *Results) pagination() string {
	if at := slices.IndexFunc(res.Coverage, func(c CoverageRule) bool { return c.Rule == readsWereWhole }); at >= 0 {
		return res.Coverage[at].Detail
	}
	return ""
}
