package rules_test

import (
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

const (
	panicLog     = "panic: index out of range\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:12 +0x1d"
	assertionLog = "store: wal.c:12: sync_wal: Assertion `rc == 0' failed."
)

func TestARefusalToStartIsNoCrash(t *testing.T) {
	const fatalLine = `{"t":{"$date":"2025-01-01"},"s":"F",  "c":"CONTROL","msg":"cannot start on this kernel"}`
	const unsetVariable = "panic: DATABASE_URL is not set\n\ngoroutine 1 [running]:\nmain.main()"

	for name, c := range map[string]struct {
		log, failure string
		isRestarted  bool
		want         string
	}{
		"a fatal line":                {log: fatalLine, failure: "n1 exited during startup", want: "error"},
		"a missing variable":          {log: unsetVariable, failure: "n1 exited during startup", want: "error"},
		"a backtrace":                 {log: fatalLine + "\n" + `{"s":"I","msg":"BACKTRACE"}`, failure: "n1 exited during startup", want: "invalid"},
		"a bug":                       {log: panicLog, failure: "n1 exited during startup", want: "invalid"},
		"a refusal that was overcome": {log: fatalLine, isRestarted: true, want: "valid"},
		"a bug before a restart":      {log: panicLog, isRestarted: true, want: "invalid"},
		"a member that is still down": {log: unsetVariable, want: "invalid"},
	} {
		r := datastore()
		r.Info.Error = c.failure
		r.crash("n1", -sec).Log = c.log
		if c.isRestarted {
			r.event(record.Event{Kind: record.NodeStarted, Node: "n1", At: -ms})
		}
		if j := judgeRun(t.Context(), r); j.Decision.Verdict.String() != c.want {
			t.Errorf("%s is %s, want %s", name, describe(j), c.want)
		}
	}
}

func TestAFaultExcusesNoFailureThatWasLoggedBeforeIt(t *testing.T) {
	starve := func(r *run) {
		r.inject("full", history.Effects{FillsDisks: true}, "n3")
		r.fault().MayEnd = true
	}
	damage := func(r *run) { r.damage("n3") }

	for _, inject := range []func(*run){starve, damage} {
		for found, want := range map[time.Duration]string{faultStart - sec: "invalid", faultStart: "invalid", faultEnd + sec: "valid"} {
			r := datastore()
			inject(r)
			r.event(record.Event{Kind: record.NodeLogged, Node: "n3", At: found, Log: panicLog})
			j := judgeRun(t.Context(), r)
			if j.Decision.Verdict.String() != want {
				t.Errorf("with %s, a panic found at %s is %s, want %s", r.fault().Fault, found, describe(j), want)
			}
			if slices.ContainsFunc(j.Findings, func(f record.Finding) bool { return len(f.Faults) > 0 }) {
				t.Errorf("%s is blamed for a panic found at %s", r.fault().Fault, found)
			}
		}
	}
}

var _ = register(
	example{
		rule: "refusal-to-start", fired: "valid", missed: "invalid",
		says: `did not count: "crashed" on n1`,
		build: func(fires bool) *run {
			r := datastore()
			r.crash("n1", -sec).Log = pick(fires, "no peer is reachable", panicLog)
			return r
		},
	},
	example{
		rule: "failure-of-damaged-node", fired: "valid", missed: "invalid",
		says: `did not count: "crashed" on n3`,
		build: func(fires bool) *run {
			r := datastore()
			r.damage("n3")
			r.crash("n3", pick(fires, faultStart, faultStart-ms))
			return r
		},
	},
	example{
		rule: "assertion-on-io-error", fired: "valid", missed: "invalid",
		says: `did not count: "crashed" on n3`,
		build: func(fires bool) *run {
			r := datastore()
			r.inject("eio", history.Effects{FailsDisks: true}, "n3")
			r.crash("n3", pick(fires, faultEnd, faultEnd+ms)).Log = assertionLog
			return r
		},
	},
	example{
		rule: "failure-of-starved-node", fired: "valid", missed: "invalid",
		says: `did not count: "crashed" on n3`,
		build: func(fires bool) *run {
			r := datastore()
			r.inject("full", history.Effects{FillsDisks: true}, "n3")
			r.fault().MayEnd = true
			r.crash("n3", pick(fires, faultEnd, faultEnd+ms)).Log = panicLog
			return r
		},
	},
)

func TestAnExcuseForAFailureEndsWithItsCause(t *testing.T) {
	for written, want := range map[time.Duration]string{
		faultEnd + facts.LoggingDelay: "valid", faultEnd + facts.LoggingDelay + ms: "invalid",
	} {
		r := datastore()
		r.inject("full", history.Effects{FillsDisks: true}, "n3")
		r.fault().MayEnd = true
		r.event(record.Event{Kind: record.NodeLogged, Node: "n3", At: finalStart, Written: written, Log: panicLog})
		if j := judgeRun(t.Context(), r); j.Decision.Verdict.String() != want {
			t.Errorf("a panic at %s is %s, want %s", written, describe(j), want)
		}
	}

	for wiped, want := range map[string]string{"n2": "valid", "n3": "invalid"} {
		r := datastore()
		r.damage("n3")
		r.injectAt(10*sec, "wipe", history.Effects{Restarts: true, ErasesDisks: true}, wiped)
		r.crash("n3", 15*sec)
		if j := judgeRun(t.Context(), r); j.Decision.Verdict.String() != want {
			t.Errorf("after a wipe of %s, a crash of the damaged n3 is %s, want %s", wiped, describe(j), want)
		}
	}
}
