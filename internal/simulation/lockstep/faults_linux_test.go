package lockstep_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const monitoredStore = "store -name {name} -peers {others:{name}} -monitor"

// symptoms lists what a server logs about each fault, which lasts for 2 s. This evidence does not depend on capsize's own.
var symptoms = []struct {
	fault, flags string
	node, logs   string // logs is a regular expression
	neverLogs    string
}{
	{fault: "partition:n1|n2,n3", node: "n2", logs: `missed [34]\d datagrams from n1`, neverLogs: `from n3|failed`},
	{fault: "refuse:n1|n2,n3", node: "n2", logs: `echo from n1 failed: .*connection refused`, neverLogs: `from n3`},
	{fault: "flap:n1", node: "n2", logs: `(?s)missed \d+ datagrams from n1.*missed \d+ datagrams from n1`, neverLogs: `from n3`},
	{fault: "slow:n1:200ms", node: "n2", logs: `echo from n1 took [2-9]\d\d ms`, neverLogs: `from n3|failed`},
	{fault: "loss:n1:50%", node: "n2", logs: `missed \d datagrams from n1`, neverLogs: `from n3|failed`},
	{fault: "throttle:n1:10kB/s", node: "n2", logs: `echo from n1 took`, neverLogs: `from n3|failed`},
	{fault: "reset:n1", node: "n2", logs: `echo from n1 failed: .*(reset by peer|broken pipe)`, neverLogs: `from n3|refused|missed`},
	{fault: "pause:n2", node: "n2", logs: `a timer was late by 2s`, neverLogs: `jumped|(?s)started.*started`},
	{fault: "kill:n1", node: "n1", logs: `started with [1-9]`, neverLogs: `received signal`},
	{fault: "stop:n1", node: "n1", logs: `(?s)received signal: terminated.*started with [1-9]`},
	{fault: "stop:n1", flags: "--stop-signal SIGINT", node: "n1", logs: `received signal: interrupt`},
	{fault: "unplug:n1", node: "n1", logs: `started with [1-9]`, neverLogs: `received signal`},
	{fault: "fill:n1", node: "n1", logs: `cannot save: .*no space left on device`},
	{fault: "hang:n1", node: "n1", logs: `saving took [12]\.`, neverLogs: `timer was late|echo from`},
	{fault: "eio:n1:write", node: "n1", logs: `(?s)cannot save: write .*input/output error.*started with [1-9]`},
	{fault: "eio:n1:fsync", node: "n1", logs: `(?s)cannot save: sync .*input/output error.*started with [1-9]`},
	{fault: "clock:n2:+30s", node: "n2", logs: `(?s)jumped by 30s.*jumped by -30s`, neverLogs: `timer was late`},
}

// underFault runs three nodes with one fault, and requires capsize's evidence that the fault took effect.
func underFault(t *testing.T, name, flags string) outcome {
	t.Helper()
	o := plan{
		// With that promise, the final reads need no elections, whose partitions the monitors would report.
		server: monitoredStore, flags: "--nodes 3 --time-limit 4s --promises linearizable,converges " + flags,
		schedule: []string{fault(name, time.Second, 2*time.Second)},
	}.run(t)
	if len(o.History.Strikes) != 1 {
		t.Fatalf("the run has %d faults, want 1\n%s", len(o.History.Strikes), o.output)
	}
	if s := o.History.Strikes[0]; s.State != history.Healed || !s.TookEffect || s.Evidence == "" {
		t.Fatalf("the fault did not take effect, or was not healed: %+v\n%s", s, o.output)
	}
	return o
}

func TestTheServerNoticesEachFault(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for _, s := range symptoms {
		t.Run(s.fault+s.flags, func(t *testing.T) {
			t.Parallel()
			o := underFault(t, s.fault, s.flags)
			o.wantVerdict(t, harness.Valid)
			log := o.log(t, s.node)
			if !regexp.MustCompile(s.logs).MatchString(log) {
				t.Errorf("the log of %s does not match %#q:\n%s", s.node, s.logs, log)
			}
			if s.neverLogs != "" && regexp.MustCompile(s.neverLogs).MatchString(log) {
				t.Errorf("the log of %s matches %#q:\n%s", s.node, s.neverLogs, log)
			}
		})
	}
}

func TestAClientPartitionAffectsOnlyTheClientsOfThatNode(t *testing.T) {
	t.Parallel()
	o := underFault(t, "clients:n2", "")
	o.wantVerdict(t, harness.Valid)
	for _, node := range threeNodes {
		// This is also the control for the symptoms: the monitors have nothing to report.
		if log := o.log(t, node); regexp.MustCompile(`missed|echo|timer|clock|sav|signal`).MatchString(log) {
			t.Errorf("%s logged a symptom of another fault:\n%s", node, log)
		}
		failed := slices.ContainsFunc(o.History.Pairs, func(p history.Pair) bool { return p.Node == node && p.Outcome != history.OK })
		if failed != (node == "n2") {
			t.Errorf("operations failed on %s: %t", node, failed)
		}
	}
}

