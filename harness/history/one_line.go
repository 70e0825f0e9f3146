package history

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// span is what a record says that holds a whole operation. Times are as they are written: in a file with invocations,
// fields of these names mean something else.
type span struct {
	start, end spanField
	input      any
	hasInput   bool // otherwise the record's value is both input and output
}

// spanField is the start or the end of an operation.
type spanField struct {
	name  string
	value any
	unit  time.Duration // 0 if the name has none
}

// spanUnits are the suffixes that the names of a start and an end may have.
var spanUnits = map[string]time.Duration{
	"": 0, "time": 0, "ts": 0, "at": 0, "timestamp": 0,
	"ns": time.Nanosecond, "us": time.Microsecond, "ms": time.Millisecond,
	"timens": time.Nanosecond, "timeus": time.Microsecond, "timems": time.Millisecond,
}

var (
	startNames = []string{"start", "started", "begin", "call", "invoke", "invoked"}
	endNames   = []string{"end", "ended", "finish", "finished", "return", "complete", "completed"}
)

// setSpan takes a field if its name is that of a start or an end, such as start_time or endMs.
func (r *record) setSpan(name string, v any) {
	word := squeezed(name)
	for _, prefix := range slices.Concat(startNames, endNames) {
		suffix, found := strings.CutPrefix(word, prefix)
		unit, known := spanUnits[suffix]
		if !found || !known {
			continue
		}
		if r.span == nil {
			r.span = new(span)
		}
		if slices.Contains(startNames, prefix) {
			r.span.start = spanField{name, v, unit}
		} else {
			r.span.end = spanField{name, v, unit}
		}
	}
}

// squeezed returns a name in lower case and without separators, so that not-found, NOT_FOUND and NotFound are equal.
func squeezed(name string) string {
	return strings.Map(func(c rune) rune {
		if strings.ContainsRune("-_ :", c) {
			return -1
		}
		return c
	}, strings.ToLower(name))
}

// arrange returns the records in the order of events, with an invocation for every completion.
func (h *foreign) arrange(d *records, all []*record) ([]*record, problem) {
	oneLine := !slices.ContainsFunc(all, func(r *record) bool { return r.Type == Invoke })
	if oneLine && slices.ContainsFunc(all, (*record).hasStart) {
		return h.splitSpans(d, all)
	}
	if p := d.misread(all); p != nil {
		return nil, p
	}

	sameUnit(all)
	if oneLine && !slices.ContainsFunc(all, func(r *record) bool { return r.seen&seenTime == 0 }) {
		slices.SortStableFunc(all, func(a, b *record) int { return cmp.Compare(a.Time, b.Time) })
		h.b.Note(`the file has no invocations, so "time" was used as each operation's end time; ` +
			"this assumes that all processes share a clock")
		return h.sortByTime(h.addInvocations(all)), nil
	}

	if p := h.order(all); p != nil {
		return nil, p
	}
	if oneLine && !distinctIndices(all) {
		h.takeProcessOrder(all)
	}
	return h.addInvocations(all), nil
}

// hasStart reports whether the record of a client says when its operation began: by a start, or by a time beside an end.
func (r *record) hasStart() bool {
	return r.Process != nemesis && r.span != nil && (r.span.start.value != nil || r.span.end.value != nil && r.seen&seenTime != 0)
}

// takeProcessOrder prepares completions without times or indices. The order of their lines says nothing about different
// processes: the file may be their logs, one after the other.
func (h *foreign) takeProcessOrder(all []*record) {
	processes := make(map[int]bool)
	unnumbered := 0
	for _, r := range all {
		if r.seen&seenProcess == 0 {
			unnumbered++
		} else if r.Process != nemesis {
			processes[r.Process] = true
		}
		r.seen &^= seenTime | seenIndex
	}
	if len(processes)+unnumbered < 2 {
		return
	}

	h.b.history.Order = ProcessOrder
	h.b.Note("the file has neither invocations nor timestamps, so only the order within each process is known")

	// Final reads follow everything else, unless a process went on after one.
	finished := make(map[int]bool)
	for _, r := range all {
		if r.seen&seenProcess != 0 && finished[r.Process] && !r.Final {
			return
		}
		finished[r.Process] = r.Final
	}
	slices.SortStableFunc(all, func(a, b *record) int {
		switch {
		case a.Final == b.Final:
			return 0
		case a.Final:
			return 1
		}
		return -1
	})
}

