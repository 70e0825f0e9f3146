package runner

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/nemesis"
)

// FailedStart is the error of [Runner.SizeFaults] if the cluster did not get as far as the measurement. It has the run, which was
// made as [Runner.Run] makes one.
type FailedStart struct {
	Results harness.Results
	Err     error // what Run has returned
}

func (e FailedStart) Error() string { return "the cluster did not start" }

// SizeFaults returns the plan with the failover time of a user's server, if the length of its faults depends on that. It measures the time
// in a run without a load, and remembers it for a day. That run stays in out only if something went wrong in it.
//
// A mistake in the plan is not an error here, because the caller's own runs report it.
func (r *Runner) SizeFaults(ctx context.Context, given plans.Plan, out string) (plans.Plan, error) {
	if !given.LeavesTimingOpen() {
		return given, nil
	}
	run, isPossible := r.measurement(given)
	if !isPossible {
		return given, nil
	}
	var err error
	if run.Test.Servers, err = r.Build(ctx, run.Test); err != nil {
		return given, FailedStart{Err: err}
	}

	memo := failoverMemoOf(run)
	times := memo.read()
	if times.Failover == 0 {
		if times, err = r.measure(ctx, run, out); times.Failover == 0 {
			return given, err
		}
		memo.write(times)
	}

	// The start of real processes varies, and every shard of a night must have the same plan.
	if series, err := r.Series(given); err == nil && series.HasSwarms() && run.Test.Runtime == harness.VirtualRuntime {
		given = given.WithMeasuredStartup(times.Startup)
	}
	measured := times.Failover

	if measured >= harness.MaxFailoverTime {
		text := remedy.Textf("the cluster did not fail over within %s; if it needs longer, set %s", prose.HowLong(measured), remedy.Set("failover"))
		fmt.Fprintln(r.Display.Log(), r.Display.Render(text))
		return given, nil
	}
	sized := given.WithMeasuredFailover(measured)
	if measured > nemesis.DefaultFailover {
		text := remedy.Textf("a failover took %s, so the faults are sized as with %s", prose.HowLong(measured), remedy.Set("failover", sized.Failover.String()))
		fmt.Fprintln(r.Display.Log(), r.Display.Render(text))
	}
	return sized, nil
}

// SizeFaultsOfBatch is SizeFaults for a command whose own runs report a cluster that does not start.
func (r *Runner) SizeFaultsOfBatch(ctx context.Context, given plans.Plan) (plans.Plan, error) {
	if !given.LeavesTimingOpen() {
		return given, nil
	}
	out, err := os.MkdirTemp("", "capsize-failover-")
	if err != nil {
		return given, err
	}

	sized, err := r.SizeFaults(ctx, given, out)
	if kept, _ := store.List(out); err != nil || len(kept) == 0 {
		r.Display.Warn(os.RemoveAll(out))
	}
	return sized, ctx.Err()
}

// measurement returns the run that measures the failover time. It depends on neither the seed nor the faults of the plan.
func (r *Runner) measurement(given plans.Plan) (run Resolved, isPossible bool) {
	planned, err := r.Resolve(given)
	if err != nil || r.Parts.Serves(planned.Test) != nil {
		return run, false
	}
	if harness.AboutOf(planned.Test.Target).Application != nil { // its replicas elect no leader, and its dependencies state their times
		return run, false
	}

	p := given
	p.Runtime = planned.Plan.Runtime
	p.Nemesis = "none"
	p.Require = ""
	p.Seed = new(uint64(1))
	run, err = r.Resolve(p)
	run.Test.MeasureFailover = true
	return run, err == nil && run.Plan.Nodes > 1 && run.Test.Workload.Contract != nil && !harness.AboutOf(run.Test.Target).NoContract
}

// timing is the result of a measurement.
type timing struct{ Failover, Startup time.Duration }

func (r *Runner) measure(ctx context.Context, run Resolved, out string) (timing, error) {
	res, err := r.Run(ctx, run, out)
	var info harness.RunInfo
	if res.Dir != "" {
		info, _ = harness.ReadInfo(res.Dir) // without it, nothing was measured
	}

	switch {
	case info.FailoverTime == 0 && (err != nil || res.Verdict == harness.Invalid), ctx.Err() != nil:
		return timing{}, FailedStart{res, err}
	case res.Verdict == harness.Invalid:
		fmt.Fprintf(r.Display.Log(), "the run that measured the failover has a violation; see %s\n", res.Dir)
	case res.Dir != "":
		r.Display.Warn(os.RemoveAll(res.Dir))
	}
	return timing{info.FailoverTime, info.StartupTime}, nil
}

// failoverMemo is the file that holds a [timing], or "" if there is no cache.
type failoverMemo string

// memoLifetime limits the effect of a change in a server that capsize does not build, which it cannot see.
const memoLifetime = 24 * time.Hour

func failoverMemoOf(run Resolved) failoverMemo {
	cache, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	here, _ := os.Getwd()
	server := run.Plan.Server()
	server.Nodes = run.Plan.Nodes
	server.Regions = run.Plan.Regions
	server.Tuning = run.Plan.Tuning
	server.Workload = run.Plan.Workload

	identity, _ := json.Marshal([]any{here, string(server.Text()), run.Test.Servers, virtualtime.BuildID()}) // these can be encoded
	return failoverMemo(filepath.Join(cache, "capsize", "failover", fmt.Sprintf("%x", sha256.Sum256(identity))))
}

// read returns the zero value if there is no recent measurement.
func (m failoverMemo) read() (measured timing) {
	if info, err := os.Stat(string(m)); err != nil || time.Since(info.ModTime()) > memoLifetime {
		return measured
	}
	text, _ := os.ReadFile(string(m))
	_ = json.Unmarshal(text, &measured)
	return measured
}

// write also removes the memos that have expired. If it fails, the next command measures again.
func (m failoverMemo) write(measured timing) {
	if m == "" {
		return
	}
	dir := filepath.Dir(string(m))
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if path := filepath.Join(dir, entry.Name()); failoverMemo(path).read().Failover == 0 {
			_ = os.Remove(path)
		}
	}
	if os.MkdirAll(dir, 0o755) == nil {
		text, _ := json.Marshal(measured) // it has only numbers
		_ = os.WriteFile(string(m), text, 0o644)
	}
}
