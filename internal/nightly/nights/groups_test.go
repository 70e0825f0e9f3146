package nights

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
)

func swarmRun(seed uint64, injected []string, anomalies ...string) Run {
	r := run("1", "db", seed, harness.Valid)
	r.Faults = "swarm"
	if len(anomalies) > 0 {
		r.Verdict = harness.Invalid
		r.Failure = Fingerprint{Target: "db", Guarantee: harness.Linearizable, Anomaly: anomalies[0], Faults: r.Faults}
		r.After = time.Duration(seed) * time.Second
	}
	if r.Failure.Anomaly == consistency.LostWrite {
		r.Failure.Guarantee = harness.Durable
	}
	r.Injected = NamesOf(injected...)
	r.Anomalies = NamesOf(anomalies...)
	return r
}

func wantGroups(t *testing.T, history []Run, want ...string) {
	t.Helper()
	var got []string
	for _, g := range judge(State{Name: "1"}, history).Groups {
		text := fmt.Sprintf("%s | %s | %d | %v", strings.Join(g.Anomalies, "+"), strings.Join(g.Faults, "+"), g.Runs, g.After)
		if g.Warning != "" {
			text += fmt.Sprintf(" | %s %t %d", g.Warning, g.ByWarning, g.Passed)
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// loggedNight returns a hundred runs of a swarm. outcome returns the worst anomaly of a seed or "", and its warnings. Every run is killed
// if its seed is even, and then logs a warning about that.
func loggedNight(night string, outcome func(seed uint64) (anomaly string, warnings []string)) (history []Run) {
	for seed := range uint64(100) {
		injected := []string{"stall"}
		anomaly, warnings := outcome(seed)
		if seed%2 == 0 {
			injected = []string{"kill", "stall"}
			warnings = append([]string{"unclean shutdown"}, warnings...)
		}
		r := swarmRun(seed, injected, strings.FieldsFunc(anomaly, func(rune) bool { return false })...)
		r.Night = night
		r.SetWarnings(warnings)
		history = append(history, r)
	}
	return history
}

// orphans is a frequent bug with three anomalies and a warning, which is sometimes harmless.
func orphans(seed uint64) (string, []string) {
	switch {
	case seed > 30:
		return "", nil
	case seed > 24:
		return "", []string{"orphaned stream"}
	}
	return []string{"no recovery", "lost write", "stale read"}[seed%3], []string{"orphaned stream"}
}

func TestAWarningSeparatesTwoBugsWithOneAnomaly(t *testing.T) {
	history := loggedNight("1", func(seed uint64) (string, []string) {
		if seed == 51 {
			return "lost write", []string{"sequence mismatch"}
		}
		return orphans(seed)
	})
	wantGroups(t, history,
		"lost write |  | 8 | 1s | orphaned stream true 6",
		"lost write |  | 1 | 51s | sequence mismatch false 0",
		"no recovery |  | 9 | 0s | orphaned stream true 6",
		"stale read |  | 8 | 2s | orphaned stream true 6",
	)
}

func TestAWarningThatOnlyReflectsAFaultMergesNothing(t *testing.T) {
	for _, failedOfKilled := range []uint64{20, 48} { // a minority, and almost all
		history := loggedNight("1", func(seed uint64) (string, []string) {
			if seed%2 == 1 || seed/2 >= failedOfKilled {
				return "", nil
			}
			return []string{"duplicate", "stale read"}[seed/2%2], nil
		})
		wantGroups(t, history, fmt.Sprintf("duplicate | kill | %d | 0s", failedOfKilled/2), fmt.Sprintf("stale read | kill | %d | 2s", failedOfKilled/2))
	}
}

// The warning is too common to separate all failures from the runs that passed, but it separates those with one anomaly.
func TestEachFailureIsComparedWithTheRunsThatPassed(t *testing.T) {
	history := loggedNight("1", func(seed uint64) (string, []string) {
		switch {
		case seed < 12:
			return "no recovery", []string{"orphaned stream"}
		case seed < 15:
			return "no recovery", nil
		case seed < 48:
			return "stale read", nil
		case seed < 61:
			return "", []string{"orphaned stream"}
		}
		return "", nil
	})
	wantGroups(t, history, "stale read |  | 33 | 15s", "no recovery |  | 12 | 0s | orphaned stream true 13", "no recovery |  | 3 | 12s")
}

func TestARunThatFitsNoGroupKeepsItsDirectory(t *testing.T) {
	history := loggedNight("1", orphans)
	for i := range history[:25] {
		history[i].Folder = "runs/kept"
	}
	for warning, want := range map[string]bool{"orphaned stream": false, "sequence mismatch": true} {
		r := swarmRun(101, []string{"stall"}, "lost write")
		r.SetWarnings([]string{warning})
		if migrated([]Run{r})[0].IsWorthKeeping(migrated(history)) != want {
			t.Errorf("with %q, want the directory to be kept: %t", warning, want)
		}
	}

	kept := swarmRun(7, nil, "duplicate")
	repeat := kept
	kept.Folder = "runs/kept"
	repeat.Night = "2"
	if repeat.IsWorthKeeping([]Run{kept}) {
		t.Error("a seed is kept twice")
	}
}

func TestGroupsSeparateBugsWithTheSameAnomaly(t *testing.T) {
	faults := []string{"admin:compact", "kill", "partition", "pause", "unplug", "stop", "hang"}
	var history []Run
	for seed := range uint64(700) {
		injected := []string{faults[seed%7]}
		if seed%2 == 0 {
			injected = append(injected, "stall") // which causes nothing
		}

		var anomalies []string
		switch {
		case injected[0] == "admin:compact" && seed > 0:
			anomalies = []string{"skipped record"}
		case injected[0] == "pause" && seed%15 == 1:
			anomalies = []string{"skipped record"}
		case injected[0] == "kill" && seed%25 == 4:
			anomalies = []string{"duplicate", "offset conflict"}
		}
		if seed == 350 { // a second finding of a run with the frequent bug
			anomalies = append([]string{"lost write"}, anomalies...)
		}
		history = append(history, swarmRun(seed, injected, anomalies...))
	}

	wantGroups(t, history,
		"lost write | admin:compact | 1 | 5m50s",
		"skipped record | admin:compact | 99 | 7s",
		"skipped record | pause | 7 | 31s",
		"duplicate | kill | 4 | 29s",
		"offset conflict | kill | 4 | 29s",
	)
}

func TestWhatARunOfASwarmRecords(t *testing.T) {
	res := harness.Results{
		Verdict: harness.Invalid,
		Findings: []harness.Finding{
			{Name: "crash", Promised: true, Log: "panic: tocommit(41) is out of range at 0xc000123\ngoroutine 7"},
			{Name: "crash", Promised: true, Log: "serving 2 clients\ncannot open the log"},
			{Name: "crash", Promised: true, Log: `{"level":"fatal","ts":1,"msg":"cannot read the WAL"}`},
			{Name: "lost write", Required: true},
			{Name: "stale read"},
		},
		Faults: []record.FaultResult{
			{Fault: "kill:one:@any", TookEffect: true}, {Fault: "kill:all", TookEffect: true}, {Fault: "pause:one"},
			{Fault: "interrupt:one:compact:20ms", TookEffect: true}, {Fault: "slow:all:50ms", TookEffect: true},
			{Fault: "interrupt:one:compact@wal/wal.go:812", TookEffect: true},
		},
	}
	want := NamesOf("crash (panic: tocommit(N) is out of range at N)", "crash (cannot open the log)", "crash (cannot read the WAL)", "lost write")
	if got := AnomaliesOf(res); got != want {
		t.Errorf("got the anomalies %q, want %q", got, want)
	}
	if got, want := InjectedOf(res), NamesOf("interrupt:compact", "kill", "slow"); got != want {
		t.Errorf("got the faults %q, want %q", got, want)
	}
}

func TestASwarmKeepsItsTimeAfterFindingAFrequentBug(t *testing.T) {
	cells := []Cell{{Name: "swarm", Swarm: true}, {Name: "plain", Seldom: true}}
	second := func(Cell) time.Duration { return time.Second }
	made := simulate(cells, 400*time.Second, 1, second, func(c Cell, _ uint64) string { return map[string]string{"swarm": "stale read"}[c.Name] })
	if made["swarm"] < 295 {
		t.Errorf("runs: %v; want 300 and 100", made)
	}
}