// addInvocations adds the invocations that a file lacks, because it has one line for each operation or because its
// beginning was cut off. Each is as early as possible: right after the previous completion of its process. That of a
// final read is also after all other operations.
func (h *foreign) addInvocations(all []*record) []*record {
	all = splitDrains(all)
	var (
		invoked      = make(map[int]bool)
		previous     = make(map[int]int)       // by process: how many records there are up to its last completion
		added        = make(map[int][]*record) // by how many records precede them
		lastOrdinary int
		count        int
	)
	for i, r := range all {
		switch {
		case r.Process == nemesis:
			continue
		case r.Type == Invoke:
			invoked[r.Process] = true
		case r.seen&seenProcess == 0 || !invoked[r.Process]:
			h.identify(r)
			after := previous[r.Process]
			if r.Final && !r.drained {
				after = max(after, lastOrdinary)
			}
			call := r.invocation(0)
			if after > 0 {
				call.Time = all[after-1].Time
			}
			added[after] = append(added[after], call)
			previous[r.Process] = i + 1
			count++
		}
		if !r.Final {
			lastOrdinary = i + 1
		}
	}
	if count == 0 {
		return all
	}

	if h.b.history.Order != ProcessOrder {
		h.b.history.noteSome(count, "operation", "recorded without an invocation, and may have started at any time after the "+
			"same process completed its previous operation")
	}
	whole := make([]*record, 0, len(all)+count)
	for i, r := range all {
		whole = append(whole, added[i]...)
		whole = append(whole, r)
	}
	return whole
}

// splitDrains adds a dequeue for each element that a drain took from a queue. Their order is not known, so they have no
// process. The drain itself is then a dequeue that found the queue empty.
func splitDrains(all []*record) []*record {
	if !slices.ContainsFunc(all, func(r *record) bool { return r.F == "drain" }) {
		return all
	}
	var whole []*record
	for _, r := range all {
		if r.F == "drain" && r.Type == OK {
			for _, element := range elements(r.Value) {
				dequeue := *r
				dequeue.F = "dequeue"
				dequeue.Value = element
				dequeue.drained = true
				dequeue.seen &^= seenProcess
				whole = append(whole, &dequeue)
			}
			r.Value = nil
		}
		whole = append(whole, r)
	}
	return whole
}

// identify gives a record without a process one of its own.
func (h *foreign) identify(r *record) {
	if r.seen&seenProcess == 0 {
		r.Process = h.unusedProcess
		r.seen |= seenProcess
		h.unusedProcess++
	}
}

// invocation returns the invocation of a record that holds a whole operation.
func (r *record) invocation(at time.Duration) *record {
	call := *r
	call.Type = Invoke
	call.Time = at
	call.seen &^= seenIndex
	call.inferred = true
	if r.span != nil && r.span.hasInput {
		call.Value = r.span.input
	}
	return &call
}

