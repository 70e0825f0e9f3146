package report

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// TestComparison: targets are grouped by what they give up. A run that failed is not counted, and one without a verdict proves
// nothing.
func TestComparison(t *testing.T) {
	sound := &Compared{Target: "sound"}
	again := &Compared{Target: "again"}
	stale := &Compared{Target: "stale"}
	lossy := &Compared{Target: "lossy"}
	hollow := &Compared{Target: "hollow"}
	need := harness.Needs{Guarantees: []harness.Guarantee{harness.Sequential, harness.Linearizable}}
	for range 3 {
		in := fixtureOf(400)
		in.Results.Require = need
		sound.Add(in)
		again.Add(fixtureOf(400))
		in = violation(400)
		in.Results.Require = need
		stale.Add(in)
		in = violation(400)
		f := &in.Results.Findings[0]
		f.Guarantee, f.Also, f.Count, f.Summary = harness.LinearizableWrites, []harness.Guarantee{harness.Durable}, 3, "3 updates were lost"
		lossy.Add(in)
		in = fixtureOf(400)
		in.Results.Require = need
		in.Results.Verdict, in.Results.Reason = harness.Unknown, "too few writes succeeded"
		in.Results.Vacuous = true
		in.Results.Coverage = []harness.CoverageRule{{Rule: rulename.EnoughOperations, Detail: in.Results.Reason}}
		hollow.Add(in)
	}
	sound.Add(broken(400))
	sound.Add(hollow.runs[0])
	c := Comparison{Targets: []*Compared{lossy, stale, hollow, sound, again, {Target: "mute"}}, Command: "capsize compare", Setting: "3 nodes."}
	c.Finish()
	var order []string
	for _, target := range c.Targets {
		order = append(order, target.Target)
	}
	if want := []string{"sound", "again", "stale", "lossy", "hollow", "mute"}; !slices.Equal(order, want) {
		t.Errorf("the order is %v, expected %v", order, want)
	}
	if sound.Runs != 4 || len(sound.Errors) != 1 || sound.BadRuns != 0 || stale.BadRuns != 3 || lossy.LostWrites != 3 || lossy.Lost != 9 ||
		lossy.Finding != "9 of 717 acknowledged writes were lost" {
		t.Errorf("%+v\n%+v\n%+v", sound, stale, lossy)
	}
	if !slices.Equal(sound.Equal, []string{"again"}) || len(stale.Equal) > 0 {
		t.Errorf("equal to %v and %v", sound.Equal, stale.Equal)
	}
	if !sound.Needs["linearizable"] || len(sound.Open) > 0 || stale.Needs["linearizable"] || len(hollow.Needs) > 0 || len(hollow.Open) != 2 {
		t.Errorf("the needs are %v %v, %v, and %v %v", sound.Needs, sound.Open, stale.Needs, hollow.Needs, hollow.Open)
	}
	for name, render := range map[string]func(*strings.Builder) error{
		"text":     func(b *strings.Builder) error { return c.Text(b, TextOptions{Full: true}) },
		"markdown": func(b *strings.Builder) error { return c.Markdown(b) },
		"page":     func(b *strings.Builder) error { return c.HTML(b) },
	} {
		var b strings.Builder
		if err := render(&b); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"sound", "3 of 239 acknowledged writes were lost", "No run completed", "?"} {
			if !strings.Contains(strings.Join(strings.Fields(b.String()), " "), want) {
				t.Errorf("the %s does not say %q:\n%s", name, want, b.String())
			}
		}
		for line := range strings.Lines(b.String()) {
			if name == "text" && cells(strings.TrimSuffix(line, "\n")) > 80 {
				t.Errorf("wider than 80 columns: %s", line)
			}
		}
	}
}

// TestReadsAndWritesAreApart: on the side that was cut off, reads have answers and writes have none.
func TestReadsAndWritesAreApart(t *testing.T) {
	in := fixtureOf(400)
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.F == "read" {
			p.Outcome, p.Return = history.OK, p.Call+1
		}
	}
	target := &Compared{Target: "reads on"}
	target.Add(in)
	if *target.Reads.NoAnswer > 0 || *target.Reads.Failed > 0 || *target.Writes.NoAnswer < 0.3 || *target.Writes.Failed < 0.3 {
		t.Errorf("%v %v, %v %v", *target.Reads.NoAnswer, *target.Reads.Failed, *target.Writes.NoAnswer, *target.Writes.Failed)
	}
	text, err := json.Marshal(target)
	if err != nil || !strings.Contains(string(text), `"reads":{"no_answer":0,"failed":0,"answered":{"hit":1,"others":1}`) {
		t.Errorf("%s, %v", text, err)
	}
}

func TestReadsThatMissOneWriteCountOnce(t *testing.T) {
	var h history.History
	for i, op := range []string{"read a", "read a", "read b", "write a", "write a"} {
		f, key, _ := strings.Cut(op, " ")
		h.Pairs = append(h.Pairs, history.Pair{Index: i, F: f, Key: key})
	}
	if reads, writes := lostBy(harness.Finding{Count: 3, Wrong: []int{0, 1, 2}}, h), lostBy(harness.Finding{Count: 2, Wrong: []int{3, 4}}, h); reads != 2 || writes != 2 {
		t.Errorf("the reads show %d lost writes, and the writes are %d", reads, writes)
	}
}
