// Package comparefile stores a comparison, so that it can be shown again and extended.
//
// The file lies beside the directories of its runs. It says which run belongs to which target; the findings and metrics stay in those
// directories. The report of a new comparison is built from the file too, so a reopened comparison cannot differ from the original.
package comparefile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Schema is the name of the format.
const Schema = "capsize.comparison/1"

// suffix ends the name of every stored comparison.
const suffix = "comparison.json"

// IsName reports whether an argument names a stored comparison, and not a target or a plan.
func IsName(argument string) bool { return strings.HasSuffix(argument, suffix) }

// File is a stored comparison.
type File struct {
	Schema string `json:"schema"`
	// Command repeats the whole comparison. Its flags also apply to targets that are added later.
	Command string `json:"command"`
	// Additions has the commands that have added targets or runs, each with its own number of runs, budget and runtime.
	Additions []string `json:"additions,omitempty"`

	For         string  `json:"for,omitempty"`
	Require     string  `json:"require,omitempty"`
	MaxOutageMS float64 `json:"max_outage_ms,omitempty"`
	Runtime     string  `json:"runtime,omitempty"` // of its datastores
	// HasReaders is false for a comparison of an earlier release, whose nodes had no client that only reads.
	HasReaders bool `json:"readers,omitempty"`
	// Plan has the conditions that its first plan set for the targets without one. PlanKeys lists the keys that the user wrote.
	Plan     string   `json:"plan,omitempty"`
	PlanKeys []string `json:"plan_keys,omitempty"`
	Rows     []*Row   `json:"targets"`

	Path string `json:"-"`
	text []byte // what this process has last read or written
}

// Row is one target, with its runs.
type Row struct {
	Target string `json:"target"`
	// Builtin is the full name of a built-in target. It differs from Target if that is the name of a plan.
	Builtin       string                `json:"builtin,omitempty"`
	Product       string                `json:"product,omitempty"`
	Rung          int                   `json:"rung,omitempty"`
	IsWeaker      bool                  `json:"weaker,omitempty"`
	IsExtra       bool                  `json:"extra,omitempty"` // the user did not ask for it, so it does not affect the exit code
	Summary       string                `json:"summary,omitempty"`
	Documented    map[string]string     `json:"documented,omitempty"`
	Overrides     []harness.Override    `json:"overrides,omitempty"`
	Configuration []harness.Snippet     `json:"configuration,omitempty"`
	Differences   []string              `json:"differences,omitempty"` // of its Compose files from those of the other rows
	Conditions    []string              `json:"conditions"`            // how it is tested, in sentences
	Runs          []*Run                `json:"runs"`
	Search        *comparereport.Search `json:"search,omitempty"`
}

// Run is a run that was planned.
type Run struct {
	Trial      comparereport.Trial `json:"trial,omitempty"` // "" for a run with the comparison's own faults
	Dir        string              `json:"dir,omitempty"`   // the name of its directory, which may be packed into an archive
	HasVerdict bool                `json:"has_verdict,omitempty"`
	Error      string              `json:"error,omitempty"`   // why it failed
	Skipped    string              `json:"skipped,omitempty"` // why it was not performed
}

// EndedEarly is the Skipped of a run from when it is planned until it ends, so that a comparison that was killed lists what it lacks.
const EndedEarly = "the comparison ended early"

// Create reserves a name in the directory of the runs, and writes the file.
func (f *File) Create(out string, now time.Time) error {
	if err := store.CreateOutDir(out); err != nil {
		return fmt.Errorf("cannot create the output directory: %w (choose another directory with --out)", err)
	}
	for ; ; now = now.Add(time.Second) {
		f.Path = filepath.Join(out, now.UTC().Format("20060102T150405Z")+"-"+suffix)
		reserved, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if errors.Is(err, fs.ErrExist) {
			continue
		}
		if err != nil {
			return fmt.Errorf("cannot store the comparison: %w (choose another directory with --out)", err)
		}
		f.text = nil
		return errors.Join(reserved.Close(), f.Save())
	}
}

// Dir returns the directory that has the file and its runs.
func (f *File) Dir() string { return filepath.Dir(f.Path) }