// splitSpans makes an invocation and a completion of each record with a start and an end, and sorts them by time.
func (h *foreign) splitSpans(d *records, all []*record) ([]*record, problem) {
	for _, r := range all {
		d.understood(r)
	}
	if p := d.misread(all); p != nil {
		return nil, p
	}

	var faults, events []*record
	for _, r := range splitDrains(all) {
		call, p := d.splitSpan(r)
		switch {
		case p != nil:
			return nil, p
		case r.Process == nemesis && call == nil:
			faults = append(faults, r)
		case r.Process == nemesis:
			faults = append(faults, call, r)
		default:
			events = append(events, call, r)
		}
	}
	sameUnit(slices.Concat(faults, events))

	operations := slices.Collect(slices.Chunk(events, 2))
	for _, op := range operations {
		call, done := op[0], op[1]
		if done.Time < call.Time {
			return nil, done.bad("the operation ends before it starts")
		}
	}
	slices.SortStableFunc(operations, func(a, b []*record) int { return cmp.Compare(a[0].Time, b[0].Time) })
	h.separateOverlapping(operations)

	h.b.Note("operations were ordered by their start and end times, which assumes that all processes share a clock")
	return h.sortByTime(slices.Concat(faults, slices.Concat(operations...))), nil
}

// understood removes the start and the end of a record from the fields that are not understood.
func (d *records) understood(r *record) {
	if r.span == nil {
		return
	}
	for _, field := range []spanField{r.span.start, r.span.end} {
		if at := slices.Index(d.strange, field.name); at >= 0 {
			r.strange &^= 1 << at
			d.used |= 1 << at
		}
	}
}

// splitSpan returns the invocation of a record, and makes the record its completion. The field time stands in for a
// missing start or end. An action of the nemesis may have a time alone, and then has no invocation.
func (d *records) splitSpan(r *record) (call *record, p problem) {
	timed := r.seen&seenTime != 0
	s := cmp.Or(r.span, new(span))
	switch {
	case r.Process == nemesis && r.span == nil && timed:
		return nil, nil
	case s.start.value == nil && (!timed || s.end.value == nil):
		return nil, r.bad("the operation has no start time, but other operations in the file do")
	case s.end.value == nil && !timed && r.Type != Info:
		return nil, r.bad(`the operation has a start time (%q) but no end time: expected a field such as "end"`, s.start.name)
	}

	call = r.invocation(r.Time)
	if p := d.setSpanTime(call, s.start); p != nil {
		return nil, p
	}

	// An indeterminate operation may take effect at any later time, so its end does not matter. Recorders often set
	// it to infinity, which would overlap with all that the process did next.
	if r.Type == Info && r.Process != nemesis {
		r.Time = call.Time
		r.seen = call.seen
		return call, nil
	}
	return call, d.setSpanTime(r, s.end)
}

// setSpanTime sets the time of a record, if the field is there.
func (d *records) setSpanTime(r *record, field spanField) problem {
	if field.value == nil {
		return nil
	}
	v := d.number(field.value)
	if field.unit != 0 {
		switch n := v.(type) {
		case int64:
			v = n * int64(field.unit)
		case float64:
			v = int64(n * float64(field.unit))
		}
	}

	r.seen = r.seen&^seenSeconds | seenTime
	if expected := d.setTime(r, v); expected != "" {
		return r.bad("invalid %s %s: expected %s", field.name, excerpt([]byte(textOf(field.value))), expected)
	}
	return nil
}

// separateOverlapping gives each operation a process of its own if the file names none, or one that made several calls
// at once, as when every ClientId of porcupine is 0. The operations are sorted by their start.
func (h *foreign) separateOverlapping(operations [][]*record) {
	busyUntil := make(map[int]time.Duration)
	overlapping := make(map[int]bool)
	for _, op := range operations {
		call, done := op[0], op[1]
		if call.seen&seenProcess == 0 {
			continue
		}
		if end, known := busyUntil[call.Process]; known && call.Time < end {
			overlapping[call.Process] = true
		}
		busyUntil[call.Process] = done.Time
	}

	separated := 0
	for _, op := range operations {
		call, done := op[0], op[1]
		if done.seen&seenProcess != 0 && overlapping[done.Process] {
			done.seen &^= seenProcess
			separated++
		}
		h.identify(done)
		call.Process = done.Process
	}
	h.b.history.noteSome(separated, "operation", "assigned to separate processes, because the recorded process ran "+
		"several operations concurrently")
}
