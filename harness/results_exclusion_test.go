package harness_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

// timeline parses steps such as "3 write k 1", "4 refused k 1", "5 read k 1", "9 final k null", "2 release k fail" and
// "4 unplug:all". Each begins with its time in seconds. One process makes all calls.
func timeline(t *testing.T, steps string) history.History {
	t.Helper()
	var lines strings.Builder
	var strikes []history.Strike
	for step := range strings.SplitSeq(steps, "; ") {
		var at time.Duration
		var action, key, value string
		if n, _ := fmt.Sscan(step, &at, &action, &key, &value); n == 2 {
			at *= time.Second
			nodes := []string{"n1"}
			if strings.HasSuffix(action, ":all") {
				nodes = []string{"n1", "n2", "n3"}
			}
			strikes = append(strikes, history.Strike{
				ID: len(strikes) + 1, Fault: action, State: history.Healed, TookEffect: true, Nodes: nodes,
				Began: at, Start: at + time.Millisecond, End: at + time.Second/2, Effects: history.InferEffects(action),
			})
			continue
		}

		f, input, outcome := "read", "null", "ok"
		if action == "write" || action == "refused" {
			f, input = "write", value
		}
		if action == "acquire" || action == "release" {
			f, outcome, value = action, value, "true"
		}
		if action == "refused" {
			outcome = "fail"
		}
		const line = `{"i":%d,"t":%d,"p":0,"type":%q,"f":%q,"k":%q,"v":%s,"node":"n1","final":%t}` + "\n"
		index := strings.Count(lines.String(), "\n")
		fmt.Fprintf(&lines, line, index, at*time.Second, "invoke", f, key, input, action == "final")
		fmt.Fprintf(&lines, line, index+1, at*time.Second, outcome, f, key, value, action == "final")
	}

	h, err := history.ReadJSONL(strings.NewReader(lines.String()), "timeline")
	if err != nil {
		t.Fatal(err)
	}
	h.Strikes = strikes
	return h
}

func judgeWithExclusion(t *testing.T, steps string, require ...harness.Guarantee) harness.Results {
	t.Helper()
	info := harness.RunInfo{
		Target: "db", Status: "done", Nodes: []string{"n1", "n2", "n3"}, Require: harness.Needs{Guarantees: require},
		Promises:   []harness.Guarantee{harness.Durable, harness.MonotonicReads, harness.DefiniteErrors},
		Exclusions: []harness.Exclusion{{Fault: "unplug", Window: time.Minute, Source: "https://db.example/fsync"}},
	}
	rec := harness.Recorded{Info: info, History: timeline(t, steps)}
	res := harness.Judge(t.Context(), rec, workloads.Register().Checker, harness.Budget{})
	if len(res.Findings) == 0 {
		t.Fatalf("nothing was found: %s", res.Reason)
	}
	return res
}

func TestAnExcludedFaultExcusesOnlyWhatItExplains(t *testing.T) {
	for name, c := range map[string]struct{ steps, violation string }{
		"a write before the power loss":   {"1 write a 1; 2 unplug:all; 9 final a null", ""},
		"before the second power loss":    {"1 unplug:one; 2 write a 1; 3 unplug:one; 9 final a null", ""},
		"a read goes back across it":      {"1 write a 1; 2 read a 1; 3 unplug:all; 4 read a null; 5 write a 2; 9 final a 2", ""},
		"another fault":                   {"1 write a 1; 2 kill:all; 9 final a null", "lost write"},
		"a write after the power loss":    {"1 unplug:all; 2 write a 1; 9 final a null", "lost write"},
		"an older value survives":         {"1 write a 1; 2 unplug:all; 3 write a 2; 9 final a 1", "lost write"},
		"a write older than the window":   {"1 write a 1; 70 unplug:all; 79 final a null", "lost write"},
		"a read goes back before it":      {"1 write a 1; 2 read a 1; 3 read a null; 4 write a 2; 5 unplug:all; 9 final a 2", "non-monotonic read"},
		"a read goes back after it":       {"1 unplug:all; 2 write a 1; 3 read a 1; 4 read a null; 9 final a 1", "non-monotonic read"},
		"a failed write has taken effect": {"1 refused a 1; 2 unplug:all; 9 final a 1", "aborted read"},
	} {
		t.Run(name, func(t *testing.T) {
			res := judgeWithExclusion(t, c.steps)
			first := res.Findings[0]
			if c.violation != "" {
				if res.Verdict != harness.Invalid || first.Name != c.violation || first.Excluded != nil {
					t.Errorf("%s, with %s excluded by %v; want a violation with %s", res.Verdict, first.Name, first.Excluded, c.violation)
				}
				return
			}
			excused := slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.Excluded != nil })
			if res.Verdict == harness.Invalid || !excused {
				t.Errorf("%s (%s), excused: %t", res.Verdict, res.Reason, excused)
			}
		})
	}
}

