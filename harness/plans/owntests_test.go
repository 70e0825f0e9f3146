package plans_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
)

const planWithTests = `compose: compose.yaml
tests:
  main/parallel_driver_add: {a: /opt/antithesis/test/v1/main/parallel_driver_add, b: /opt/antithesis/test/v1/main/parallel_driver_add}
  main/serial_driver_count:
    a: |
      cd /app
      ./count --all \
        --twice
  main/finally_check: {a: "check 'a, b'"}
  singleton_driver_all: {load: }
`

func TestAStoredPlanKeepsItsTests(t *testing.T) {
	p, err := plans.Parse([]byte(planWithTests), "plan.yaml")
	if err != nil || len(p.Tests) != 5 {
		t.Fatalf("got %+v and %v", p.Tests, err)
	}
	again, err := plans.Parse(p.Text(), "repro.yaml")
	if err != nil || !slices.Equal(again.Tests, p.Tests) {
		t.Errorf("got %+v and %v, want %+v", again.Tests, err, p.Tests)
	}
}

func TestOnlyTestsOutsideTheLayoutNeedTrust(t *testing.T) {
	p, _ := plans.Parse([]byte(planWithTests), "plan.yaml")
	lines := slices.DeleteFunc(p.Commands(), func(line string) bool { return !strings.HasPrefix(line, "test in ") })
	if len(lines) != 2 || lines[1] != "test in a: check 'a, b'" {
		t.Errorf("got %q", lines)
	}
}

func TestShrinkingLeavesEachTemplateADriver(t *testing.T) {
	p, _ := plans.Parse([]byte(planWithTests), "plan.yaml")
	var removed []string
	for _, smaller := range p.Smaller() {
		if len(smaller.Tests) < len(p.Tests) {
			removed = append(removed, smaller.How)
		}
	}
	if want := []string{"without main/parallel_driver_add", "without main/serial_driver_count"}; !slices.Equal(removed, want) {
		t.Errorf("got %q, want %q", removed, want)
	}
}

func TestInvalidTestsAreRefusedWithTheirLine(t *testing.T) {
	for tests, want := range map[string]string{
		"[a]":                                    "tests must map",
		"{orders: {a: run}}":                     "begin it with first_, parallel_driver_",
		"{a/b/first_c: {a: run}}":                "must be NAME or TEMPLATE/NAME",
		"{parallel_driver_a: run}":               "needs a service with a command",
		"{parallel_driver_a: {a: }}":             "only a singleton driver can be",
		"{parallel_driver_a: {a: run --to x,y}}": "put it in quotes if it has a comma",
		"{parallel_driver_a: {a: [ -f x ]}}":     "must be one command line",
		`{parallel_driver_a: {a: "run 'x"}}`:     "unclosed quote",
	} {
		_, err := plans.Parse([]byte("compose: compose.yaml\ntests: "+tests), "plan.yaml")
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "plan.yaml:2") {
			t.Errorf("%s: got %v, want %q", tests, err, want)
		}
	}
}
