package harness_test

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/workloads"
)

// recordOf returns the record of a timeline on three nodes, of a target that promises everything.
func recordOf(t *testing.T, steps string) harness.Recorded {
	t.Helper()
	info := harness.RunInfo{Target: "db", Status: "done", Nodes: []string{"n1", "n2", "n3"}}
	return harness.Recorded{Info: info, History: timeline(t, steps)}
}

func judgeRegisters(t *testing.T, rec harness.Recorded) harness.Results {
	return harness.Judge(t.Context(), rec, workloads.Register().Checker, harness.Budget{})
}

func TestAWipeExcusesOnlyWhatItExplains(t *testing.T) {
	for name, c := range map[string]struct {
		steps string
		want  harness.Validity
	}{
		"a lost write":                {"1 write a 1; 2 wipe:all; 9 final a null", harness.Allowed},
		"a stale read of erased data": {"1 write a 1; 2 wipe:all; 4 read a null; 5 write a 2; 9 final a 2", harness.Allowed},
		"before the second wipe":      {"1 wipe:all; 2 write a 1; 3 wipe:all; 9 final a null", harness.Allowed},
		"a minority":                  {"1 write a 1; 2 wipe:one; 9 final a null", harness.Invalid},
		"members that left first":     {"1 write a 1; 2 leave:all; 9 final a null", harness.Invalid},
		"a write lost after it":       {"1 wipe:all; 2 write a 1; 9 final a null", harness.Invalid},
		"a stale read before it":      {"1 write a 1; 2 read a null; 3 write a 2; 4 wipe:all; 9 final a 2", harness.Invalid},
		"a stale read after it":       {"1 wipe:all; 2 write a 1; 3 read a null; 9 final a 1", harness.Invalid},
		"one loss on each side":       {"1 write a 1; 2 wipe:all; 3 write b 2; 8 final a null; 9 final b null", harness.Invalid},
		"a value that nobody wrote":   {"1 write a 1; 2 wipe:all; 9 final a 7", harness.Invalid},
		"a failed write is read":      {"1 write a 1; 2 refused a 2; 3 wipe:all; 9 final a 2", harness.Invalid},
	} {
		for _, required := range [][]harness.Guarantee{nil, {harness.Linearizable}} {
			rec := recordOf(t, c.steps)
			rec.Info.Require.Guarantees = required
			res := judgeRegisters(t, rec)
			if res.Verdict != c.want || res.Findings[0].Erased != (c.want == harness.Allowed) {
				t.Errorf("%s, requiring %v: %s (%s), want %s", name, required, res.Verdict, res.Reason, c.want)
			}
		}
	}
}

// All calls go to n1, which may serve the state from before the wipe only if it was spared, and the others began a different log.
func TestASparedNodeMayKeepTheOldHistory(t *testing.T) {
	fork := []harness.Event{{At: 3 * time.Second / 2, Kind: harness.NodeApplied, Node: "n2", Index: 3}}
	for name, c := range map[string]struct {
		wiped  []string
		events []harness.Event
		want   harness.Validity
	}{
		"spared, after a fork": {[]string{"n2", "n3"}, fork, harness.Allowed},
		"spared, without one":  {[]string{"n2", "n3"}, nil, harness.Invalid},
		"wiped, after a fork":  {[]string{"n1", "n2"}, fork, harness.Invalid},
	} {
		rec := recordOf(t, "1 wipe:majority; 2 write a 1; 3 read a null; 9 final a 1")
		rec.History.Strikes[0].Nodes = c.wiped
		rec.Events = c.events
		if res := judgeRegisters(t, rec); res.Verdict != c.want {
			t.Errorf("%s: %s (%s), want %s", name, res.Verdict, res.Reason, c.want)
		}
	}
}

func TestAWipeCanLookLikeAFailedRelease(t *testing.T) {
	for steps, want := range map[string]harness.Validity{
		"1 acquire a ok; 2 wipe:all; 3 release a fail; 4 acquire a ok":                 harness.Allowed,
		"1 acquire a ok; 2 kill:all; 3 release a fail; 4 acquire a ok":                 harness.Invalid,
		"1 wipe:all; 2 acquire a ok; 3 release a fail; 4 acquire a ok":                 harness.Invalid,
		"1 acquire a ok; 2 release a fail; 3 acquire a ok; 4 wipe:all; 5 acquire b ok": harness.Invalid,
	} {
		if res := harness.Judge(t.Context(), recordOf(t, steps), workloads.Lock().Checker, harness.Budget{}); res.Verdict != want {
			t.Errorf("%s: %s (%s), want %s", steps, res.Verdict, res.Reason, want)
		}
	}
}