func TestACPULimitSlowsDownResponses(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	o := underFault(t, "squeeze:n1:cpu=0.01", "")
	o.wantVerdict(t, harness.Valid)
	medianLatency := func(from, to time.Duration) time.Duration {
		var latencies []time.Duration
		for _, p := range o.History.Pairs {
			if p.Outcome == history.OK && from <= p.Call && p.Return < to {
				latencies = append(latencies, p.Return-p.Call)
			}
		}
		if len(latencies) == 0 {
			t.Fatalf("no operation succeeded between %s and %s", from, to)
		}
		slices.Sort(latencies)
		return latencies[len(latencies)/2]
	}

	limit := o.History.Strikes[0]
	before := medianLatency(0, limit.Began)
	during := medianLatency(limit.Start, limit.Heal)
	after := medianLatency(limit.End, o.Info.LoadEnd)
	if during < 2*max(before, after) {
		t.Errorf("the median latency was %s before the limit, %s under it and %s after it", before, during, after)
	}
}

func TestWipeErasesTheDisk(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	o := underFault(t, "wipe:n1", "")
	o.wantFinding(t, "lost")
	if log := o.log(t, "n1"); strings.Count(log, "started with 0 elements") != 2 {
		t.Errorf("n1 did not start twice with an empty disk:\n%s", log)
	}
}

// crashes returns a plan that crashes one busy node 24 times. Its fsync is slow, so most crashes interrupt a write.
func crashes(name, storeFlags string) plan {
	p := plan{server: "store " + storeFlags, flags: "--time-limit 5s --rate 300 --tuning disks=30ms"}
	for i := range 24 {
		p.schedule = append(p.schedule, fault(name+":n1", time.Duration(i+1)*200*time.Millisecond, 20*time.Millisecond))
	}
	return p
}

func TestOnlyPowerLossLosesUnsyncedWrites(t *testing.T) {
	t.Parallel()
	for i, c := range []struct {
		fault, store string
		finding      string // empty if the store is correct under this fault
	}{
		{"kill", "-disk log -omit sync", ""},
		{"unplug", "-disk log -omit sync", "lost"},
		{"kill", "-disk log -omit repair", ""},
		{"unplug", "-disk log -omit repair", "cannot parse the last record"},
		{"unplug", "-disk snapshot", ""},
		{"kill", "-disk snapshot -omit directory-sync", ""},
		{"unplug", "-disk snapshot -omit directory-sync", "lost"},
		{"unplug", "-disk mmap", ""},
		{"kill", "-disk mmap -omit sync", ""},
		{"unplug", "-disk mmap -omit sync", "lost"},
		{"unplug", "-disk mmap -omit range", "lost"},
		{"unplug", "-disk log -sync sync", ""},
		{"unplug", "-disk log -sync syncfs", ""},
		{"unplug", "-disk counted", ""},
	} {
		t.Run(c.fault+" "+c.store, func(t *testing.T) {
			if i > 1 { // the first pair shows the difference between the two faults
				testtier.System(t)
			}
			t.Parallel()
			o := crashes(c.fault, c.store).run(t)
			if c.finding == "" {
				o.wantVerdict(t, harness.Valid)
			} else {
				o.wantFinding(t, c.finding)
			}

			losesEntries := c.fault == "unplug" && strings.Contains(c.store, "directory-sync")
			if losesEntries && !strings.Contains(o.file(t, "faults.jsonl"), "directory change") {
				t.Error("no fault says that it has discarded a directory change")
			}

			const keptAll = `"discarded_nothing":true`
			for line := range strings.Lines(o.file(t, "faults.jsonl")) {
				if strings.Contains(line, keptAll) && (strings.Contains(line, "directory change") || !strings.Contains(line, "discarded 0 B")) {
					t.Errorf("this fault has discarded something: %s", line)
				}
			}
			if c.store == "-disk log -sync sync" && !strings.Contains(o.file(t, "faults.jsonl"), keptAll) {
				t.Error("no power loss has found the disk synced")
			}
		})
	}
}

func TestANodeThatCrashesOnItsWayToASiteStillLosesPower(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	o := plan{server: "store -misbehave panic", schedule: []string{fault("unplug:n1:@never.go:1", 10*time.Millisecond, time.Second)}}.run(t)
	o.wantFinding(t, "main.misbehave")
	if log := o.log(t, "n1"); !strings.Contains(log, "the power loss discarded") {
		t.Errorf("the node did not lose power:\n%s\n%s", log, o.output)
	}
}

func TestACorrectStoreSurvivesWritesThatAreTornAtSectors(t *testing.T) {
	t.Parallel()
	const sectorSize, recordSize = 512, 1999
	o := crashes("unplug", "-disk log").run(t)
	o.wantVerdict(t, harness.Valid)

	tears := regexp.MustCompile(`the log is torn: its size is (\d+)`).FindAllStringSubmatch(o.log(t, "n1"), -1)
	if len(tears) == 0 {
		t.Errorf("no write was torn:\n%s", o.log(t, "n1"))
	}
	for _, tear := range tears {
		// The size may also have become durable without all of the data.
		if size, _ := strconv.Atoi(tear[1]); size%sectorSize != 0 && size%recordSize != 0 {
			t.Errorf("%s, which is the end of neither a sector nor a write", tear[0])
		}
	}
}

func TestTheRouterForwardsMisdirectedRequests(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	o := plan{server: "store -name {name} -misdirect", flags: "--nodes 3"}.run(t)
	o.wantVerdict(t, harness.Valid)
	for _, node := range threeNodes {
		if !slices.ContainsFunc(o.History.Pairs, func(p history.Pair) bool { return p.Node == node && p.Outcome == history.OK }) {
			t.Errorf("no operation succeeded on %s\n%s", node, o.output)
		}
	}
}
