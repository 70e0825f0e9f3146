package rules_test

import (
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// rejectedCAS returns a run with one rejected compare-and-set, whose request the contract check did not verify.
func rejectedCAS() *run {
	r := datastoreOf(registers)
	r.Info.UnverifiedConditions = []string{"cas"}
	cas := r.call("cas", "n1", sec+50*ms)
	cas.Input = []int64{7, 8}
	cas.Outcome = history.Fail
	cas.ConditionFailed = true
	return r
}

var _ = register(
	example{
		rule: "unverified-reads", fired: "unknown", missed: "invalid",
		says: "no read ever returned a written value",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.UnverifiedRead = &record.UnverifiedRead{F: "read"}
			// The first read is at 100 ms.
			r.hide(always, since(pick(fires, 100*ms, 101*ms)))
			return r
		},
	},
	example{
		rule: "unverified-rejections", fired: "unknown", missed: "valid",
		says: "no cas ever succeeded, so 1 rejection could not be checked",
		build: func(fires bool) *run {
			r := rejectedCAS()
			if !fires {
				r.call("cas", "n1", 2*sec+150*ms).Input = []int64{2000, 2150}
			}
			return r
		},
	},
	example{
		rule: "unchecked-rejections", fired: "invalid", missed: "unknown",
		says: "no cas ever succeeded",
		build: func(fires bool) *run {
			r := rejectedCAS()
			if fires {
				r.crash("n1", 10*sec)
			}
			return r
		},
	},
	example{
		rule: "paginated-reads", fired: "unknown", missed: "invalid",
		says: "all stop at 2 elements",
		build: func(fires bool) *run {
			r := application()
			r.hide(since(pick(fires, 2*200*ms, 1*200*ms)), always)
			return r
		},
	},
)