func TestEffectsDecideAndNamesDoNot(t *testing.T) {
	for _, c := range []struct {
		name     string
		effects  history.Effects
		excluded string
		want     harness.Validity
	}{
		{"erase:all", history.Effects{ErasesDisks: true}, "", harness.Allowed},
		{"wipe:all", history.Effects{Restarts: true}, "", harness.Invalid},
		{"wipe-cache", history.Effects{}, "", harness.Invalid},
		{"brownout", history.Effects{LosesUnsynced: true}, "unplug", harness.Allowed},
		{"brownout", history.Effects{LosesUnsynced: true}, "", harness.Invalid},
		{"unplug:all", history.Effects{Restarts: true}, "unplug", harness.Invalid},
		{"evict:all", history.Effects{}, "evict", harness.Allowed},
		{"evict-some:all", history.Effects{}, "evict", harness.Invalid},
	} {
		rec := recordOf(t, "1 write a 1; 2 fault:all; 9 final a null")
		rec.History.Strikes[0].Fault = c.name
		rec.History.Strikes[0].Effects = c.effects
		if c.excluded != "" {
			rec.Info.Exclusions = []harness.Exclusion{{Fault: c.excluded}}
		}

		res := judgeRegisters(t, rec)
		if res.Verdict != c.want || res.Faults[0].Effects != c.effects {
			t.Errorf("%+v: %s (%s), with the effects %+v", c, res.Verdict, res.Reason, res.Faults[0].Effects)
		}
	}
}

func TestAWipeAndAnExclusionShareAFinding(t *testing.T) {
	const steps = "1 write a 1; 2 wipe:all; 3 write b 2; 4 unplug:all; 8 final a null; 9 final b null"
	if res := judgeWithExclusion(t, steps); res.Verdict == harness.Invalid || res.Findings[0].Excluded == nil {
		t.Errorf("%s: %s", res.Verdict, res.Reason)
	}
	if res := judgeWithExclusion(t, steps, harness.Durable); res.Verdict != harness.Invalid || res.Findings[0].Key != "b" {
		t.Errorf("with a requirement: %s on the key %s: %s", res.Verdict, res.Findings[0].Key, res.Reason)
	}
}

func TestTwoLeadersCountUntilAMajorityIsWiped(t *testing.T) {
	for second, want := range map[time.Duration]bool{2 * time.Second: true, 6 * time.Second: false} {
		rec := recordOf(t, "1 write a 1; 5 wipe:all; 9 final a 1")
		rec.Events = []harness.Event{{Kind: harness.NodeLeads, Node: "n1", Term: 2}, {At: second, Kind: harness.NodeLeads, Node: "n2", Term: 2}}

		isTwoLeaders := func(f harness.Finding) bool { return f.Guarantee == harness.OneLeader }
		if found := slices.ContainsFunc(judgeRegisters(t, rec).Findings, isTwoLeaders); found != want {
			t.Errorf("a second leader at %s is reported: %t", second, found)
		}
	}
}

func TestAnExclusionExcusesTheWipeOfAMinority(t *testing.T) {
	for want, exclusions := range map[harness.Validity][]harness.Exclusion{harness.Allowed: {{Fault: "wipe"}}, harness.Invalid: nil} {
		rec := recordOf(t, "1 write a 1; 5 wipe:one; 9 final a null")
		rec.History.Strikes[0].Nodes = []string{"n2"}
		rec.Info.Exclusions = exclusions
		rec.Events = []harness.Event{{At: 6 * time.Second, Kind: harness.NodeRemoved, Node: "n1", Index: 3}}
		if res := judgeRegisters(t, rec); res.Verdict != want {
			t.Errorf("%s (%s), want %s", res.Verdict, res.Reason, want)
		}
	}
}

func TestOnlyResultsWithoutEffectsGetThemFromTheName(t *testing.T) {
	folder := store.Folder{Dir: t.TempDir()}
	stored := `{"schema": "` + harness.ResultsSchema + `", "faults": [
		{"fault": "wipe:all", "state": "healed"},
		{"fault": "wipe:all", "state": "healed", "effects": {}},
		{"fault": "erase", "state": "healed", "effects": {"erases_disks": true}}]}`
	if err := os.WriteFile(folder.Path(store.ResultsFile), []byte(stored), 0o644); err != nil {
		t.Fatal(err)
	}

	res, err := harness.ReadResults(folder.Dir)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []bool{true, false, true} {
		if f := res.Faults[i]; f.Effects.ErasesDisks != want {
			t.Errorf("fault %d (%s) has the effects %+v", i, f.Fault, f.Effects)
		}
	}
}
