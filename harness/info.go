package harness

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"time"
)

// RunSchema is the version of the format of run.json. A field that changes its meaning needs a new version, and a
// translation in check_earlier.go.
const RunSchema = "capsize.run/1"

// RunInfo is the content of run.json: the inputs of a run. It is written before the run starts and again when it ends.
type RunInfo struct {
	Schema      string        `json:"schema"` // RunSchema
	ID          string        `json:"id"`     // the folder's name
	Status      string        `json:"status"` // running, done, interrupted, error
	Error       string        `json:"error,omitempty"`
	ErrorKind   ErrorKind     `json:"error_kind"` // written even if empty: only earlier releases leave it out
	Started     time.Time     `json:"started"`
	Origin      time.Time     `json:"origin"` // time 0 of the history: the start of the load
	Argv        []string      `json:"argv,omitempty"`
	Repro       string        `json:"repro"`
	Target      string        `json:"target"`
	Promises    []Guarantee   `json:"promises"`             // none means the strongest that the workload checks
	Exclusions  []Exclusion   `json:"exclusions,omitempty"` // faults that the promises do not cover
	Require     Needs         `json:"require,omitzero"`     // what the user required besides
	Command     string        `json:"command,omitempty"`    // of a server program of the user's
	Bug         string        `json:"bug,omitempty"`
	Runtime     string        `json:"runtime,omitempty"`
	Env         []string      `json:"env,omitempty"` // of Test.Env, as NAME=VALUE
	Workload    string        `json:"workload"`
	Nemesis     string        `json:"nemesis"`
	Nodes       []string      `json:"nodes"`
	Roles       Roles         `json:"roles,omitempty"`
	Concurrency int           `json:"concurrency"`
	Rate        float64       `json:"rate"`
	Keys        int           `json:"keys"`
	TimeLimit   time.Duration `json:"time_limit_ns"`
	OpTimeout   time.Duration `json:"op_timeout_ns"`
	Seed        uint64        `json:"seed"`
	Tuning      Tuning        `json:"tuning,omitempty"`
	Options     Options       `json:"options,omitempty"` // those in Target
	Kinds       []string      `json:"kinds"`             // the kinds of operations that must have succeeded
	// LoadEnd and FinalStart are relative to Origin. They are 0 if the run did not get that far.
	LoadEnd    time.Duration     `json:"load_end_ns"`
	FinalStart time.Duration     `json:"final_start_ns"`
	NotMade    int               `json:"not_made,omitempty"` // calls that fell due while their worker waited, with Rate
	Recovered  bool              `json:"settled"`            // whether the cluster had recovered before the final reads
	Versions   map[string]string `json:"versions"`
	Host       map[string]string `json:"host"`
	// LeftOut has the operations of the workload that the run did not use. They are not among Kinds.
	LeftOut Omissions `json:"left_out,omitempty"`
	// FinalRepeats is how often the final reads were repeated because the server had not caught up.
	FinalRepeats int `json:"final_repeats,omitempty"`
	// FinalAdaptive is true if the final reads chose their calls from the responses: see [Observer].
	FinalAdaptive bool `json:"final_adaptive,omitempty"`
	// DamagedDown is when the final reads began for which all damaged nodes were down, relative to Origin. It is 0 if there were none.
	DamagedDown time.Duration `json:"damaged_down_ns,omitempty"`
	// CatchingUp is true if the run ended while the final reads lacked writes that could still have arrived.
	CatchingUp bool `json:"catching_up,omitempty"`
	// UnverifiedRead is set if reads are templates, and the contract check did not see one return a written value.
	UnverifiedRead *UnverifiedRead `json:"unverified_read,omitempty"`
	// TuningDocs describes each parameter in Tuning, so that a report can explain it without the target.
	TuningDocs map[string]string `json:"tuning_docs,omitempty"`
	// ManualRecovery is that of the target's [About].
	ManualRecovery string `json:"manual_recovery,omitempty"`
	// Retention is [Test].Retention.
	Retention bool `json:"retention,omitempty"`
	// Upgrades is that of the target's [About]. The events say when each node was upgraded.
	Upgrades []Upgrade `json:"upgrades,omitempty"`
	// StoppedAtViolation is true if [Test].FailFast ended the load early.
	StoppedAtViolation bool `json:"stopped_at_violation,omitempty"`
	// GoTest is [Test].GoTest, in a simulated run.
	GoTest string `json:"go_test,omitempty"`
	// Regions is [Test].Regions.
	Regions Regions `json:"regions,omitzero"`
	// RegionBytes is the traffic between the regions since the start of the load. RegionBytesDelayed is the part that was delayed.
	RegionBytes        int64 `json:"region_bytes,omitempty"`
	RegionBytesDelayed int64 `json:"region_bytes_delayed,omitempty"`
	// Overrides is that of the target's [About].
	Overrides []Override `json:"overrides,omitempty"`
	// Checkout is [Test].Checkout.
	Checkout Checkout `json:"checkout,omitzero"`
}

// FromGoTest reports whether package harnesstest created the run. Its target and workload exist only in that test, so the command line
// cannot shrink it or repeat it by itself.
func (info RunInfo) FromGoTest() bool {
	return info.GoTest != "" || strings.Contains(info.Repro, "go test ") && strings.Contains(info.Repro, " -capsize.seed=")
}

// fail records that the run itself failed.
func (info *RunInfo) fail(err error) {
	info.Status = "error"
	info.Error = err.Error()
	info.ErrorKind = ErrorKindOf(err)
}

func newInfo(test Test, id string) RunInfo {
	self := AboutOf(test.Target)
	return RunInfo{
		Schema: RunSchema, ID: id, Status: "running", Started: test.Now(), Argv: test.Argv, Repro: test.Repro,
		Target: test.Target.Name(), Workload: test.Workload.Name, Nemesis: test.Plan, Concurrency: test.Concurrency,
		Runtime: test.Runtime, Env: test.Env, Rate: test.Rate, Keys: test.Keys, TimeLimit: test.TimeLimit,
		OpTimeout: test.OpTimeout, Seed: test.Seed, Tuning: test.Tuning, Options: OptionsIn(test.Target.Name()),
		Promises: self.Promises, Command: self.Command, Bug: self.Bug, Kinds: test.Workload.Kinds, Versions: versions(), Require: test.Require,
		Exclusions:     self.Exclusions,
		ManualRecovery: self.ManualRecovery,
		Upgrades:       self.Upgrades,
		Overrides:      self.Overrides,
		TuningDocs:     tuningDocs(test),
		Retention:      test.Retention,
		Checkout:       test.Checkout,
		Regions:        test.Regions,
		Host:           map[string]string{"os": runtime.GOOS, "arch": runtime.GOARCH, "cpus": fmt.Sprint(runtime.NumCPU())},
	}
}

// versions returns the versions of this program and of the modules in it, so that a result can be traced to its code.
func versions() map[string]string {
	found := map[string]string{"go": runtime.Version()}
	build, ok := debug.ReadBuildInfo()
	if !ok {
		return found
	}
	found[build.Main.Path] = build.Main.Version
	for _, dep := range build.Deps {
		found[dep.Path] = dep.Version
	}
	for _, s := range build.Settings {
		if s.Key == "vcs.revision" {
			found["revision"] = s.Value
		}
	}
	return found
}
