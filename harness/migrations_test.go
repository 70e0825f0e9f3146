package harness

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// earlierRun writes the files of a run, and opens it. The fields are those of run.json.
func earlierRun(t *testing.T, fields string, files ...string) Recorded {
	t.Helper()
	folder := store.Folder{Dir: t.TempDir()}
	files = append(files, store.RunFile, `{"schema": "capsize.run/1", "status": "done"`+fields+`}`)
	for i := 0; i < len(files); i += 2 {
		if err := folder.WriteFile(files[i], []byte(files[i+1])); err != nil {
			t.Fatal(err)
		}
	}
	rec, err := Open(folder.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return rec
}

func TestAClaimBecomesPromises(t *testing.T) {
	for fields, want := range map[string][]Guarantee{
		`, "claim": "none"`:               {Nothing},
		`, "claim": "linearizable"`:       nil, // the strongest that the workload checks
		`, "claim": "sequential per key"`: {Sequential},
		`, "claim": "snapshot isolation"`: {SnapshotIsolation},
		`, "claim": "eventual"`:           {Nothing}, // a word of a target of one's own
		`, "promises": ["sequential"]`:    {Sequential},
		`, "promises": null`:              nil,
	} {
		if got := earlierRun(t, fields).Info.Promises; !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", fields, got, want)
		}
	}
	for claim, promises := range claims {
		for _, g := range promises {
			if err := consistency.CheckGuarantee(g); err != nil {
				t.Errorf("%s: %v", claim, err)
			}
		}
	}
}

func TestNoticesOfEarlierRunsAreNotes(t *testing.T) {
	rec := earlierRun(t, `, "notices": [{"at_ns": 3200000000, "text": "n2 ended by itself"}]`)
	notes := Judge(t.Context(), rec, nil, Budget{}).Notes
	if !slices.ContainsFunc(notes, func(note string) bool { return strings.Contains(note, "at 3.200 s: n2 ended by itself") }) {
		t.Errorf("the notes are %q", notes)
	}
}

// Every target promises to recover, but earlier ones had not promised it.
func TestEarlierTargetsNeedNotRecover(t *testing.T) {
	const silence = `{"i":0,"t":0,"p":0,"type":"invoke","f":"read"}
{"i":1,"t":1,"p":0,"type":"ok","f":"read"}
{"i":2,"t":2000000000,"p":0,"type":"invoke","f":"read","final":true}
{"i":3,"t":14000000000,"p":0,"type":"info","f":"read"}
`
	const healed = `{"id":0,"fault":"partition","state":"healed","began_ns":1,"start_ns":2,"end_ns":1000000000,"took_effect":true}` + "\n"
	for fields, want := range map[string]bool{`, "claim": "none"`: false, `, "promises": ["nothing"]`: true} {
		rec := earlierRun(t, fields, store.HistoryFile, silence, store.FaultsFile, healed)
		res := judged(t, rec)
		if found := len(res.Findings) > 0; found != want {
			t.Errorf("%s: an outage counts against it: %v", fields, found)
		}
	}
}

// The faults of a finding are in a field of their own, which earlier versions repeated at the end of the explanation.
func TestAnExplanationOfAnEarlierRunEndsBeforeTheFaults(t *testing.T) {
	for stored, want := range map[string]string{
		"It was stale. On at the time: kill:one (n1) from 2.000 s.": "It was stale.",
		"On at the time: kill:one from 2.000 s.":                    "",
		"It was stale.":                                             "It was stale.",
	} {
		folder := store.Folder{Dir: t.TempDir()}
		earlier := map[string]any{"schema": ResultsSchema, "findings": []Finding{{Explanation: stored}}}
		if err := folder.WriteJSON(store.ResultsFile, earlier); err != nil {
			t.Fatal(err)
		}
		if res, err := ReadResults(folder.Dir); err != nil || res.Findings[0].Explanation != want {
			t.Errorf("%q is read as %q, %v", stored, res.Findings[0].Explanation, err)
		}
	}
}

