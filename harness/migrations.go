package harness

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// This file brings the run.json and the events.jsonl of earlier releases to today's form, which is all that the judge
// and the reports know. A migration changes nothing in a file that has that form. Add a new one at the end of its list.

// storedRun is run.json as any release has written it.
type storedRun struct {
	RunInfo
	Claim     string            `json:"claim"`      // the first release had one consistency level instead of promises
	Notices   []Event           `json:"notices"`    // it also had its events here, without a kind
	ErrorKind *record.ErrorKind `json:"error_kind"` // nil if the release did not classify errors
}

var runMigrations = []func(*storedRun){
	replaceClaim,
	classifyNotices,
	correctPromises,
	classifyRunError,
	recognizeGoTest,
	respellRun,
}

var eventMigrations = []func(*Event){
	addAction,
}

// migrate applies a list of migrations in its order.
func migrate[T any](stored *T, migrations []func(*T)) {
	for _, apply := range migrations {
		apply(stored)
	}
}

func replaceClaim(run *storedRun) {
	if run.Claim != "" {
		run.Promises = promisesOf(run.Claim)
		run.WaivesRecovery = true
	}
}

// promisesOf returns the guarantees that a claim included. A claim was one consistency level. "linearizable" was also that
// of targets with transactions, and meant everything that a workload checks. Anything unknown promised nothing.
func promisesOf(claim string) []Guarantee {
	if claim == "linearizable" {
		return nil
	}
	if promises, known := claims[claim]; known {
		return slices.Clone(promises)
	}
	return []Guarantee{Nothing}
}

var claims = map[string][]Guarantee{
	"sequential":         {Sequential},
	"sequential per key": {Sequential},
	"causal":             {Causal, ReadYourWrites, MonotonicReads},
	"causal per key":     {ReadYourWrites, MonotonicReads},
	"PRAM":               {ReadYourWrites, MonotonicReads},
	"PRAM per key":       {ReadYourWrites, MonotonicReads},

	"read committed":                    {ReadCommitted},
	"read atomic":                       {ReadAtomic},
	"repeatable read":                   {RepeatableRead},
	"parallel snapshot isolation":       {Causal},
	"snapshot isolation":                {SnapshotIsolation},
	"strong session snapshot isolation": {SnapshotIsolation, ReadYourWrites, MonotonicReads},
	"strong snapshot isolation":         {SnapshotIsolation, ReadYourWrites, MonotonicReads},
	"serializable":                      {Serializable},
	"strong session serializable":       {Serializable, ReadYourWrites, MonotonicReads},
	"strict serializable":               {StrictSerializable},
}

func classifyNotices(run *storedRun) {
	for i := range run.Notices {
		run.Notices[i].Kind = Noticed
	}
}

// correctPromises withdraws the promises that earlier versions recorded for built-in datastores, and that their vendors
// do not make.
func correctPromises(info *storedRun) {
	if info.Command != "" {
		return // a program of the user's may have any name
	}
	replace := func(old Guarantee, with ...Guarantee) {
		if at := slices.Index(info.Promises, old); at >= 0 {
			info.Promises = slices.Replace(info.Promises, at, at+1, with...)
		}
	}

	switch info.Target {
	case "etcd", "etcd/driver":
		replace(Leases, Fencing, Expires)
	case "mariadb", "mariadb/sync-wait":
		replace(SnapshotIsolation, ReadCommitted)
	case "nats-kv", "nats-kv/direct-get", "nats-kv/ttl", "nats-stream":
		if info.Exclusions == nil {
			info.Exclusions = []Exclusion{{Fault: "unplug", Window: 2 * time.Minute, Source: "https://docs.nats.io/nats-concepts/jetstream"}}
		}
	}
}

func classifyRunError(run *storedRun) {
	run.RunInfo.ErrorKind = storedErrorKind(run.ErrorKind, run.Error)
}

// storedErrorKind returns the recorded kind of a run's error. If an earlier release recorded none, it classifies the error by its text.
func storedErrorKind(recorded *record.ErrorKind, text string) record.ErrorKind {
	switch {
	case recorded != nil:
		return *recorded
	case text == "no space left on the disk, so the history ends early":
		return record.ErrorDiskFull
	case strings.Contains(text, "\n  |"):
		return record.ErrorWithLog
	}
	return ""
}

// recognizeGoTest goes by the command, for the releases that did not record the test. Its name stays unknown.
func recognizeGoTest(run *storedRun) {
	isGoTest := strings.Contains(run.Repro, "go test ") && strings.Contains(run.Repro, " -capsize.seed=")
	run.FromUnnamedGoTest = isGoTest && run.GoTest == ""
}

func respellRun(run *storedRun) {
	run.Repro = cmdline.Migrate(run.Repro)
	if run.Runtime == "virtual" {
		run.Runtime = VirtualRuntime
	}
}

// addAction supplies the Action of an unsimulated event that has only a text.
func addAction(e *Event) {
	if action, beginsWithNode := strings.CutPrefix(e.Text, e.Node+" "); e.Kind == Unsimulated && beginsWithNode {
		e.Action = cmp.Or(e.Action, action)
	}
}
