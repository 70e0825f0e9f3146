package plans_test

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// recommending is a target that recommends a value for every number.
type recommending struct{ harness.Target }

func (recommending) Name() string { return "db" }

func (recommending) About() harness.About {
	return harness.About{Recommended: harness.Recommendation{
		Nodes: 3, Rate: 100, Keys: 7, TimeLimit: time.Minute, OpTimeout: time.Second, Interval: 2 * time.Second, Duration: time.Second,
	}}
}

var testParts = plans.Parts{Targets: []harness.Target{recommending{}}, Workloads: workloads.All(), Faults: nemesis.All()}

// completed returns the complete plan for the lines of a plan file, on top of those of another one.
func completed(t *testing.T, over, under string) plans.Plan {
	t.Helper()
	var layers [2]plans.Plan
	for i, text := range []string{over, under} {
		p, err := plans.Parse([]byte("target: db\nseed: 1\n"+text), "plan.yaml")
		if err != nil {
			t.Fatal(err)
		}
		layers[i] = p
	}
	_, complete, _, err := testParts.Resolve(layers[0].Under(layers[1]))
	if err != nil {
		t.Fatalf("%s: %v", over, err)
	}
	return complete
}

func TestZeroMeansTheDefault(t *testing.T) {
	const file = "nodes: 4\ntime_limit: 9s\nop_timeout: 2s\ninterval: 4s\nfault_duration: 3s\nstart_timeout: 7s\n"
	for _, zero := range []string{
		"nodes: 0", "time_limit: 0", "time_limit: 0s", "op_timeout: 0s", "interval: 0s", "fault_duration: 0s", "duration: 0",
		"start_timeout: 0s",
	} {
		for _, under := range []string{"", file} {
			if diff := cmp.Diff(completed(t, "", under), completed(t, zero, under)); diff != "" {
				t.Errorf("%q over %q differs from leaving it out:\n%s", zero, under, diff)
			}
		}
	}
}

func TestZeroRateAndKeysOverrideTheRecommendation(t *testing.T) {
	p := completed(t, "rate: 0\nkeys: 0\nfail_fast: false", "rate: 5\nfail_fast: true")
	if p.Rate != 0 || p.Keys != 0 || p.FailFast {
		t.Errorf("rate %v, keys %d, fail_fast %v", p.Rate, p.Keys, p.FailFast)
	}
}

func TestARateThatIsNotANumberIsRefused(t *testing.T) {
	test, _, _, err := testParts.Resolve(parsed(t, "target: db\nrate: .nan"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := harness.Plan(test); !errors.Is(err, harness.ErrRefused) {
		t.Errorf("got %v", err)
	}
}
