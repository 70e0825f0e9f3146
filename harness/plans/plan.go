// Package plans describes what a run does. A [Plan] is read from a file or built from command-line flags. [Parts] holds the
// targets, workloads and faults that a plan can refer to. [Parts.Resolve] fills in a plan's missing values from the target's
// recommendations and converts the plan to a [harness.Test].
//
// Every run directory contains a plan that repeats the run (store.ReproFile). [Parts.ReadMany] reads a nightly plan, which
// expands to every combination of its targets, workloads, faults and settings. [Plan.Smaller] returns the candidates to try
// when shrinking a plan.
package plans

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// Plan describes a run. A field that is zero means the recommendation of the target, or the default of the harness if
// there is none. The exceptions are Rate, Keys, FailFast, Port, NoContract, Retention and Precreate, whose zero counts if Given has
// their key.
type Plan struct {
	Target string `yaml:"target"`
	// Options are NAME=VALUE pairs for a built-in server. They replace those in Target. A complete plan has them all in Target.
	Options []string `yaml:"options,omitempty"`

	// These describe a server program, of which Target is only the name then. See package targets/program.
	Build    string   `yaml:"build,omitempty"` // a script for the host, which must have run before the plan is resolved
	Run      Command  `yaml:"run,omitempty"`
	Empty    string   `yaml:"empty,omitempty"`  // a script that prepares an empty disk
	Formed   string   `yaml:"formed,omitempty"` // a script that joins the nodes
	Speaks   string   `yaml:"speaks,omitempty"`
	Client   Command  `yaml:"client,omitempty"` // instead of Speaks
	Port     int      `yaml:"port,omitempty"`
	Login    string   `yaml:"login,omitempty"` // USER:PASSWORD/DATABASE
	Promises string   `yaml:"promises,omitempty"`
	Show     []string `yaml:"show,omitempty"`
	// StopSignal is what the stop fault sends to the server, such as SIGINT.
	StopSignal string `yaml:"stop_signal,omitempty"`
	// Failover is the server's harness.About.Failover.
	Failover time.Duration `yaml:"failover,omitempty"`
	// Calls holds the templates of the server's requests, as OPERATION=TEMPLATE.
	Calls   []string `yaml:"calls,omitempty"`
	Headers []string `yaml:"headers,omitempty"` // of HTTP requests, as NAME: VALUE
	// EmptyIf, MismatchIf and FailedIf are regular expressions for the responses to Calls. They recognize that a key has no value,
	// that a condition did not hold, and that a request certainly had no effect.
	EmptyIf    string `yaml:"empty_if,omitempty"`
	MismatchIf string `yaml:"mismatch_if,omitempty"`
	FailedIf   string `yaml:"failed_if,omitempty"`
	// Files holds the files that are written on each node, as PATH=CONTENT.
	Files []string `yaml:"files,omitempty"`
	// Ready and Leader are templates or commands. One succeeds when a node serves, and the other names the leaders that it knows.
	Ready  string `yaml:"ready,omitempty"`
	Leader string `yaml:"leader,omitempty"`
	// Admin holds an operator's commands for the faults admin and interrupt, as NAME=TEMPLATE or NAME=SCRIPT.
	Admin []string `yaml:"admin,omitempty"`
	// UpgradeTo is the version to which the fault upgrade changes nodes, also for a built-in target. UpgradeFrom is the git revision
	// with which the nodes of a "go run" command start.
	UpgradeTo   string `yaml:"upgrade_to,omitempty"`
	UpgradeFrom string `yaml:"upgrade_from,omitempty"`
	// NoContract skips the check that the server's operations mean what capsize assumes.
	NoContract bool `yaml:"no_contract,omitempty"`
	// Entrypoint replaces the entrypoint of Image. For a program that is an image, Run replaces only the image's command.
	Entrypoint Command `yaml:"entrypoint,omitempty"`
	// Roles describes a cluster whose nodes run different servers. It replaces Run, and Nodes overrides the size of the role that speaks.
	Roles Roles `yaml:"roles,omitempty"`

	Workload      string         `yaml:"workload,omitempty"`
	Without       []string       `yaml:"without,omitempty"` // operations of the workload to leave out
	Nemesis       string         `yaml:"nemesis,omitempty"`
	Nodes         int            `yaml:"nodes,omitempty"`
	Regions       string         `yaml:"regions,omitempty"`     // as in "2+2+1:70ms"
	Concurrency   string         `yaml:"concurrency,omitempty"` // "10" or "2n"
	Rate          float64        `yaml:"rate"`
	Keys          int            `yaml:"keys"`
	TimeLimit     time.Duration  `yaml:"time_limit,omitempty"`
	OpTimeout     time.Duration  `yaml:"op_timeout,omitempty"`
	Interval      time.Duration  `yaml:"interval,omitempty"`
	FaultDuration time.Duration  `yaml:"fault_duration,omitempty"`
	Seed          *uint64        `yaml:"seed,omitempty"`
	FailFast      bool           `yaml:"fail_fast"`
	Retention     bool           `yaml:"retention,omitempty"`
	Precreate     bool           `yaml:"precreate,omitempty"`
	Require       string         `yaml:"require,omitempty"`
	Runtime       string         `yaml:"runtime,omitempty"`
	Image         string         `yaml:"image,omitempty"`
	Env           []string       `yaml:"env,omitempty"` // NAME=VALUE, or NAME, whose value is never recorded
	Tuning        string         `yaml:"tuning,omitempty"`
	StartTimeout  time.Duration  `yaml:"start_timeout,omitempty"`
	Schedule      []nemesis.Line `yaml:"schedule,omitempty"`
	// Expect is "violation" in the plan of a known bug. Only nights read it.
	Expect string `yaml:"expect,omitempty"`
	// Program is the hash of the program that made a recorded run in virtual time. Only with it does the seed give the
	// same history. The hash of each server that the target built follows; see [Plan.CheckProgram].
	Program string `yaml:"program,omitempty"`

	ScheduleFile string          `yaml:"-"` // has the strikes, as [nemesis.ReadSchedule] reads them
	File         string          `yaml:"-"` // the plan file, if there is one
	Given        map[string]bool `yaml:"-"` // the keys that a flag or a file has
}

