// Package nightly performs nightly runs, and keeps their directory. Package nights decides what their runs mean.
//
// [Read] finds the plans that the user has named. Once the caller has admitted their commands, [Tests] completes them, and [Run] repeats
// the tests with new seeds. [Merge] combines the directories of shards.
//
// # The directory
//
//   - nightly.html, nightly.md, nightly.json and junit.xml are the reports of the latest night. The JSON is a [nights.Night].
//   - history.jsonl has a [nights.Run] for each run of all nights, and no operations.
//   - verdicts.json has the exit code and the headline of each night.
//   - runs has the directories of a few runs of each failure, and of each cause of runs without a verdict.
//   - coverage has the profiles of simulated Go servers, and scoreboard.md has the results for published bugs.
//
// # Shards
//
// Every shard runs every swarm, with seeds of its own. Any other test belongs to one shard, so only the swarms are balanced among the
// machines. With a fixed number of runs, the shards divide a swarm's seeds only if each shard gets at least two. [Merge] reports a missing
// shard, but does not verify that all shards had the same plans and the same version of capsize.
package nightly

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli/internal/nightdir"
	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/cmd/cli/internal/runner"
	"github.com/capsize-dev/capsize/harness/nights"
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
