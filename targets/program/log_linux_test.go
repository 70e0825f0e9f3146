package program

import (
	"errors"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
)

func runLogPlan(t *testing.T, p plans.Plan) (harness.Results, error) {
	t.Helper()
	p.Seed = new(uint64(1))
	p.Rate = 600
	test, _, _, err := templateParts.Resolve(p)
	if err != nil {
		t.Fatal(err)
	}
	test.Out = t.TempDir()
	return harness.Run(t.Context(), test)
}

func TestTheBugOfTheExampleLogIsFound(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	templates := []string{
		"append=POST /logs/{key} {value}", "delete=DELETE /logs/{key}?value={value}",
		"fetch=GET /logs/{key}?from={offset}&limit={limit} -> [][0], [][1]",
	}
	type logCase struct {
		calls []string
		flag  string
		want  harness.Validity
	}
	atOnce(t, map[string]logCase{
		"built-in requests":          {nil, "-bug=false", harness.Valid},
		"built-in requests, the bug": {nil, "-bug", harness.Invalid},
		"templates":                  {templates, "-bug=false", harness.Valid},
		"templates, the bug":         {templates, "-bug", harness.Invalid},
	}, func(t *testing.T, c logCase) {
		res, err := runLogPlan(t, plans.Plan{
			Run: plans.Command{"go", "run", "./examples/log", c.flag}, Speaks: "http", Calls: c.calls, Workload: "watch", TimeLimit: 3 * time.Second,
			Schedule: []nemesis.Line{{At: 1500 * time.Millisecond, For: 100 * time.Millisecond, Fault: "kill:all"}},
		})
		if err != nil || res.Verdict != c.want {
			t.Errorf("%s: %s; %v", res.Verdict, res.Reason, err)
		}
	})
}

func TestTheExampleClientOfALogKeepsTheContract(t *testing.T) {
	nativetest.Need(testtier.System(t), "go")
	nativetest.Need(testtier.System(t), "/usr/bin/python3")
	test, _, _, err := templateParts.Resolve(plans.Plan{
		Run: plans.Command{"go", "run", "./examples/log"}, Client: plans.Command{"/usr/bin/python3", "{here}/examples/log/client.py"}, Workload: "watch",
	})
	if err != nil {
		t.Fatal(err)
	}

	rules := 0
	err = Examine(t.Context(), test, func(r RuleResult) {
		rules++
		if r.Broken != nil {
			t.Errorf("%s:\n%v", r.Rule, r.Broken)
		}
	})
	if err != nil || rules <= len(test.Workload.Contract("k")) {
		t.Errorf("%d rules were tested: %v", rules, err)
	}
}

func TestRedisTemplatesServeALog(t *testing.T) {
	nativetest.Need(testtier.System(t), "redis-server")
	run := func(t *testing.T, calls ...string) (harness.Results, error) {
		return runLogPlan(t, plans.Plan{
			Run: plans.Command{"redis-server", "--protected-mode", "no"}, Speaks: "redis", Calls: calls, Nemesis: "none", TimeLimit: 500 * time.Millisecond,
		})
	}
	atOnce(t, map[string][]string{
		"list":   {"append=RPUSH {key} {value}", "fetch=LRANGE {key} {after} -1"},
		"stream": {`append=XADD {key} 0-* v {value} -> /-(\d+)/`, `fetch=XRANGE {key} 0-{offset} + COUNT {limit} -> /"0-(\d+)",\["v","(\d+)"/`},
	}, func(t *testing.T, calls []string) {
		if res, err := run(t, calls...); err != nil || res.Verdict != harness.Valid {
			t.Errorf("%s: %s; %v", res.Verdict, res.Reason, err)
		}
	})

	// RPUSH counts from 1 and LRANGE from 0. Redis must not be blamed for that.
	_, err := run(t, "append=RPUSH {key} {value}", "fetch=LRANGE {key} {offset} -1")
	if !errors.Is(err, harness.ErrRefused) {
		t.Errorf("a template that is off by one: %v", err)
	}
}
