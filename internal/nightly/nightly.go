package nightly

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
)

// Options configures a nightly run.
type Options struct {
	Out    string        // the directory
	Budget time.Duration // after which no run starts
	Jobs   int           // the number of concurrent runs; 0 adapts it to the host
	Runs   int           // of each test; 0 means as many as fit in the budget
	Shard  string        // such as 3/8, or [ShardFromJob]; "" means all tests
	FailOn string        // [FailOnNew] or [nights.FailOnKnown]

	PublishedOn string // see [nights.State]
}

// Run begins or resumes a nightly run, and writes its reports. If ctx ends, it returns the results so far, which are not Finished.
func Run(ctx context.Context, r *runner.Runner, cases []Test, o Options) (judged nights.Night, err error) {
	cases = withSupplements(ctx, r, cases)
	if err := sizeFaults(ctx, r, cases); err != nil {
		return judged, err
	}
	n, err := openNight(cases, o, r.Display)
	if err != nil {
		return judged, err
	}
	n.conditions = func(cell string, seed uint64) []string { return conditionsOf(r.Parts, n.cases[cell].planOf(seed)) }
	for _, c := range cases {
		if c.added {
			fmt.Fprintf(r.Display.Log(), "the plan may not trigger the known bug in %s, so this test was added: %s\n", c.Target,
				c.series.Command.Without("seed").Typed())
		}
	}
	unlock, err := lock(n.path(nightdir.HistoryFile))
	if err != nil {
		return judged, err
	}
	defer unlock()
	if err := n.begin(time.Now()); err != nil {
		return judged, err
	}
	unlock, err = n.shorten()
	if err != nil {
		return judged, err
	}
	defer unlock()
	var failed error
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	options := runner.BatchOptions{Out: n.path(nightdir.RunsDir), Jobs: o.Jobs, Runs: n.queue.RunsLeft(), Until: n.resumed.Add(n.Budget - n.before)}
	err = r.Batch(ctx, options, n.next, func(e pool.Result) {
		if err := n.end(e); err != nil && failed == nil {
			failed = err
			cancel() // nothing that is found from now on could be kept
		}
	})
	n.state.Finished = err == nil
	judged, writeErr := n.write()
	if err := errors.Join(failed, writeErr, n.sweep()); err != nil || !judged.Finished {
		return judged, err
	}
	return judged, n.finish()
}
