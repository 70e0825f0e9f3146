package harness

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/record"
)

func TestBoundedIsSaidInWords(t *testing.T) {
	fault := func(name string, hit, others *float64) record.FaultResult {
		return record.FaultResult{Fault: name, StartMS: 3000, NoAnswer: record.Sides{Hit: hit, Others: others}}
	}
	for _, c := range []struct {
		res  Results
		want string
	}{
		{Results{}, ""},
		{Results{Available: new(1.0)}, "The system was slow or unavailable to clients for 0% of the time."},
		{Results{Available: new(0.0)}, "The system was slow or unavailable to clients for 100% of the time."},
		{Results{Available: new(0.99999)}, "The system was slow or unavailable to clients for <0.1% of the time."},
		{Results{Available: new(0.75), Faults: []record.FaultResult{fault("pause:all", new(1.0), nil)}},
			"After the first fault began, the system was slow or unavailable to clients for 25% of the time."},
		{Results{Available: new(0.75), Faults: []record.FaultResult{fault("kill:one", new(1.0), new(0.0))}},
			"After the first fault began, the system was slow or unavailable to clients for 25% of the time. " +
				"Nodes that a fault did not target were always available."},
		{Results{Available: new(0.75), Faults: []record.FaultResult{fault("kill:one", new(1.0), new(0.0)),
			fault("partition:leader", new(0.9), new(0.55)), fault("pause:one", new(1.0), new(0.1))}},
			"After the first fault began, the system was slow or unavailable to clients for 25% of the time. " +
				"For nodes that a fault did not target, the worst fraction was 55%, during partition:leader at 3.000 s."},
	} {
		if got := c.res.boundedText(); got != c.want {
			t.Errorf("%q, expected %q", got, c.want)
		}
	}
}

func TestObservableIsSaidInWords(t *testing.T) {
	for _, c := range []struct {
		res  Results
		want string
	}{
		{Results{Verdict: Unknown}, "No operation was invoked, so nothing was observed."},
		{Results{Verdict: Valid, Ops: OpCounts{Total: 9, OK: 7, Fail: 2, ConditionFailed: 2}},
			"Every operation got a response. No anomaly was found."},
		{Results{Verdict: Valid, Ops: OpCounts{Total: 9, OK: 8, Info: 1}},
			"0 operations definitely failed, and 1 operation may or may not have taken effect. No anomaly was found."},
		{Results{Verdict: Unknown, Ops: OpCounts{Total: 9, OK: 2, Fail: 5, ConditionFailed: 1, Info: 2}},
			"4 operations definitely failed, and 2 operations may or may not have taken effect. " +
				"The run could not establish whether all responses were correct."},
		{Results{Verdict: Invalid, Ops: OpCounts{Total: 1, OK: 1}, Findings: []Finding{{Summary: "3 reads were stale"},
			{Summary: "1 write was lost"}}}, "Every operation got a response. Findings: 3 reads were stale, 1 write was lost."},
	} {
		if got := c.res.observableText(); got != c.want {
			t.Errorf("%+v:\n%q, expected\n%q", c.res.Ops, got, c.want)
		}
	}
}
