package records

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/host/filelock"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Entry is one run in the list of ls.
type Entry struct {
	ID       string    `json:"id"`
	Started  time.Time `json:"started"`
	Status   string    `json:"status"`
	Target   string    `json:"target"`
	Workload string    `json:"workload"`
	Nemesis  string    `json:"nemesis"`
	Seed     uint64    `json:"seed"`
	Verdict  string    `json:"verdict"`
	Reason   string    `json:"reason"`
	Dir      string    `json:"dir"`

	Outcome layout.Outcome `json:"-"`
	Brief   string         `json:"-"`
	Faults  []string       `json:"-"` // the kinds that took effect
	Again   bool           `json:"-"` // it was judged again
}

// Describe returns the entry of a run. If its folder cannot be read, the entry has the error. Unless all of it is
// wanted, the entry of a judged run lacks its faults and what only run.json has.
func (l *Library) Describe(ctx context.Context, f store.Folder, all bool) Entry {
	r := Entry{ID: f.ID(), Dir: f.Dir, Verdict: "-", Outcome: layout.Outcome{Glyph: "-", Word: "NOT CHECKED", Class: "unknown"}}
	var res harness.Results
	wanted := map[string]any{"schema": &res.Schema, "target": &r.Target, "verdict": &res.Verdict, "reason": &res.Reason,
		"interrupted": &res.Interrupted, "findings": &res.Findings, "ops": &res.Ops}
	if all { // these come late in the file, or may be missing
		maps.Copy(wanted, map[string]any{"faults": &res.Faults, "missed": &res.Missed, "never_injected": &res.NeverInjected})
	}
	unjudged := readHead(f.Path(store.ResultsFile), wanted)
	if res.Schema != "" && res.Schema != harness.ResultsSchema {
		res, unjudged = l.ResultsOf(ctx, f)
		r.Target, r.Again = res.Target, true
	}
	judged := unjudged == nil && res.Schema == harness.ResultsSchema
	started, err := store.Started(r.ID)
	if r.Started = started; all || !judged || err != nil {
		err = readHead(f.Path(store.RunFile), map[string]any{"started": &r.Started, "status": &r.Status, "target": &r.Target,
			"workload": &r.Workload, "nemesis": &r.Nemesis, "seed": &r.Seed})
	}
	if r.Status == "running" && filelock.IsAbandoned(f.Dir) { // a killed process cannot update run.json
		r.Status = "killed"
	}
	switch {
	case err != nil:
		r.Reason = err.Error()
	case !judged:
		r.Reason = r.Status + ", not checked yet (" + cmdline.New("check", f.Dir).Typed() + ")"
	default:
		r.Verdict, r.Reason = res.Verdict.String(), res.Reason
		r.Outcome, r.Brief = layout.OutcomeOf(res), runreport.Short(res)
		r.Faults = slice.Map(nights.InjectedOf(res).List(), faultname.Kind)
	}
	r.Brief = cmp.Or(r.Brief, r.Reason)
	return r
}

// readHead reads some values of a JSON object, and not the rest of the file: there may be thousands of long files.
func readHead(path string, values map[string]any) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	d := json.NewDecoder(file)
	_, err = d.Token()
	for left := len(values); err == nil && left > 0 && d.More(); {
		var key json.Token
		if key, err = d.Token(); err != nil {
			break
		}
		name, _ := key.(string)
		var into any = new(json.RawMessage)
		if value, wanted := values[name]; wanted {
			into = value
			left--
		}
		err = d.Decode(into)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}
