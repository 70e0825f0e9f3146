package judge

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

func TestWhatIsRequiredOfTheFigures(t *testing.T) {
	need := func(text string) record.Needs {
		n, err := record.ParseNeeds(text)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	type measurements struct {
		facts.Metrics
		latency record.Latency
	}
	fast := measurements{latency: record.Latency{P99: 20}, Metrics: facts.Metrics{Available: new(0.95), Recovery: record.Recovery{RecoveryMS: new(1000.0)},
		Faults: []record.FaultResult{{Recovery: record.Recovery{RecoveryMS: new(1000.0)}}, {}}}}
	never := measurements{Metrics: facts.Metrics{Available: new(0.5), Recovery: record.Recovery{UnrecoveredMS: 4000},
		Faults: []record.FaultResult{{Recovery: record.Recovery{UnrecoveredMS: 4000}}}}}
	for _, c := range []struct {
		run    measurements
		need   string
		missed string
		open   string
	}{
		{fast, "available=95%,recovery=1s,p99=20ms", "", ""},
		{fast, "available=95.1%,recovery=900ms,p99=19ms", "available=95.1% recovery=900ms p99=19ms", ""},
		{fast, "p99=19ms", "p99=19ms", ""},
		{never, "recovery=3s", "recovery=3s", ""},
		{never, "recovery=5s", "", "the requirement recovery=5s could not be checked, because no fault was followed by enough time to measure recovery; use a longer --interval or --time-limit"},
		{measurements{}, "available=1%", "", "the requirement available=1% could not be checked, because availability was not measured"},
		{measurements{}, "recovery=1s", "", "the requirement recovery=1s could not be checked, because no fault was injected"},
		{measurements{}, "durable", "", ""},
	} {
		f := facts.Of(facts.Record{})
		f.Counts = func() facts.Counts { return facts.Counts{Latency: c.run.latency} }
		s := rules.State{Standard: facts.Standard{Require: need(c.need)}, Metrics: c.run.Metrics}
		if got := strings.Join(applied(t, f, s, "missed-metric").Missed, " "); got != c.missed {
			t.Errorf("%s: missed %q, expected %q", c.need, got, c.missed)
		}
		if got := strings.Join(applied(t, f, s, "metrics-measured").Doubts(ruleWithID(t, "metrics-measured")), "\n"); got != c.open {
			t.Errorf("%s: %q, expected %q", c.need, got, c.open)
		}
	}
}
