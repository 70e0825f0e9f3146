package runner

import (
	"context"
	"sync"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/replay"
)

// maxJournalReplays is the number of a plan's runs after which a batch starts no more that are replayed with an ordered journal. A search
// shows its first failures, and later ones mostly repeat them.
const maxJournalReplays = 5

// journalReplays counts the replays of a batch, by plan. It is safe for concurrent use.
type journalReplays struct {
	mu     sync.Mutex
	byPlan map[string]int
}

// limit returns the context for a run of a plan.
func (j *journalReplays) limit(ctx context.Context, p plans.Plan) context.Context {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.byPlan[withoutSeed(p)] >= maxJournalReplays {
		return replay.SkipJournal(ctx)
	}
	return ctx
}

func (j *journalReplays) count(result pool.Result) {
	if result.Results.JournalReplay.Outcome == "" {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.byPlan == nil {
		j.byPlan = map[string]int{}
	}
	j.byPlan[withoutSeed(result.Plan)]++
}

func withoutSeed(p plans.Plan) string {
	p.Seed = nil
	return string(p.Text())
}
