package impact

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/latency"
)

// Run is what a [Grid] is derived from.
type Run struct {
	History  history.History
	Services []Service
	Requests []string
	End      time.Duration // of the full load
	GaveUp   bool          // the full load ended because the application had not recovered
	Timeout  time.Duration // of a request
	// RecoveryTimeout is how soon after a heal the application had to recover; 0 means that there was no limit.
	RecoveryTimeout time.Duration
	ShowsWork       bool // reads show which writes have been applied
	// Lapses says where the verdict has found a lasting difference, so that the grid agrees with it.
	Lapses []Lapse
}

// Measure returns the grid of a run, and the rows that were merged into it: one for each period with an effective fault, in order.
func Measure(run Run) (grid Grid, unmerged []Row) {
	periods := run.periods()
	load := loadOf(run.History)
	for _, name := range run.Requests {
		c := newColumn(run, name, load, periods)
		grid.Requests = append(grid.Requests, c.usual.Request)
		for i, cell := range c.cells() {
			periods[i].row.Cells = append(periods[i].row.Cells, cell)
		}
	}
	for _, p := range periods {
		if p.tookEffect && len(p.row.Services) > 0 && p.length() > 0 {
			unmerged = append(unmerged, p.row)
		}
	}

	grid.Rows = Merge(unmerged, func(a, b Row) bool { return a.HasSameServices(b) && slices.Equal(a.Kinds, b.Kinds) })
	slices.SortStableFunc(grid.Rows, run.compareRows)
	for _, service := range run.Services {
		if !service.ServesClients && wentUnnoticed(service.Name, grid.Rows) {
			grid.Untested = append(grid.Untested, service.Name)
		}
	}
	return grid, unmerged
}

// compareRows keeps the rows of a service together, and puts simultaneous failures last.
func (run Run) compareRows(a, b Row) int {
	position := func(name string) int {
		return slices.IndexFunc(run.Services, func(s Service) bool { return s.Name == name })
	}
	byService := slices.CompareFunc(a.Services, b.Services, func(x, y string) int { return position(x) - position(y) })
	return cmp.Or(len(a.Services)-len(b.Services), byService, a.Hit-b.Hit)
}

// wentUnnoticed reports whether a service failed without any request noticing. If it ever failed alone, only those failures count.
func wentUnnoticed(service string, rows []Row) bool {
	failedAlone := slices.ContainsFunc(rows, func(r Row) bool { return r.IsOnly(service) })
	failed := false
	for _, row := range rows {
		if !slices.Contains(row.Services, service) || failedAlone && !row.IsOnly(service) {
			continue
		}
		if slices.ContainsFunc(row.Cells, func(c Cell) bool { return c.Noticed }) {
			return false
		}
		failed = true
	}
	return failed
}

// column measures one request.
type column struct {
	run     Run
	periods []period
	load    operations // of all requests
	ops     operations
	calm    window // before the first fault
	usual   baseline
}

func newColumn(run Run, name string, load operations, periods []period) *column {
	c := &column{run: run, periods: periods, load: load, ops: load.named(name)}
	c.calm = window{0, min(run.End, latency.FirstFault(run.History))}
	undisturbed := c.ops.completedIn(c.calm)
	c.usual = baselineOf(name, undisturbed)

	// The time before the first fault is short, so the time after each recovery is added.
	for _, p := range periods {
		if slices.ContainsFunc(c.lapses(), func(l Lapse) bool { return l.Until <= p.quiet.to }) {
			break
		}
		if r := c.responseRecovery(p, nil); r.State == Recovered {
			undisturbed = append(undisturbed, c.ops.completedIn(window{r.Heal + r.After, p.quiet.to})...)
		}
	}
	extended := baselineOf(name, undisturbed)
	if c.usual.IsMeasured() { // a backlog may still delay the later requests
		extended.slow = min(extended.slow, c.usual.slow)
		extended.patience = min(extended.patience, c.usual.patience)
		extended.late = len(undisturbed.where((*history.Pair).Answered).where(extended.isLate))
	}
	c.usual = extended
	return c
}

// cells returns a cell for each period.
func (c *column) cells() []Cell {
	var cells []Cell
	var suspects []string // the services from whose faults the request has not been seen to recover
	for _, p := range c.periods {
		cell := c.during(p)
		cell.Recovery = c.responseRecovery(p, p.ignored)
		c.addWork(&cell, p)
		c.addLapses(&cell, p)
		cell.Noticed = cell.Noticed || cell.Recovery.State == Stuck

		suspects = union(suspects, p.row.Services...)
		hasRecovered := cell.Recovery.State == Recovered || cell.Recovery.State == "" && (cell.Outcome == Served || cell.Outcome == Slow)
		if len(suspects) > len(p.row.Services) && !c.usual.isFailing() {
			cell = masked(cell)
		}
		if hasRecovered {
			suspects = nil
		}
		cells = append(cells, cell)
	}
	return cells
}