// DefaultTarget is the target of a plan that names none.
const DefaultTarget = "raft"

// fallback has the values that neither the user nor the target has set.
var fallback = Plan{
	Target: DefaultTarget, Workload: "register", Nemesis: "partition,pause,kill", Nodes: harness.DefaultNodes,
	Concurrency: "2n", TimeLimit: harness.DefaultTimeLimit, OpTimeout: harness.DefaultOpTimeout,
}

// Under returns p with its missing fields taken from q. The nemesis and the schedule count as one field, because either
// of them says which faults to inject.
func (p Plan) Under(q Plan) Plan {
	if !p.saysFaults() {
		p.Nemesis, p.Schedule, p.ScheduleFile = q.Nemesis, q.Schedule, q.ScheduleFile
	}
	p.Env = slices.Concat(q.Env, p.Env) // the last one of a name counts
	p.Options = overlay(q.Options, p.Options, "=")
	p.Calls = overlay(q.Calls, p.Calls, "=")
	p.Headers = overlay(q.Headers, p.Headers, ":")
	p.Files = overlay(q.Files, p.Files, "=")
	p.Admin = overlay(q.Admin, p.Admin, "=")
	p.File = cmp.Or(p.File, q.File)

	given := map[string]bool{}
	maps.Copy(given, p.Given)
	mine, others := reflect.ValueOf(&p).Elem(), reflect.ValueOf(q)
	for i, key := range keys {
		isSet := !mine.Field(i).IsZero() || p.Given[key] && zeroIsValue[key]
		if isSet || key == "nemesis" || key == "schedule" {
			continue
		}
		mine.Field(i).Set(others.Field(i))
		delete(given, key)
	}
	maps.Copy(given, q.Given)
	p.Given = given
	return p
}

// overlay returns the pairs of base whose names top does not have, followed by top.
func overlay(base, top []string, separator string) []string {
	isReplaced := func(pair string) bool {
		name, _, _ := strings.Cut(pair, separator)
		return slices.ContainsFunc(top, func(other string) bool { return strings.HasPrefix(other, name+separator) })
	}
	return append(slices.DeleteFunc(slices.Clone(base), isReplaced), top...)
}

// zeroIsValue has the keys for which an explicit zero overrides a plan file or a recommendation, as "--rate 0" does.
// For every other key, zero is the same as leaving the key out.
var zeroIsValue = map[string]bool{
	"rate": true, "keys": true, "fail_fast": true, "port": true, "no_contract": true, "retention": true, "precreate": true,
}

// keys are those of a plan for one run, in the order of the fields of [Plan], which begins with them.
var keys = func() (all []string) {
	for f := range reflect.TypeFor[Plan]().Fields() {
		if key, _, _ := strings.Cut(f.Tag.Get("yaml"), ","); key != "-" {
			all = append(all, key)
		}
	}
	return all
}()

// keysOfMany are those that only a plan for many runs has.
var keysOfMany = []string{"targets", "workloads", "faults", "settings", "bugs"}

// renamed has the old names of keys, which still work.
var renamed = map[string]string{"duration": "fault_duration"}

// Keys returns the keys of a plan for one run, also by their old names, and those that only a plan for many runs has.
func Keys() (one, many []string) {
	return slices.AppendSeq(slices.Clone(keys), maps.Keys(renamed)), slices.Clone(keysOfMany)
}

// saysFaults reports whether the plan says which faults strike, or that none do.
func (p Plan) saysFaults() bool { return p.Nemesis != "" || p.Schedule != nil || p.ScheduleFile != "" }

// Clients returns how many clients a complete plan has.
func (p Plan) Clients() int {
	n, _ := parseConcurrency(p.Concurrency, p.Nodes)
	return n
}

// parseConcurrency reads "10" or "2n".
func parseConcurrency(text string, nodes int) (clients int, ok bool) {
	number, times := strings.CutSuffix(text, "n")
	n, err := strconv.Atoi(number)
	if times && number == "" {
		n, err = 1, nil
	}
	if err != nil || n < 1 || n > 100_000 {
		return 0, false
	}
	if times {
		n *= nodes
	}
	return n, true
}

// Short formats a duration as people write it in a plan: 10m, not 10m0s.
func Short(d time.Duration) string {
	text := d.String()
	for _, zero := range [...]struct{ after, tail string }{{"m", "0s"}, {"h", "0m"}} {
		if strings.HasSuffix(text, zero.after+zero.tail) {
			text = strings.TrimSuffix(text, zero.tail)
		}
	}
	return text
}
