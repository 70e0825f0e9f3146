package harness

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/store"
)

// Replicated is an optional interface of a [Checker] whose objects can be read on every node.
type Replicated interface {
	// Convergence returns the checker of [Converges] for the same objects, or nil if there is none.
	Convergence() Checker
}

// Convergence returns the checker of [Converges] for the objects of another one, or nil.
func Convergence(c Checker) Checker {
	if r, ok := c.(Replicated); ok {
		return r.Convergence()
	}
	return nil
}

// Divergence is the name of the anomaly of [Converges] that time can mend: nodes that still answer differently.
const Divergence = "divergence"

// mustConverge reports whether [Converges] itself is promised or required. Where a stronger guarantee is, its check is enough.
func mustConverge(info RunInfo, c Checker) bool {
	return onlyConverges(c) || slices.Contains(slices.Concat(info.Promises, info.Require.Guarantees), Converges) && Convergence(c) != nil
}

// onlyConverges reports whether [Converges] is all that a checker checks.
func onlyConverges(c Checker) bool { return Convergence(c) != nil && c.Guarantee() == Converges }

// Between the rounds of final reads the nodes have time to agree: twice as much each time.
const (
	firstPause   = 100 * time.Millisecond
	longestPause = 4 * time.Second
)

// readInTheEnd makes the final reads. If the nodes are to be compared, it repeats them until the nodes agree or ctx ends.
func (r *run) readInTheEnd(ctx context.Context, recorder *history.Recorder, load *load, final Generator) error {
	reads := &kept{from: final, calls: map[int][]Call{}}
	load.finalLoad(reads).run(ctx)
	if !mustConverge(r.info, r.test.Workload.Checker) {
		return nil
	}
	file, err := os.Open(r.folder.Path(store.HistoryFile))
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	follower := history.Follow(file, file.Name())
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		agree, err := r.agree(ctx, recorder, follower)
		if agree || err != nil || !Wait(ctx, pause) {
			return err
		}
		load = load.finalLoad(reads.again())
		load.run(ctx)
	}
}

// agree reports whether the nodes have answered alike, with everything that was acknowledged, according to what is recorded.
func (r *run) agree(ctx context.Context, recorder *history.Recorder, follower *history.Follower) (bool, error) {
	h, err := follower.Read()
	for ; err == nil && h.Lines < recorder.Lines(); h, err = follower.Read() {
		if !Wait(ctx, history.FlushEvery/5) {
			return false, nil
		}
	}
	if err != nil {
		return false, fmt.Errorf("cannot read the history: %w", err)
	}
	h.Strikes = r.lanes.snapshot()
	check, _ := runChecker(ctx, Convergence(r.test.Workload.Checker), h, r.test.Budget)
	return check.Verdict == Valid, nil
}

// kept is a generator whose calls can be made again.
type kept struct {
	from  Generator
	calls map[int][]Call // by worker
}

func (k *kept) Next(ask Ask) (Call, bool) {
	call, more := k.from.Next(ask)
	if more {
		k.calls[ask.Worker] = append(k.calls[ask.Worker], call)
	}
	return call, more
}

// again returns a generator of the same calls for the same workers.
func (k *kept) again() Generator { return &again{maps.Clone(k.calls)} }

type again struct{ left map[int][]Call }

func (a *again) Next(ask Ask) (Call, bool) {
	left := a.left[ask.Worker]
	if len(left) == 0 {
		return Call{}, false
	}
	a.left[ask.Worker] = left[1:]
	return left[0], true
}

// lastAnswers returns the history in which only the last answer of each node to a final read is final. The others came while the
// nodes were still about to agree.
func lastAnswers(h history.History) history.History {
	type question struct {
		node, f, key string
		input        string
	}
	answered, pairs := map[question]bool{}, h.Pairs
	for i, p := range slices.Backward(h.Pairs) {
		if !p.Final || p.Outcome != history.OK {
			continue
		}
		asked := question{p.Node, p.F, p.Key, fmt.Sprint(p.Input)}
		if answered[asked] {
			if &pairs[0] == &h.Pairs[0] {
				pairs = slices.Clone(pairs)
			}
			pairs[i].Final = false
		}
		answered[asked] = true
	}
	h.Pairs = pairs
	return h
}

// judgeConvergence adds the check of [Converges] to that of a stronger guarantee.
func (res *Results) judgeConvergence(ctx context.Context, rec Recorded, checker Checker, budget Budget) {
	check, verdict := checkConvergence(ctx, rec, checker, budget)
	res.add(check, verdict.Anomalies, rec.History.Strikes)
}

// checkConvergence checks [Converges]. A run that was cut short, or on a machine that stood still, may not have given the nodes the
// time to agree.
func checkConvergence(ctx context.Context, rec Recorded, checker Checker, budget Budget) (Check, Verdict) {
	c := Convergence(checker)
	if rec.Info.Schema != "" && rec.Info.Status != "done" {
		return Check{Name: c.Name(), Guarantee: Converges, Reason: "the run ended before the nodes had time to converge"}, Verdict{}
	}
	check, verdict := runChecker(ctx, c, rec.History, budget)
	if still := stillness(rec.Events); still != "" && check.Verdict == Invalid {
		verdict.Anomalies = slices.DeleteFunc(verdict.Anomalies, func(a Anomaly) bool { return a.Name == Divergence })
		if len(verdict.Anomalies) == 0 {
			check.Verdict, check.Reason = Unknown, "the nodes had not converged by the end of the run, but "+stoodStill(still)
		}
	}
	return check, verdict
}
