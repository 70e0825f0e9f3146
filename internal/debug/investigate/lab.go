package investigate

import (
	"cmp"
	"context"
	"math"
	"runtime"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/debug/why"
)

// experiment describes a series of replays that differ only in their random numbers.
type experiment struct {
	from time.Duration // when its futures begin
	omit replay.Faults
	// horizon, unless it is the zero value, replaces that of the lab.
	horizon why.Horizon

	// withhold is withheld from the time at which the futures begin, starting with the message number withholdFrom.
	withhold     replay.Stream
	withholdFrom uint32

	// ownFirst makes the first replay keep the run's own random numbers. After a change, that one is the most likely to fail as the run
	// did. Without a change it would only repeat the run.
	ownFirst bool
}

// series holds the outcomes of an experiment so far.
type series struct {
	rate    stats.Rate // of the replays with a verdict
	started int
	silent  int            // see outcome
	others  map[string]int // by the name of the violation
}

// lab runs experiments, and remembers their outcomes so that no replay is run twice.
type lab struct {
	replay  func(context.Context, replay.Order) (outcome, error)
	jobs    int
	horizon why.Horizon
	series  map[experiment]*series
	replays int
	// onReplay is called after each batch of replays. It may be nil.
	onReplay func()
}

func newLab(jobs int, run func(context.Context, replay.Order) (outcome, error)) *lab {
	return &lab{replay: run, jobs: cmp.Or(jobs, runtime.GOMAXPROCS(0)), series: map[experiment]*series{}}
}

func (l *lab) seriesOf(e experiment) *series {
	if l.series[e] == nil {
		l.series[e] = &series{others: map[string]int{}}
	}
	return l.series[e]
}

// others counts the replays of all experiments that had another violation, by its name.
func (l *lab) others() map[string]int {
	counts := map[string]int{}
	for _, s := range l.series {
		for name, count := range s.others {
			counts[name] += count
		}
	}
	return counts
}

// order returns the order for one replay of an experiment. The first has the index 0.
func (l *lab) order(e experiment, index int) replay.Order {
	if !e.ownFirst {
		index++
	}
	horizon := cmp.Or(e.horizon, l.horizon)
	return replay.Order{
		Future: uint64(index), ForkAt: e.from, Omit: e.omit, Withhold: e.withhold, WithholdAt: e.from,
		WithholdFrom: e.withholdFrom, EndAt: horizon.LoadEnd, FinalReads: horizon.FinalReads,
	}
}

// sample runs replays until each experiment has started n of them. It returns the rate of the first experiment.
func (l *lab) sample(ctx context.Context, n int, experiments ...experiment) (stats.Rate, error) {
	var orders []replay.Order
	var owners []*series
	for _, e := range experiments {
		s := l.seriesOf(e)
		for ; s.started < n; s.started++ {
			orders = append(orders, l.order(e, s.started))
			owners = append(owners, s)
		}
	}

	outcomes, err := l.runAll(ctx, orders)
	for i, o := range outcomes {
		if o.noVerdict {
			continue
		}
		owners[i].rate.Add(o.failed)
		if o.silent {
			owners[i].silent++
		}
		if o.other != "" {
			owners[i].others[o.other]++
		}
	}
	return l.seriesOf(experiments[0]).rate, err
}

// runAll runs replays concurrently. After an error, those that have not finished have no verdict.
func (l *lab) runAll(ctx context.Context, orders []replay.Order) ([]outcome, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	outcomes := make([]outcome, len(orders))
	slots := make(chan struct{}, l.jobs)
	var running sync.WaitGroup
	var counting sync.Mutex
	for i, order := range orders {
		outcomes[i].noVerdict = true
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			if ctx.Err() != nil {
				return
			}
			o, err := l.replay(ctx, order)
			if err != nil {
				cancel(err)
				return
			}
			outcomes[i] = o

			counting.Lock()
			defer counting.Unlock()
			l.replays++
			if l.onReplay != nil {
				l.onReplay()
			}
		})
	}
	running.Wait()
	return outcomes, context.Cause(ctx)
}

// decisiveLead is by how many failures a sample must differ from what a threshold predicts for [lab.failsMoreThan] to stop. For a threshold
// of one half, that takes three futures if they all agree.
const decisiveLead = 1.5

// failsMoreThan reports whether more than some fraction of an experiment's futures fail. It runs as few as it can, and at most limit.
func (l *lab) failsMoreThan(ctx context.Context, e experiment, threshold float64, limit int) (bool, error) {
	for s := l.seriesOf(e); ; {
		lead := float64(s.rate.Hits) - threshold*float64(s.rate.Runs)
		untilYes := math.Ceil((decisiveLead - lead) / (1 - threshold))
		untilNo := math.Ceil((decisiveLead + lead) / threshold)
		missing := min(int(untilYes), int(untilNo), limit-s.started)
		if missing <= 0 {
			return lead > 0, nil
		}
		if _, err := l.sample(ctx, s.started+missing, e); err != nil {
			return false, err
		}
	}
}

// compare decides whether a violation needs what distinguishes two experiments. Each runs at most limit replays.
func (l *lab) compare(ctx context.Context, with, without experiment, limit int) (why.Evidence, error) {
	v := why.Evidence{Need: why.Unclear}
	enough := max(MinFutures, limit/2)     // replays without it, before it can count as needed
	hopeless := max(MinFutures, limit*3/5) // futures with it, after which the comparison is abandoned if none has failed
	for n := 1; ; n = min(n+2-n%2, limit) {
		var err error
		if v.Without, err = l.sample(ctx, n, without); err != nil {
			return v, err
		}
		if v.Without.Hits > 0 {
			v.Need = why.NotNeeded
			return v, nil
		}

		v.Others = 0
		for _, count := range l.seriesOf(without).others {
			v.Others += count
		}

		v.With = l.seriesOf(with).rate
		if n >= MinFutures && !v.With.Exceeds(v.Without) {
			if v.With, err = l.sample(ctx, n, with); err != nil {
				return v, err
			}
		}

		switch {
		case v.Without.Runs >= enough && v.With.Exceeds(v.Without):
			v.Need = why.Needed
			return v, nil
		case n >= limit, v.With.Hits == 0 && v.With.Runs >= hopeless:
			return v, nil
		}
	}
}
