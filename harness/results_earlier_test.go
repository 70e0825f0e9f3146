package harness

import (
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
	rec, err := Open(folder)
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
		if res, err := ReadResults(folder); err != nil || res.Findings[0].Explanation != want {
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
