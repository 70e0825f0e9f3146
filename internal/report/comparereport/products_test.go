package comparereport

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

// ladder returns the settings kv, kv/safer and kv/safest, each with one run.
func ladder(runs ...figure.Input) (settings []*Compared) {
	for rung, in := range runs {
		setting := searched(targetWith([]string{"kv", "kv/safer", "kv/safest"}[rung], in))
		setting.Product = "kv"
		setting.Rung = rung
		settings = append(settings, setting)
	}
	return settings
}

func TestTheAnswerForAProduct(t *testing.T) {
	kept := func(outageMS float64) figure.Input { return reporttest.WithOutage(reporttest.Valid(400), outageMS) }
	lost := reporttest.WithOutage(reporttest.Lossy(), 500)
	lucky := reporttest.WithPromise(kept(500), harness.Nothing, harness.Durable)

	for name, c := range map[string]struct {
		settings         []*Compared
		target, headline string
	}{
		"the default is enough":                   {ladder(kept(900), kept(500)), "kv", "choose kv."},
		"the cheapest that kept the requirements": {ladder(lost, kept(900), kept(500)), "kv/safer", "choose kv/safer."},
		"a cheaper one is too slow":               {ladder(lost, kept(2500), kept(500)), "kv/safest", "choose kv/safest."},
		"a cheaper one was lucky":                 {ladder(lucky, kept(500)), "kv/safer", "choose kv/safer."},
		"only too slow":                           {ladder(lost, kept(2500)), "kv/safer", "no setting qualifies, but kv/safer comes closest."},
		"not promised":                            {ladder(lost, lucky), "", "no setting qualifies, but kv/safer comes closest."},
		"none":                                    {ladder(lost, lost, lost), "", "no setting met the requirements."},
		"one is undecided":                        {ladder(lost, reporttest.Inconclusive(400)), "", "no setting is known to meet the requirements."},
	} {
		all := &Comparison{Targets: c.settings, For: "sessions", Require: "durable", MaxOutageMS: 2000}
		all.Finish()
		all.Finish() // the order of the settings must survive the sorting
		choice := all.Choices[0]
		if len(all.Choices) != 1 || choice.Target != c.target || !strings.HasPrefix(choice.Text, c.target) {
			t.Errorf("%s: got %+v, want %q", name, all.Choices, c.target)
		}
		if all.Answer != "For sessions, "+c.headline {
			t.Errorf("%s: the headline is %q, want %q", name, all.Answer, c.headline)
		}
	}
}

func TestALossUnderAnotherFaultIsInTheTableAndInAFootnote(t *testing.T) {
	target := targetWith("kv", reporttest.WithOutage(reporttest.Valid(400), 700))
	target.AddTrial(Restart, reporttest.WithOutage(reporttest.Valid(400), 700))
	target.AddTrial(PowerLoss, reporttest.WithOutage(reporttest.Lossy(), 700))
	c := &Comparison{Targets: []*Compared{target}, For: "queues", Require: "durable"}

	const row = "| kv | violated | ✓ 1 run | ✓ 1 run | ✗ lost 3 writes (in 1 of 1 run) | 700 ms |"
	if markdown := forms(t, c)["markdown"]; !strings.Contains(markdown, "| partition | crash | power loss |") || !strings.Contains(markdown, row) {
		t.Error(markdown)
	}
	if target.placed.data != dataConsistent || caveats(c, target) != "Lost writes after a power loss." {
		t.Error(c.Choices[0].Text)
	}
}
