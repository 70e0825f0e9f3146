package harness

import (
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// precreateTimeout applies to the creation of one key, which may include an election.
const precreateTimeout = 30 * time.Second

// maxPrecreatedOps limits the operations of a load, and with them the number of keys that are created for it.
const maxPrecreatedOps = 1_000_000

// precreate creates the keys of the load if the test asks for that. The nodes take turns, because many systems place a key's leader on
// the node that created it.
func (r *run) precreate(ctx context.Context) error {
	if !r.test.Precreate || r.test.Workload.Precreate == nil {
		return nil
	}
	operations := int(r.test.Rate*r.test.TimeLimit.Seconds()) + r.test.Concurrency
	calls := r.test.Workload.Precreate(Load{Keys: r.test.Keys}, operations)
	r.watcher.detail("creating " + prose.Counted(len(calls), "key"))

	examiners := make([]*Examiner, len(r.serving))
	for i, node := range r.serving {
		examiners[i] = newExaminer(r.test, node, r.secrets, 0)
		examiners[i].timeout = precreateTimeout
		defer examiners[i].Close()
	}
	for i, call := range calls {
		response := examiners[i%len(examiners)].call(ctx, Clause{Call: call})
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if response.err != nil {
			return fmt.Errorf("cannot create %s before the load: %s", call.Key, response.Text)
		}
	}
	return nil
}