func TestSeveralExcludedFaultsExplainLossesTogether(t *testing.T) {
	info := harness.RunInfo{
		Target: "db", Status: "done", Nodes: []string{"n1", "n2", "n3"}, Promises: []harness.Guarantee{harness.Durable},
		Exclusions: []harness.Exclusion{{Fault: "unplug"}, {Fault: "kill", Window: 10 * time.Second}},
	}
	const reads = "; 90 final a null; 91 final b null"
	for name, c := range map[string]struct{ steps, excuse, note string }{
		"each fault loses a write": {steps: "1 write a 1; 2 unplug:all; 40 write b 2; 41 kill:all", excuse: "unplug"},
		"the second loses both":    {steps: "1 unplug:all; 39 write a 1; 40 write b 2; 41 kill:all", excuse: "kill"},
		"neither explains a write": {
			steps: "1 write a 1; 2 unplug:all; 20 write b 2; 41 kill:all",
			note:  "do not cover power loss or the kill fault, but those faults cannot explain 1 anomalous operation (the first is at index 2)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			rec := harness.Recorded{Info: info, History: timeline(t, c.steps+reads)}
			res := harness.Judge(t.Context(), rec, workloads.Register().Checker, harness.Budget{})
			notes := strings.Join(res.Notes, "\n")
			if c.excuse == "" {
				if res.Verdict != harness.Invalid || !strings.Contains(notes, c.note) {
					t.Errorf("%s, with the notes:\n%s", res.Verdict, notes)
				}
				return
			}

			excluded := res.Findings[0].Excluded
			if res.Verdict == harness.Invalid || excluded == nil || excluded.Fault != c.excuse || strings.Contains(notes, "cannot explain") {
				t.Errorf("%s, excused by %v, with the notes:\n%s", res.Verdict, excluded, notes)
			}
		})
	}
}

func TestOneUnexplainedLossAmongManyIsTheExample(t *testing.T) {
	var writes, reads string
	for i := range 2 * consistency.MaxProofs {
		writes += fmt.Sprintf("%d write k%d 1; ", 1+i/10, i)
		reads += fmt.Sprintf("; %d final k%d null", 50+i, i)
	}
	if res := judgeWithExclusion(t, writes+"30 unplug:all; 31 write late 1"+reads+"; 300 final late null"); res.Verdict != harness.Invalid {
		t.Errorf("with more losses than proofs: %s: %s", res.Verdict, res.Reason)
	}

	res := judgeWithExclusion(t, "1 write a 1; 2 unplug:all; 3 write b 2; 8 final a null; 9 final b null")
	if f := res.Findings[0]; res.Verdict != harness.Invalid || f.Key != "b" {
		t.Errorf("%s, and the example is on key %s", res.Verdict, f.Key)
	}
	if notes := strings.Join(res.Notes, "\n"); !strings.Contains(notes, "do not cover power loss, but that fault cannot explain 1 anomalous operation (the first is at index 2)") {
		t.Errorf("the notes are:\n%s", notes)
	}
}

func TestAnExclusionDoesNotExcuseWhatIsRequired(t *testing.T) {
	res := judgeWithExclusion(t, "1 write a 1; 2 unplug:all; 9 final a null", harness.Durable)
	if f := res.Findings[0]; res.Verdict != harness.Invalid || f.Promised || !f.Required {
		t.Errorf("%s; promised %t, required %t", res.Verdict, f.Promised, f.Required)
	}
}