func TestPromisesThatNoVendorMakesAreWithdrawn(t *testing.T) {
	for _, c := range []struct {
		fields     string
		want       []Guarantee
		exclusions int
	}{
		{`"target": "etcd", "promises": ["linearizable", "leases"]`, []Guarantee{Linearizable, Fencing, Expires}, 0},
		{`"target": "etcd", "command": "./etcd", "promises": ["leases"]`, []Guarantee{Leases}, 0},
		{`"target": "mariadb", "promises": ["snapshot-isolation", "durable"]`, []Guarantee{ReadCommitted, Durable}, 0},
		{`"target": "nats-kv", "promises": ["durable"]`, []Guarantee{Durable}, 1},
		{`"target": "nats-kv/sync-always", "promises": ["durable"]`, []Guarantee{Durable}, 0},
	} {
		if info := earlierRun(t, ", "+c.fields).Info; !slices.Equal(info.Promises, c.want) || len(info.Exclusions) != c.exclusions {
			t.Errorf("%s: promises %v, and excludes %v", c.fields, info.Promises, info.Exclusions)
		}
	}
}

func TestEarlierErrorsGetTheirKind(t *testing.T) {
	for fields, want := range map[string]record.ErrorKind{
		`, "error": "no space left on the disk, so the history ends early"`: record.ErrorDiskFull,
		`, "error": "n1 exited\n  | bad option"`:                            record.ErrorWithLog,
		`, "error": "n1 exited"`:                                            "",
		`, "error": "n1 exited\n  | bad option", "error_kind": "refused"`:   record.ErrorRefused,
		`, "error": "n1 exited\n  | bad option", "error_kind": ""`:          "",
	} {
		if got := Judge(t.Context(), earlierRun(t, fields), nil, Budget{}).ErrorKind; got != want {
			t.Errorf("%s: kind %q, want %q", fields, got, want)
		}
	}
}

func TestAnEarlierRunGetsTodaysNames(t *testing.T) {
	info := earlierRun(t, `, "runtime": "virtual", "repro": "capsize run db --duration 1s --runtime virtual"`).Info
	if info.Runtime != VirtualRuntime || info.Repro != "capsize run db --fault-duration 1s --runtime simulation" {
		t.Errorf("the runtime is %s, and the command is %s", info.Runtime, info.Repro)
	}
	if info.FromGoTest() || !earlierRun(t, `, "repro": "go test ./kv -capsize.seed=7"`).Info.FromGoTest() {
		t.Error("the command does not decide whether a Go test has created the run")
	}
}

// resultsIn returns the results of a run in which n1 was partitioned, and responded to a read after half a second.
func resultsIn(t *testing.T, fields string) Results {
	t.Helper()
	folder := store.Folder{Dir: t.TempDir()}
	for name, text := range map[string]string{
		store.RunFile: `{"schema": "capsize.run/1", "nodes": ["n1", "n2"], "concurrency": 2, "load_end_ns": 4000000000}`,
		store.HistoryFile: `{"i":0,"t":1000000000,"p":0,"node":"n1","type":"invoke","f":"read"}
{"i":1,"t":1500000000,"p":0,"node":"n1","type":"ok","f":"read"}
`,
		store.FaultsFile: `{"id":0,"fault":"partition","state":"healed","nodes":["n1"],"took_effect":true,` +
			`"began_ns":1000000000,"start_ns":1000000000,"heal_ns":3000000000,"end_ns":3000000000}` + "\n",
		store.ResultsFile: `{"schema": "capsize.results/3", ` + fields + `}`,
	} {
		if err := folder.WriteFile(name, []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	res, err := ReadResults(folder.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

func TestEarlierResultsGetTheirSlowResponsesAndKeepTheRest(t *testing.T) {
	const faults = `"faults": [{"id": 0, "fault": "partition", "served": {"stopped_ms": 123}}], "long_outage": {"fault": 0}`
	res := resultsIn(t, faults)
	if got := res.Faults[0].Served; got.SlowReads.Hit == nil || *got.SlowReads.Hit != 0.625 || *got.StoppedMS != 123 {
		text, _ := json.Marshal(got)
		t.Errorf("got %s", text)
	}
	if res.LongOutage.LengthMS != 123 {
		t.Errorf("the outage is %+v", res.LongOutage)
	}

	// A file of this release is not measured again, which would read the whole history.
	if got := resultsIn(t, fmt.Sprintf(`%s, "revision": %d`, faults, len(resultsMigrations))); got.Faults[0].Served.SlowReads.Hit != nil {
		t.Errorf("got %+v", got.Faults[0].Served)
	}
}

func TestAnEarlierExcuseWithoutAMarkWasAWipe(t *testing.T) {
	res := resultsIn(t, `"promises": ["durable"], "findings": [
		{"guarantee": "durable"}, {"guarantee": "durable", "promised": true}, {"guarantee": "linearizable"}]`)
	if f := res.Findings; !f[0].Erased || f[1].Erased || f[2].Erased {
		t.Errorf("the findings are %+v", f)
	}
}
