package harness_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/workloads"
)

// registerOp is an operation on a register. Its input and output are JSON.
type registerOp struct {
	f, input, output string
	isRejected       bool
}

// storedRun writes the files of a run in which one client has made some operations, one after the other.
func storedRun(t *testing.T, info harness.RunInfo, ops []registerOp, events []harness.Event) store.Folder {
	t.Helper()
	folder := store.Folder{Dir: t.TempDir()}
	if err := folder.WriteJSON(store.RunFile, info); err != nil {
		t.Fatal(err)
	}

	var historyLines, eventLines strings.Builder
	for i, op := range ops {
		outcome := "ok"
		if op.isRejected {
			outcome = "fail"
		}
		const line = `{"i":%d,"t":%[1]d000000,"p":0,"type":%q,"f":%q,"k":"k","v":%s,"node":"n1","unmet":%t}` + "\n"
		fmt.Fprintf(&historyLines, line, 2*i+1, "invoke", op.f, op.input, false)
		fmt.Fprintf(&historyLines, line, 2*i+2, outcome, op.f, op.output, op.isRejected)
	}
	for _, e := range events {
		if err := json.NewEncoder(&eventLines).Encode(e); err != nil {
			t.Fatal(err)
		}
	}

	for name, text := range map[string]string{store.HistoryFile: historyLines.String(), store.EventsFile: eventLines.String(), store.FaultsFile: ""} {
		if err := os.WriteFile(folder.Path(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// Each history has an anomaly. Every excuse is followed by records to which it just does not apply.
func TestTheMonitorStopsARunOnlyIfTheJudgeFindsAViolation(t *testing.T) {
	write := func(value string) registerOp { return registerOp{f: "write", input: value, output: value} }
	read := func(value string) registerOp { return registerOp{f: "read", input: "null", output: value} }
	cas := func(values string) registerOp { return registerOp{f: "cas", input: values, output: values} }
	rejected := func(op registerOp) registerOp {
		op.isRejected = true
		return op
	}
	unverifiedCAS := harness.RunInfo{UnverifiedConditions: []string{"cas"}}
	unverifiedRead := harness.RunInfo{UnverifiedRead: &record.UnverifiedRead{F: "read"}}
	rejectsCAS := []registerOp{write("1"), rejected(cas("[1,2]")), read("1")}
	readsNothing := []registerOp{write("1"), read("null")}
	readsStale := []registerOp{write("1"), write("2"), read("1")}
	unsimulated := []harness.Event{{Kind: harness.Unsimulated, Node: "n1", Text: "n1 used io_uring"}}

	for name, c := range map[string]struct {
		info   harness.RunInfo
		ops    []registerOp
		events []harness.Event
		doubt  string // why the verdict is unknown, or "" for a violation
	}{
		"every cas is rejected":                 {info: unverifiedCAS, ops: rejectsCAS, doubt: "no cas ever succeeded"},
		"a cas succeeded in the contract check": {ops: rejectsCAS},
		"a cas succeeded during the load":       {info: unverifiedCAS, ops: []registerOp{write("1"), cas("[1,2]"), rejected(cas("[2,3]"))}},
		"a stale read beside the rejections":    {info: unverifiedCAS, ops: append([]registerOp{rejected(cas("[1,2]"))}, readsStale...)},

		"the read template never returned a value": {info: unverifiedRead, ops: readsNothing, doubt: "the read template may be wrong"},
		"it returned one in the contract check":    {ops: readsNothing},
		"it returned one during the load":          {info: unverifiedRead, ops: readsStale},

		"a stale read with an unsimulated event": {ops: readsStale, events: unsimulated, doubt: "n1 used io_uring"},
		"a stale read without it":                {ops: readsStale},
	} {
		t.Run(name, func(t *testing.T) {
			test := harness.Test{Target: &fragileStore{}, Workload: workloads.Register()}
			info := c.info
			info.Schema = record.RunSchema
			info.Target = test.Target.Name()
			info.Promises = []harness.Guarantee{harness.Linearizable}
			info.Nodes = []string{"n1"}
			folder := storedRun(t, info, c.ops, c.events)

			monitor := harness.NewMonitor(test, folder)
			defer monitor.Close()
			if stops, err := monitor.Violated(t.Context()); err != nil || stops != (c.doubt == "") {
				t.Errorf("the monitor stops the run: %t, error %v", stops, err)
			}

			rec, err := harness.Open(folder.Dir)
			if err != nil {
				t.Fatal(err)
			}
			want := harness.Unknown
			if c.doubt == "" {
				want = harness.Invalid
			}
			res := harness.Judge(t.Context(), rec, test.Workload.Checker, harness.Budget{})
			if said := fmt.Sprint(res.Reason, res.Coverage); res.Verdict != want || !strings.Contains(said, c.doubt) {
				t.Errorf("the verdict is %s, want %s: %s", res.Verdict, want, said)
			}
		})
	}
}