// Save replaces the file in one step. If another command has changed it meanwhile, this comparison continues under a new Path, so that
// neither loses its runs.
func (f *File) Save() error {
	if stored, err := os.ReadFile(f.Path); err == nil && !bytes.Equal(stored, f.text) {
		return f.Create(f.Dir(), time.Now())
	}

	f.Schema = Schema
	text, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	text = append(text, '\n')
	if err := (store.Folder{Dir: f.Dir()}).WriteFile(filepath.Base(f.Path), text); err != nil {
		return err
	}
	f.text = text
	return nil
}

// Read reads a stored comparison. The file may come from anywhere, so it can name only runs that lie beside it.
func Read(path string) (*File, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the comparison: %w", err)
	}
	f := &File{Path: path, text: text}
	if err := json.Unmarshal(text, f); err != nil {
		return nil, fmt.Errorf("cannot read the comparison %s: %w", path, err)
	}
	if f.Schema != Schema {
		return nil, fmt.Errorf("%s has schema %q, expected %q: name the file that capsize compare prints after \"reopen\"", path, f.Schema, Schema)
	}
	if len(f.Rows) == 0 || slices.Contains(f.Rows, nil) {
		return nil, fmt.Errorf("%s is damaged: its list of targets is empty or has an empty entry", path)
	}
	for _, row := range f.Rows {
		for _, run := range row.Runs {
			if run == nil || run.Dir != "" && (!filepath.IsLocal(run.Dir) || run.Dir != filepath.Base(run.Dir)) {
				return nil, fmt.Errorf("%s is damaged: a run of %q is not the name of a directory beside the file", path, row.Target)
			}
			if !run.Trial.IsKnown() {
				return nil, fmt.Errorf("%s has a run with %q, which this version of capsize does not know", path, run.Trial)
			}
		}
	}
	for _, migrate := range migrations {
		migrate(f)
	}
	return f, nil
}

// migrations bring the comparison of an earlier release to today's form, in this order. Add a new one at the end.
var migrations = []func(*File){
	respellCommands,
}

func respellCommands(f *File) {
	f.Command = cmdline.Migrate(f.Command)
	for i, addition := range f.Additions {
		f.Additions[i] = cmdline.Migrate(addition)
	}
	for _, row := range f.Rows {
		if row.Search != nil {
			row.Search.Command = cmdline.Migrate(row.Search.Command)
		}
	}
}

// Row returns the row of a target, or nil.
func (f *File) Row(target string) *Row {
	if at := slices.IndexFunc(f.Rows, func(r *Row) bool { return r.Target == target }); at >= 0 {
		return f.Rows[at]
	}
	return nil
}

// SetPlan stores the conditions for targets without a plan.
func (f *File) SetPlan(conditions plans.Plan) {
	conditions.Target = plans.DefaultTarget // the text of a plan needs one
	f.Plan = string(conditions.WithoutSecrets().Text())
	f.PlanKeys = slices.Sorted(maps.Keys(conditions.Given))
}

// ReadPlan returns what SetPlan has stored, or the zero value. The caller must take only conditions from it, and never a command.
func (f *File) ReadPlan() (plans.Plan, error) {
	if f.Plan == "" {
		return plans.Plan{}, nil
	}
	p, err := plans.Parse([]byte(f.Plan), "the plan in "+f.Path)
	p.Given = map[string]bool{}
	for _, key := range f.PlanKeys {
		p.Given[key] = true
	}
	return p, err
}

// Count returns how many runs of a kind were performed, and how many of those have a verdict.
func (r *Row) Count(trial comparereport.Trial) (performed, withVerdict int) {
	for _, run := range r.Runs {
		if run.Trial == trial && run.Skipped == "" {
			performed++
			if run.HasVerdict {
				withVerdict++
			}
		}
	}
	return performed, withVerdict
}

// ForgetSkipped removes the runs that were never performed, before the row's missing runs are planned.
func (r *Row) ForgetSkipped() {
	r.Runs = slices.DeleteFunc(r.Runs, func(run *Run) bool { return run.Skipped != "" })
}

// Plan adds a run that is yet to be performed.
func (r *Row) Plan(trial comparereport.Trial) *Run {
	run := &Run{Trial: trial, Skipped: EndedEarly}
	r.Runs = append(r.Runs, run)
	return run
}