// masked removes from a cell what an earlier fault of another service may have caused.
func masked(cell Cell) Cell {
	switch {
	case cell.Outcome.IsOutage():
		cell.Outcome = Masked
		cell.Recovery = Recovery{}
	case cell.Outcome == Deferred:
		cell.Recovery = Recovery{}
	}
	return cell
}

// samples returns the requests that count in a period.
func (c *column) samples(p period) operations {
	return c.ops.sentIn(p.window).where(func(op *history.Pair) bool { return !slices.Contains(p.ignored, op.Node) })
}

// classify groups the requests of a period by their outcomes. One that outlives the period was not served in it, even if it succeeded
// later. It is [TooFew] if it had not waited long enough to say more.
func (c *column) classify(p period) map[Outcome]operations {
	limit, overdue := c.longestWait(p)
	groups := map[Outcome]operations{}
	for _, op := range c.samples(p) {
		outcome := TooFew
		switch {
		case !outlives(op, p.window):
			outcome = OutcomeOf(op, c.run.Timeout)
		case p.to-op.Call > limit:
			outcome = overdue
		}
		groups[outcome] = append(groups[outcome], op)
	}
	return groups
}

// longestWait returns how long a response can take while the services of a period are down, and what becomes of a request that waits
// longer. All their faults are evidence for that: a fallback after a timeout of 3 s does not hang just because one fault lasted 2 s.
func (c *column) longestWait(of period) (limit time.Duration, overdue Outcome) {
	limit = c.usual.patience
	counts := map[Outcome]int{}
	for _, p := range c.periods {
		if !slices.Equal(p.row.Services, of.row.Services) {
			continue
		}
		for _, op := range c.samples(p).completedIn(p.window) {
			outcome := OutcomeOf(op, c.run.Timeout)
			counts[outcome]++
			if outcome == Served || outcome == Failed {
				limit = max(limit, took(op)+slowMargin)
			}
		}
	}
	if counts[Pending] > counts[Hung] {
		return limit, Pending
	}
	return limit, Hung
}

// during returns a cell without its recovery.
func (c *column) during(p period) Cell {
	groups := c.classify(p)
	served := groups[Served]
	unserved := len(groups[Hung]) + len(groups[Failed]) + len(groups[Pending])
	cell := Cell{From: p.from, To: p.to, Sent: len(served) + unserved, Served: len(served), Limited: len(groups[Limited])}
	cell.Late = len(groups[TooFew])

	failsMore := fraction{unserved, cell.Sent}.exceeds(c.usual.failures())
	isServed := isMostlyServed(cell.Served, cell.Sent)
	switch {
	case cell.Sent >= minSamples && !isServed && (failsMore || !c.usual.IsHealthy()):
		cell.describeOutage(groups)
	case cell.Limited > cell.Sent:
		cell.Outcome = Limited
	case cell.Sent < max(minSamples, len(groups[TooFew])) || !isServed:
		cell.Outcome = TooFew
	default:
		cell.Outcome = Served
		cell.Median = served.quantile(0.5)
		if c.usual.Served >= minSamples && cell.Median > c.usual.slow {
			cell.Outcome = Slow
		}
	}

	disturbed := fraction{unserved + len(served.where(c.usual.isLate)), cell.Sent}
	cell.Noticed = failsMore || cell.Outcome == Slow || disturbed.exceeds(c.usual.disturbances())
	return cell
}

// describeOutage sets the most frequent way in which the requests were not served.
func (c *Cell) describeOutage(groups map[Outcome]operations) {
	c.Outcome = slices.MaxFunc([]Outcome{Hung, Failed, Pending}, func(a, b Outcome) int { return len(groups[a]) - len(groups[b]) })
	ops := groups[c.Outcome]
	if unsuccessful := ops.where(func(p *history.Pair) bool { return !p.Answered() }); len(unsuccessful) > 0 {
		ops = unsuccessful // they are clearer examples than those that the heal saved
	}
	c.Examples = union([]int{ops[0].Index}, ops[len(ops)-1].Index)
	if c.Outcome != Failed {
		return
	}

	c.Median = ops.quantile(0.5)
	counts := map[string]int{}
	for _, p := range ops {
		counts[p.Error]++
		if counts[p.Error] > counts[c.Error] {
			c.Error = p.Error
		}
	}
}
