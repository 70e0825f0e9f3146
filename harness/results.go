package harness

import (
	"errors"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// ResultsSchema names the shape of results.json.
const ResultsSchema = "capsize.results/3"

// ErrOtherResults is wrapped by the error of [ReadResults] if the results have the format of another version.
var ErrOtherResults = errors.New("the file was written by a different version of capsize")

// ReadResults reads the results.json in the directory of a run. It refuses one with an earlier schema, because its
// verdict meant something else: [Open] and [Judge] say what the run shows. `capsize check --save` replaces it.
func ReadResults(dir string) (Results, error) {
	folder := store.Folder{Dir: dir}
	var file storedResults
	err := folder.ReadJSON(store.ResultsFile, &file)
	if err != nil && (file.Schema == "" || file.Schema == ResultsSchema) { // others may have values of other types
		return Results{}, err
	}
	if file.Schema != ResultsSchema {
		return Results{}, fmt.Errorf("%s has schema %q, expected %q: %w; recheck the run with %s",
			folder.Path(store.ResultsFile), file.Schema, ResultsSchema, ErrOtherResults, cmdline.New("check", dir).Enable("save"))
	}
	file.Dir = dir
	return file.current(), nil
}

// Results is the content of results.json: the verdict on a run, and everything that the reports show except the history
// itself. Times are in milliseconds since the start of the load. A pointer is nil if there is no such time.
//
// In results.json, the verdict is valid, allowed, invalid, unknown or error. The verdict allowed means that no finding breaks a promise
// or a requirement. Checks has the verdict of each checker, and Coverage has each condition of a valid verdict, met or not.
type Results struct {
	Schema   string         `json:"schema"`
	Run      string         `json:"run"` // the run's folder name, or the file that was checked
	Target   string         `json:"target"`
	Options  record.Options `json:"options,omitempty"` // those in Target
	Workload string         `json:"workload"`
	Seed     uint64         `json:"seed"`
	Verdict  Validity       `json:"verdict"`
	Reason   string         `json:"reason"` // one sentence
	// Inconclusive says which coverage rule the run did not meet, if Reason says no more than that the run is inconclusive. With the
	// verdict Allowed, it says why the run is inconclusive apart from its findings.
	Inconclusive string `json:"inconclusive,omitempty"`
	// Promises is what the target promises, and Require what the user required besides.
	Promises   []Guarantee `json:"promises"`
	Exclusions []Exclusion `json:"exclusions,omitempty"`          // faults that the promises do not cover
	ByDefault  bool        `json:"promises_by_default,omitempty"` // nobody said what the program promises
	Require    Needs       `json:"require,omitzero"`
	Missed     []string    `json:"missed,omitempty"` // the required figures that were not reached, such as recovery=5s
	// LeftOut has the operations of the workload that the run did not use. The verdict says nothing about them.
	LeftOut record.Omissions `json:"left_out,omitempty"`
	// NeverInjected has the faults that were scheduled only after the time limit, and the standard faults that the host does not
	// support. The verdict says nothing about them.
	NeverInjected []string `json:"never_injected,omitempty"`
	// Vacuous is true if the run could not have found a violation. Coverage says what was missing.
	Vacuous     bool `json:"vacuous"`
	Interrupted bool `json:"interrupted"`
	// Unfinished is true if the run is still going on, or if its process was killed.
	Unfinished bool             `json:"unfinished,omitempty"`
	Error      string           `json:"error,omitempty"` // why the run itself failed
	ErrorKind  record.ErrorKind `json:"error_kind"`      // written even if empty: only earlier releases leave it out
	// ErrorParts is Error as data, which reports word for their reader. Its type is not part of the API.
	ErrorParts  remedy.Text    `json:"error_parts,omitempty"`
	Bounded     string         `json:"bounded"`     // for how long the clients had no answer, in a sentence or two
	Observable  string         `json:"observable"`  // which errors and wrong answers the clients got
	Recoverable string         `json:"recoverable"` // how soon the cluster was as available as before
	Checks      []record.Check `json:"checks"`
	// Findings are what went wrong: first what breaks a promise or a requirement, and of that, lost data. In a run, the earliest
	// comes first otherwise. Reports and commands are about the first.
	Findings        []Finding           `json:"findings"`
	Ops             OpCounts            `json:"ops"`
	Accounting      record.Accounting   `json:"accounting,omitzero"`
	Kinds           map[string]OpCounts `json:"kinds"`     // by function
	NotMade         int                 `json:"not_made"`  // at a fixed rate: calls that fell due while their client waited
	Available       *float64            `json:"available"` // share of the clients' time with an answer, from the first fault on
	record.Recovery                     // the longest after a fault
	Latency
	Faults   []record.FaultResult  `json:"faults"`
	Coverage []record.CoverageRule `json:"coverage"`
	Reached  []string              `json:"reached,omitempty"` // the places that the service marks and got to
	// NotReached has the places that the service has declared, and did not get to.
	NotReached []string `json:"not_reached,omitempty"`
	Power               // which violations the run would have noticed
	Nodes      []string `json:"nodes"`
	DurationMS float64  `json:"duration_ms"` // the time of the last event
	Notes      []string `json:"notes,omitempty"`
	Repro      string   `json:"repro"` // a command to paste
	Dir        string   `json:"-"`     // the run's folder on this machine
	// UnreliableTiming says why timeouts and latencies are inconclusive, for example because the host was overloaded.
	UnreliableTiming string `json:"unreliable_timing,omitempty"`
	// Phrases describe the operations in reports, by function.
	Phrases map[string]Phrase `json:"phrases,omitzero"`
	// Unsimulated lists what nodes did that the simulator cannot reproduce. The same action of several nodes is listed once.
	Unsimulated []Event `json:"unsimulated,omitempty"`
	// AdviceParts has the advice in Reason and Notes as data, like ErrorParts.
	AdviceParts []remedy.Text `json:"advice_parts,omitempty"`
	// Unconfirmed holds the findings that an Unsimulated event puts in doubt. The simulator may have caused them, so they make the
	// verdict Unknown, unless an earlier finding is a violation.
	Unconfirmed []Finding `json:"unconfirmed,omitempty"`
	// Threads is set if a valid run has not covered all the ways in which the server's threads can interleave.
	Threads record.ThreadLimit `json:"threads,omitzero"`
	// Upgrades has an entry for each node that was to be upgraded.
	Upgrades []record.NodeUpgrade `json:"upgrades,omitempty"`
	// Regions has an entry for each region, if the nodes were placed in regions.
	Regions []record.RegionResult `json:"regions,omitempty"`
	// Failover is "observed" if other nodes took over during some fault. It is "none" if they never did, although a fault on a minority
	// stopped their writes. Otherwise it is empty.
	Failover string `json:"failover,omitempty"`
	// LongOutage is nil unless a fault on a minority stopped the healthy majority.
	LongOutage *record.LongOutage `json:"long_outage,omitempty"`
	// OtherLongOutages has the longest outage of each further kind of operation that stopped.
	OtherLongOutages []record.LongOutage `json:"other_long_outages,omitempty"`
	// JournalReplay is set if a finding followed a simulated power loss.
	JournalReplay record.JournalReplay `json:"journal_replay,omitzero"`
	// ControlLength is set if the verdict about an [Application] relies on its baseline, because the run has no control. It is how long the
	// same load must run without faults to show whether they were the cause.
	ControlLength time.Duration `json:"control_length_ns,omitempty"`
	// Divergence is that of [RunInfo].
	Divergence string `json:"divergence,omitempty"`
	// Spread is nil unless the target is an [Application].
	Spread *record.FailureSpread `json:"spread,omitempty"`
	// Steps are those of [RunInfo]: what became of each step of a scenario.
	Steps []record.Step `json:"steps,omitempty"`
	// Invariants are those of [RunInfo]: the checks of a plan.
	Invariants []record.InvariantResult `json:"invariants,omitempty"`
	// Changes names each setting of the system under test that can cause a finding or a long outage, and what to set instead.
	Changes []string `json:"changes,omitempty"`
	// Rules says which rules decided the verdict. The conditions that the run met are only in Coverage. Earlier releases did not store it.
	Rules []record.RuleResult `json:"rules,omitempty"`
	// Revision counts the migrations that the results have had, or do not need. It is 0 in the files of releases up to
	// 94410458, so each migration up to that release must itself find out whether it is needed.
	Revision int `json:"revision,omitempty"`
	// Recorded is the history that was checked; nil if the results were read from disk.
	Recorded *Recorded `json:"-"`
}

// Save writes results.json into the run's folder and makes latest point to it.
func (res *Results) Save(folder store.Folder) error {
	res.Dir = folder.Dir
	if err := folder.WriteJSON(store.ResultsFile, res); err != nil {
		return err
	}
	return folder.Point(res.Verdict == Invalid)
}

// These are the names of some [CoverageRule]s. docs/reference/rules.md describes the rules that check them.
const (
	// ClientsOnAllMembers is not met if some members of the cluster had no clients, by a mistake in the plan.
	ClientsOnAllMembers = rules.ClientsOnAllMembers
	// EnoughDiskSpace is not met if a node's disk was too small for the run.
	EnoughDiskSpace = rules.EnoughDiskSpace
	// StateOnDisk is not met if the server kept its state where a disk fault does not act.
	StateOnDisk = rules.StateOnDisk
	// Without ReadsSawWrites and StateSettled, a run cannot prove that a write is lost.
	ReadsSawWrites = rules.ReadsSawWrites
	StateSettled   = rules.StateSettled
)
