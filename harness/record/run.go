package record

import (
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Upgrade names the two versions of a server in a run.
type Upgrade struct {
	Role string `json:"role,omitempty"` // "" in a cluster without roles
	From string `json:"from,omitempty"` // "" if only the running server can tell
	To   string `json:"to"`
}

// JournalReplay says whether a finding after a simulated power loss also occurs on a disk on which any fsync makes earlier directory
// changes durable, as with the tuning parameter journal=ordered.
type JournalReplay struct {
	Finding string `json:"finding"` // its name
	// Outcome is "remains", "disappears", "inconclusive", or "skipped" if the run was not replayed.
	Outcome string `json:"outcome"`
}

// RunSchema is the version of the format of run.json. A field that changes its meaning needs a new version, and a
// migration in harness/migrations.go.
const RunSchema = "capsize.run/1"

// RunInfo is the content of run.json: the inputs of a run. It is written before the run starts and again when it ends.
//
// The fields from Workload to Tuning have the values of the harness.Test, after its defaults were applied. Argv is the command line that
// started the run, and Repro is a command that repeats it.
//
// Versions has the versions of capsize, its libraries and the server, and also these keys:
//
//   - "image NAME" has the image with its digest, or with its ID if it did not come from a registry.
//   - "binary", in a simulated run, has the build ID of the executable that performed the run.
//   - "server sha256", "server go", "server source", "server commit" and "server note" have the fields of an [Executable].
//     "server simulator" is "patched runtime" or "supervisor". In a cluster with roles, the role follows, as in "server go db".
type RunInfo struct {
	Schema    string    `json:"schema"` // RunSchema
	ID        string    `json:"id"`     // the folder's name
	Status    string    `json:"status"` // running, done, interrupted, error
	Error     string    `json:"error,omitempty"`
	ErrorKind ErrorKind `json:"error_kind"` // written even if empty: only earlier releases leave it out
	// ErrorParts is Error as data, which reports word for their reader. Its type is not part of the API.
	ErrorParts  remedy.Text             `json:"error_parts,omitempty"`
	Started     time.Time               `json:"started"`
	Origin      time.Time               `json:"origin"` // time 0 of the history: the start of the load
	Argv        []string                `json:"argv,omitempty"`
	Repro       string                  `json:"repro"`
	Target      string                  `json:"target"`
	Promises    []consistency.Guarantee `json:"promises"`             // none means the strongest that the workload checks
	Exclusions  []consistency.Exclusion `json:"exclusions,omitempty"` // faults that the promises do not cover
	Require     Needs                   `json:"require,omitzero"`     // what the user required besides
	Command     string                  `json:"command,omitempty"`    // of a server program of the user's
	Bug         string                  `json:"bug,omitempty"`
	Runtime     string                  `json:"runtime,omitempty"`
	Env         []string                `json:"env,omitempty"`   // of Test.Env, as NAME=VALUE
	Image       string                  `json:"image,omitempty"` // of Test.Image
	Workload    string                  `json:"workload"`
	Nemesis     string                  `json:"nemesis"`
	Nodes       []string                `json:"nodes"`
	Roles       Roles                   `json:"roles,omitempty"`
	Concurrency int                     `json:"concurrency"`
	Rate        float64                 `json:"rate"`
	Keys        int                     `json:"keys"`
	TimeLimit   time.Duration           `json:"time_limit_ns"`
	OpTimeout   time.Duration           `json:"op_timeout_ns"`
	Seed        uint64                  `json:"seed"`
	Tuning      Tuning                  `json:"tuning,omitempty"`
	Options     Options                 `json:"options,omitempty"` // those in Target
	Kinds       []string                `json:"kinds"`             // the kinds of operations that must have succeeded
	// LoadEnd and FinalStart are relative to Origin. They are 0 if the run did not get that far.
	LoadEnd    time.Duration     `json:"load_end_ns"`
	FinalStart time.Duration     `json:"final_start_ns"`
	NotMade    int               `json:"not_made,omitempty"` // calls that fell due while their worker waited, with Rate
	Recovered  bool              `json:"settled"`            // whether the cluster had recovered before the final reads
	Versions   map[string]string `json:"versions"`
	Host       map[string]string `json:"host"`
	// ExtendedUntil is set if a simulated load continued after the heal, because too few operations had succeeded, or if any load
	// continued until an application had recovered. It is relative to Origin. The metrics leave out the time after LoadEnd.
	ExtendedUntil time.Duration `json:"extended_until_ns,omitempty"`
	// FailoverTime is the result of harness.Test.MeasureFailover: the longest time for which the partition of one node stopped the writes of the
	// others. It is harness.MaxFailoverTime if they did not resume, and 0 if nothing was measured.
	FailoverTime time.Duration `json:"failover_time_ns,omitempty"`
	// StartupTime is how long the cluster took to start. Only a run with a FailoverTime has it.
	StartupTime time.Duration `json:"startup_time_ns,omitempty"`
	// ExpectedFailover is the target's harness.About.Failover, but at least 5 s. Earlier releases did not record it.
	ExpectedFailover time.Duration `json:"expected_failover_ns,omitempty"`
	// LeftOut has the operations of the workload that the run did not use. They are not among Kinds.
	LeftOut Omissions `json:"left_out,omitempty"`
	// FinalRepeats is how often the final reads were repeated because the server had not caught up.
	FinalRepeats int `json:"final_repeats,omitempty"`
	// CaughtUp is when the cluster first reported after the load that every replica had caught up. It is 0 if it never did, or cannot tell.
	CaughtUp time.Duration `json:"caught_up_ns,omitempty"`
	// FinalAdaptive is true if the final reads chose their calls from the responses: see harness.Observer.
	FinalAdaptive bool `json:"final_adaptive,omitempty"`
	// FinalCutShort is true if the deadline of the final reads passed before all of them had been made.
	FinalCutShort bool `json:"final_cut_short,omitempty"`
	// FinalDrains is true if the workload has queues, which the final reads tried to drain. Earlier releases did not always try.
	FinalDrains bool `json:"final_drains,omitempty"`
	// Recovery is nil if the run did not get that far, or if an earlier release made it.
	Recovery *RecoveryTest `json:"recovery_test,omitempty"`
	// DamagedDown is when the final reads began for which all damaged nodes were down, relative to Origin. It is 0 if there were none.
	DamagedDown time.Duration `json:"damaged_down_ns,omitempty"`
	// CatchingUp is true if the run ended while the final reads lacked writes that could still have arrived.
	CatchingUp bool `json:"catching_up,omitempty"`
	// UnverifiedRead is set if reads are templates, and the contract check did not see one return a written value.
	UnverifiedRead *UnverifiedRead `json:"unverified_read,omitempty"`
	// UnverifiedConditions has the conditional operations of a user's server, such as cas, that the contract check did not see succeed.
	UnverifiedConditions []string `json:"unverified_conditions,omitempty"`
	// JournalReplay is set if the run was replayed with an ordered journal.
	JournalReplay JournalReplay `json:"journal_replay,omitzero"`
	// Repeated is true if the run was simulated a second time, to find out whether it is deterministic. If it is not, Divergence says
	// where the two first differed.
	Repeated   bool   `json:"repeated,omitempty"`
	Divergence string `json:"divergence,omitempty"`
	// CanSimulate is set in a run of containers or native nodes if its target also supports the simulation runtime.
	CanSimulate bool `json:"can_simulate,omitempty"`
	// TuningDocs describes each parameter in Tuning, so that a report can explain it without the target.
	TuningDocs map[string]string `json:"tuning_docs,omitempty"`
	// ManualRecovery is that of the target's harness.About.
	ManualRecovery string `json:"manual_recovery,omitempty"`
	// Routed is that of the target's harness.About, unless the cluster has only one node. Earlier releases did not record it.
	Routed bool `json:"routed,omitempty"`
	// Retention is harness.Test.Retention.
	Retention bool `json:"retention,omitempty"`
	// Upgrades is that of the target's harness.About. The events say when each node was upgraded.
	Upgrades []Upgrade `json:"upgrades,omitempty"`
	// StoppedAtViolation is true if harness.Test.FailFast ended the load early, or the crash of a service of an [Application] did.
	StoppedAtViolation bool `json:"stopped_at_violation,omitempty"`
	// GoTest is harness.Test.GoTest. Earlier releases recorded it only in a simulated run.
	GoTest string `json:"go_test,omitempty"`
	// Regions is harness.Test.Regions.
	Regions Regions `json:"regions,omitzero"`
	// RegionBytes is the traffic between the regions since the start of the load. RegionBytesDelayed is the part that was delayed.
	RegionBytes        int64 `json:"region_bytes,omitempty"`
	RegionBytesDelayed int64 `json:"region_bytes_delayed,omitempty"`
	// Overrides is that of the target's harness.About.
	Overrides []Override `json:"overrides,omitempty"`
	// Checkout is harness.Test.Checkout.
	Checkout Checkout `json:"checkout,omitzero"`
	// Accesses is [consistency.AccessesOf] the workload's checker. Earlier releases did not record it.
	Accesses history.Accesses `json:"accesses,omitempty"`
	// Application is that of the target's harness.About.
	Application *Application `json:"application,omitempty"`
	// LongestRead is how many elements a read of an Application's set or list was seen to return before the load.
	LongestRead int `json:"longest_read,omitempty"`
	// UnderLoad is set for an Application whose load has begun.
	UnderLoad RecoveryUnderLoad `json:"recovery_under_load,omitzero"`
	// Control is set if the verdict about a simulated Application depended on how it behaves without faults.
	Control *Control `json:"control,omitempty"`
	// SwarmVersion identifies how this release's swarms choose from a seed. Earlier releases did not record it.
	SwarmVersion int `json:"swarm_version,omitempty"`
	// Invariants has an entry for each invariant of the target's harness.About.
	Invariants []InvariantResult `json:"invariants,omitempty"`
	// Tests is set if the operations are executions of a project's own test commands.
	Tests *OwnTests `json:"tests,omitempty"`
	// WithoutAssertions has the [Executable].WithoutAssertions of all servers, as NODE:PATH.
	WithoutAssertions []string `json:"without_assertions,omitempty"`
	// ToolsWithoutAssertions is the same for [Executable].ToolWithoutAssertions.
	ToolsWithoutAssertions []string `json:"tools_without_assertions,omitempty"`

	// Steps has an entry for each step of a scenario.
	Steps []Step `json:"steps,omitempty"`

	// IgnoredCondition is set if the contract check saw a conditional write take effect although its condition was
	// false.
	IgnoredCondition *IgnoredCondition `json:"ignored_condition,omitempty"`
	// Starved has the periods in which some thread of a node waited for a CPU for most of the time. Only Linux tells
	// that.
	Starved   []Period  `json:"starved,omitempty"`
	Aftermath Aftermath `json:"aftermath,omitzero"`

	// WaivesRecovery is true if the target did not promise to recover. FromUnnamedGoTest is true if a Go test created the
	// run, but GoTest does not name it. Only migrations set these.
	WaivesRecovery    bool `json:"-"`
	FromUnnamedGoTest bool `json:"-"`
}

// HasClients reports whether capsize's own clients made the operations, so that their outcomes and times show who was served.
func (info RunInfo) HasClients() bool { return info.Concurrency > 0 && info.Tests == nil }

// LastLoadTime returns when the clients stopped, relative to Origin, or 0 if the run did not get that far.
func (info RunInfo) LastLoadTime() time.Duration { return max(info.LoadEnd, info.ExtendedUntil) }

// FromGoTest reports whether package harnesstest created the run. Its target and workload exist only in that test, so the command line
// cannot shrink it or repeat it by itself.
func (info RunInfo) FromGoTest() bool {
	return info.GoTest != "" || info.FromUnnamedGoTest
}

// Checkout is the state of the git repository in which a user's own server was tested.
type Checkout struct {
	Commit   string `json:"commit"`             // the full hash
	Subject  string `json:"subject,omitempty"`  // the first line of the commit's message
	Modified bool   `json:"modified,omitempty"` // tracked files had uncommitted changes
	Dir      string `json:"dir,omitempty"`      // where capsize ran, relative to the root of the repository
	// Built is true if the plan builds the server. Otherwise the server may come from another commit.
	Built bool `json:"built,omitempty"`
}

// ServingNodes returns the names of the nodes to which clients connected.
func (info RunInfo) ServingNodes() []string {
	return slices.DeleteFunc(slices.Clone(info.Nodes), func(node string) bool { return !info.Roles.Serves(node) })
}

// Omission is an operation of the workload that a run left out.
type Omission struct {
	F       string `json:"f"`
	Summary string `json:"summary"`          // "no compare-and-set: tested reads and writes"
	Reason  string `json:"reason,omitempty"` // what the contract check found; empty if the operation was left out beforehand
	// Request and Response show the reason.
	Request  string `json:"request,omitempty"`
	Response string `json:"response,omitempty"`
}

// Omissions are the operations that a run left out, each once.
type Omissions []Omission

// String returns the summaries.
func (all Omissions) String() string {
	summaries := make([]string, len(all))
	for i, o := range all {
		summaries[i] = o.Summary
	}
	return strings.Join(summaries, "; ")
}

// RealRuntime returns the runtime in which the server of a simulated run can be tested without the simulator.
func (info RunInfo) RealRuntime() string {
	isCompose := strings.HasPrefix(info.Command, "compose: ")
	if isCompose || info.Command == "" && info.Servers().AreSupervised() { // some built-in datastores cannot run natively
		return ContainerRuntime
	}
	return NativeRuntime
}

// NeedsTrust reports whether the run can be repeated from its files only if the user trusts them or allows their commands.
func (info RunInfo) NeedsTrust() bool {
	return info.Command != "" || info.Image != "" || len(plankey.VariablesToTrust(info.Env)) > 0
}

// UnverifiedRead is a read that has not been seen to return a written value.
type UnverifiedRead struct {
	F string `json:"f"`
	// Request and Response are those of a read after a write. They are empty if the contract check made none.
	Request  string `json:"request,omitempty"`
	Response string `json:"response,omitempty"`
}

// RedactInputs removes the secrets that the user has written into the command line or the plan.
func (info *RunInfo) RedactInputs(redact func(string) string) {
	info.Command = redact(info.Command)
	for _, texts := range []*[]string{&info.Argv, &info.Env} {
		*texts = slices.Clone(*texts)
		for i, text := range *texts {
			(*texts)[i] = redact(text)
		}
	}
}
