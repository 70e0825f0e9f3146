package harness

import (
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// readInfo reads run.json. In the records of earlier versions it has a claim instead of promises, which tells them apart, and
// what happened to the nodes, which is in events.jsonl now. Their targets did not promise to recover either.
func readInfo(folder store.Folder) (Recorded, error) {
	var file struct {
		RunInfo
		Claim     string            `json:"claim"`
		Notices   []Event           `json:"notices"` // without a kind
		ErrorKind *record.ErrorKind `json:"error_kind"`
	}
	if err := folder.ReadJSON(store.RunFile, &file); err != nil {
		return Recorded{}, err
	}
	rec := Recorded{Info: file.RunInfo, Events: file.Notices, claimed: file.Claim != ""}
	if rec.claimed {
		rec.Info.Promises = promisesOf(file.Claim)
	}
	correctPromises(&rec.Info)
	rec.Info.ErrorKind = storedErrorKind(file.ErrorKind, rec.Info.Error)
	for i := range rec.Events {
		rec.Events[i].Kind = Noticed
	}
	return rec, nil
}

// storedResults is results.json as any release with the current schema has written it.
type storedResults struct {
	Results
	Faults    []storedFault     `json:"faults"`
	ErrorKind *record.ErrorKind `json:"error_kind"` // nil only in earlier releases
}

type storedFault struct {
	record.FaultResult
	Effects *history.Effects `json:"effects"` // nil in earlier releases
}

// current fills in what earlier releases did not store.
func (file storedResults) current() Results {
	res := file.Results
	if file.Faults != nil {
		res.Faults = make([]record.FaultResult, len(file.Faults))
	}
	for i, f := range file.Faults {
		res.Faults[i] = f.FaultResult
		switch {
		case f.Effects != nil:
			res.Faults[i].Effects = *f.Effects
		case f.State != string(history.Skipped):
			res.Faults[i].Effects = history.InferEffects(f.Fault)
		}
	}

	if file.ErrorKind == nil {
		for i := range res.Findings {
			res.Findings[i].Explanation = withoutFaults(res.Findings[i].Explanation)
		}
	}
	res.ErrorKind = storedErrorKind(file.ErrorKind, res.Error)
	if res.Phrases == nil {
		res.Phrases = earlierPhrases()
	}
	return res
}

// correctPromises withdraws the promises that earlier versions recorded for built-in datastores, and that their vendors
// do not make. It leaves the records of this version as they are.
func correctPromises(info *RunInfo) {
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

// withoutFaults cuts off the faults that earlier versions listed at the end of an explanation. They are in [Finding].Faults.
func withoutFaults(explanation string) string {
	text, _, _ := strings.Cut(explanation, "On at the time: ")
	return strings.TrimSpace(text)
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

// earlierPhrases returns the phrases for a results.json that was written before datatypes supplied their own. The
// list is complete for those releases, so it never grows.
func earlierPhrases() map[string]Phrase {
	const held = "reported {key} as held"
	return map[string]Phrase{
		"dequeue": {Text: "dequeued {output} from {key}", IfEmpty: "reported {key} as empty"},
		"acquire": {Text: "granted {key}", IfValue: "granted {key}, token {output}", IfFalse: held},
		"lease":   {Text: "granted {key} for {input} ms, token {output}", IfFalse: held},
		"release": {Text: "released {key}"},
	}
}

// withActions supplies [Event].Action where an earlier release recorded only the text.
func withActions(events []Event) []Event {
	for i, e := range events {
		if action, beginsWithNode := strings.CutPrefix(e.Text, e.Node+" "); e.Kind == Unsimulated && e.Action == "" && beginsWithNode {
			events[i].Action = action
		}
	}
	return events
}
