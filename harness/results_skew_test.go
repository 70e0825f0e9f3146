package harness_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

func TestExcludedClockSkewExcusesOnlyWhatTimestampsExplain(t *testing.T) {
	var (
		ahead    = history.Effects{ShiftsClocks: true, ClockAhead: 30 * time.Second}
		behind   = history.Effects{ShiftsClocks: true}
		drifting = history.Effects{ShiftsClocks: true, ClockDrift: 0.5}
	)
	// The skew lasts from 10 s to 20 s.
	for name, c := range map[string]struct {
		effects          history.Effects
		window           time.Duration
		steps, violation string
	}{
		"a write during the skew":     {ahead, 0, "11 write a 1; 12 write a 2; 99 final a 1", ""},
		"a write after the heal":      {ahead, 0, "19 write a 1; 48 write a 2; 99 final a 1", ""},
		"a write after the offset":    {ahead, 0, "19 write a 1; 51 write a 2; 99 final a 1", "lost write"},
		"one of two writes is later":  {ahead, 0, "19 write a 1; 30 write a 2; 51 write a 3; 99 final a 1", "lost write"},
		"a write before the skew":     {ahead, 0, "1 write a 1; 2 write a 2; 99 final a 1", "lost write"},
		"a write within the window":   {ahead, 9 * time.Second, "2 write a 1; 99 final a null", ""},
		"behind, during the skew":     {behind, 0, "1 write a 1; 12 write a 2; 99 final a 1", ""},
		"behind, after the heal":      {behind, 0, "12 write a 1; 21 write a 2; 99 final a 1", "lost write"},
		"within the drift":            {drifting, 0, "19 write a 1; 24 write a 2; 99 final a 1", ""},
		"beyond the drift":            {drifting, 0, "19 write a 1; 26 write a 2; 99 final a 1", "lost write"},
		"a much later stale read":     {ahead, 0, "19 write a 1; 30 write a 2; 80 read a 1; 81 write a 3; 99 final a 3", ""},
		"a read misses a later write": {ahead, 0, "19 write a 1; 60 write a 2; 80 read a 1; 81 write a 3; 99 final a 3", "stale read"},
		"a read misses an earlier write": {
			ahead, 0, "1 write a 1; 2 write a 2; 15 read a 1; 81 write a 3; 99 final a 3", "stale read",
		},
		"a read goes back":         {ahead, 0, "11 write a 1; 12 write a 2; 13 read a 2; 14 read a 1; 99 final a 1", ""},
		"a phantom value":          {ahead, 0, "11 write a 1; 12 read a 7; 99 final a 1", "phantom read"},
		"a read from the future":   {ahead, 0, "11 read a 1; 12 write a 1; 99 final a 1", "future read"},
		"a failed write is stored": {ahead, 0, "11 write a 1; 12 refused a 2; 99 final a 2", "aborted read"},
	} {
		t.Run(name, func(t *testing.T) {
			h := timeline(t, c.steps)
			h.Strikes = []history.Strike{{
				ID: 1, Fault: "clock:one", State: history.Healed, TookEffect: true, Nodes: []string{"n1"}, Effects: c.effects,
				Began: 10 * time.Second, Start: 10 * time.Second, End: 20 * time.Second,
			}}
			info := harness.RunInfo{
				Target: "db", Status: "done", Nodes: []string{"n1", "n2", "n3"},
				Promises:   []harness.Guarantee{harness.Linearizable, harness.DefiniteErrors},
				Exclusions: []harness.Exclusion{{Fault: "clock", Window: c.window}},
			}
			res := harness.Judge(t.Context(), harness.Recorded{Info: info, History: h}, workloads.Register().Checker, harness.Budget{})
			if len(res.Findings) == 0 {
				t.Fatalf("nothing was found: %s", res.Reason)
			}

			isViolation := func(f harness.Finding) bool { return f.Name == c.violation && f.Promised }
			if c.violation == "" && res.Verdict == harness.Invalid {
				t.Errorf("a correct server is accused: %s %q", res.Reason, res.Notes)
			}
			if c.violation != "" && (res.Verdict != harness.Invalid || !slices.ContainsFunc(res.Findings, isViolation)) {
				t.Errorf("%s (%s), want a violation with %s", res.Verdict, res.Reason, c.violation)
			}
		})
	}
}

func TestExcludedClockSkewExcusesNoDuplicate(t *testing.T) {
	for final, want := range map[string]harness.Validity{"[1]": harness.Allowed, "[1,2,2]": harness.Invalid} {
		h, err := history.ReadJSONL(strings.NewReader(`{"i":0,"t":11,"p":0,"type":"invoke","f":"append","v":1}
{"i":1,"t":12,"p":0,"type":"ok","f":"append","v":1}
{"i":2,"t":13,"p":0,"type":"invoke","f":"append","v":2}
{"i":3,"t":14,"p":0,"type":"ok","f":"append","v":2}
{"i":4,"t":30,"p":1,"type":"invoke","f":"read","final":true}
{"i":5,"t":31,"p":1,"type":"ok","f":"read","final":true,"v":`+final+"}\n"), "appends")
		if err != nil {
			t.Fatal(err)
		}
		h.Strikes = []history.Strike{{
			ID: 1, Fault: "clock:one", State: history.Healed, TookEffect: true, Nodes: []string{"n1"},
			Began: 10, Start: 10, End: 20, Effects: history.Effects{ShiftsClocks: true},
		}}
		info := harness.RunInfo{
			Target: "db", Status: "done", Nodes: []string{"n1"},
			Promises: []harness.Guarantee{harness.Linearizable}, Exclusions: []harness.Exclusion{{Fault: "clock"}},
		}
		res := harness.Judge(t.Context(), harness.Recorded{Info: info, History: h}, workloads.Append().Checker, harness.Budget{})
		if res.Verdict != want {
			t.Errorf("with the final list %s: %s (%s), want %s", final, res.Verdict, res.Reason, want)
		}
	}
}
