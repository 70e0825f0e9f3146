package harness

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

func newInfo(test Test, id string) RunInfo {
	self := AboutOf(test.Target)
	info := RunInfo{
		Schema: record.RunSchema, ID: id, Status: "running", Started: test.Now(), Argv: test.Argv, Repro: test.Repro,
		Target: test.Target.Name(), Workload: test.Workload.Name, Nemesis: test.Plan, Concurrency: test.Concurrency,
		Runtime: test.Runtime, Image: test.Image, Env: test.Env, Rate: test.Rate, Keys: test.Keys,
		TimeLimit: test.TimeLimit, OpTimeout: test.OpTimeout, Seed: test.Seed, Tuning: test.Tuning,
		Options:  record.OptionsIn(test.Target.Name()),
		Promises: self.Promises, Command: self.Command, Bug: self.Bug, Kinds: test.Workload.Kinds, Versions: versions(), Require: test.Require,
		Accesses:         consistency.AccessesOf(test.Workload.Checker),
		Application:      self.Application,
		Invariants:       unevaluated(self.Invariants),
		Exclusions:       self.Exclusions,
		ManualRecovery:   self.ManualRecovery,
		Routed:           self.Routed && test.Nodes > 1, // a single node receives every request
		Upgrades:         self.Upgrades,
		ExpectedFailover: max(self.Failover, facts.UsualFailover),
		Overrides:        self.Overrides,
		TuningDocs:       tuningDocs(test),
		Retention:        test.Retention,
		Checkout:         test.Checkout,
		GoTest:           test.GoTest,
		Regions:          test.Regions,
		SwarmVersion:     faultname.SwarmVersion,
		Host:             map[string]string{"os": runtime.GOOS, "arch": runtime.GOARCH, "cpus": fmt.Sprint(runtime.NumCPU())},
	}
	if len(self.Tests) > 0 {
		info.Tests = &record.OwnTests{}
	}
	addRequests(&info)
	return info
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

// tuningDocs returns the descriptions of the parameters that a test sets, or nil if it sets none.
func tuningDocs(test Test) map[string]string {
	if len(test.Tuning) == 0 {
		return nil
	}
	docs := map[string]string{}
	for _, s := range test.settings() {
		if _, isSet := test.Tuning[s.Name]; isSet {
			docs[s.Name] = s.Doc
		}
	}
	return docs
}
