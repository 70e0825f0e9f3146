package rules_test

import "github.com/capsize-dev/capsize/harness/record"

func scenarioWith(state record.StepState) *run {
	r := datastore()
	r.Info.Steps = []record.Step{
		{Text: "partition:n3", State: record.StepDone, At: faultStart, End: faultStart},
		{Text: "read x on n3 -> 2", State: state, At: 6 * sec, End: 7 * sec, Nodes: []string{"n3"}, Outcome: "1"},
	}
	r.fault().Step = 1
	return r
}

var _ = register(
	example{
		rule: "failed-expectation", fired: "invalid", missed: "valid",
		says:  "step 2 (read x on n3 -> 2) had the outcome 1 on n3",
		build: func(fires bool) *run { return scenarioWith(pick(fires, record.StepUnexpected, record.StepDone)) },
	},
	example{
		rule: "starved-nodes", fired: "unknown", missed: "invalid",
		says: "lacked a CPU",
		build: func(fires bool) *run {
			r := scenarioWith(record.StepUnexpected)
			r.Info.Steps[1].End = 40 * sec
			r.fault().End = 30 * sec // after the last operation
			r.Info.Starved = pick(fires, []record.Period{{From: 30 * sec, To: 40 * sec}}, nil)
			return r
		},
	},
	example{
		rule: "steps-happened", fired: "unknown", missed: "valid",
		says:  "step 2 (read x on n3 -> 2) did not happen",
		build: func(fires bool) *run { return scenarioWith(pick(fires, record.StepFailed, record.StepDone)) },
	},
	example{
		rule: "steps-happened", fired: "unknown", missed: "valid",
		says:  "the run ended before step 2",
		build: func(fires bool) *run { return scenarioWith(pick(fires, record.StepNotReached, record.StepDone)) },
	},
	example{
		rule: "steps-happened", fired: "unknown", missed: "valid",
		says: "step 1 (partition:n3) had no effect",
		build: func(fires bool) *run {
			r := scenarioWith(record.StepDone)
			r.fault().TookEffect = !fires
			return r
		},
	},
)
