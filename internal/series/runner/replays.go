package runner

import (
	"context"
	"sync"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/series/pool"
)

// maxJournalReplays is the number of a plan's runs after which a batch starts no more that are replayed with an ordered journal. A search
// shows its first failures, and later ones mostly repeat them.
const maxJournalReplays = 5

// replays decides which runs of a batch are simulated a second time. It is safe for concurrent use.
type replays struct {
	mu     sync.Mutex
	byPlan map[string]int  // the replays with an ordered journal
	seen   map[string]bool // the targets that have had a run
}

func newReplays() *replays { return &replays{byPlan: map[string]int{}, seen: map[string]bool{}} }

// contextFor returns the context for a run of a plan. The first run of each target checks whether that is deterministic.
func (r *replays) contextFor(ctx context.Context, p plans.Plan) context.Context {
	r.mu.Lock()
	defer r.mu.Unlock()
	if target := p.Target + " " + p.Run.String(); !r.seen[target] {
		r.seen[target] = true
		ctx = replay.AlwaysRepeat(ctx)
	}
	if r.byPlan[withoutSeed(p)] >= maxJournalReplays {
		return replay.SkipJournal(ctx)
	}
	return ctx
}

func (r *replays) count(result pool.Result) {
	if result.Results.JournalReplay.Outcome == "" {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.byPlan[withoutSeed(result.Plan)]++
}

func withoutSeed(p plans.Plan) string {
	p.Seed = nil
	return string(p.Text())
}
