package report

import (
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// ladder returns the settings kv, kv/safer and kv/safest, each with one run.
func ladder(runs ...Input) (settings []*Compared) {
	for rung, in := range runs {
		setting := searched(targetWith([]string{"kv", "kv/safer", "kv/safest"}[rung], in))
		setting.Product = "kv"
		setting.Rung = rung
		settings = append(settings, setting)
	}
	return settings
}

func TestTheAnswerForAProduct(t *testing.T) {
	kept := func(outageMS float64) Input { return withOutage(fixtureOf(400), outageMS) }
	lost := withOutage(lossy(), 500)
	lucky := held(kept(500), harness.Nothing, harness.Durable)

	for name, c := range map[string]struct {
		settings               []*Compared
		target, text, headline string
	}{
		"the default is enough": {
			ladder(kept(900), kept(500)), "kv",
			`^kv gave up .* paused for 900 ms; .* It was correct, also in 30 simulated runs\.$`, "choose kv: it",
		},
		"the cheapest that kept the requirements": {
			ladder(lost, kept(900), kept(500)), "kv/safer",
			`^kv/safer gave up .* 900 ms; .* runs\. The default lost 3 writes in a partition\.$`, "choose kv/safer: it",
		},
		"a cheaper one is too slow": {ladder(lost, kept(2500), kept(500)), "kv/safest", `^kv/safest gave up`, "choose kv/safest: it"},
		"a cheaper one was lucky":   {ladder(lucky, kept(500)), "kv/safer", `^kv/safer gave up .* 500 ms; .* runs\.$`, "choose kv/safer: it"},
		"only too slow": {
			ladder(lost, kept(2500)), "kv/safer", `but exceeded the limit of 2 s\.`,
			"the closest is kv/safer: it was correct, with a write outage of 2.5 s, but exceeded the limit of 2 s.",
		},
		"not promised": {
			ladder(lost, lucky), "", `^kv/safer .* It showed no violation, .*, but does not promise the durable guarantee\. The default lost`,
			"the closest is kv/safer: it showed no violation",
		},
		"none": {
			ladder(lost, lost, lost), "", `^kv gave up durability .* No setting was correct: even kv/safest lost 3 writes in a partition\.$`,
			"no setting was correct; the closest is kv/safest, which lost 3 writes in a partition.",
		},
		"one is undecided": {
			ladder(lost, vacuous(400)), "", `^kv gave up durability .* No setting with a verdict was correct\.$`, "there is no verdict for kv/safer",
		},
	} {
		all := &Comparison{Targets: c.settings, For: "sessions", Require: "durable", MaxOutageMS: 2000}
		all.Finish()
		all.Finish() // the order of the settings must survive the sorting
		choice := all.Choices[0]
		if len(all.Choices) != 1 || choice.Target != c.target || !regexp.MustCompile(c.text).MatchString(choice.Text) {
			t.Errorf("%s: got %+v, want %q and %s", name, all.Choices, c.target, c.text)
		}
		if !strings.Contains(all.Answer, c.headline) {
			t.Errorf("%s: the headline is %q, want %q", name, all.Answer, c.headline)
		}
	}
}

func TestTheTableThePictureAndTheSentenceNameTheSameLoss(t *testing.T) {
	target := targetWith("kv", withOutage(fixtureOf(400), 700))
	target.AddTrial(Restart, withOutage(fixtureOf(400), 700))
	target.AddTrial(PowerLoss, withOutage(lossy(), 700))
	c := &Comparison{Targets: []*Compared{target}, For: "queues", Require: "durable"}

	const row = "| kv | Lost writes (not promised) | ✓ 1 run | ✓ 1 run | ✗ lost 3 writes (in 1 of 1 run) | 700 ms |"
	if markdown := forms(t, c)["markdown"]; !strings.Contains(markdown, "| partition | crash | power loss |") || !strings.Contains(markdown, row) {
		t.Error(markdown)
	}
	shown := c.picture()[0].Rows[0]
	if !strings.HasPrefix(shown.Verdict, "Lost writes") || !strings.HasPrefix(c.Choices[0].Text, "kv gave up durability (it lost 3 writes after a power loss)") {
		t.Errorf("%s; %s", shown.Verdict, c.Choices[0].Text)
	}
}
