package nights

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func swarmRun(seed uint64, injected []string, anomalies ...string) Run {
	r := run("1", "db", seed, harness.Valid)
	if len(anomalies) > 0 {
		r = run("1", "db", seed, harness.Invalid)
		r.After = time.Duration(seed) * time.Second
	}
	r.Injected = NamesOf(injected...)
	r.Anomalies = NamesOf(anomalies...)
	return r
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
			anomalies = append(anomalies, "lost write")
		}
		history = append(history, swarmRun(seed, injected, anomalies...))
	}

	var got []string
	for _, g := range Judge(State{Name: "1"}, history).Groups {
		got = append(got, fmt.Sprintf("%s | %s | %d | %v", strings.Join(g.Anomalies, "+"), strings.Join(g.Faults, "+"), g.Runs, g.After))
	}
	want := []string{
		"skipped record | admin:compact | 99 | 7s",
		"duplicate+offset conflict | kill | 4 | 29s",
		"skipped record | pause | 7 | 31s",
		"lost write | admin:compact+stall | 1 | 5m50s",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestWhatARunOfASwarmRecords(t *testing.T) {
	res := harness.Results{
		Verdict: harness.Invalid,
		Findings: []harness.Finding{
			{Name: "crash", Promised: true, Log: "panic: tocommit(41) is out of range at 0xc000123\ngoroutine 7"},
			{Name: "crash", Promised: true, Log: "serving 2 clients\ncannot open the log"},
			{Name: "lost write", Required: true},
			{Name: "stale read"},
		},
		Faults: []harness.FaultResult{
			{Fault: "kill:one:@any", TookEffect: true}, {Fault: "kill:all", TookEffect: true}, {Fault: "pause:one"},
			{Fault: "interrupt:one:compact:20ms", TookEffect: true}, {Fault: "slow:all:50ms", TookEffect: true},
			{Fault: "interrupt:one:compact@wal/wal.go:812", TookEffect: true},
		},
	}
	if got, want := AnomaliesOf(res), NamesOf("crash (panic: tocommit(N) is out of range at N)", "crash (cannot open the log)", "lost write"); got != want {
		t.Errorf("got the anomalies %q, want %q", got, want)
	}
	if got, want := InjectedOf(res), NamesOf("interrupt:compact", "kill", "slow"); got != want {
		t.Errorf("got the faults %q, want %q", got, want)
	}
}

func TestARunAddsToOthersIfItMayHaveAnotherCause(t *testing.T) {
	kept := []Run{swarmRun(1, []string{"kill", "stall"}, "lost write")}
	for _, c := range []struct {
		run  Run
		adds bool
	}{
		{swarmRun(2, []string{"clock", "kill", "stall"}, "lost write"), false},
		{swarmRun(2, []string{"kill"}, "lost write"), true},
		{swarmRun(2, []string{"kill", "stall"}, "lost write", "duplicate"), true},
		{swarmRun(2, nil, "lost write"), false},
	} {
		if c.run.AddsTo(kept) != c.adds {
			t.Errorf("%s under %s: want %t", c.run.Anomalies, c.run.Injected, c.adds)
		}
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
