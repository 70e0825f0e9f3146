package rules_test

import (
	"context"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// forgetfulNode returns a run in which n3 is damaged, and then lacks an earlier write.
func forgetfulNode() *run {
	r := datastore()
	r.damage("n3")
	r.hide(at(sec), allOf(on("n3"), since(faultEnd)))
	return r
}

// prefixChecker lets judge.Judge take a run in progress. The accounting and the detection power find operations by their positions, which
// recent-damage changes. A real run in progress is judged without either.
type prefixChecker struct{ consistency.Checker }

func (c prefixChecker) Check(ctx context.Context, h history.History) (consistency.Verdict, error) {
	verdict, err := c.Checker.Check(ctx, h)
	verdict.Ledger = nil
	verdict.Plant = nil
	return verdict, err
}

var _ = register(
	example{
		rule: "silent-damaged-replica", fired: "valid", missed: "valid",
		says: "n3 served no final read",
		build: func(fires bool) *run {
			r := datastore()
			r.promise(consistency.Converges)
			r.damage("n3")
			r.fail(on("n3"), between(faultStart, pick(fires, finalStart+ms, finalStart)))
			return r
		},
	},
	example{
		rule: "recent-damage", fired: "valid", missed: "allowed",
		says: "the reads after the damage to n3 were not checked",
		build: func(fires bool) *run {
			r := forgetfulNode()
			r.InProgress = fires
			r.checker = prefixChecker{r.checker}
			return r
		},
	},
	example{
		rule: "damaged-files", fired: "allowed", missed: "invalid",
		says: "it was not found without the responses of the damaged node n3",
		build: func(fires bool) *run {
			r := forgetfulNode()
			if !fires {
				r.fault().Damaged = nil // the fault found no file to damage
			}
			return r
		},
	},
)
