package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

const (
	// assumedPageSize is the smallest common one. It applies if the reads could not be measured.
	assumedPageSize = 10

	// The measurement writes probedElements to one key. If reads lack some, confirmingElements show whether the reads still grow.
	probedElements     = 40
	confirmingElements = 4
	probeWriteInterval = 30 * time.Millisecond
	probeReadInterval  = 500 * time.Millisecond
	probeStepTimeout   = 15 * time.Second

	pageProbeKey = "capsize-page"
)

// maxElements returns how many elements the load may write to one of an application's keys. It leaves room for duplicates.
func maxElements(longestRead int) int {
	size := cmp.Or(longestRead, assumedPageSize)
	return size - max(1, size/10)
}

// measureReads finds out how many elements a read of an application's set or list can return, so that the load stays within one page.
func (r *run) measureReads(ctx context.Context) {
	w := r.test.Workload
	readsCollections := (w.Datatype == "set" || w.Datatype == "list") && slices.Contains(w.Kinds, "read")
	if !readsCollections || w.Contract == nil || w.ContractFrom == nil {
		return
	}
	r.watcher.detail("checking whether reads are paginated")
	probe := pageProbe{workload: w, examiner: newExaminer(r.test, r.serving[0], r.secrets, 0)}
	probe.examiner.timeout = max(r.test.OpTimeout, generousTimeout)
	defer probe.examiner.Close()

	isPaginated := probe.run(ctx)
	if isPaginated || probe.longest >= assumedPageSize {
		r.info.LongestRead = probe.longest
	}
	if isPaginated {
		r.event(Event{Kind: Noticed, Text: fmt.Sprintf("reads seem to be paginated: they stopped at %d of %d elements, so the run wrote at most %d to each key",
			probe.longest, probe.acknowledged, maxElements(probe.longest))})
	}
}

// pageProbe fills one key of a healthy application.
type pageProbe struct {
	workload Workload
	examiner *Examiner

	acknowledged int
	longest      int // of its reads
}

// run reports whether the reads stop at one size.
func (p *pageProbe) run(ctx context.Context) bool {
	p.write(ctx, probedElements)
	if !p.staysIncomplete(ctx) || p.longest < rules.MinPageSize {
		return false
	}
	size := p.longest
	return p.write(ctx, confirmingElements) && p.staysIncomplete(ctx) && p.longest == size
}

// write adds elements, and reports whether all were acknowledged. It gives up at the first failure, which may be a rate limit.
func (p *pageProbe) write(ctx context.Context, count int) bool {
	deadline := time.Now().Add(probeStepTimeout)
	for range count {
		if time.Now().After(deadline) || !Wait(ctx, probeWriteInterval) {
			return false
		}
		if !p.examiner.call(ctx, p.workload.Contract(pageProbeKey)[1]).succeeded() {
			return false
		}
		p.acknowledged++
	}
	return true
}

// staysIncomplete reads the key until it is complete or has stopped growing. It returns true only in the second case.
func (p *pageProbe) staysIncomplete(ctx context.Context) bool {
	read := p.workload.Contract(pageProbeKey)[0]
	began := time.Now()
	for grew := began; p.acknowledged > 0 && time.Since(began) < probeStepTimeout; {
		response := p.examiner.call(ctx, read)
		if elements, _ := history.Elements(response.result); len(elements) > p.longest {
			p.longest = len(elements)
			grew = time.Now()
		}
		switch {
		case !response.succeeded() || p.longest >= p.acknowledged:
			return false
		case time.Since(grew) >= backgroundCatchUp:
			return true
		case !Wait(ctx, probeReadInterval):
			return false
		}
	}
	return false
}
